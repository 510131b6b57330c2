package conformance.search;

import conformance.internals.Thresholds;
import conformance.search.Search.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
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

    final List<Event> events = new ArrayList<>(run.initial);
    Portfolio portfolio;
    boolean hasWitness;

    Status advance(long patience) {
      if (hasWitness) return Status.WITNESS;
      if (portfolio == null) {
        Run projected = run.project(events, null);
        projected.mergePlan = run.mergePlan;
        projected.whole = run;
        portfolio = new Portfolio(projected, evaluator);
        portfolio.forgets = true;
      }
      Status status = portfolio.advance(patience);
      if (status != Status.WITNESS) return status;
      notePath(portfolio.leader);
      hasWitness = true;
      portfolio = null;
      return status;
    }
  }

  /** In `previous`: the event is in no partition, or is not on the best path of its partition, or is the first there. */
  private static final int FREE = -1,
    UNREACHED = -2,
    FIRST = -3;

  private final Run run;
  private final Evaluator evaluator;
  /** Empty if the run has fewer than two partitions. */
  private final List<Part> parts = new ArrayList<>();
  /** For each event, the id of the event before it on the best path of its partition. */
  private final int[] previous;
  /** The searches of a partition that has no witness, or null. */
  Portfolio refuted;

  Partition(Run run, Evaluator withoutProperties) {
    this.run = run;
    evaluator = withoutProperties;
    previous = new int[run.events.size()];
    Arrays.fill(previous, FREE);
    if (!beginsWithInitialEvents()) return;
    Map<Integer, Part> partsByGroup = new LinkedHashMap<>();
    Map<Footprint, Part> partsByFootprint = new HashMap<>();
    Map<Footprint, Integer> groups = groups();
    for (Footprint footprint : run.firstByFootprint.keySet()) {
      int group = groups.get(footprint);
      if (group >= 0 && !partsByGroup.containsKey(group)) partsByGroup.put(group, new Part());
      partsByFootprint.put(footprint, partsByGroup.get(group));
    }
    if (partsByGroup.size() < 2) return;
    parts.addAll(partsByGroup.values());
    for (Event event : run.events) {
      Part part = event.is(Event.INITIAL) ? null : partsByFootprint.get(event.footprint);
      if (part == null) continue;
      part.events.add(event);
      previous[event.id] = UNREACHED;
    }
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
    for (Event initial : run.initial) {
      for (Event other : run.events) if (!other.is(Event.INITIAL) && !initial.happensBefore(other)) return false;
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
    for (Event event : run.firstByFootprint.values()) {
      groups.put(event.footprint, -1);
      (event.is(Event.READ_ONLY) ? readers : writers).add(event.footprint);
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

  private void notePath(Search search) {
    int earlier = FIRST;
    for (int item : search.best == null ? new int[0] : search.best.eventsSince(null)) {
      // The initial events belong to all partitions.
      if (previous[Node.idOf(item)] == FREE) continue;
      previous[Node.idOf(item)] = earlier;
      earlier = Node.idOf(item);
    }
  }

  /** Interleaves the best orders of the partitions, as far as the happens-before relation allows. */
  List<Event> order() {
    for (Part part : parts) if (!part.hasWitness) notePath(part.portfolio.leader);
    List<Event> order = new ArrayList<>(previous.length);
    boolean[] isTaken = new boolean[previous.length];
    int[] positions = new int[run.processes.size()];
    for (Event next; (next = nextEvent(positions, isTaken)) != null; ) {
      order.add(next);
      isTaken[next.id] = true;
      if (!next.is(Event.DETACHED)) positions[next.process]++;
    }
    return order;
  }

  /** Returns the earliest ready event whose predecessor in its partition has been taken, or null. */
  private Event nextEvent(int[] positions, boolean[] isTaken) {
    Event next = null;
    for (int process = 0; process < positions.length; process++) {
      Event event = run.head(process, positions);
      if (event == null || previous[event.id] == UNREACHED) continue;
      // Indeterminate operations belong to no process, so they are taken when another event waits for them.
      int before = previous[event.id];
      while (before >= 0 && !isTaken[before] && run.events.get(before).is(Event.DETACHED)) {
        event = run.events.get(before);
        before = previous[before];
      }
      boolean isEarliest = next == null || event.id < next.id;
      if (isEarliest && (before < 0 || isTaken[before]) && event.isReady(positions)) next = event;
    }
    return next;
  }
}
