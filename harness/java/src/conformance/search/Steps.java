package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.internals.DomainObserver;
import conformance.internals.Failure;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.Rejected;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Lists the steps that the search can take from given states. steps.ts describes the request and the answer. */
public final class Steps {

  /** Besides the kind of an event, one may ask for the silent steps or for the steps of all actions. */
  static final int SILENT = -1,
    ANY = -2;
  /** The number of formulas that may be evaluated for each successor that is asked for. */
  static final long FORMULAS_PER_SUCCESSOR = 1_000;
  /** A list may examine this many times the limit of one evaluation, and has about this many labels for each action. */
  private static final int BUDGET_FACTOR = 20,
    MAX_LABELS = 1_000;

  /** A step, or an initial state. */
  static final class Step {

    final Value label;
    final SpecState successor;
    /** Null if the step violates properties. */
    final State state;
    final List<Integer> violated;
    /** The branches of the coverage plan that the step takes, or null if they were not observed. */
    List<Integer> branches;

    Step(Value label, SpecState successor, State state, List<Integer> violated) {
      this.label = label;
      this.successor = successor;
      this.state = state;
      this.violated = violated;
    }

    /** Returns the indexes of the label, or -1, and of the successor, and then the violated properties. */
    List<Object> write(ValueTable table, boolean hasState) {
      int index = !hasState ? -1 : table.index(state == null ? new TupleValue(successor.values()) : state.toStart());
      return List.of(label == null ? -1 : table.index(label), index, violated);
    }
  }

  final Evaluator evaluator;
  /** The results of all evaluations so far. If any of these is set, steps may be missing. */
  boolean isTruncated;
  Failure failure;
  private final DomainObserver observer;
  private final Batch batch;
  private final int actionCount;

  Steps(Batch batch, Mode mode, int limit, int actionCount, int[] plan) {
    this.batch = batch;
    this.actionCount = actionCount;
    evaluator = new Evaluator(batch, batch.model.properties, mode);
    evaluator.observer = observer = new DomainObserver(batch.model.spec, plan, limit, FORMULAS_PER_SUCCESSOR * limit);
  }

  public static Object answer(Batch batch, Input in) {
    int limit = in.number("limit"),
      actionCount = in.number("actionCount");
    ValueTable table = ValueTable.limited();
    List<Object> answers = new ArrayList<>();
    for (int count = in.number("queries"); count > 0; count--) {
      Steps steps = new Steps(batch, readMode(in), limit, actionCount, new int[0]);
      Set<Object> written = steps.list(
        statesOf(steps.readStates(in)),
        in.flag("hasStates"),
        BUDGET_FACTOR * limit,
        table
      );
      Map<String, Object> answer = steps.takeOmissions();
      answer.put("steps", written);
      answers.add(answer);
    }
    return Json.object("answers", answers, "values", table.entries);
  }

  static Mode readMode(Input in) {
    return in.flag("hasOmittedChoices") ? Mode.FIRST : Mode.EXACT;
  }

  static List<State> statesOf(List<Step> steps) {
    List<State> states = new ArrayList<>();
    for (Step step : steps) if (step.state != null) states.add(step.state);
    return states;
  }

  List<Step> readStates(Input in) {
    Value[] given = ((TupleValue) in.value("states")).elems;
    return given.length == 0 ? new ArrayList<>() : stepsIn(evaluator.initial(0, given));
  }

  /** Each action is evaluated on its own, so that an error or a limit in one action does not hide the others. */
  List<Step> from(State source, int kind) {
    if (kind == SILENT) return stepsIn(evaluator.allSilent(source));
    if (kind != ANY) return stepsIn(evaluator.step(source, Evaluator.TAKE_LABELLED, kind));
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < actionCount; i++) steps.addAll(stepsIn(evaluator.actionSteps(source, i)));
    return steps;
  }

  /** Returns the fields of `EncodedOmissions` (steps.ts), and forgets the omissions. */
  Map<String, Object> takeOmissions() {
    Map<String, Object> omissions = Json.object(
      "isTruncated",
      isTruncated,
      "hasLargeDomain",
      observer.hasSkippedDomain,
      "failure",
      failure == null ? null : batch.model.describe(failure)
    );
    isTruncated = observer.hasSkippedDomain = false;
    failure = null;
    return omissions;
  }

  /** Writes the distinct steps of all actions. The budget only matters if there are several sources. */
  private Set<Object> list(List<State> sources, boolean hasStates, int budget, ValueTable table) {
    Set<Object> written = new LinkedHashSet<>();
    int[] labels = new int[actionCount],
      examined = new int[actionCount];
    boolean[] hasReachedLimit = new boolean[actionCount];
    int total = 0;
    for (State source : sources) {
      for (int action = 0; action < actionCount; action++) {
        // An action keeps its share of the budget, however many steps the others have.
        boolean hasUsedShare = total > budget && examined[action] > budget / actionCount;
        if (hasUsedShare || hasReachedLimit[action] || labels[action] > MAX_LABELS) {
          isTruncated = true;
          continue;
        }
        Successors successors = evaluator.actionSteps(source, action);
        List<Step> steps = stepsIn(successors);
        // The action would probably take as long in each of the other states.
        hasReachedLimit[action] = successors.isTruncated;
        examined[action] += steps.size();
        total += steps.size();
        for (Step step : steps) if (written.add(step.write(table, hasStates))) labels[action]++;
      }
    }
    return written;
  }

  List<Step> stepsIn(Successors successors) {
    Request.checkCancelled();
    isTruncated |= successors.isTruncated;
    if (failure == null) failure = successors.failure;
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < successors.states.size(); i++) {
      State state = successors.states.get(i);
      steps.add(new Step(successors.labels == null ? null : successors.labels.get(i), state.source, state, List.of()));
      if (successors.branches != null) steps.get(i).branches = successors.branches.get(i);
    }
    for (Rejected step : successors.rejected == null ? List.<Rejected>of() : successors.rejected) {
      steps.add(new Step(step.state.label(), step.state, null, step.violated));
    }
    return steps;
  }
}
