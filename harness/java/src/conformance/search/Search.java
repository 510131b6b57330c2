package conformance.search;

import conformance.internals.Thresholds;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import conformance.search.Lookahead.Outlook;
import conformance.search.Timetable.Effect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * A best-first search for a behaviour of the spec that matches a run. docs/maintainers/search.md explains it.
 * Priorities only decide which move is tried next: the search is refuted only when no move is left.
 */
final class Search {

  enum Status {
    OPEN,
    WITNESS,
    EXHAUSTED,
  }

  /** A step that a property has ruled out, or that TLC could not evaluate. */
  static final class Obstacle {

    final Node node;
    /** Null for a silent step. */
    final Event event;
    final Successors successors;

    Obstacle(Node node, Event event, Successors successors) {
      this.node = node;
      this.event = event;
      this.successors = successors;
    }
  }

  /** The stages of a node, in their order. */
  private static final int EVENTS = 0,
    RELEVANT_SILENT = 1,
    DETACHED = 2,
    ANY_SILENT = 3,
    CLOSED = 4;
  /** Penalties, in steps: the search backtracks that far before it tries such a move. */
  private static final int DETACHED_IF_STUCK = 3,
    DETACHED_OTHERWISE = 8,
    NEEDLESS_SILENT = 6,
    LAST_RESORT = 1 << 28,
    WAITING = 1 << 30;
  static final int MOVES_PER_STEP = 50;
  /** The most spare ticks of a cut. No user can set a higher bound either. */
  private static final int SPARE_TICKS = 1_000;
  private static final BitSet NONE = new BitSet();

  final Run run;
  final Evaluator evaluator;
  private final Batch batch;
  final Candidates candidates;
  final SuccessorOrder successorOrder;
  private final Map<Cut, Cut> cuts = new HashMap<>();
  private final NodeQueue queue = new NodeQueue();
  /** Whether the search forgets the nodes far behind the best one, and the number of events before which it has. */
  private boolean forgets;
  private int horizon;
  /** Whether a forgotten node had moves left, so that an empty queue refutes nothing. */
  private boolean hasLostMoves;
  /** Nodes whose silent steps were not all taken, because of the bound. */
  private final List<Node> bounded = new ArrayList<>();
  final Postponement postponement;
  final Lookahead lookahead;
  /** Null if there are no silent actions. */
  private final SilentDistance silentDistance;
  /** Whether a step of an event has had several successors. */
  boolean hasBranched;
  /** Null if there are no clocks to follow. */
  final Timetable timetable;
  /** Whether the ticks that no next event depends on are also exempt from the bound. */
  private boolean followsAllTicks = true;
  private Cut firstCut;
  private int ticks;

  /** Whether silent steps that no blocked event needs come after all other moves. */
  boolean defersSilent = true;
  /** An order of events to try first. */
  List<Event> guide = List.of();

  Status status = Status.OPEN;
  /** The node with the most matched events. */
  Node best;
  Successors initial;
  int nodes;
  /** Those among them that are on the way to a reading. More logging would not avoid them. */
  int approachingNodes;
  /** The moves so far, less an allowance for each step of progress. */
  long stalled;
  int movesPerStep = MOVES_PER_STEP;
  /** The largest number of steps that any path has matched. */
  int deepest;
  /** If the run continues: the nodes in which it can end. */
  final List<Node> ends = new ArrayList<>();
  /** If every order must match: events that were ready and could not take all their steps. */
  private final List<Obstacle> mismatches = new ArrayList<>();
  private int movesAfterMismatch;
  /** The properties that have ruled out any step, and the steps near the furthest cut that they have ruled out. */
  final Set<Integer> violated = new TreeSet<>();
  final List<Obstacle> violations = new ArrayList<>();
  /** The furthest step that TLC could not evaluate. */
  Obstacle failure;
  /** The sets of silent actions that form a cycle, with the node at which each was first seen. */
  final Map<Set<Integer>, Node> cycles = new LinkedHashMap<>();

