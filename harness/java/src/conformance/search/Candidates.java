package conformance.search;

import conformance.search.Orderings.Heuristic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Chooses the events that a node tries, and their order. The order is a heuristic, whereas omitting an event is a
 * reduction.
 */
final class Candidates {

  static final String READ_ONLY = "read-only",
    SYMMETRY = "symmetry",
    SUBSUMPTION = "subsumption";
  static final String PARTIAL_ORDER = "partial-order",
    PARTITIONING = "partitioning",
    RELAXATION = "relaxation";
  static final String COUNTING = "counting",
    EAGER = "eager",
    CLOCK_LIMITS = "clock-limits",
    POSTPONEMENT = "postponement",
    PROJECTION = "projection";
  private final Run run;
  private final Batch batch;
  final int ordering;
  private final Heuristic heuristic;
  private boolean hasFallbacks;
  /** Null without partial-order reduction. */
  final PersistentSets persistentSets;
  /**
   * Whether to continue when some processes are permanently blocked. This shows how much of the run can be matched, but
   * does not affect the verdict.
   */
  boolean passesDeadEnds;
  /** If this is set, it replaces the other reductions that move events. */
  EagerEvents eagerEvents;

  Candidates(Run run, Batch batch, int ordering, PersistentSets persistentSets) {
    this.run = run;
    this.batch = batch;
    this.ordering = ordering;
    this.persistentSets = persistentSets;
    heuristic = run.orderings.heuristics[ordering];
    for (Event event : run.detached) hasFallbacks |= isFallback(event);
  }

  boolean applied(String reduction) {
    batch.reductions.add(reduction);
    return true;
  }

  /** Returns the ready events, and the indeterminate operations that have probably taken effect. */
  Event[] at(Node node, Search search) {
    Cut cut = node.cut;
    if (cut.candidates == null) cut.candidates = sort(cut);
    if (!run.mayMoveEvents() || run.hasOneOrder() || cut.candidates.length == 0) return cut.candidates;
    if (eagerEvents != null) return eagerEvents.movesAt(node, cut.candidates, search);
    for (Event event : cut.candidates) {
      if (isMovableRead(event) && search.successors(node, event, 0).contains(node.state)) {
        if (cut.candidates.length > 1 || cut.invoked != null) applied(READ_ONLY);
        node.isDecided = true;
        return new Event[] { event };
      }
    }
    if (persistentSets != null) node.processes = persistentSet(node, search);
    List<Event> moves = new ArrayList<>();
    for (Event event : cut.candidates) if (isAllowed(event, node) && !isReplaced(event, moves)) moves.add(event);
    return moves.size() == cut.candidates.length ? cut.candidates : moves.toArray(Event.NONE);
  }

  /**
   * A read-only event changes no state, so if it is enabled now, any witness that has it later can have it now instead.
   * However, moving it joins the silent steps before and after its later position, which might exceed their bound.
   */
  boolean isMovableRead(Event event) {
    return event.is(Event.READ_ONLY) && !batch.hasSilent && !event.is(Event.INDETERMINATE) && event.kinds.length == 1;
  }

  /**
   * An indeterminate operation need not take effect, and a read-only one has no effect that another event could need.
   * However, it may allow silent steps that the next event does not allow, or more of them than the bound.
   */
  boolean isNeedless(Event event) {
    return event.is(Event.DETACHED) && event.is(Event.READ_ONLY) && !batch.hasSilent && applied(READ_ONLY);
  }

  private boolean[] persistentSet(Node node, Search search) {
    Cut cut = node.cut;
    if (cut.persistentSets == null) cut.persistentSets = persistentSets.at(cut, cut.candidates);
    if (!passesDeadEnds) return cut.persistentSets.get(0);
    for (boolean[] set : cut.persistentSets) {
      for (Event event : cut.candidates) {
        if (set[event.process] && !event.is(Event.DETACHED) && !search.successors(node, event, 0).isEmpty()) return set;
      }
    }
    return null;
  }

  private boolean isAllowed(Event event, Node node) {
    if (event.is(Event.DETACHED) && node.used.get(event.process)) return false;
    if (!run.reduces) return true;
    if (isNeedless(event)) return false;
    return node.processes == null || node.processes[event.process] || !applied(PARTIAL_ORDER);
  }

  /**
   * Breaks symmetry. Of two ready events with the same steps, it is enough to try one if all successors of the other
   * also wait for it. In a witness that begins with the other event, the two can be swapped.
   */
  boolean isReplaced(Event event, List<Event> moves) {
    others: for (int i = 0; i < moves.size(); i++) {
      Event other = moves.get(i);
      if (other.shape != event.shape || !run.mayMoveEvents() || !other.hasFlagsOf(event)) continue;
      for (Event successor : event.successors) if (!other.happensBefore(successor)) continue others;
      return applied(SYMMETRY);
    }
    return false;
  }

