package conformance.search;

import conformance.search.Evaluator.State;
import conformance.search.Search.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tries to refute a history without tracking which indeterminate operations have taken effect. They may repeat, within
 * their budgets. For each cut and state, it keeps the least that any path has spent of each budget. This allows more
 * behaviours, so it can only refute; docs/maintainers/search.md has the argument.
 *
 * <p>A refutation has to visit every cut, so the cuts are visited breadth-first, each once, and are then forgotten.
 */
final class Relaxation {

  /** A state, with its cached steps. */
  private static final class Vertex {

    final State state;
    final LongMap<Vertex[]> successors = new LongMap<>();
    /** The successors under the detached operations, by their slots, because every cut looks up all of them. */
    Vertex[][] bySlot = {};
    /** The number of the latest cut that has this state, and the least that a path to the state in that cut spends. */
    int cutNumber = -1;
    long[] spent;
    /** Whether `spent` is shared with another cut, and has to be copied before it changes. */
    boolean isShared;
    /** A bit for each budget in which `spent` is above `floor`. No path can lower the others. */
    long lowerable;
    boolean isQueued;
    /** The read-only event that is the state's only move in that cut, or null. */
    Move read;

    Vertex(State state) {
      this.state = state;
    }
  }

  /** A cut that has not been visited yet, and the states in which paths enter it. */
  private static final class Entrance {

    final Cut cut;
    final List<Vertex> vertices = new ArrayList<>();
    final List<long[]> spent = new ArrayList<>();

    Entrance(Cut cut) {
      this.cut = cut;
    }
  }

  /** An event, as a move of the current cut. */
  private static final class Move {

    final Event event;
    /** Equal for events that have the same successor states. */
    final int key;
    /** For a detached operation: its costs, the budgets in which they are not zero, and the slot of its shape. */
    long[] costs;
    int[] budgets;
    int slot;
    /** For any other event, once it has been enabled. */
    Entrance target;

    Move(Event event) {
      this.event = event;
      key = 2 * event.shape + (event.is(Event.INDETERMINATE) && !event.is(Event.DETACHED) ? 1 : 0);
    }
  }

  /** This many cached steps take as long as an evaluation, or a move of a search. */
  private static final int STEPS_PER_MOVE = 256;
  /** Beyond these sizes, the relaxation would take the memory that the exact search needs. */
  private static final int MOST_STATES = 100_000,
    MOST_WAITING = 2_000_000;
  private static final int SILENT = -1;

  /** Evaluates the steps, and has the result: it is EXHAUSTED once the run is refuted. It makes no moves of its own. */
  final Search search;
  /** The largest number of events that any path has matched. */
  int matched;

  private final Run run;
  private final Batch batch;
  private final Budgets budgets;
  private final Map<State, Vertex> vertices = new HashMap<>();
  private final ArrayDeque<Entrance> entrances = new ArrayDeque<>();
  private final Map<Cut, Entrance> entrancesByCut = new HashMap<>();
  private int waiting;
  /** The work so far, in cached steps, less an allowance for each event of progress. */
  private long work;
  private boolean hasGivenUp;

  /** The current cut, with its moves and states. */
  private Cut cut;
  private int cutNumber;
  private final List<Move> reads = new ArrayList<>(),
    required = new ArrayList<>();
  private final List<Vertex> reached = new ArrayList<>();
  private final ArrayDeque<Vertex> queue = new ArrayDeque<>();
  /** One of each group of identical operations in `invoked`, and the sum of the costs of all of them. */
  private final ArrayList<Move> detached = new ArrayList<>();
  /** The moves of all groups so far, by their shape. */
  private final Map<Integer, Move> groups = new HashMap<>();
  private Cut.Link invoked;
  private final long[] limits;
  /** The least that any path has spent when it enters the cut. No cost is negative, so no path in the cut spends less. */
  private final long[] floor;

  /** `probe` is a search of the run that has started. */
  Relaxation(Search probe) {
    run = probe.run;
    batch = probe.evaluator.batch;
    search = new Search(run, probe.evaluator, new Candidates(run, batch, 0, null));
    search.advance(0);
    budgets = new Budgets(run.detached, probe);
    limits = new long[budgets.size()];
    floor = new long[limits.length];
    Entrance first = entranceOf(Cut.first(run));
    for (State state : search.initial.states) enter(first, vertexOf(state), new long[limits.length]);
  }

