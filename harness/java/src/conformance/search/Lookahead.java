package conformance.search;

import conformance.internals.Thresholds;
import java.util.ArrayList;
import java.util.List;

/**
 * Branch and bound for a search that makes no progress. A sweep from a node bounds the number of events that any path
 * through the node can match. Nodes with a low bound wait, and are dropped once the longest path has reached their
 * bound. See "Lookahead" in docs/maintainers/search.md.
 */
final class Lookahead {

  enum Outlook {
    PROMISING,
    WAITS,
    HOPELESS,
  }

  /** TLC has taken steps that a sweep has ruled out, so nothing that the search has dropped can be trusted. */
  static final class Contradiction extends IllegalStateException {

    private static final long serialVersionUID = 1;

    Contradiction() {
      super("the lookahead has ruled out steps that TLC has taken");
    }
  }

  /** What is known of a node. */
  static final class Prospect {

    /** No path through the node matches more events. It includes the bounds of the ancestors as of `epoch`. */
    int bound = Integer.MAX_VALUE;
    int epoch = -1;
    /** The target that a sweep from the node has reached. */
    int sweptTo;
    boolean hasBoundedChild;
    /** The bound with which the node waits in the queue, or -1. */
    int waitsWith = -1;
  }

  /** A node is promising if it may get this many events further than the best one. */
  private static final int HORIZON = 24;
  /** The work of the sweeps from nodes, in operations on shapes: at first, for each idle move, and for each success. */
  private static final long FIRST_WORK = 500_000,
    WORK_PER_MOVE = 200,
    MOST_REFUNDED = 200_000;
  /** A search that has run into the bound on silent steps has no other way to a verdict. It pays as for these moves. */
  private static final int LAST_CHANCE_MOVES = 100_000,
    LAST_CHANCE_MOVES_PER_EVENT = 100;

  private final Search search;
  private final Run run;
  private Approximation approximation;
  /** Whether a sweep from the start has ended at the best node. */
  boolean hasRefuted;
  /** The moves since the best node was found, or since the latest leap from there. */
  int idleMoves;
  private boolean isDue;
  /** A node waits if its bound is lower. */
  private int target;
  /** Grows when a node that may have descendants gets a bound. */
  private int epoch;
  private long credit = FIRST_WORK;

  Lookahead(Search search) {
    this.search = search;
    run = search.run;
  }

  /** Called before each move. Returns whether no path can match more events than the best one. */
  boolean refutes(boolean isExhausted) {
    int patience = Thresholds.lookaheadMoves,
      period = Math.max(1, patience / 5);
    isDue = isExhausted
      ? search.ends.isEmpty() && search.wasBounded()
      : ++idleMoves >= (epoch == 0 ? patience : period) && idleMoves % period == 0;
    if (!isDue || !(isDue = applies())) return false;
    if (approximation == null) approximation = Approximation.of(search);
    int best = search.best.cut.events;
    approximation.properties.addAll(search.violated);
    credit += period * approximation.workPerMove(WORK_PER_MOVE, best + 1);
    if (!isExhausted && idleMoves < patience) return false;
    long moves = isExhausted ? LAST_CHANCE_MOVES + (long) best * LAST_CHANCE_MOVES_PER_EVENT : period;
    int most = approximation.mostEvents(best + 1, moves, isExhausted, search);
    check(best, most);
    return (hasRefuted = most == best && applied());
  }

  /** The orders of a history are too many for a sweep, and have reductions of their own. */
  private boolean applies() {
    Batch batch = search.evaluator.batch;
    if (search.best == null || search.best.cut.events >= run.required || search.initial.failure != null) return false;
    if (
      !batch.trustsShapes || !run.reduces || !batch.isPure || run.enforced != null || !run.detached.isEmpty()
    ) return false;
    return batch.hasSilent || run.hasRules || run.hasOneOrder() || search.hasBranched;
  }