  /**
   * Returns all detached operations that a node may try. The operations invoked or observed closest to this
   * point come first.
   */
  Event[] detachedAt(Node node) {
    List<Event> invoked = new ArrayList<>();
    for (Cut.Link link = node.cut.invoked; link != null; link = link.next) {
      if (isAllowed(link.event, node)) {
        invoked.add(link.event);
      }
    }
    // Equal operations are always used in the same order, so that subsumption can compare the sets of used operations.
    List<Event> moves = new ArrayList<>();
    LongMap<List<Event>> byShape = new LongMap<>();
    for (Event event : inMergedOrder(invoked)) {
      List<Event> similar = byShape.get(event.shape);
      if (similar == null) byShape.put(event.shape, (similar = new ArrayList<>(1)));
      if (isReplaced(event, similar)) continue;
      similar.add(event);
      moves.add(event);
    }
    int now = node.cut.candidates.length == 0 ? run.events.size() : urgent(Arrays.asList(node.cut.candidates)).id;
    int[] ranks = new int[moves.size()];
    for (int i = 0; i < ranks.length; i++) {
      Event event = moves.get(i);
      int invocation = 0;
      for (Event predecessor : event.predecessors) invocation = Math.max(invocation, predecessor.id);
      ranks[i] = Math.abs((event.firstUse < 0 ? invocation : event.firstUse) - now);
    }
    return sorted(moves, ranks);
  }

  private Event[] sort(Cut cut) {
    List<Event> events = cut.ready(run);
    if (run.hasOneOrder() || events.isEmpty()) return events.toArray(Event.NONE);
    Event urgent = urgent(events);
    for (Cut.Link link = cut.observed; link != null; link = link.next) events.add(link.event);
    int firstFallback = events.size();
    if (hasFallbacks) events.addAll(fallbacksAt(cut));
    int urgentKey = run.orderings.urgentKey(heuristic, urgent);
    int[] ranks = new int[events.size()];
    for (int i = 0; i < ranks.length; i++) {
      Event event = events.get(i);
      if (i >= firstFallback) ranks[i] = Math.max(urgentKey, 2 * urgent.id);
      else ranks[i] = event == urgent ? urgentKey : run.orderings.key(heuristic, event);
    }
    Event[] sorted = sorted(events, ranks);
    return heuristic == Heuristic.STACK ? lazily(sorted, urgent) : sorted;
  }

  private boolean isFallback(Event event) {
    return event.firstUse == Orderings.NO_VALUE && run.orderings.urgentKey(heuristic, event) == Orderings.FALLBACK;
  }

  /** Returns the invoked detached operations that are tried as soon as the urgent event is blocked. */
  private List<Event> fallbacksAt(Cut cut) {
    List<Event> fallbacks = new ArrayList<>();
    for (Cut.Link link = cut.invoked; link != null; link = link.next) {
      if (isFallback(link.event)) {
        fallbacks.add(link.event);
      }
    }
    return Arrays.asList(inMergedOrder(fallbacks));
  }

  /**
   * Filters the events before the urgent one. An event is retained if it returns before the horizon of the urgent event
   * or of another retained event.
   */
  private Event[] lazily(Event[] sorted, Event urgent) {
    ArrayDeque<Event> order = new ArrayDeque<>();
    List<Event> later = new ArrayList<>();
    int horizon = -1;
    for (int i = sorted.length - 1; i >= 0; i--) {
      Event event = sorted[i];
      int own = run.orderings.horizon(event);
      if (event != urgent && own >= 0 && event.id > horizon) later.add(event);
      else {
        order.addFirst(event);
        horizon = Math.max(horizon, own);
      }
    }
    order.addAll(later);
    return order.toArray(sorted);
  }

  /**
   * Returns the ready event that is first in the merged order. In a history, this is the operation that returns next.
   */
  private static Event urgent(List<Event> events) {
    Event urgent = null;
    for (Event event : events) {
      if (!event.is(Event.DETACHED) && (urgent == null || event.id < urgent.id)) urgent = event;
    }
    return urgent;
  }

  static Event[] inMergedOrder(List<Event> events) {
    int[] ranks = new int[events.size()];
    for (int i = 0; i < ranks.length; i++) ranks[i] = events.get(i).id;
    return sorted(events, ranks);
  }

  private static Event[] sorted(List<Event> events, int[] ranks) {
    long[] order = new long[ranks.length];
    for (int i = 0; i < order.length; i++) order[i] = ((long) ranks[i] << 32) | i;
    Arrays.sort(order);
    Event[] sorted = new Event[order.length];
    for (int i = 0; i < order.length; i++) sorted[i] = events.get((int) order[i]);
    return sorted;
  }
}
