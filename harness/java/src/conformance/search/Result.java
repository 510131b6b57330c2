package conformance.search;

import static conformance.protocol.Json.object;

import conformance.internals.Choices;
import conformance.internals.Failure;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import conformance.search.Search.Obstacle;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The result of a search, as JSON. searchOutput.ts documents the fields. */
final class Result {

  /** If there are more states than this, only a sample is printed. */
  static final int MOST_STATES = 1_000,
    SAMPLE = 20;
  /** The number of nodes at which a search counts as slow. */
  private static final int MANY_NODES = 3_000;

  private final Map<String, Object> fields = new LinkedHashMap<>();
  /** The search that has found a witness, or null. */
  Search witness;
  boolean isRefutation;

  /** `decisive` has the result. `shown` searched the whole run, and has the path to report. */
  static Result of(Search decisive, Search shown) {
    Result result = new Result();
    Obstacle mismatch = decisive.mismatch();
    boolean isWitness = decisive.status == Status.WITNESS;
    boolean isBounded = (!isWitness || decisive.run.continues) && decisive.wasBounded();
    if (!isWitness && decisive.evaluator.mode == Choices.Mode.FIXED_ORDER) {
      Successors untried = new Successors();
      untried.failure = Failure.of(Choices.tooMany());
      decisive.failure = new Obstacle(decisive.best, null, untried);
      mismatch = null;
    }
    // Without the steps that could not be evaluated, neither a refutation nor a list of final states is complete.
    boolean hasFailed = decisive.failure != null && mismatch == null && (!isWitness || decisive.run.continues);
    result.fields.put("end", hasFailed ? "failure" : isWitness ? "witness" : "exhausted");
    result.fields.put("isBounded", isBounded);
    if (isWitness && decisive.run.continues && !decisive.postponement.nodes.isEmpty()) {
      result.fields.put("hasPostponed", true);
    }
    if (!decisive.lookahead.hasRefuted && decisive.postponement.mayLoseWitness()) {
      result.fields.put("needsEarlySteps", true);
    }
    result.addPath(shown, mismatch == null ? deepest(shown) : mismatch.node);
    if (hasFailed) result.addFailure(decisive);
    if (mismatch != null) result.fields.put("mismatch", mismatch.event.id);
    else if (!isWitness) result.addFrontier(shown, decisive.run);
    else result.addWitness(shown);
    if (decisive.run.merging != null) result.fields.put("merged", MergedConflict.describe(decisive.run.merging, shown));
    if (isWitness && !hasFailed) result.witness = shown;
    result.isRefutation = !isWitness && !hasFailed && !isBounded;
    return result;
  }

  static Result cut(Search furthest) {
    Result result = new Result();
    if (furthest != null) result.addPath(furthest, furthest.best);
    return result;
  }

  /** `anomaly` is null if none was found. */
  static Result anomaly(Map<String, Object> anomaly) {
    Result result = new Result().endedBy("exhausted");
    if (anomaly != null) result.fields.put("anomaly", anomaly);
    return result;
  }

  Result endedBy(String limit) {
    fields.put("end", limit);
    return this;
  }

  /** Adds the obligations at the end of a witness. */
  Result withPending(Obligations obligations) {
    List<Object> states = new ArrayList<>(),
      instances = new ArrayList<>();
    for (Node end : witness.run.continues ? witness.ends : List.<Node>of()) {
      states.add(end.state.toStart());
      instances.add(end.instances);
    }
    fields.put("ends", states);
    fields.put(
      "obligations",
      object("pending", obligations.pendingAt(witness.best), "ends", instances, "abandoned", obligations.abandoned)
    );
    return this;
  }

  /** Replaces the path of a refutation by the path to the event at which the obligations are unmet. */
  Result withViolation(Obligations obligations) {
    if (fields.containsKey("failure")) return this;
    Obligations.Violation violation = obligations.furthest;
    Node node = violation.node;
    while (node.event == null && node.parent != null) node = node.parent;
    Event event = node.event;
    while (node.event == event && node.parent != null) node = node.parent;
    fields.keySet().retainAll(Set.of("end", "isBounded", "needsEarlySteps"));
    addPath(violation.search, node);
    if (event != null) fields.put("mismatch", event.id);
    fields.put(
      "obligations",
      object("pending", violation.instances, "unmet", violation.isLate ? "deadline" : "end", "abandoned", Map.of())
    );
    return this;
  }