  Search(Run run, Evaluator evaluator, Candidates candidates) {
    this.run = run;
    this.evaluator = evaluator;
    this.candidates = candidates;
    batch = evaluator.batch;
    successorOrder = new SuccessorOrder(evaluator, run.reduces);
    postponement = new Postponement(this);
    lookahead = new Lookahead(this);
    silentDistance = batch.hasSilent ? new SilentDistance(this) : null;
    timetable = Timetable.of(run, batch.clocks);
  }

  /** Searches until there is a result, or until the moves exceed the allowance for progress by the given budget. */
  Status advance(long patience) {
    return advance(patience, () -> true);
  }

  Status advance(long patience, BooleanSupplier mayContinue) {
    if (initial == null) start(evaluator.initial(run.first, run.starts));
    while (status == Status.OPEN && stalled < patience && mayContinue.getAsBoolean()) {
      batch.watch(this);
      if (
        forgets && failure == null && best != null && best.cut.events >= horizon + 2 * batch.firstPassBudget
      ) forget();
      if (hasLostMoves && queue.isEmpty()) restart();
      Node node = queue.poll();
      if (lookahead.refutes(node == null)) return (status = Status.EXHAUSTED);
      if (node != null && !isPromising(node)) continue;
      if (node == null && resumePostponed()) continue;
      if (!mismatches.isEmpty() && (node == null || ++movesAfterMismatch > Thresholds.trialMoves)) status =
        Status.EXHAUSTED;
      else if (node == null) status = ends.isEmpty() || failure != null ? Status.EXHAUSTED : Status.WITNESS;
      else move(node);
    }
    return status;
  }

  /**
   * Lets the search of a long run keep only the events of the path far behind its best node. See "Forgetting" in
   * docs/maintainers/search.md. The caller must not need the states or the other nodes there.
   */
  Search forgetting() {
    forgets = batch.firstPassBudget > 0 && !batch.hasSilent && !run.hasOneOrder();
    forgets &= !run.continues && !run.everyOrder && run.enforced == null;
    // The report has the stuttering and the silent steps of these events.
    forgets &= !run.hasUnnamed && !run.hasRules;
    return this;
  }

  private void forget() {
    horizon = best.cut.events - batch.firstPassBudget;
    hasLostMoves |= queue.removeBefore(horizon);
    // The watchdog may still be describing an earlier node.
    synchronized (batch.watchdog) {
      Node oldest = best;
      while (oldest.parent.cut.events >= horizon) oldest = oldest.parent;
      oldest.forgetPath();
      for (Iterator<Cut> known = cuts.keySet().iterator(); known.hasNext(); ) {
        Cut cut = known.next();
        if (cut.events >= horizon) continue;
        known.remove();
        cut.forget();
      }
    }
    evaluator.forgetSteps();
  }

  /** Starts again, and forgets nothing. */
  private void restart() {
    forgets = hasLostMoves = false;
    cuts.clear();
    best = null;
    failure = null;
    deepest = 0;
    start(initial);
  }

  /** If this is false, the node has been dropped, or is back in the queue with another priority. */
  private boolean isPromising(Node node) {
    Outlook outlook = lookahead.outlookOf(node);
    if (outlook == Outlook.PROMISING && silentDistance != null && silentDistance.reranks(node, lookahead.idleMoves)) {
      enqueue(node);
      return false;
    }
    if (outlook == Outlook.WAITS) {
      node.priority = ((long) (node.prospect.bound - WAITING) << 32) + node.depth();
      queue.add(node);
    }
    return outlook == Outlook.PROMISING;
  }

  /** Ends the postponement of silent steps if the search proves nothing with it. Returns whether there are new moves. */
  private boolean resumePostponed() {
    if (!postponement.isActive || postponement.nodes.isEmpty()) return false;
    boolean mayLoseWitness = postponement.mayLoseWitness();
    if (!mayLoseWitness && failure == null && !wasBounded()) {
      candidates.applied(Candidates.POSTPONEMENT);
      return false;
    }
    // Otherwise no refutation is to be expected, and all combinations of independent clocks would be too many.
    followsAllTicks = mayLoseWitness;
    postponement.isActive = false;
    for (Node node : postponement.nodes) {
      node.stage = ANY_SILENT;
      enqueue(node);
    }
    postponement.nodes.clear();
    return true;
  }

