package conformance.search;

import conformance.internals.Failure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tlc2.util.FP64;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;

/** Computes the pending obligations along the paths of one run. docs/maintainers/search.md explains their use. */
final class Obligations {

  /** A triggered instance of an obligation. */
  static final class Instance implements Comparable<Instance> {

    final Obligation obligation;
    final Value value;
    final long fingerprint;
    /** The index of the event after which it became pending, START, MET, or a value from an earlier segment. */
    final Value since;
    /** The time by which it must be met, or the number of events that may still happen. */
    final double due;

    Instance(Obligation obligation, Value value, Value since, double due) {
      this.obligation = obligation;
      this.value = value;
      this.since = since;
      this.due = due;
      fingerprint = value.fingerPrint(FP64.New());
    }

    boolean isPending() {
      return !(since instanceof IntValue) || ((IntValue) since).val != MET.val;
    }

    @Override
    public int compareTo(Instance other) {
      int order = obligation.number - other.obligation.number;
      return order != 0 ? order : Long.compare(fingerprint, other.fingerprint);
    }

    Value toValue() {
      return new TupleValue(new Value[] { IntValue.gen(obligation.number), value, since, new StringValue("" + due) });
    }
  }

  /** A path that misses a deadline at its last node, or that ends with instances that can no longer be met. */
  static final class Violation {

    Search search;
    Node node;
    List<Instance> instances;
    boolean isLate;
  }

  static final IntValue START = IntValue.gen(-1);
  private static final IntValue MET = IntValue.gen(-2);
  private static final double NEVER = Double.POSITIVE_INFINITY;
  /** The time that a run may spend on each obligation that cannot change its verdict. */
  private static final long OPTIONAL_NANOSECONDS = 2_000_000_000L;

  private final Batch batch;
  private final Run run;
  /** An indeterminate operation shows that time has passed, even if it never takes effect. */
  private double lastInvocation = Double.NEGATIVE_INFINITY;
  private final long[] nanoseconds;
  /** The obligations that are no longer tracked, by number, with the reasons. */
  final Map<Integer, String> abandoned = new TreeMap<>();
  /** The violation after the most events, and of those the one with the fewest instances. */
  Violation furthest;

  Obligations(Batch batch, Run run) {
    this.batch = batch;
    this.run = run;
    nanoseconds = new long[batch.obligations.size()];
    for (Event event : run.events) {
      if (event.is(Event.INDETERMINATE)) lastInvocation = Math.max(lastInvocation, event.earliest);
    }
  }

  private boolean isEnforced(Obligation obligation) {
    return (run.isComplete || obligation.hasDeadline()) && !abandoned.containsKey(obligation.number);
  }

  boolean areEnforced() {
    for (Obligation obligation : batch.obligations) if (isEnforced(obligation)) return true;
    return false;
  }

  boolean haveDeadline() {
    for (Obligation obligation : batch.obligations) if (obligation.hasDeadline()) return true;
    return false;
  }

  /** Tracks the path of a search that has ignored the obligations. Returns whether the path meets them anyway. */
  boolean follow(Search search, Node last) {
    Deque<Node> path = new ArrayDeque<>();
    for (Node node = last; node != null && node.instances == null; node = node.parent) path.push(node);
    boolean isInTime = true;
    for (Node node : path) {
      if (areEnforced()) batch.watch(search);
      isInTime &= advance(isInTime ? search : null, node);
    }
    return isInTime && mayEnd(search, last);
  }

  /** Sets the instances of a node from those of its parent. Returns false if a deadline is missed. */
  boolean advance(Search search, Node node) {
    List<Instance> before = node.parent == null ? carriedTo(node) : node.parent.instances;
    Event event = node.label != null || node.isSkipped ? null : node.event;
    boolean isBeginning = event != null && node.done == event.stepsToBegin();
    List<Instance> after = new ArrayList<>(before.size()),
      late = new ArrayList<>(0);
    for (Obligation obligation : batch.obligations) {
      if (abandoned.containsKey(obligation.number)) continue;
      List<Instance> own = new ArrayList<>();
      for (Instance instance : before) {
        if (instance.obligation != obligation) continue;
        boolean begins = isBeginning && obligation.hasDeadline() && instance.isPending();
        if (begins && !obligation.countsSteps && event.earliest > instance.due) late.add(instance);
        own.add(begins ? aged(instance, event) : instance);
      }
      if (node.parent == null || !batch.isPure || obligation.canDistinguish(node.parent.state, node.state)) {
        own = evaluateOrAbandon(obligation, own, node);
      }
      for (Instance instance : own) {
        if (obligation.countsSteps && instance.due <= 0 && !node.isInsideEvent()) late.add(instance);
      }
      after.addAll(own);
    }
    node.instances = after.equals(before) ? before : after;
    return isAllowed(search, node, late, true);
  }

  /** Returns whether the run may end at a node that has matched all events. */
  boolean mayEnd(Search search, Node node) {
    if (run.continues) return true;
    List<Instance> pending = pendingAt(node);
    if (run.isComplete) return isAllowed(search, node, pending, false);
    return (
      isAllowed(search, node, dueBefore(lastInvocation, pending), true) &&
      isAllowed(search, node, dueBefore(run.endTime, pending), false)
    );
  }

  private static List<Instance> dueBefore(double time, List<Instance> pending) {
    List<Instance> late = new ArrayList<>();
    for (Instance instance : pending) if (!instance.obligation.countsSteps && instance.due < time) late.add(instance);
    return late;
  }