  /** Adds the partition that has no witness, so that its explanation needs no other events. */
  Result withPartition(Run part) {
    List<Object> predecessors = new ArrayList<>();
    for (Event event : part.events) predecessors.add(Anomaly.ids(List.of(event.predecessors)));
    fields.put("partition", object("events", Anomaly.ids(part.events), "predecessors", predecessors));
    return this;
  }

  Result withInitialStart(boolean isStartInitial) {
    fields.put("isStartInitial", isStartInitial);
    return this;
  }

  Map<String, Object> toJson(int run, long moves, long seconds) {
    ValueTable table = ValueTable.limited();
    Map<String, Object> json = object("run", run, "moves", moves, "seconds", seconds, "values", table.entries);
    for (Map.Entry<String, Object> field : fields.entrySet()) json.put(field.getKey(), encode(field.getValue(), table));
    return json;
  }

  /** Replaces values by their indexes. This happens last, because most searches have a result that is never sent. */
  private static Object encode(Object item, ValueTable table) {
    if (item instanceof Value) return table.index((Value) item);
    if (item instanceof State) return table.index(new TupleValue(((State) item).values));
    if (item instanceof Obligations.Instance) return table.index(((Obligations.Instance) item).toValue());
    if (item instanceof Map) {
      Map<Object, Object> map = new LinkedHashMap<>();
      for (Map.Entry<?, ?> entry : ((Map<?, ?>) item).entrySet()) {
        map.put(entry.getKey(), encode(entry.getValue(), table));
      }
      return map;
    }
    if (!(item instanceof Collection)) return item;
    List<Object> list = new ArrayList<>();
    for (Object element : (Collection<?>) item) list.add(encode(element, table));
    return list;
  }

  /** In a single trace, the first steps of the event that does not match belong to the path. */
  private static Node deepest(Search search) {
    Node deepest = search.best;
    if (deepest != null && search.run.hasOneOrder()) {
      for (Node node : nodesOf(deepest.cut)) {
        if (node.depth() > deepest.depth()) deepest = node;
      }
    }
    return deepest;
  }

  private static List<Node> pathTo(Node last) {
    List<Node> path = new ArrayList<>();
    for (Node node = last; node != null; node = node.parent) path.add(node);
    Collections.reverse(path);
    return path;
  }

  private void addPath(Search search, Node last) {
    fields.put("reductions", search.evaluator.batch.reductions);
    if (last == null) return;
    List<Object> skipped = new ArrayList<>(),
      silent = new ArrayList<>();
    List<Object> stuttering = new ArrayList<>(),
      cycles = new ArrayList<>();
    int[] order = last.eventsSince(null);
    for (int i = 0; i < order.length; i++) if (order[i] < 0) skipped.add((order[i] = ~order[i]));
    int count = 0;
    // Each pass over a long path is slow, because its nodes are scattered in memory.
    boolean hasHiddenSteps = search.evaluator.batch.hasSilent || search.run.hasRules || search.run.hasUnnamed;
    for (Node node : hasHiddenSteps ? pathTo(last) : List.<Node>of()) {
      if (node.parent == null) continue;
      int step = node.event == null ? 0 : node.done;
      if (node.label != null) silent.add(List.of(count, step, node.label, node.times));
      count += node.eventCount();
      if (search.run.hasUnnamed && mayStutter(node, search)) stuttering.add(node.event.id);
    }
    for (Map.Entry<Set<Integer>, Node> cycle : search.cycles.entrySet()) {
      cycles.add(List.of(nextEvent(cycle.getValue(), search).id, cycle.getKey()));
    }
    fields.putAll(
      object("order", order, "skipped", skipped, "silent", silent, "stuttering", stuttering, "cycles", cycles)
    );
    Set<String> names = last.state.choices == null ? new LinkedHashSet<>() : last.state.choices.nameOrder();
    if (!search.evaluator.isComplete()) names.addAll(search.evaluator.batch.choices.orderedNames.values());
    if (!names.isEmpty()) fields.put("nameOrder", names);
    if (search.evaluator.batch.coverage != null) addBranches(search, pathTo(last));
    // A search that has hardly left its path is not slow, however long the path is.
    int nodes = search.nodes - search.approachingNodes;
    if (nodes > MANY_NODES && nodes > 2 * last.cut.events && search.run.hasOneOrder()) addWidths(pathTo(last));
  }

  private void addBranches(Search search, List<Node> path) {
    List<Object> steps = new ArrayList<>();
    for (Node node : path.subList(1, path.size())) {
      Map<String, Object> branches = branchesTo(node, search);
      if (node.times > 1) branches.put("times", node.times);
      if (branches != null) steps.add(branches);
    }
    fields.put("branches", steps);
  }