  /** After a witness has been found, visits further nodes until their number reaches the limit. */
  void visitRest(int most) {
    while (status == Status.WITNESS && nodes < most && !queue.isEmpty()) {
      batch.watch(this);
      move(queue.poll());
    }
  }

  /**
   * The earliest mismatch whose event is enabled in no state of its cut, or else the earliest of all, unless only
   * another order fails. Null if there is no mismatch.
   */
  Obstacle mismatch() {
    Obstacle earliest = null;
    long least = Long.MAX_VALUE;
    for (Obstacle mismatch : mismatches) {
      long rank = mismatch.node.depth();
      for (
        Node other = mismatch.node.cut.nodes;
        other != null && rank < Math.min(least, LAST_RESORT);
        other = other.sibling
      ) {
        if (!other.isInsideEvent() && !outcomes(other, mismatch.event).isEmpty()) rank += LAST_RESORT;
      }
      if (rank < least) earliest = mismatch;
      least = Math.min(least, rank);
    }
    return earliest == null ? null : FailingOrder.find(this, earliest);
  }

  /** The cuts after the first. */
  Set<Cut> cuts() {
    return cuts.keySet();
  }

  /** The events on the path to the best node. */
  List<Event> order() {
    List<Event> order = new ArrayList<>();
    for (int item : best == null ? new int[0] : best.eventsSince(null)) order.add(run.eventOf(Node.idOf(item)));
    return order;
  }

  /** The last node of each event on the path to the best node, if the search does not forget. */
  List<Node> eventNodes() {
    List<Node> path = new ArrayList<>();
    for (Node node = best; node != null; node = node.parent) {
      if (node.endsEvent()) {
        path.add(node);
      }
    }
    Collections.reverse(path);
    return path;
  }

  /** Starts in states that the evaluator has already computed, instead of those of the run. */
  void startFrom(Set<State> states) {
    Successors given = new Successors();
    given.states.addAll(states);
    start(given);
  }

  private void start(Successors states) {
    initial = states;
    note(null, null, initial);
    firstCut = Cut.first(run);
    List<Node> roots = new ArrayList<>();
    for (State state : initial.states) {
      Node node = nodeAt(state);
      if (run.starts.length > 0) node.start = initial.labels.get(roots.size());
      roots.add(node);
    }
    visitAll(roots);
  }

  /** Returns a node of the first cut, which is not visited. */
  Node nodeAt(State state) {
    Node node = new Node();
    node.cut = firstCut;
    node.state = state;
    node.used = NONE;
    return node;
  }

  /** Tries the next move of a node. The node goes back into the queue first, so that its children come before it. */
  private void move(Node node) {
    stalled++;
    // The guide is usually right, so the other moves of a node are only listed when they are needed.
    boolean takesGuide =
      node.stage == EVENTS && node.cursor == 0 && isGuided(node) && !node.isInsideEvent() && !run.everyOrder;
    if (node.moves == null && node.stage == EVENTS && !takesGuide) node.moves = firstMoves(node);
    if (node.moves == null && node.stage == DETACHED) node.moves = candidates.detachedAt(node);
    int stage = node.stage;
    int debt = node.debt + (penalty(node) == LAST_RESORT ? NEEDLESS_SILENT : penalty(node));
    List<Node> children = new ArrayList<>(1);
    if (takesGuide) {
      node.cursor = 1;
      take(node, guide.get(node.guided), children);
    } else if (stage == ANY_SILENT && node.ruleCounts != null) takeByRules(node, children);
    else if (stage == RELEVANT_SILENT || stage == ANY_SILENT) takeSilent(node, stage == RELEVANT_SILENT, children);
    else if (node.cursor < node.moves.length && !takeFirstSteps(node, node.moves[node.cursor], children)) {
      take(node, node.moves[node.cursor++], children);
    }
    if (!takesGuide && (node.moves == null || node.cursor == node.moves.length)) nextStage(node);
    if (node.stage != CLOSED) enqueue(node);
    for (int i = 0; i < children.size(); i++) children.get(i).debt = children.get(i).approaches ? node.debt : debt;
    visitAll(children);
  }

