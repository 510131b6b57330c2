package conformance.search;

import static conformance.protocol.Json.object;

import conformance.internals.Choices.Mode;
import conformance.internals.Thresholds;
import conformance.protocol.Input;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Obligations.Instance;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Answers the questions of the monitor: to which states do some consecutive events lead from a set of states? Each is
 * an ordinary search of a segment, with a much shorter result. advanceRequest.ts documents the input and the answer.
 */
public final class Advance {

  /** A search that needs more moves has too many states for the monitor. */
  private static final int MOVES = 20_000,
    MOVES_PER_EVENT = 100;

  private final Batch batch;
  private final Input in;
  private final ValueTable table = ValueTable.limited();
  /** The distinct things that the client counts about steps, with their numbers. */
  private final Map<Object, Integer> facts = new LinkedHashMap<>();
  private Evaluator evaluator;

  /** The current question. For each start, whether it is an initial state that no event so far has had to change. */
  private Run run;
  private boolean[] isIdle;
  private Search search;
  private Map<Node, List<Integer>> factsByNode;

  public Advance(Batch batch, Input in) {
    this.batch = batch;
    this.in = in;
  }

  public Object answer() {
    batch.readSettings();
    boolean reduces = in.flag("reduces");
    List<Object> answers = new ArrayList<>();
    for (int count = in.number("questions"); count > 0; count--) {
      if (evaluator == null || evaluator.size() > Thresholds.cachedMonitorStates || !evaluator.isComplete()) {
        evaluator = new Evaluator(batch, batch.model.properties, batch.mayChoose ? Mode.FIRST : Mode.EXACT);
      }
      evaluator.triesAllResults = true;
      readQuestion();
      run.reduces = reduces;
      answers.add(decide());
    }
    return object("answers", answers, "facts", facts.keySet(), "values", table.entries);
  }

  private void readQuestion() {
    List<Event> events = new ArrayList<>();
    for (int count = in.number("events"); count > 0; count--) {
      Event event = new Event(in.number(), in.number(), in.numbers(), in.numbers(), SilentRules.read(in), 0, null, -1);
      events.add(event);
      if (!batch.obligations.isEmpty()) event.readTimes(in);
    }
    run = Run.sequence(events);
    run.first = in.number("first");
    run.continues = in.flag("continues");
    run.isComplete = in.flag("isComplete");
    run.starts = new Value[in.number("starts")];
    isIdle = new boolean[run.starts.length];
    for (int i = 0; i < run.starts.length; i++) {
      isIdle[i] = in.flag();
      run.starts[i] = in.value();
    }
    if (!batch.obligations.isEmpty()) run.enforced = new Obligations(batch, run);
  }

  private Object decide() {
    search = new Search(run, evaluator, new Candidates(run, batch, 0, null));
    factsByNode = null;
    Status status = search.advance(MOVES + (long) MOVES_PER_EVENT * run.required);
    if (status == Status.OPEN || search.ends.size() > Result.MOST_STATES) {
      return object("stop", "unsure", "retry", run.required / 8);
    }
    boolean isBounded = search.wasBounded();
    // A later question cannot tell whether it needs the postponed steps earlier.
    boolean hasPostponed = run.continues && !search.postponement.nodes.isEmpty();
    int matched = search.best == null ? 0 : search.best.cut.events;
    boolean isExact =
      search.failure == null && evaluator.isComplete() && (run.enforced == null || run.enforced.abandoned.isEmpty());
    if (!isExact) return object("stop", "unsure");
    if (status != Status.WITNESS) return object("stop", isBounded ? "unsure" : "rejected", "retry", matched);
    List<Object> ends = new ArrayList<>();
    for (Node end : run.continues ? search.ends : List.of(search.best)) ends.add(describe(end));
    Map<String, Object> answer = object("ends", ends);
    if (isBounded || hasPostponed) answer.put("isBounded", true);
    if (run.starts.length == 0 && batch.initialStarts.contains(run.first)) answer.put("isStartInitial", true);
    if (!search.cycles.isEmpty() && run.required > 0) answer.put("cycles", cycles());
    return answer;
  }