  private boolean applied() {
    // The result now rests on these properties.
    search.violated.addAll(approximation.properties);
    return search.candidates.applied(Candidates.PROJECTION);
  }

  /** A mistake in the approximation must not become a verdict. */
  private static void check(int events, int bound) {
    if (events > bound) throw new Contradiction();
  }

  /** Decides about the node that comes next in the queue. */
  Outlook outlookOf(Node node) {
    // The check of eager events also needs the nodes that have no witness.
    if (approximation == null || search.candidates.eagerEvents != null) return Outlook.PROMISING;
    int best = search.best.cut.events;
    if (target <= best) target = Math.min(run.required, best + HORIZON);
    if (boundOf(node) >= target && best < run.required) {
      Node start = startOf(node);
      if (isDue) backjump(start);
      else if (start.parent != null && prospectOf(startOf(start.parent)).hasBoundedChild) isBounded(start);
    }
    if (isHopeless(node)) return Outlook.HOPELESS;
    Prospect prospect = node.prospect;
    // A node that has waited only comes next if no other has a higher bound.
    if (prospect.waitsWith == prospect.bound) target = Math.min(target, prospect.bound);
    prospect.waitsWith = prospect.bound < target ? prospect.bound : -1;
    return prospect.bound < target ? Outlook.WAITS : Outlook.PROMISING;
  }

  /** Whether no path through a node is a witness, or is longer than the best one. */
  boolean isHopeless(Node node) {
    if (approximation == null) return false;
    int bound = boundOf(node);
    check(node.cut.events, bound);
    return bound <= search.best.cut.events && bound < run.required && applied();
  }

  private static Prospect prospectOf(Node node) {
    if (node.prospect == null) node.prospect = new Prospect();
    return node.prospect;
  }

  private static Node startOf(Node node) {
    while (node.isInsideEvent() && node.parent != null) node = node.parent;
    return node;
  }

  /** Bounds an ancestor that is as early as possible. It doubles the distance while that succeeds, and then bisects. */
  private void backjump(Node last) {
    List<Node> path = new ArrayList<>();
    for (Node node = last; node.parent != null && node.state != null; node = startOf(node.parent)) path.add(node);
    int bounded = -1,
      free = path.size();
    for (int at = 0; at < free; at = 2 * at + 1) {
      if (isBounded(path.get(at))) bounded = at;
      else free = at;
    }
    while (free - bounded > 1) {
      int middle = (free + bounded) / 2;
      if (isBounded(path.get(middle))) bounded = middle;
      else free = middle;
    }
    if (bounded < 0) return;
    prospectOf(startOf(path.get(bounded).parent)).hasBoundedChild = true;
  }

  /** Sweeps from a node, if the budget allows. Returns whether its bound is below the target. */
  private boolean isBounded(Node node) {
    Prospect prospect = prospectOf(node);
    if (prospect.bound < target) return true;
    if (prospect.sweptTo >= target || credit <= 0) return false;
    Sweep sweep = Sweep.from(node.cut, List.of(node.state), 1, approximation);
    long work = sweep.advance(target, credit + FIRST_WORK, search);
    credit -= work;
    prospect.sweptTo = target;
    if (!sweep.hasEnded) return false;
    // The sweep has probably saved more than it cost.
    credit += Math.min(work, MOST_REFUNDED);
    prospect.bound = sweep.matched;
    epoch++;
    return true;
  }

  /** Returns the least bound of a node and its ancestors. */
  private int boundOf(Node node) {
    List<Node> path = new ArrayList<>();
    for (Node at = node; at != null && prospectOf(at).epoch != epoch; at = at.parent) path.add(at);
    for (Node at : path.reversed()) {
      if (at.parent != null) at.prospect.bound = Math.min(at.prospect.bound, at.parent.prospect.bound);
      at.prospect.epoch = epoch;
    }
    return node.prospect.bound;
  }
}