  private Event[] firstMoves(Node node) {
    if (node.isInsideEvent()) return new Event[] { node.event };
    Event[] moves = candidates.at(node, this);
    if (run.everyOrder) {
      for (Event event : moves) {
        if (outcomes(node, event).isEmpty()) mismatches.add(new Obstacle(node, event, null));
      }
    }
    if (!isGuided(node)) return moves;
    Event[] guided = new Event[moves.length + 1];
    guided[0] = guide.get(node.guided);
    System.arraycopy(moves, 0, guided, 1, moves.length);
    return guided;
  }

  private boolean isGuided(Node node) {
    return node.guided >= 0 && node.guided < guide.size();
  }

  private void nextStage(Node node) {
    node.moves = null;
    node.cursor = 0;
    while (node.stage != CLOSED && !hasMoves(node, ++node.stage)) continue;
  }

  private boolean hasMoves(Node node, int stage) {
    if (stage == CLOSED) return true;
    if (stage == DETACHED) return !node.isInsideEvent() && !node.isDecided && node.cut.invoked != null;
    if (node.ruleCounts != null) return stage == ANY_SILENT;
    if (!allowsSilent(node)) return false;
    if (stage == RELEVANT_SILENT) return node.isStuck && (node.counted < batch.maxRelevantSilent || timetable != null);
    if (batch.isBoundGiven) return node.counted < batch.maxSilent;
    if (node.counted >= batch.maxSilent) bounded.add(node);
    boolean areAllRelevant = relevantKinds(node) == null;
    if (postponement.isActive && !areAllRelevant) postponement.nodes.add(node);
    // The earlier stage has taken the same steps.
    if (node.isStuck && (postponement.isActive || areAllRelevant)) return false;
    return node.counted < batch.maxSilent || timetable != null;
  }

  private boolean allowsSilent(Node node) {
    if (!batch.hasSilent) return false;
    if (node.isInsideEvent()) return !node.isDirect && (node.event.stepFlags[node.done] & Event.DIRECT) == 0;
    boolean awaitsInitial = false;
    for (Event event : node.cut.ready(run)) {
      if (event.is(Event.INITIAL)) awaitsInitial = true;
      else if ((event.stepFlags[0] & Event.DIRECT) == 0) return true;
    }
    for (Cut.Link link = node.cut.invoked; link != null && !awaitsInitial; link = link.next) {
      if (!node.used.get(link.event.process) && (link.event.stepFlags[0] & Event.DIRECT) == 0) {
        return true;
      }
    }
    // A node without events is only expanded if it has obligations to meet.
    return node.cut.events == run.required;
  }

  private int penalty(Node node) {
    if (node.ruleCounts != null && node.isStuck) return 0;
    if (isGuided(node) && (node.stage != EVENTS || node.cursor > 0)) return LAST_RESORT;
    if (node.stage == DETACHED) return (node.isStuck ? DETACHED_IF_STUCK : DETACHED_OTHERWISE) + node.cursor;
    if (node.stage == ANY_SILENT) return defersSilent ? LAST_RESORT : NEEDLESS_SILENT;
    return node.stage == RELEVANT_SILENT ? 1 : 0;
  }

  /**
   * With the same score, the latest node tries its events first (depth-first), and the earliest its other moves. Silent
   * steps that lead toward a reading or an event are also followed depth-first.
   */
  private void enqueue(Node node) {
    ticks = (ticks + 1) & Integer.MAX_VALUE;
    int order = node.stage == EVENTS || node.approaches || node.isOnTheWay ? ticks : -ticks;
    node.priority = ((long) (node.depth() - node.debt - penalty(node)) << 32) + order;
    queue.add(node);
  }

