package conformance.search;

import conformance.protocol.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes why a history is not linearizable. mergedRefutation.ts documents the fields. */
final class Anomaly {

  private static final int MOST_CONCURRENT = 3;

  private final Conflict conflict;
  private final Subhistories histories;
  /** Maps operations to the operation that produces the state they need. */
  private final Map<Integer, Integer> enablers = new LinkedHashMap<>();
  private final List<Object> obstacles = new ArrayList<>();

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
    if (conflict == null && plain.evaluator != evaluator && !run.isPartition) {
      conflict = Conflict.find(new Subhistories(run, evaluator), run.events);
    }
    return Result.anomaly(conflict == null ? null : describe(conflict));
  }

  static Map<String, Object> describe(Conflict conflict) {
    return new Anomaly(conflict).describe();
  }

  private Map<String, Object> describe() {
    List<Event> operations = new ArrayList<>(conflict.witnesses.keySet());
    List<Event> interfering = new ArrayList<>(),
      concurrent = new ArrayList<>();
    for (Event event : histories.eventsOf(conflict.present)) {
      if (event.is(Event.READ_ONLY) || operations.contains(event) || !conflict.interferes(event, operations)) continue;
      interfering.add(event);
      if (operations.size() == 1 && !event.happensBefore(conflict.blocked) && !conflict.blocked.happensBefore(event)) {
        concurrent.add(event);
      }
    }
    if (concurrent.size() > MOST_CONCURRENT) concurrent.clear();
    findEnablers();
    findObstacles();
    if (operations.size() == 1) findLastChance();
    if (operations.size() == 1 && obstacles.isEmpty() && !conflict.assumed().isEmpty()) findEarlierRead();
    Map<String, Object> fields = Json.object(
      "conflict",
      ids(operations),
      "assumed",
      conflict.assumed().size(),
      "enablers",
      enablers,
      "obstacles",
      obstacles,
      "writers",
      ids(interfering),
      "concurrent",
      ids(concurrent)
    );
    if (histories.run.shrinks) fields.put("kept", ids(new Shrinker(conflict, concurrent).shrink()));
    return fields;
  }

  private void findEnablers() {
    for (List<Node> path : conflict.witnesses.values()) {
      for (int position = 0; position < path.size(); position++) {
        Event event = histories.eventOf(path.get(position));
        if (!path.get(position).isSkipped && conflict.witnesses.containsKey(event)) findEnabler(event, path, position);
      }
    }
  }

  /** Finds the operation on a path since which an event has been enabled up to a position. */
  private void findEnabler(Event event, List<Node> path, int position) {
    int first = position;
    while (first > 0 && isEnabledAfter(path.get(first - 1), event)) first--;
    if (first < position && (first > 0 || !isEnabledAfter(rootOf(path), event))) {
      enablers.putIfAbsent(event.id, path.get(first).event.id);
    }
  }

  /**
   * Finds the last point on the path at which the blocked operation was enabled. This shows the write that made a read
   * stale, even if it is too long ago to prove the conflict.
   */
  private void findLastChance() {
    List<Node> path = conflict.witnesses.get(conflict.blocked);
    for (int position = path.size() - 1; position >= 0; position--) {
      if (!isEnabledAfter(position == 0 ? rootOf(path) : path.get(position - 1), conflict.blocked)) continue;
      Node node = path.get(position);
      if (addObstacle(conflict.blocked, node, node)) findEnabler(conflict.blocked, path, position);
      return;
    }
  }

  /**
   * Finds the latest read of the same cells that precedes a blocked read. A counter that goes backwards conflicts with
   * too many additions to name them, but that read shows how far the counter had come.
   */
  private void findEarlierRead() {
    Event blocked = conflict.blocked;
    List<Node> path = conflict.witnesses.get(blocked);
    for (int position = path.size() - 1; position >= 0 && blocked.is(Event.READ_ONLY); position--) {
      Node node = path.get(position);
      Event event = histories.eventOf(node);
      if (
        !node.isSkipped &&
        event.footprint == blocked.footprint &&
        event.happensBefore(blocked) &&
        addObstacle(blocked, node, node)
      ) {
        return;
      }
    }
  }

  private static Node rootOf(List<Node> path) {
    Node root = path.get(0);
    while (root.parent != null) root = root.parent;
    return root;
  }

  /** Finds, for each conflicting operation that could come after the others, a state that rules this out. */
  private void findObstacles() {
    for (Map.Entry<Event, List<Node>> entry : conflict.witnesses.entrySet()) {
      Event event = entry.getKey();
      Node last = null,
        position = null;
      boolean mayBeLast = true;
      for (Node node : entry.getValue()) {
        Event other = histories.eventOf(node);
        // If the operation is tried before the state that it needs exists, it fails for unrelated reasons too.
        if (other.id == enablers.getOrDefault(event.id, -1)) position = node;
        if (other == event || !conflict.witnesses.containsKey(other)) continue;
        mayBeLast &= !event.happensBefore(other);
        last = position = node;
      }
      if (last != null && mayBeLast) addObstacle(event, last, position);
    }
  }

  private boolean addObstacle(Event event, Node cause, Node node) {
    return (
      !isEnabledAfter(node, event) &&
      obstacles.add(Json.object("event", event.id, "after", cause.event.id, "state", node.state.toStart()))
    );
  }

  private boolean isEnabledAfter(Node node, Event event) {
    return !histories.evaluator.step(node.state, Evaluator.TAKE, event.kinds[0]).states.isEmpty();
  }

  static List<Integer> ids(List<Event> events) {
    List<Integer> ids = new ArrayList<>();
    for (Event event : events) ids.add(event.id);
    return ids;
  }
}
