package conformance.search;

import conformance.internals.Thresholds;
import conformance.search.Search.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Searches the partitions of a run separately, such as the keys of a key-value store. No event outside a partition
 * writes what the partition accesses, so a witness of the run remains a witness if those events are removed. A
 * partition without a witness therefore refutes the run. Properties are ignored here, because they may relate several
 * partitions. For that reason the witnesses of the partitions prove nothing: they only suggest an order to the search
 * of the whole run.
 */
final class Partition {

  /** A limit is needed because all pairs of distinct footprints are compared. */
  private static final int MOST_FOOTPRINTS = 10_000;

  /** One partition. Its copy of the run and its searches exist only until it has a witness. */
  private final class Part {

    final List<Event> events;
    Portfolio portfolio;
    /** The events of the whole run, in the order of the witness. */
    List<Event> witness;

    Part(List<Event> initial) {
      events = new ArrayList<>(initial);
    }

    Status advance(long patience) {
      if (witness != null) return Status.WITNESS;
      if (portfolio == null) {
        Run projected = run.project(events, Subhistories.idsOf(events));
        projected.mergePlan = run.mergePlan;
        projected.whole = run;
        portfolio = new Portfolio(projected, evaluator);
        portfolio.forgets = true;
      }
      Status status = portfolio.advance(patience);
      if (status != Status.WITNESS) return status;
      witness = order();
      portfolio = null;
      return status;
    }

    List<Event> order() {
      if (witness != null) return witness;
      List<Event> order = portfolio.leader.order();
      for (int i = 0; i < order.size(); i++) order.set(i, run.events.get(order.get(i).id));
      return order;
    }
  }

  private final Run run;
  private final Evaluator evaluator;
  /** Empty if the run has fewer than two partitions. */
  private final List<Part> parts = new ArrayList<>();
  /** The searches of a partition that has no witness, or null. */
  Portfolio refuted;

  Partition(Run run, Evaluator withoutProperties) {
    this.run = run;
    evaluator = withoutProperties;
    if (!beginsWithInitialEvents()) return;
    Map<Footprint, Integer> groups = groups();
    Map<Integer, Part> members = new LinkedHashMap<>();
    List<Event> initial = new ArrayList<>();
    for (Event event : run.events) {
      Integer group = groups.get(event.footprint);
      if (event.is(Event.INITIAL)) initial.add(event);
      else if (group != null && group >= 0) {
        Part part = members.get(group);
        if (part == null) members.put(group, (part = new Part(initial)));
        part.events.add(event);
      }
    }
    if (members.size() > 1) parts.addAll(members.values());
  }

  boolean hasParts() {
    return !parts.isEmpty();
  }

  /** Returns the events in the partition of an event, or null if it has none or there is no other. */
  List<Event> partOf(Event event) {
    for (Part part : parts) if (part.events.contains(event)) return part.events;
    return null;
  }

  /**
   * Events that specify the initial state belong to every partition. This is sound if they happen before all others.
   */
  private boolean beginsWithInitialEvents() {
    for (Event initial : run.events) {
      if (initial.is(Event.INITIAL)) {
        for (Event other : run.events) {
          if (!other.is(Event.INITIAL) && !initial.happensBefore(other)) return false;
        }
      }
    }
    return true;
  }

  /**
   * Groups conflicting writers into partitions. A read-only event joins the partition of the writers that it conflicts
   * with, or no partition if those writers are in several.
   */
  private Map<Footprint, Integer> groups() {
    Map<Footprint, Integer> groups = new IdentityHashMap<>();
    List<Footprint> writers = new ArrayList<>();
    List<Footprint> readers = new ArrayList<>();
    for (Event event : run.events) {
      if (!event.is(Event.INITIAL) && groups.put(event.footprint, -1) == null) {
        (event.is(Event.READ_ONLY) ? readers : writers).add(event.footprint);
      }
    }
    if (groups.size() > MOST_FOOTPRINTS) return groups;
    int count = 0;
    for (Footprint first : writers) {
      if (groups.get(first) >= 0) continue;
      groups.put(first, count);
      for (Deque<Footprint> open = new ArrayDeque<>(List.of(first)); !open.isEmpty(); ) {
        Footprint member = open.pop();
        for (Footprint other : writers) {
          if (member.conflictsWith(other) && groups.put(other, count) < 0) open.push(other);
        }
      }
      count++;
    }
    for (Footprint reader : readers) {
      int group = count++;
      boolean isAlone = true;
      for (Footprint writer : writers) {
        if (reader.conflictsWith(writer)) {
          group = isAlone || group == groups.get(writer) ? groups.get(writer) : -1;
          isAlone = false;
        }
      }
      groups.put(reader, group);
    }
    return groups;
  }

  /** Searches the partitions in rounds, so that a hard partition does not hide one that has no witness. */
  void search() {
    boolean isOpen = true;
    for (long patience = Thresholds.trialMoves; isOpen && refuted == null; patience *= 4) {
      isOpen = false;
      for (Part part : parts) {
        Status status = part.advance(patience);
        isOpen |= status == Status.OPEN;
        if (status != Status.EXHAUSTED || part.portfolio.decisive().failure != null) continue;
        if (refuted == null || blockedAt(part.portfolio.leader) < blockedAt(refuted.leader)) refuted = part.portfolio;
      }
    }
  }

  private static int blockedAt(Search search) {
    int first = Integer.MAX_VALUE;
    if (search.best != null) {
      for (Event event : search.best.cut.ready(search.run)) first = Math.min(first, event.id);
    }
    return first;
  }

  /** Interleaves the best orders of the partitions, as far as the happens-before relation allows. */
  List<Event> order() {
    // For each event, its predecessor in the order of its partition. The first event is its own predecessor.
    Event[] previous = new Event[run.events.size()];
    boolean[] isInPart = new boolean[previous.length];
    for (Part part : parts) {
      for (Event event : part.events) isInPart[event.id] = !event.is(Event.INITIAL);
      Event earlier = null;
      for (Event event : part.order()) {
        if (event.is(Event.INITIAL)) continue;
        previous[event.id] = earlier == null ? event : earlier;
        earlier = event;
      }
    }
    List<Event> order = new ArrayList<>();
    boolean[] isTaken = new boolean[previous.length];
    int[] positions = new int[run.processes.size()];
    while (true) {
      Event next = null;
      for (int process = 0; process < positions.length; process++) {
        Event event = run.head(process, positions);
        if (event == null || (isInPart[event.id] && previous[event.id] == null)) continue;
        // Indeterminate operations belong to no process, so they are taken when another event waits for them.
        Event before = previous[event.id];
        while (before != null && before != event && !isTaken[before.id] && before.is(Event.DETACHED)) {
          before = previous[(event = before).id];
        }
        boolean mayBeNext = event.isReady(positions) && (before == null || before == event || isTaken[before.id]);
        if (mayBeNext && (next == null || event.id < next.id)) next = event;
      }
      if (next == null) return order;
      order.add(next);
      isTaken[next.id] = true;
      if (!next.is(Event.DETACHED)) positions[next.process]++;
    }
  }
}