  /** Takes the next step of an event. */
  private void take(Node node, Event event, List<Node> children) {
    int step = node.isInsideEvent() ? node.done : 0;
    if (event.is(Event.DETACHED) && step == 0 && node.used.get(event.process)) return;
    if (node.ruleCounts != null && !event.rules.areSatisfied(node.ruleCounts)) return;
    if (mayTake(node, event, step)) {
      List<State> states = successorOrder.sort(successors(node, event, step), node.state, event, step);
      hasBranched |= states.size() > 1;
      for (int i = 0; i < states.size(); i++) {
        State state = states.get(i);
        Node child = child(node, state, event, step + 1);
        child.isDirect =
          child.isInsideEvent() &&
          staysDirect(node, event, step) &&
          !evaluator.step(node.state, Evaluator.TAKE, event.kinds[step]).states.contains(state);
        children.add(child);
      }
    }
    if (step == 0 && event.is(Event.INDETERMINATE) && !event.is(Event.DETACHED)) {
      // The operation as a whole had no effect.
      Node child = child(node, node.state, event, event.kinds.length);
      child.isSkipped = true;
      child.silent = node.silent;
      child.counted = node.counted;
      children.add(child);
    }
    if (!children.isEmpty() && node.stage == EVENTS) {
      node.isStuck = (node.ruleCounts != null || timetable != null) && isBlocked(children.get(0));
    }
  }

  /** If this returns true, it has taken some likely steps of the event, and the node still has the whole move to make. */
  private boolean takeFirstSteps(Node node, Event event, List<Node> children) {
    int step = node.isInsideEvent() ? node.done : 0;
    boolean needsAll = node.hasTakenFirstSteps || run.continues || run.everyOrder || batch.coverage != null;
    if (!needsAll && batch.narrows && mayTake(node, event, step)) {
      for (State state : successorOrder.firstOfMany(node.state, event, step))
        children.add(child(node, state, event, step + 1));
    }
    hasBranched |= children.size() > 1;
    return (node.hasTakenFirstSteps = !children.isEmpty());
  }

  private static boolean mayTake(Node node, Event event, int step) {
    if (node.ruleCounts != null && !event.rules.areSatisfied(node.ruleCounts)) return false;
    return node.silent == 0 || (event.stepFlags[step] & Event.DIRECT) == 0;
  }

  /**
   * Whether skipping an optional step allows no silent step before the next one. Such a step would precede the first
   * step that is taken, or add to the silent steps before the skip, beyond the user's bound.
   */
  private boolean staysDirect(Node node, Event event, int step) {
    int flags = event.stepFlags[step];
    if (!batch.hasSilent || (flags & (Event.OPTIONAL | Event.LEFT_OUT)) != Event.OPTIONAL) return false;
    return node.isDirect || (flags & Event.DIRECT) != 0 || (node.silent > 0 && batch.isBoundGiven);
  }

  /** Returns the states after all steps of a ready event, including the silent steps of its rules. */
  Set<State> outcomes(Node before, Event event) {
    Set<State> states = new LinkedHashSet<>();
    for (Node node : nodesAfter(before, event)) states.add(node.state);
    return states;
  }

  /** The nodes are not visited. */
  List<Node> nodesAfter(Node before, Event event) {
    List<Node> after = new ArrayList<>();
    Set<List<Object>> seen = new HashSet<>();
    List<Node> open = new ArrayList<>();
    take(before, event, open);
    while (!open.isEmpty()) {
      Node node = open.remove(open.size() - 1);
      if (!node.isInsideEvent()) after.add(node);
      else if (seen.add(List.of(node.state, node.done, Arrays.toString(node.ruleCounts)))) {
        batch.watch(this);
        take(node, event, open);
        if (node.ruleCounts != null) takeByRules(node, open);
      }
    }
    return after;
  }

  private boolean isBlocked(Node node) {
    return node.isInsideEvent() && successors(node, node.event, node.done).isEmpty();
  }