  /** Returns the state of a last node, whether it is idle, the index of its start, and the facts of its path. */
  private List<Integer> describe(Node end) {
    Map<Integer, Integer> counts = new TreeMap<>();
    Node root = end;
    for (; root.parent != null; root = root.parent) {
      for (Integer fact : factsOf(root)) {
        counts.put(fact, counts.getOrDefault(fact, 0) + root.times);
      }
    }
    int start = 0;
    while (start < run.starts.length && run.starts[start] != root.start) start++;
    List<Integer> items = new ArrayList<>(3 + 2 * counts.size());
    items.add(table.index(run.enforced == null ? end.state.toStart() : withInstances(end, root)));
    items.add(isStillIdle(end.state) ? 1 : 0);
    items.add(start);
    for (Map.Entry<Integer, Integer> count : counts.entrySet()) {
      items.add(count.getKey());
      items.add(count.getValue());
    }
    return items;
  }

  private boolean isStillIdle(State state) {
    List<State> starts = search.initial.states;
    boolean wasIdle = false;
    for (int i = 0; i < starts.size(); i++) {
      wasIdle |= starts.get(i) == state && (run.starts.length == 0 ? i < Result.SAMPLE : isIdle[i]);
    }
    return wasIdle && Result.isIdleIn(state, search);
  }

  /** As in a segment, the instances follow the state. At the end of a run, only the pending ones are of interest. */
  private Value withInstances(Node end, Node root) {
    List<Instance> instances = run.continues ? end.instances : run.enforced.pendingAt(end);
    Value[] values = new Value[instances.size()];
    for (int i = 0; i < values.length; i++) {
      Instance instance = instances.get(i);
      // A silent step before the first event has triggered it. Reports locate such a step at that event.
      if (isWithoutEvent(instance) && run.required > 0 && run.starts.length > 0 && !isCarried(instance, root)) {
        instance = new Instance(instance.obligation, instance.value, IntValue.gen(run.events.get(0).id), instance.due);
      }
      values[i] = instance.toValue();
    }
    Value[] parts = Arrays.copyOf(end.state.values, end.state.values.length + 1);
    parts[parts.length - 1] = new TupleValue(values);
    return new TupleValue(parts);
  }

  private static boolean isWithoutEvent(Instance instance) {
    return ((IntValue) instance.since).val == Obligations.START.val;
  }

  private static boolean isCarried(Instance instance, Node root) {
    for (Instance other : root.instances) if (other.compareTo(instance) == 0 && isWithoutEvent(other)) return true;
    return false;
  }

  /** Returns the numbers of the facts about the step to a node. Many paths share it, and its branches are costly. */
  private List<Integer> factsOf(Node node) {
    if (factsByNode != null && factsByNode.containsKey(node)) return factsByNode.get(node);
    List<Integer> numbers = new ArrayList<>(0);
    if (node.label instanceof TupleValue) {
      numbers.add(number(object("silent", ((IntValue) ((TupleValue) node.label).elems[0]).val)));
    }
    // A first event without an action may log the initial state, which is not a step.
    boolean isFirst = run.starts.length == 0 && node.parent.cut.events == 0;
    if (!isFirst && Result.mayStutter(node, search)) numbers.add(number(object("isStuttering", true)));
    Object branches = batch.coverage == null ? null : Result.branchesTo(node, search);
    if (branches != null) numbers.add(number(object("branches", branches)));
    if (factsByNode == null && search.ends.size() > 1) factsByNode = new IdentityHashMap<>();
    if (factsByNode != null) factsByNode.put(node, numbers);
    return numbers;
  }

  private Integer number(Object fact) {
    facts.putIfAbsent(fact, facts.size());
    return facts.get(fact);
  }

  private List<Object> cycles() {
    List<Object> cycles = new ArrayList<>();
    for (Map.Entry<Set<Integer>, Node> cycle : search.cycles.entrySet()) {
      cycles.add(List.of(Result.nextEvent(cycle.getValue(), search).position, cycle.getKey()));
    }
    return cycles;
  }
}