  /** Returns whether an instance that is pending at the end of this witness is pending at the end of every other. */
  boolean cannotBeMet(Search search) {
    List<Instance> unmet = new ArrayList<>();
    for (Instance instance : pendingAt(search.best)) {
      for (int number : run.unreachableGoals) if (instance.obligation.number == number) unmet.add(instance);
    }
    return !isAllowed(search, search.best, unmet, false) && search.candidates.applied(Candidates.COUNTING);
  }

  List<Instance> pendingAt(Node node) {
    List<Instance> pending = new ArrayList<>();
    for (Instance instance : node.instances) {
      if (instance.isPending() && !abandoned.containsKey(instance.obligation.number)) pending.add(instance);
    }
    return pending;
  }

  private boolean isAllowed(Search search, Node node, List<Instance> unmet, boolean isLate) {
    if (unmet.isEmpty()) return true;
    if (search == null) return false;
    int lead = furthest == null ? 1 : rank(node, isLate) - rank(furthest.node, furthest.isLate);
    if (lead < 0 || (lead == 0 && unmet.size() >= furthest.instances.size())) return false;
    furthest = new Violation();
    furthest.search = search;
    furthest.node = node;
    furthest.instances = unmet;
    furthest.isLate = isLate;
    return false;
  }

  private static int rank(Node node, boolean isLate) {
    return node.cut.events + (isLate ? 0 : 1);
  }

  /** Whether every continuation that meets the obligations of `node` also meets those of `other`. */
  boolean covers(Node other, Node node) {
    return isWeaker(other.instances, node.instances) && (run.reduces || isWeaker(node.instances, other.instances));
  }

  /** Both lists are sorted. */
  private boolean isWeaker(List<Instance> weaker, List<Instance> stronger) {
    int at = 0;
    for (Instance instance : weaker) {
      if (!isEnforced(instance.obligation)) continue;
      while (at < stronger.size() && stronger.get(at).compareTo(instance) < 0) at++;
      if (at == stronger.size() || stronger.get(at).compareTo(instance) > 0 || stronger.get(at).due > instance.due) {
        return false;
      }
    }
    return true;
  }

  /** Accounts for an event that happens while an instance is pending, and so after its trigger. */
  private static Instance aged(Instance instance, Event event) {
    Obligation obligation = instance.obligation;
    double due = instance.due;
    if (obligation.countsSteps) due -= event.countsAsStep ? 1 : 0;
    // The timestamps of plain events may go backward, so they only serve if the time of the trigger is unknown.
    else if (due == NEVER || event.earliest < event.latest) due = Math.min(due, event.latest + obligation.deadline);
    return due == instance.due ? instance : new Instance(obligation, instance.value, instance.since, due);
  }

  private List<Instance> evaluateOrAbandon(Obligation obligation, List<Instance> before, Node node) {
    long start = System.nanoTime();
    batch.choices.begin(node.state.choices, node.state.evaluator);
    batch.choices.results.isSuspended = true;
    try {
      List<Instance> after = evaluate(obligation, before, node);
      if (batch.choices.advance()) throw new IllegalStateException("it depends on a choice among logged strings");
      nanoseconds[obligation.number] += System.nanoTime() - start;
      if (isEnforced(obligation) || nanoseconds[obligation.number] < OPTIONAL_NANOSECONDS) return after;
      batch.request.sendLimited();
      abandoned.put(obligation.number, "it takes too long; declare the run complete to check it anyway");
    } catch (RuntimeException | StackOverflowError error) {
      abandoned.put(obligation.number, Failure.of(error).description());
    } finally {
      batch.choices.results.isSuspended = false;
      batch.choices.end();
    }
    return List.of();
  }

  /** Adds the instances that the state of a node triggers, and removes those that it meets. */
  private List<Instance> evaluate(Obligation obligation, List<Instance> before, Node node) {
    Map<Long, Instance> candidates = new LinkedHashMap<>();
    for (Instance instance : before) candidates.put(instance.fingerprint, instance);
    if (obligation.isRecurring || (node.parent == null && node.start == null)) {
      ValueVec triggered = obligation.triggeredIn(node.state, batch.model.spec);
      for (int i = 0; i < triggered.size(); i++) {
        Instance instance = new Instance(obligation, triggered.elementAt(i), MET, NEVER);
        candidates.putIfAbsent(instance.fingerprint, instance);
      }
    }
    List<Instance> after = new ArrayList<>();
    for (Instance instance : candidates.values()) {
      if (!obligation.isMetIn(node.state, instance.value, batch.model.spec)) {
        after.add(instance.isPending() ? instance : pendingFrom(node, instance));
      } else if (obligation.isPersistent) {
        after.add(instance.isPending() ? new Instance(obligation, instance.value, MET, NEVER) : instance);
      }
    }
    after.sort(null);
    return after;
  }

  private static Instance pendingFrom(Node node, Instance instance) {
    Obligation obligation = instance.obligation;
    Node latest = node;
    while (latest != null && latest.event == null) latest = latest.parent;
    double now = obligation.countsSteps ? 0 : node.event == null ? NEVER : node.event.latest;
    Value since = latest == null ? START : IntValue.gen(latest.event.id);
    return new Instance(obligation, instance.value, since, now + obligation.deadline);
  }

  /** The final states of a segment have their instances as a last element. */
  private List<Instance> carriedTo(Node root) {
    List<Instance> instances = new ArrayList<>();
    Value[] values = root.start == null ? new Value[0] : ((TupleValue) root.start).elems;
    if (values.length <= root.state.values.length) return instances;
    for (Value carried : ((TupleValue) values[values.length - 1].toTuple()).elems) {
      Value[] parts = ((TupleValue) carried).elems;
      double due = Double.parseDouble(((StringValue) parts[3]).val.toString());
      instances.add(new Instance(batch.obligations.get(((IntValue) parts[0]).val), parts[1], parts[2], due));
    }
    return instances;
  }
}
