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

  private final Run run;
  private final Map<Integer, List<Event>> members = new LinkedHashMap<>();
  private final List<Portfolio> parts = new ArrayList<>();
  /** The searches of a partition that has no witness, or null. */
  Portfolio refuted;

  Partition(Run run, Evaluator withoutProperties) {
    this.run = run;
    if (!beginsWithInitialEvents()) return;
    Map<Footprint, Integer> groups = groups();
    List<Event> initial = new ArrayList<>();
    for (Event event : run.events) {
      Integer group = groups.get(event.footprint);
      if (event.is(Event.INITIAL)) initial.add(event);
      else if (group != null && group >= 0) {
        if (!members.containsKey(group)) members.put(group, new ArrayList<>(initial));
        members.get(group).add(event);
      }
    }
    if (members.size() < 2) return;
    for (List<Event> part : members.values()) {
      Run projected = run.project(part, Subhistories.idsOf(part));
      projected.mergePlan = run.mergePlan;
      projected.whole = run;
      parts.add(new Portfolio(projected, withoutProperties));
    }
  }

  /** Returns the events in the partition of an event, or null if it has none or there is no other. */
  List<Event> partOf(Event event) {
    for (List<Event> part : members.values()) if (members.size() > 1 && part.contains(event)) return part;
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

  /**
   * Searches the partitions in rounds, so that a hard partition does not hide one that has no witness. Returns false if
   * the run cannot be partitioned.
   */
  boolean search() {
    boolean isOpen = !parts.isEmpty();
    for (long patience = Thresholds.trialMoves; isOpen && refuted == null; patience *= 4) {
      isOpen = false;
      for (Portfolio part : parts) {
        Status status = part.advance(patience);
        isOpen |= status == Status.OPEN;
        if (status != Status.EXHAUSTED || part.decisive().failure != null) continue;
        if (refuted == null || blockedAt(part.leader) < blockedAt(refuted.leader)) refuted = part;
      }
    }
    return !parts.isEmpty();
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
    for (Portfolio part : parts) {
      for (Event event : part.leader.run.events) isInPart[event.id] = !event.is(Event.INITIAL);
      Event earlier = null;
      for (Event own : part.leader.order()) {
        if (own.is(Event.INITIAL)) continue;
        previous[own.id] = earlier == null ? run.events.get(own.id) : earlier;
        earlier = run.events.get(own.id);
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