  /** Steps have to depend on the state alone, and silent steps are only taken between events. */
  static boolean appliesTo(Run run, Batch batch) {
    if (!run.reduces || run.detached.isEmpty() || run.enforced != null || !batch.isPure) return false;
    return !batch.hasSilent || !run.hasComposed;
  }

  boolean isRefuted() {
    return search.status == Status.EXHAUSTED;
  }

  /** The work so far, in the unit of `advance`. */
  long moves() {
    return work / STEPS_PER_MOVE;
  }

  /** Continues for a budget of moves, like `Search.advance`. Returns false if it will never refute the run. */
  boolean advance(long patience) {
    for (long moves = work / STEPS_PER_MOVE; moves < patience && !isRefuted(); moves = work / STEPS_PER_MOVE) {
      if (hasGivenUp || search.failure != null || vertices.size() > MOST_STATES || waiting > MOST_WAITING) return false;
      if (!queue.isEmpty()) expand(queue.poll());
      else if (!reached.isEmpty()) leaveCut();
      else if (!entrances.isEmpty()) beginCut(entrances.poll());
      else {
        search.status = Status.EXHAUSTED;
        if (!run.detached.isEmpty()) search.candidates.applied(Candidates.RELAXATION);
      }
      for (; moves < work / STEPS_PER_MOVE; moves++) batch.watch(search);
    }
    return true;
  }

  private void beginCut(Entrance entrance) {
    cut = entrance.cut;
    cutNumber++;
    entrancesByCut.remove(cut);
    waiting -= entrance.vertices.size();
    hasGivenUp = cut.events == run.required;
    work += STEPS_PER_MOVE / 8;
    if (cut.events > matched) {
      matched = cut.events;
      work = Math.max(0, work - Search.MOVES_PER_STEP * STEPS_PER_MOVE);
      batch.watchdog.noteProgress();
    }
    listMoves();
    if (cut.invoked != invoked) listDetached();
    Arrays.fill(floor, Long.MAX_VALUE);
    for (long[] spent : entrance.spent)
      for (int i = 0; i < floor.length; i++) if (spent[i] < floor[i]) floor[i] = spent[i];
    for (int i = 0; i < entrance.vertices.size(); i++) reach(entrance.vertices.get(i), entrance.spent.get(i), null);
  }

  private void listMoves() {
    reads.clear();
    required.clear();
    List<Event> ready = cut.ready(run),
      tried = new ArrayList<>();
    for (Event event : Candidates.inMergedOrder(ready)) {
      if (search.candidates.isReplaced(event, tried)) continue;
      tried.add(event);
      Move move = new Move(event);
      required.add(move);
      if (search.candidates.isMovableRead(event)) reads.add(move);
    }
  }

  private void listDetached() {
    invoked = cut.invoked;
    detached.clear();
    Arrays.fill(limits, 0);
    Set<Integer> shapes = new HashSet<>();
    for (Cut.Link link = invoked; link != null; link = link.next) {
      if (search.candidates.isNeedless(link.event)) continue;
      long[] costs = budgets.costsOf(link.event);
      for (int i = 0; i < limits.length; i++) limits[i] += costs[i];
      work++;
      if (!shapes.add(link.event.shape)) continue;
      Move move = groups.get(link.event.shape);
      if (move == null) {
        move = new Move(link.event);
        move.costs = costs;
        move.budgets = Budgets.spentBy(costs);
        move.slot = groups.size();
        groups.put(link.event.shape, move);
      }
      detached.add(move);
    }
  }

  /** Adds a state to the current cut, or lowers what it has spent. `costs` are spent in addition, unless null. */
  private void reach(Vertex vertex, long[] spent, long[] costs) {
    boolean isNew = vertex.cutNumber != cutNumber,
      isLower = false;
    if (isNew) {
      vertex.cutNumber = cutNumber;
      vertex.spent = costs == null ? spent : sum(spent, costs);
      vertex.isShared = costs == null;
      vertex.lowerable = budgetsAboveFloor(vertex.spent);
      vertex.read = enabledRead(vertex);
      reached.add(vertex);
    }
    for (long left = isNew || spent == vertex.spent ? 0 : vertex.lowerable; left != 0; left &= left - 1) {
      int i = Long.numberOfTrailingZeros(left);
      long total = costs == null ? spent[i] : spent[i] + costs[i];
      if (total >= vertex.spent[i]) continue;
      if (vertex.isShared) vertex.spent = vertex.spent.clone();
      vertex.isShared = false;
      vertex.spent[i] = total;
      if (total == floor[i]) vertex.lowerable &= ~(1L << i);
      isLower = true;
    }
    if (!(isNew || isLower) || vertex.isQueued || vertex.read != null) return;
    vertex.isQueued = true;
    queue.add(vertex);
  }

