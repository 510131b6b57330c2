package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.internals.Observer;
import conformance.internals.Thresholds;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import conformance.search.Search.Status;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Searches the edited variants of one diverging trace. The events before an edit are matched only once, and the search
 * of each variant starts from the states after them. correctionRun.ts describes the request and the answer.
 */
public final class Corrections {

  /** What a variant reports about the step that it leaves open. */
  private static final int NOTHING = 0,
    STATE = 1,
    LABEL = 2;
  /** The limits of one evaluation. An action that reaches them has too many steps to suggest one. */
  private static final int MOST_SUCCESSORS = 1_000,
    MOST_FORMULAS = 200_000;
  /** The budgets of a trace: the nodes that its searches reach, and their attempts from the states before an edit. */
  private static final int MOST_NODES = 10_000,
    MOST_ATTEMPTS = 100_000;
  /** A further budget, for actions that enumerate large sets. */
  private static final int MOST_EXCESS_FORMULAS = 2_000_000;
  private static final int FIRST_PATIENCE = 8;

  /** A variant with one choice for its open step. */
  private static final class Trial {

    int variant;
    Value recorded;
    Search search;
    /** The number of steps that the variant has reordered, and the index at which the trace continues after them. */
    int reordered, rejoin;
  }

  private final Batch batch;
  /** The last budget, for steps that are slow to evaluate. Other load on the machine does not use it up. */
  private final long lastCpuTime;
  private final int first, failed;
  private final Value[] starts;
  private final int[] kinds, flags, hasNext;
  private final SilentRules[] rules;
  private Search unedited;
  /** The nodes of the unedited trace, by the index of their next step. */
  private final List<List<Node>> nodesBefore = new ArrayList<>();
  private final List<Trial> trials = new ArrayList<>();
  private final Set<String> largeActions = new HashSet<>();
  private int nodesLeft = MOST_NODES,
    attemptsLeft = MOST_ATTEMPTS;

  /** Sends a part for each trace. */
  public static boolean answer(Batch batch, Request request) {
    Observer observer = new Observer(batch.model.spec, MOST_SUCCESSORS, MOST_FORMULAS);
    Evaluator evaluator = null;
    for (int count = request.in.number("traces"); count > 0; count--) {
      if (evaluator == null || evaluator.size() + evaluator.withFirstChoices().size() > Thresholds.cachedSearchStates) {
        evaluator = new Evaluator(batch, batch.model.properties, Mode.EXACT);
      }
      evaluator.observer = evaluator.withFirstChoices().observer = observer;
      observer.excessFormulas = 0;
      Corrections trace = new Corrections(batch, request.in);
      // As for a verdict, other choices than TLC's own are only tried if these do not match.
      if (!trace.matchUnedited(evaluator.withFirstChoices()) && batch.mayChoose) trace.matchUnedited(evaluator);
      for (int variant = 0, variants = request.in.number("variants"); variant < variants; variant++) {
        trace.begin(variant, request.in);
      }
      trace.finish();
      request.sendPart(trace.write());
    }
    return true;
  }

  private Corrections(Batch batch, Input in) {
    this.batch = batch;
    lastCpuTime = cpuTime() + in.number("seconds") * 1_000_000_000L;
    first = in.number("first");
    failed = in.number("failed");
    starts = new Value[in.number("starts")];
    for (int i = 0; i < starts.length; i++) starts[i] = in.value();
    kinds = in.numbers("kinds");
    flags = in.numbers("flags");
    hasNext = in.numbers("hasNext");
    rules = new SilentRules[in.number("silentRules")];
    for (int i = 0; i < rules.length; i++) rules[i] = SilentRules.read(in);
  }

  /** Returns whether the search reaches the unmatched step. */
  private boolean matchUnedited(Evaluator evaluator) {
    Run run = runOf(new int[0], 0, failed + 1);
    run.first = first;
    run.starts = starts;
    run.continues = true;
    unedited = new Search(run, evaluator, new Candidates(run, batch, 0, null));
    unedited.advance(MOST_NODES, () -> !isOutOfTime());
    nodesBefore.clear();
    for (int step = 0; step <= failed + 1; step++) nodesBefore.add(new ArrayList<>());
    Set<Cut> cuts = new HashSet<>();
    for (Node last = unedited.best; last != null; last = last.parent) {
      if (cuts.add(last.cut)) {
        for (Node node = last.cut.nodes; node != null; node = node.sibling) {
          nodesBefore.get(node.depth()).add(node);
        }
      }
    }
    for (List<Node> nodes : nodesBefore) Collections.reverse(nodes);
    return !nodesBefore.get(failed).isEmpty();
  }