  /** The states to which a step of an event leads. An optional step may also leave the state as it is. */
  List<State> successors(Node node, Event event, int step) {
    List<Successors> results = evaluate(node, event, step);
    List<State> states = note(node, event, results.get(0));
    for (int i = 1; i < results.size(); i++) {
      List<State> more = note(node, event, results.get(i));
      if (states.isEmpty()) states = more;
      else (states = new ArrayList<>(states)).addAll(more);
    }
    return states;
  }

  List<Successors> evaluate(Node node, Event event, int step) {
    int flags = event.stepFlags[step],
      kind = event.kinds[step];
    if ((flags & Event.LEFT_OUT) != 0) return List.of(evaluator.step(node.state, Evaluator.STUTTER, kind));
    Successors taken = evaluator.step(node.state, Evaluator.TAKE, kind);
    boolean mayStutter =
      (flags & Event.OPTIONAL_AFTER_SILENT) != 0 || ((flags & Event.OPTIONAL) != 0 && node.silent == 0);
    return mayStutter ? List.of(taken, evaluator.step(node.state, Evaluator.STUTTER, kind)) : List.of(taken);
  }

  private Node child(Node parent, State state, Event event, int done) {
    Node node = new Node();
    node.parent = parent;
    node.state = state;
    node.event = event;
    node.done = done;
    node.cut = parent.cut;
    node.used = parent.used;
    node.guided = parent.guided;
    if (event != null && event.rules != null && done == 1) node.ruleCounts = new int[event.rules.size()];
    if (event == null || node.isInsideEvent()) return node;
    node.guided = isGuided(parent) && guide.get(parent.guided) == event ? parent.guided + 1 : -1;
    if (event.is(Event.DETACHED)) {
      node.used = (BitSet) parent.used.clone();
      node.used.set(event.process);
      return node;
    }
    Cut cut = new Cut(parent.cut.positions.clone());
    cut.positions[event.process]++;
    node.cut = cuts.putIfAbsent(cut, cut);
    if (node.cut == null) {
      node.cut = cut;
      cut.follow(parent.cut, event);
    }
    return node;
  }

  private void takeSilent(Node node, boolean isForBlockedEvent, List<Node> children) {
    List<Integer> kinds = isForBlockedEvent || postponement.isActive ? relevantKinds(node) : null;
    Successors successors = silentSteps(node, kinds);
    List<State> states = note(node, null, successors);
    boolean isBelowBound = node.counted < (isForBlockedEvent ? batch.maxRelevantSilent : batch.maxSilent);
    for (int i = 0; i < states.size(); i++) {
      Effect effect = effectOf(node, states.get(i));
      if (effect == Effect.OVERSHOOTS && !(isForBlockedEvent && timetable.extendsPrefix(node, states.get(i)))) {
        candidates.applied(Candidates.CLOCK_LIMITS);
        continue;
      }
      Node child = silentChild(node, states.get(i));
      child.label = successors.labels.get(i);
      if (effect.isTick() && (isForBlockedEvent || followsAllTicks)) exempt(child, effect);
      else if (!isBelowBound && !(isForBlockedEvent && takesSpareTick(child))) continue;
      noteCycle(child);
      children.add(child);
    }
    boolean isOnlyMove = states.size() == 1 && (kinds == null || postponement.isActive);
    if (isOnlyMove && !children.isEmpty() && children.get(0).approaches) {
      Node child = children.get(0);
      Leap.extend(child, successors, kinds, this);
      if (child.times == 1) return;
      stalled = Math.max(0, stalled - Leap.MOVES);
      if (child.cut == best.cut) lookahead.idleMoves = 0;
    }
  }

  private Effect effectOf(Node node, State next) {
    return timetable == null ? Effect.OTHER : timetable.effectOf(node, node.state, next);
  }

  /** A tick does not count toward the bound, and neither do the steps that a rising clock has waited for. */
  private void exempt(Node child, Effect effect) {
    Node node = child.parent;
    node.hasTicked = true;
    boolean hasWaited = node.label != null && !node.parent.hasTicked && timetable.rises(node, node.state, child.state);
    child.counted = hasWaited ? 0 : node.counted;
    child.approaches = effect == Effect.APPROACHES;
    if (child.approaches) batch.watchdog.noteProgress();
  }