  private long budgetsAboveFloor(long[] spent) {
    long bits = 0;
    for (int i = 0; i < spent.length; i++) if (spent[i] > floor[i]) bits |= 1L << i;
    return bits;
  }

  private Move enabledRead(Vertex vertex) {
    for (Move read : reads) {
      for (Vertex next : successors(vertex, read)) if (next == vertex) return read;
    }
    return null;
  }

  /** Takes the steps that stay in the cut. Silent steps cost nothing, and have no bound. */
  private void expand(Vertex vertex) {
    vertex.isQueued = false;
    if (vertex.bySlot.length < groups.size()) vertex.bySlot = Arrays.copyOf(vertex.bySlot, groups.size());
    for (int i = 0; i < detached.size(); i++) {
      Move move = detached.get(i);
      if (!isAffordable(vertex.spent, move)) continue;
      if (vertex.bySlot[move.slot] == null) vertex.bySlot[move.slot] = evaluate(vertex, move);
      work++;
      for (Vertex next : vertex.bySlot[move.slot]) if (next != vertex) reach(next, vertex.spent, move.costs);
    }
    if (!batch.hasSilent) return;
    vertex.isShared = true;
    for (Vertex next : successors(vertex, null)) reach(next, vertex.spent, null);
  }

  /** What a path has spent is within the limits, which only grow along a path. */
  private boolean isAffordable(long[] spent, Move move) {
    for (int i : move.budgets) if (spent[i] + move.costs[i] > limits[i]) return false;
    return true;
  }

  private void leaveCut() {
    for (Vertex vertex : reached) {
      if (vertex.read != null) {
        take(vertex, vertex.read);
      } else {
        for (Move move : required) take(vertex, move);
      }
    }
    reached.clear();
  }

  private void take(Vertex vertex, Move move) {
    for (Vertex next : successors(vertex, move)) {
      if (move.target == null) move.target = entranceAfter(move.event);
      enter(move.target, next, vertex.spent);
    }
  }

  private Entrance entranceAfter(Event event) {
    Cut next = new Cut(cut.positions.clone());
    next.positions[event.process]++;
    Entrance known = entrancesByCut.get(next);
    if (known != null) return known;
    next.follow(cut, event);
    return entranceOf(next);
  }

  private Entrance entranceOf(Cut next) {
    Entrance entrance = new Entrance(next);
    entrancesByCut.put(next, entrance);
    entrances.add(entrance);
    return entrance;
  }

  private void enter(Entrance entrance, Vertex vertex, long[] spent) {
    entrance.vertices.add(vertex);
    entrance.spent.add(spent);
    waiting++;
  }

  /** Returns the states after a move, or after any silent step if the move is null. */
  private Vertex[] successors(Vertex vertex, Move move) {
    work++;
    int key = move == null ? SILENT : move.key;
    Vertex[] found = vertex.successors.get(key);
    if (found == null) vertex.successors.put(key, (found = evaluate(vertex, move)));
    return found;
  }

  private Vertex[] evaluate(Vertex vertex, Move move) {
    work += STEPS_PER_MOVE;
    Node node = search.nodeAt(vertex.state);
    List<Vertex> next = new ArrayList<>();
    for (State state : move == null ? search.silentSuccessors(node) : search.outcomes(node, move.event)) {
      next.add(vertexOf(state));
    }
    return next.toArray(new Vertex[0]);
  }

  private Vertex vertexOf(State state) {
    Vertex vertex = vertices.get(state);
    if (vertex == null) vertices.put(state, (vertex = new Vertex(state)));
    return vertex;
  }

  private static long[] sum(long[] left, long[] right) {
    long[] sum = new long[left.length];
    for (int i = 0; i < sum.length; i++) sum[i] = left[i] + right[i];
    return sum;
  }
}