  /** Returns the branches of the step to a node, or null if that step had no effect. */
  static Map<String, Object> branchesTo(Node node, Search search) {
    if (node.isSkipped || (node.label == null && (node.event.stepFlags[node.done - 1] & Event.LEFT_OUT) != 0)) {
      return null;
    }
    List<Integer> taken = null;
    Set<Integer> possible = new LinkedHashSet<>();
    for (Node from : node.label == null ? nodesOf(node.parent.cut) : List.of(node.parent)) {
      if (node.label == null && from.stepOf(node.event) != node.done - 1) continue;
      for (Successors next : node.label == null
        ? search.evaluate(from, node.event, node.done - 1)
        : List.of(search.silentStepsTo(node))) {
        for (int i = 0; i < next.states.size(); i++) {
          boolean isSame =
            (next.states.get(i) == node.state || node.times > 1) &&
            (node.label == null || node.label.toString().equals(next.labels.get(i).toString()));
          if (taken == null && from == node.parent && isSame) taken = next.branches.get(i);
          possible.addAll(next.branches.get(i));
        }
      }
    }
    if (taken == null) taken = List.of();
    if (node.label == null) return object("taken", taken, "possible", possible, "silent", false);
    return object("taken", taken, "possible", taken, "silent", true);
  }

  /** Whether the step to a node names no action, and can be a stuttering step. */
  static boolean mayStutter(Node node, Search search) {
    if (node.isSkipped || node.label != null || !node.event.isUnnamed(node.done - 1)) {
      return false;
    }
    int kind = node.event.kinds[node.done - 1];
    return !search.evaluator.step(node.parent.state, Evaluator.STUTTER, kind).states.isEmpty();
  }

  /** Silent steps at the end of a run belong to its last event. */
  static Event nextEvent(Node node, Search search) {
    if (node.isInsideEvent()) return node.event;
    List<Event> ready = node.cut.ready(search.run);
    return ready.isEmpty() ? search.run.events.get(search.run.events.size() - 1) : ready.get(0);
  }

  /**
   * Reports the number of nodes between events for each cut on the path, and some states of the first cut with many
   * nodes.
   */
  private void addWidths(List<Node> path) {
    List<Cut> cuts = new ArrayList<>();
    List<Integer> widths = new ArrayList<>();
    for (Node node : path) {
      if (node.cut.events < cuts.size()) continue;
      int width = 0;
      for (Node other = node.cut.nodes; other != null; other = other.sibling) {
        if (!other.isInsideEvent() && !other.approaches) width++;
      }
      cuts.add(node.cut);
      widths.add(width);
    }
    int wide = 0;
    for (int many = Math.min(100, Collections.max(widths) / 2); widths.get(wide) < many; ) wide++;
    Set<State> sample = new LinkedHashSet<>();
    for (Node node = cuts.get(wide).nodes; node != null && sample.size() < 100; node = node.sibling) {
      if (!node.isInsideEvent()) {
        sample.add(node.state);
      }
    }
    fields.put("width", object("counts", widths, "events", wide, "states", sample));
  }

  private void addWitness(Search search) {
    Set<State> distinct = new HashSet<>();
    List<Value> ends = new ArrayList<>();
    for (Node node : search.run.continues ? search.ends : List.<Node>of()) {
      if (distinct.add(node.state)) ends.add(node.state.toStart());
    }
    fields.put("ends", ends);
    fields.put("isIdle", isIdle(search));
    if (!search.evaluator.batch.wantsStates) return;
    List<State> states = new ArrayList<>();
    for (Node node : pathTo(search.best)) if (!node.isSkipped) states.add(node.state);
    fields.put("states", states);
  }

  /** Whether all steps can leave one initial state unchanged. */
  private static boolean isIdle(Search search) {
    for (State state : search.initial.states.subList(0, Math.min(SAMPLE, search.initial.states.size()))) {
      if (isIdleIn(state, search)) return true;
    }
    return false;
  }