  /** A blocked event may be waiting for a clock that the log does not give. */
  private boolean takesSpareTick(Node child) {
    return batch.clocks.mayRise(child.parent.state, child.state) && child.cut.spareTicks++ < SPARE_TICKS;
  }

  private void takeByRules(Node node, List<Node> children) {
    SilentRules rules = node.event.rules;
    for (int rule = 0; rule < rules.size(); rule++) {
      if (!rules.allowsMore(rule, node.ruleCounts)) continue;
      Successors successors = evaluator.step(node.state, Evaluator.TAKE_LABELLED, rules.kind(rule));
      List<State> states = note(node, null, successors);
      for (int i = 0; i < states.size(); i++) {
        Node child = silentChild(node, states.get(i));
        child.label = successors.labels.get(i);
        child.ruleCounts = node.ruleCounts.clone();
        child.ruleCounts[rule]++;
        children.add(child);
      }
    }
  }

  /** Returns the evaluation that includes the silent step to a node. */
  Successors silentStepsTo(Node node) {
    if (node.ruleCounts == null) return evaluator.allSilent(node.parent.state);
    int rule = Arrays.mismatch(node.ruleCounts, node.parent.ruleCounts);
    return evaluator.step(node.parent.state, Evaluator.TAKE_LABELLED, node.event.rules.kind(rule));
  }

  List<State> silentSuccessors(Node node) {
    return note(node, null, evaluator.allSilent(node.state));
  }

  private Successors silentSteps(Node node, List<Integer> kinds) {
    return evaluator.relevantSilent(node.state, kinds, true);
  }

  private Node silentChild(Node node, State state) {
    Node child = child(node, state, node.isInsideEvent() ? node.event : null, node.done);
    child.silent = node.silent + 1;
    child.counted = node.counted + 1;
    return child;
  }

  /**
   * Returns the kinds of the next steps, or null if all silent steps are relevant to them. Postponement needs all
   * steps that may come before the end of the next event.
   */
  private List<Integer> relevantKinds(Node node) {
    List<Integer> kinds = new ArrayList<>();
    for (Event event : node.nextEvents(run)) {
      int next = node.stepOf(event);
      if (!batch.isBoundGiven) for (int step = next; step < event.kinds.length; step++) kinds.add(event.kinds[step]);
      else if (next > 0 || !event.is(Event.DETACHED)) kinds.add(event.kinds[next]);
    }
    return batch.areAllRelevant(kinds) ? null : kinds;
  }

  private void noteCycle(Node child) {
    Set<Integer> actions = new TreeSet<>();
    // This ends at a tick, because there may be millions of them.
    for (Node node = child; node.label != null && node.counted > node.parent.counted; node = node.parent) {
      actions.add(node.silentAction());
      if (node.parent.state != child.state) continue;
      if (!cycles.containsKey(actions) || child.depth() < cycles.get(actions).depth()) cycles.put(actions, child);
      return;
    }
  }

  private List<State> note(Node node, Event event, Successors successors) {
    int depth = node == null ? -1 : node.depth();
    batch.largestOrder = Math.max(batch.largestOrder, successors.largestOrder);
    if (successors.failure != null && (failure == null || failure.node == null || depth > failure.node.depth())) {
      failure = new Obstacle(node, event, successors);
    }
    if (successors.violated != null) {
      violated.addAll(successors.violated);
      if (event != null && node.cut == best.cut) violations.add(new Obstacle(node, event, successors));
    }
    return successors.states;
  }

  /** Of the successors of one step, the first is tried first. */
  private void visitAll(List<Node> siblings) {
    int before = nodes,
      open = 0;
    for (int i = 0; i < siblings.size(); i++) {
      if (visit(siblings.get(i), nodes - before + 1)) siblings.set(open++, siblings.get(i));
    }
    while (open > 0) enqueue(siblings.get(--open));
  }

