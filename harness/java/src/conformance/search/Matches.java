package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.internals.Thresholds;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.Value;

/** Lists the nodes of the search for a single trace. matches.ts describes the requests and the answer. */
public final class Matches {

  /** The budget for visiting all nodes up to a position, in moves and in time. */
  private static final long MOST_MOVES = 500_000;
  private int listingMilliseconds;
  /** The number of moves after which that search counts its states. */
  private static final int TURN = 200;

  private final Batch batch;
  private final ValueTable table = ValueTable.limited();
  private Evaluator evaluator;
  private Run run;
  /** If either of these is set, states may be missing. */
  private boolean isTruncated;
  private Search.Obstacle failure;

  public Matches(Batch batch) {
    this.batch = batch;
  }

  public Object answer(Request request) throws InterruptedException {
    Input in = request.in;
    RunReader runs = new RunReader(batch);
    if (in.number("runs") != 1) throw new IllegalStateException("the request must have one run");
    run = runs.read();
    int position = in.number("position"),
      limit = in.number("limit");
    listingMilliseconds = in.number("listingMilliseconds");
    batch.watchdog.start();
    try {
      List<Object> matches = new ArrayList<>();
      for (Mode mode : List.of(Mode.EXACT, Mode.FIXED_ORDER)) {
        evaluator = new Evaluator(batch, batch.model.properties, mode);
        matches.clear();
        for (Node node : request.method.equals("path") ? witness() : statesAt(position, limit)) {
          matches.add(write(node));
        }
        // Like `Batch.decide`, this uses one order of a set that has too many to try.
        if (batch.largestOrder <= Evaluator.MOST_ORDERED) break;
      }
      return Json.object(
        "matches",
        matches,
        "isTruncated",
        isTruncated || !evaluator.isComplete(),
        "failure",
        failure == null ? null : batch.model.describe(failure.successors.failure),
        "values",
        table.entries
      );
    } finally {
      batch.watchdog.interrupt();
      batch.watchdog.join();
    }
  }

  /** Returns the root and the node after each event, or nothing if the run does not match. */
  private List<Node> witness() {
    Search search = searchBeyond(run.required);
    failure = search.status == Status.WITNESS ? null : search.failure;
    return search.status == Status.WITNESS ? bestPath(search) : List.of();
  }

  /** Returns a node for each state after some events. The first one is on the longest path that was found. */
  private List<Node> statesAt(int position, int limit) {
    Search ahead = searchBeyond(position);
    List<Node> path = bestPath(ahead);
    failure = ahead.failure;
    isTruncated = false;
    if (position >= path.size()) return List.of();
    Map<State, Node> nodes = new LinkedHashMap<>();
    // Silent steps before an operation without effect belong to the next event.
    if (path.get(position).silent == 0) nodes.put(path.get(position).state, path.get(position));
    for (Node node : allEnds(position, limit)) if (nodes.size() < limit) nodes.putIfAbsent(node.state, node);
    return new ArrayList<>(nodes.values());
  }

  /** Treats the position as the end of a segment, for which the search collects all final states. */
  private List<Node> allEnds(int position, int limit) {
    int events = run.required;
    run.required = position;
    run.continues = true;
    Search search = new Search(run, evaluator, new Candidates(run, batch, 0, null));
    batch.watchdog.setBudget(MOST_MOVES, listingMilliseconds);
    try {
      while (search.status == Status.OPEN && search.ends.size() <= limit) search.advance(search.stalled + TURN);
    } catch (Watchdog.OverBudget overBudget) {
      // The states that have been found remain valid.
    }
    batch.watchdog.clearBudget();
    run.required = events;
    run.continues = false;
    failure = search.failure;
    isTruncated = search.status == Status.OPEN || search.ends.size() > limit;
    return search.ends;
  }

  /** Searches until the position is reached or refuted. The events after it only get a small budget. */
  private Search searchBeyond(int position) {
    Portfolio portfolio = new Portfolio(run, evaluator);
    long patience = Thresholds.trialMoves;
    while (portfolio.advance(patience) == Status.OPEN && portfolio.leader.best.cut.events < position) patience *= 2;
    return portfolio.leader;
  }

  private static List<Node> bestPath(Search search) {
    List<Node> path = search.eventNodes();
    Node root = path.isEmpty() ? search.best : path.get(0);
    while (root != null && root.parent != null) root = root.parent;
    if (root != null) path.add(0, root);
    return path;
  }

  /** Writes the state after an event, and the labels of the steps since the previous event. */
  private Object write(Node last) {
    LinkedList<Integer> labels = new LinkedList<>();
    for (
      Node node = last;
      node.parent != null && (node == last || node.label != null || node.isInsideEvent());
      node = node.parent
    ) {
      Value label = node.label != null ? node.label : labelOfEventStep(node);
      if (label != null) labels.addAll(0, Collections.nCopies(node.times, table.index(label)));
    }
    return List.of(labels, table.index(last.state.toStart()));
  }

  /**
   * The search does not compute the arguments of an event's step, so the step is evaluated again. Returns null for a
   * stuttering step, which is a better reading than an action that changes nothing.
   */
  private Value labelOfEventStep(Node node) {
    int flags = node.event.stepFlags[node.done - 1],
      kind = node.event.kinds[node.done - 1];
    if (node.isSkipped || (flags & Event.LEFT_OUT) != 0) return null;
    if (
      (flags & (Event.UNNAMED | Event.OPTIONAL)) != 0 &&
      evaluator.step(node.parent.state, Evaluator.STUTTER, kind).states.contains(node.state)
    ) {
      return null;
    }
    Successors successors = evaluator.step(node.parent.state, Evaluator.TAKE_LABELLED, kind);
    int index = successors.states.indexOf(node.state);
    return index < 0 ? null : successors.labels.get(index);
  }
}