  /** Whether all steps of the run can leave a state unchanged. */
  static boolean isIdleIn(State state, Search search) {
    Node node = new Node();
    node.cut = search.best.cut;
    node.state = state;
    for (Event event : search.run.events) {
      for (int step = 0; step < event.kinds.length; step++) {
        if (!event.is(Event.INDETERMINATE) && !search.successors(node, event, step).contains(state)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Returns the ready events at the furthest cut. If a partition was refuted, the events of that partition come first.
   */
  private void addFrontier(Search search, Run refuted) {
    fields.put("violated", search.violated);
    if (search.best == null) return;
    BitSet suspects = Subhistories.idsOf(refuted.events);
    List<Object> blocked = new ArrayList<>();
    for (Event event : search.best.cut.ready(search.run)) {
      blocked.add(blocked(search, event, suspects.get(event.id)));
    }
    fields.put("blocked", blocked);
    Node earlier = search.best;
    int steps = earlier.cut.steps - search.evaluator.batch.lookBack;
    while (
      earlier.parent != null &&
      earlier.parent.state != null &&
      (earlier.cut.steps > steps || earlier.isInsideEvent() || earlier.silent > 0)
    ) {
      earlier = earlier.parent;
    }
    int events = earlier.eventsSince(null).length;
    Set<State> states = new LinkedHashSet<>();
    for (Node node : nodesOf(earlier.cut)) {
      if (node.silent == 0 && !node.isInsideEvent() && node.used.equals(earlier.used)) states.add(node.state);
    }
    if (events > 0) fields.put("earlier", object("events", events, "states", limited(states, earlier.state)));
  }

  /**
   * The first step of an event that is not enabled, the states before that step, and the properties that rule it out.
   */
  private static Object blocked(Search search, Event event, boolean isSuspect) {
    List<Node> nodes = nodesOf(search.best.cut);
    int step = 0;
    for (Node node : nodes) step = Math.max(step, node.stepOf(event));
    // The explanation takes silent steps from all of its states, or from none.
    boolean isDirect = step > 0;
    for (Node node : nodes) isDirect &= node.stepOf(event) != step || node.isDirect;
    Set<State> states = new LinkedHashSet<>(),
      all = new HashSet<>();
    Set<Integer> violated = new LinkedHashSet<>();
    // The explanation cannot follow a clock, so it gets the states after the silent steps.
    boolean hasSilentSteps = search.evaluator.batch.clocks.hasReadings(event, true) && event.rules == null && !isDirect;
    // The nearest misses come first, so that a sample includes them.
    for (Obstacle violation : search.violations) {
      if (violation.event != event || violation.node.stepOf(event) != step) continue;
      violated.addAll(violation.successors.violated);
      Node before = violation.node;
      while (before.label != null && !hasSilentSteps) before = before.parent;
      if (before.isDirect == isDirect) states.add(before.state);
    }
    List<Node> sources = new ArrayList<>();
    boolean followsSilent = hasSilentSteps && (event.stepFlags[step] & Event.DIRECT) == 0;
    for (Node node : nodes) if ((node.silent == 0 || followsSilent) && node.stepOf(event) == step) sources.add(node);
    for (Node node : hasSilentSteps ? search.timetable.closest(sources, event, step) : sources) {
      (node.isDirect == isDirect ? states : all).add(node.state);
    }
    if (states.isEmpty()) states.add(search.best.state);
    all.addAll(states);
    List<Object> starts = new ArrayList<>();
    for (State state : limited(states, states.iterator().next())) starts.add(state.toStart());
    return object(
      "event",
      event.id,
      "step",
      step,
      "isSuspect",
      isSuspect,
      "violated",
      violated,
      "count",
      all.size(),
      "isDirect",
      isDirect,
      "hasSilentSteps",
      hasSilentSteps,
      "states",
      starts,
      "hasOmittedChoices",
      search.evaluator.hasOmittedChoices
    );
  }

  private static List<Node> nodesOf(Cut cut) {
    List<Node> nodes = new ArrayList<>();
    for (Node node = cut.nodes; node != null; node = node.sibling) nodes.add(node);
    Collections.reverse(nodes);
    return nodes;
  }

  private static Collection<State> limited(Set<State> states, State first) {
    if (states.size() <= MOST_STATES) return states;
    Set<State> sample = new LinkedHashSet<>(List.of(first));
    for (State state : states) if (sample.size() < SAMPLE) sample.add(state);
    return sample;
  }

  private void addFailure(Search search) {
    Node node = search.failure.node;
    Failure failure = search.failure.successors.failure;
    Map<String, Object> found = search.evaluator.batch.model.describe(failure);
    if (node != null) {
      if (failure.stateTexts().isEmpty()) found.put("values", Failure.textsOf(node.state.values));
      Event event = search.failure.event == null ? nextEvent(node, search) : search.failure.event;
      found.putAll(object("event", event.id, "step", node.isInsideEvent() ? node.done : 0));
    }
    fields.put("failure", found);
  }
}