  /** Returns whether the node is new and has events left to match, or obligations to meet. */
  private boolean visit(Node node, int option) {
    if (!isInTime(node)) return false;
    node.twin = node.cut.nodeWith(node.state);
    if (isCovered(node, node.twin)) return false;
    node.cut.add(node);
    nodes++;
    batch.multipliers.count(node, option, node.depth() > deepest);
    if (node.approaches) approachingNodes++;
    if (node.depth() > deepest) {
      deepest = node.depth();
      node.debt = 0;
      stalled = Math.max(0, stalled - movesPerStep);
      batch.watchdog.noteProgress();
    }
    if (best == null || node.cut.events > best.cut.events) {
      best = node;
      lookahead.idleMoves = 0;
      violations.clear();
    }
    if (node.cut.events < run.required) return true;
    if (run.enforced != null) {
      if (node.isInsideEvent() || !run.enforced.mayEnd(this, node)) return true;
      if (status == Status.OPEN && ends.isEmpty()) best = node;
    }
    // These silent steps precede a skipped operation. The next segment takes them, if its first event allows them.
    if (run.continues && node.silent > 0) return false;
    if (run.continues || run.everyOrder) ends.add(node);
    else status = Status.WITNESS;
    return false;
  }

  private boolean isInTime(Node node) {
    return run.enforced == null || run.enforced.advance(this, node);
  }

  /** `twins` are the nodes of the same cut and state. Those with a symmetric state may also cover a node. */
  private boolean isCovered(Node node, Node twins) {
    if (isCoveredBy(node, twins)) return true;
    if (run.symmetry == null || run.enforced != null || candidates.eagerEvents != null) return false;
    return run.symmetry.covers(node, others -> isCoveredBy(node, others)) && candidates.applied(Candidates.SYMMETRY);
  }

  /**
   * Whether an earlier node can make every move that this one can. It has the same cut and state, has taken no more
   * silent steps, and has used the same indeterminate operations or, with subsumption, only some of them: the others
   * need not take effect.
   */
  private boolean isCoveredBy(Node node, Node twins) {
    for (Node twin = twins; twin != null; twin = twin.twin) {
      boolean isSameStep = node.isInsideEvent()
        ? twin.event == node.event && twin.done == node.done
        : !twin.isInsideEvent();
      boolean hasMoreSilent = twin.counted > node.counted || (twin.silent > 0 && node.silent == 0);
      if (!isSameStep || hasMoreSilent || (twin.isDirect && !node.isDirect)) continue;
      if (node.ruleCounts != null && !node.event.rules.cover(twin.ruleCounts, node.ruleCounts)) continue;
      if (run.enforced != null && !run.enforced.covers(twin, node)) continue;
      if (twin.used.equals(node.used)) return true;
      if (run.reduces && isSubset(twin.used, node.used)) return candidates.applied(Candidates.SUBSUMPTION);
    }
    return false;
  }

  private static boolean isSubset(BitSet part, BitSet whole) {
    for (int i = part.nextSetBit(0); i >= 0; i = part.nextSetBit(i + 1)) if (!whole.get(i)) return false;
    return true;
  }

  /**
   * Returns whether the default bound on silent steps may have hidden any node. It has not if every step beyond the
   * bound leads to a node that was also reached in another way, because the search has then seen everything that an
   * unbounded search would. Postponed steps and those that overshoot a clock hide no witness.
   */
  boolean wasBounded() {
    if (lookahead.hasRefuted) return false;
    for (Node node : bounded) {
      if (lookahead.isHopeless(node)) continue;
      batch.watch(this);
      for (State state : note(node, null, silentSteps(node, postponement.isActive ? relevantKinds(node) : null))) {
        Effect effect = effectOf(node, state);
        if (effect == Effect.OVERSHOOTS || (effect.isTick() && followsAllTicks)) continue;
        Node beyond = silentChild(node, state);
        beyond.counted = Integer.MAX_VALUE;
        if (isInTime(beyond) && !isCovered(beyond, beyond.cut.nodeWith(state))) return true;
      }
    }
    return false;
  }
}
