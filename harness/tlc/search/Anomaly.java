package conformance;

import conformance.Search.Node;
import conformance.Search.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes why a history is not linearizable, and shrinks it. searchOutput.ts documents the fields. */
final class Anomaly {
  private static final long SHRINK_MILLISECONDS = 30_000;
  private static final int MOST_CONCURRENT = 3;

  private final Conflict conflict;
  private final Subhistories histories;

  private Anomaly(Conflict conflict) {
    this.conflict = conflict;
    histories = conflict.histories;
  }

  /** Looks in the partition of the blocked operation, then in the whole history, and then also at the properties. */
  static Result find(Run run, Evaluator evaluator) {
    Batch batch = evaluator.batch;
    Subhistories plain = new Subhistories(run, evaluator.withoutProperties());
    List<Event> part = batch.hasSilent ? null : new Partition(run, plain.evaluator).partOf(run.blocked);
    Conflict conflict = part == null ? null : Conflict.find(plain, part);
    if (conflict == null) conflict = Conflict.find(plain, run.events);
    if (conflict == null && plain.evaluator != evaluator)
      conflict = Conflict.find(new Subhistories(run, evaluator), run.events);
    return Result.anomaly(conflict == null ? null : new Anomaly(conflict).describe());
  }

  private Map<String, Object> describe() {
    List<Event> operations = new ArrayList<>(conflict.witnesses.keySet());
    List<Event> interfering = new ArrayList<>(), concurrent = new ArrayList<>();
    for (Event event : histories.eventsOf(conflict.present)) {
      if (event.is(Event.READ_ONLY) || conflict.blocked.happensBefore(event) || operations.contains(event)) continue;
      if (!conflict.interferes(event, operations)) continue;
      interfering.add(event);
      if (operations.size() == 1 && !event.happensBefore(conflict.blocked)) concurrent.add(event);
    }
    if (concurrent.size() > MOST_CONCURRENT) concurrent.clear();
    Map<String, Object> fields = Result.object("conflict", ids(operations), "assumed", conflict.assumed().size(),
        "enablers", enablers(), "obstacles", obstacles(), "writers", ids(interfering), "concurrent", ids(concurrent));
    if (histories.run.shrinks) fields.put("kept", ids(shrink(concurrent)));
    return fields;
  }

  /** Maps conflicting operations to the operation that enables them in a linearization of the others. */
  private Map<Integer, Integer> enablers() {
    Map<Integer, Integer> enablers = new LinkedHashMap<>();
    for (List<Node> path : conflict.witnesses.values())
      for (int position = 0; position < path.size(); position++) {
        Node node = path.get(position);
        if (node.isSkipped || !conflict.witnesses.containsKey(histories.eventOf(node))) continue;
        int first = position;
        while (first > 0 && isEnabledAfter(path.get(first - 1), node.event)) first--;
        Node root = path.get(0);
        while (root.parent != null) root = root.parent;
        if (first < position && (first > 0 || !isEnabledAfter(root, node.event)))
          enablers.putIfAbsent(node.event.id, path.get(first).event.id);
      }
    return enablers;
  }

  /** Finds, for each conflicting operation that could come after the others, a state that rules this out. */
  private List<Object> obstacles() {
    List<Object> obstacles = new ArrayList<>();
    for (Map.Entry<Event, List<Node>> entry : conflict.witnesses.entrySet()) {
      Event event = entry.getKey();
      Node last = null;
      boolean mayBeLast = true;
      for (Node node : entry.getValue()) {
        Event other = histories.eventOf(node);
        if (other == event || !conflict.witnesses.containsKey(other)) continue;
        mayBeLast &= !event.happensBefore(other);
        last = node;
      }
      if (last != null && mayBeLast && !isEnabledAfter(last, event))
        obstacles.add(Result.object("event", event.id, "after", last.event.id, "state", last.state));
    }
    return obstacles;
  }

  private boolean isEnabledAfter(Node node, Event event) {
    return !histories.evaluator.step(node.state, Evaluator.TAKE, event.kinds[0]).states.isEmpty();
  }

  /**
   * Deletes operations while the conflict remains, and each of its operations keeps the linearization that shows it to
   * be necessary. A single operation has no such evidence, so it keeps all writers unless none of them matters.
   */
  private List<Event> shrink(List<Event> concurrent) {
    BitSet pinned = Subhistories.idsOf(concurrent), kept = (BitSet) conflict.required.clone();
    boolean keepsWriters = conflict.witnesses.size() == 1 && !conflict.assumed().isEmpty();
    for (Event event : histories.eventsOf(conflict.present))
      if (conflict.witnesses.containsKey(event) || event.is(Event.INITIAL)
          || (keepsWriters && !event.is(Event.READ_ONLY) && !conflict.blocked.happensBefore(event)))
        pinned.set(event.id);
    kept.or(pinned);
    for (List<Node> path : conflict.witnesses.values())
      for (Node node : path)
        if (!node.isSkipped) kept.set(node.event.id);
    long deadline = System.nanoTime() + SHRINK_MILLISECONDS * 1_000_000;
    for (int size = kept.cardinality(); size > 0; size /= 2) {
      BitSet free = (BitSet) kept.clone();
      free.andNot(pinned);
      List<Event> candidates = histories.eventsOf(free);
      for (int end = candidates.size(); end > 0 && System.nanoTime() - deadline < 0; end -= size) {
        BitSet smaller = (BitSet) kept.clone();
        smaller.andNot(Subhistories.idsOf(candidates.subList(Math.max(0, end - size), end)));
        if (hasSameConflict(smaller)) kept = smaller;
      }
    }
    return histories.eventsOf(kept);
  }

  private boolean hasSameConflict(BitSet kept) {
    histories.evaluator.batch.watchdog.setBudget(Long.MAX_VALUE / 2, SHRINK_MILLISECONDS / 4);
    for (List<Node> path : conflict.witnesses.values()) {
      List<Event> order = new ArrayList<>();
      for (Node node : path)
        if (!node.isSkipped && kept.get(node.event.id)) order.add(histories.eventOf(node));
      if (histories.follow(order).status != Status.WITNESS) return false;
    }
    BitSet required = (BitSet) kept.clone();
    required.and(conflict.required);
    return histories.search(kept, required, List.of()).status == Status.EXHAUSTED;
  }

  private static List<Integer> ids(List<Event> events) {
    List<Integer> ids = new ArrayList<>();
    for (Event event : events) ids.add(event.id);
    return ids;
  }
}