  /** Reads a variant, and starts a search for each choice of its open step. */
  private void begin(int variant, Input in) {
    int start = in.number("start"),
      rejoin = in.number("rejoin"),
      recorded = in.number("recorded");
    int[] reordered = in.numbers("reordered"),
      openKinds = in.numbers("openKinds");
    if (!hasBudget()) return;
    Map<String, Value> values = new HashMap<>();
    Map<String, Set<State>> statesByValue = new LinkedHashMap<>();
    for (Node node : nodesBefore.get(start)) {
      // The search of the variant takes the silent steps before its first step, but not those before an open step.
      if (recorded == NOTHING && node.silent == 0) group(statesByValue, "").add(node.state);
      if (node.ruleCounts != null && !node.event.rules.areSatisfied(node.ruleCounts)) continue;
      for (int i = 0; i < openKinds.length && hasBudget(); i++) {
        for (Successors next : openSteps(node, openKinds[i], flags[start], recorded)) {
          for (int j = 0; j < next.states.size(); j++) {
            State state = next.states.get(j);
            Value value = recorded == LABEL ? next.labels.get(j) : new TupleValue(state.source.values());
            if (value == null) continue;
            String key = recorded == LABEL ? value.toString() : Integer.toString(state.id);
            values.putIfAbsent(key, value);
            if (group(statesByValue, key).add(state)) attemptsLeft--;
          }
        }
      }
    }
    Run run = statesByValue.isEmpty() ? null : runOf(reordered, rejoin, kinds.length);
    for (Map.Entry<String, Set<State>> entry : statesByValue.entrySet()) {
      if (nodesLeft-- <= 0 || isTooCostly()) return;
      Trial trial = new Trial();
      trial.variant = variant;
      trial.recorded = values.get(entry.getKey());
      trial.reordered = reordered.length;
      trial.rejoin = rejoin;
      trial.search = new Search(run, unedited.evaluator, new Candidates(run, batch, 0, null));
      trial.search.startFrom(entry.getValue());
      attemptsLeft -= entry.getValue().size();
      advance(trial.search, entry.getValue().size() + FIRST_PATIENCE);
      trials.add(trial);
    }
  }

  private List<Successors> openSteps(Node node, int kind, int stepFlags, int recorded) {
    attemptsLeft--;
    Request.checkCancelled();
    if (recorded == STATE) {
      return unedited.evaluate(
        node,
        new Event(0, 0, new int[] { kind }, new int[] { stepFlags }, null, 0, null, -1),
        0
      );
    }
    String action = ((TupleValue) batch.events.valueOf(kind)).elems[0].toString();
    if (largeActions.contains(action)) return List.of();
    Successors next = unedited.evaluator.step(node.state, Evaluator.TAKE_LABELLED, kind);
    if (next.isTruncated) largeActions.add(action);
    return next.isTruncated ? List.of() : List.of(next);
  }

  /** The searches that have no result yet take turns, so that a hard one cannot use up the budget of the others. */
  private void finish() {
    for (boolean isOpen = true; isOpen; ) {
      isOpen = false;
      for (Trial trial : trials) {
        if (trial.search.status != Status.OPEN || nodesLeft <= 0 || isTooCostly()) continue;
        advance(trial.search, trial.search.stalled + Math.min(trial.search.stalled + 1, nodesLeft));
        isOpen = true;
      }
    }
  }

  private void advance(Search search, long patience) {
    int nodes = search.nodes;
    search.advance(patience, () -> !isOutOfTime());
    nodesLeft -= search.nodes - nodes;
  }

  private boolean hasBudget() {
    return nodesLeft > 0 && attemptsLeft > 0 && !isTooCostly();
  }

  private boolean isTooCostly() {
    return unedited.evaluator.observer.excessFormulas > MOST_EXCESS_FORMULAS || isOutOfTime();
  }

  private boolean isOutOfTime() {
    if (cpuTime() <= lastCpuTime) return false;
    batch.request.sendLimited();
    return true;
  }

  private static long cpuTime() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  /** Lists the trials that have matched their edit, and have got past the unmatched step. */
  private Object write() {
    ValueTable table = ValueTable.limited();
    List<Object> results = new ArrayList<>();
    for (Trial trial : trials) {
      int matched = trial.search.deepest - trial.reordered;
      if (matched >= 0 && trial.rejoin + matched > failed) {
        results.add(
          List.of(trial.variant, trial.rejoin + matched, trial.recorded == null ? -1 : table.index(trial.recorded))
        );
      }
    }
    return Json.object("results", results, "values", table.entries);
  }

  /** Returns the run that has some steps in a given order, and then the steps of a range. */
  private Run runOf(int[] reordered, int from, int to) {
    int[] steps = Arrays.copyOf(reordered, reordered.length + to - from);
    for (int step = from; step < to; step++) steps[reordered.length + step - from] = step;
    List<Event> events = new ArrayList<>();
    for (int begin = 0, end = 1; begin < steps.length; end++) {
      if (end < steps.length && hasNext[steps[end - 1]] != 0) continue;
      int[] own = Arrays.copyOfRange(steps, begin, end);
      SilentRules ownRules = own.length > 1 ? rules[own[1]] : null;
      events.add(new Event(events.size(), 0, select(kinds, own), select(flags, own), ownRules, 0, null, -1));
      begin = end;
    }
    return Run.sequence(events);
  }

  private static int[] select(int[] values, int[] indexes) {
    int[] selected = new int[indexes.length];
    for (int i = 0; i < indexes.length; i++) selected[i] = values[indexes[i]];
    return selected;
  }

  private static Set<State> group(Map<String, Set<State>> groups, String key) {
    if (!groups.containsKey(key)) groups.put(key, new LinkedHashSet<>());
    return groups.get(key);
  }
}
