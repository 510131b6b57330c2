package conformance.search;

import conformance.internals.Shape;
import conformance.internals.ShapeStates;
import conformance.internals.ShapeSteps;
import conformance.internals.Thresholds;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Orders the silent steps before a blocked event. The **distance** of a node is the number of silent steps on shapes
 * after which a next event may be enabled. Steps that reduce it are followed depth-first. This omits no move.
 */
final class SilentDistance {

  /** A breadth-first search finds shorter sequences as quickly. */
  private static final int LEAST_DISTANCE = 3;
  private static final int WIDTH = 2;
  /** The budget, in operations on shapes: at first, for each move, and for each node that is on the way. */
  private static final long FIRST_WORK = 1_000_000,
    WORK_PER_MOVE = 200,
    WORK_PER_SUCCESS = 500_000;

  private final Search search;
  private final Batch batch;
  /** For the nodes of the best cut that have been ranked. */
  private final Map<Node, Integer> distances = new IdentityHashMap<>();
  private Cut cut;
  private long credit = FIRST_WORK;

  SilentDistance(Search search) {
    this.search = search;
    batch = search.evaluator.batch;
  }

  /** Returns whether it has changed the debt of a node that comes next in the queue. */
  boolean reranks(Node node, int idleMoves) {
    if (node.label == null || node.ruleCounts != null || node.cut != search.best.cut) return false;
    if (idleMoves < Thresholds.lookaheadMoves / 10 || batch.maxRelevantSilent <= LEAST_DISTANCE) return false;
    if (!search.run.reduces || !batch.isPure || search.timetable != null) return false;
    if (cut != node.cut) distances.clear();
    cut = node.cut;
    if ((credit += WORK_PER_MOVE) <= 0 || distances.containsKey(node)) return false;
    Node first = node;
    while (first.label != null) first = first.parent;
    if (!distances.containsKey(first)) distances.put(first, distanceOf(first));
    int whole = distances.get(first);
    if (whole < LEAST_DISTANCE || whole > batch.maxRelevantSilent) return false;
    int distance = distanceOf(node),
      detour = node.counted + distance - whole;
    distances.put(node, distance);
    node.isOnTheWay = detour <= 0;
    if (node.isOnTheWay) credit = Math.min(FIRST_WORK, credit + WORK_PER_SUCCESS);
    node.debt = first.debt + (node.isOnTheWay ? 0 : node.counted + detour);
    return true;
  }

  /** It is more than the bound on silent steps if the remaining ones are not enough. */
  private int distanceOf(Node node) {
    Approximation approximation = Approximation.of(search);
    ShapeStates states = new ShapeStates(WIDTH);
    long before = ShapeSteps.work();
    int distance, precision;
    do {
      precision = approximation.precision();
      List<Shape[]> reached = List.<Shape[]>of(approximation.steps.shapesOf(node.state.values));
      for (distance = 0; !mayGoOn(node, reached, approximation); distance++) {
        if (node.counted + distance > batch.maxRelevantSilent || ShapeSteps.work() - before > FIRST_WORK) {
          distance = batch.maxRelevantSilent + 1;
          break;
        }
        reached = states.reduce(approximation.take(Evaluator.SILENT, -1, reached));
      }
    } while (precision != approximation.precision());
    credit -= ShapeSteps.work() - before;
    return distance;
  }

  private boolean mayGoOn(Node node, List<Shape[]> states, Approximation approximation) {
    for (Event event : node.nextEvents(search.run)) {
      if (!approximation.take(event, node.stepOf(event), states).isEmpty()) return true;
    }
    return false;
  }
}
