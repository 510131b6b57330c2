package conformance.search;

import java.util.ArrayList;
import java.util.List;

/**
 * Partial-order reduction. A set of processes is closed if, for the next event of each of them, it also has a process
 * that this event waits for, or, if the event is ready, every process with a concurrent event that conflicts with it.
 *
 * <p>Every witness has an event of a closed set that includes an unfinished process. The first such event is ready now,
 * and conflicts with none of the events before it in the witness, so it can be moved to the front. It is therefore
 * enough to try the ready events of one closed set. The move changes the states in between, so two events also conflict
 * if both write variables on which a property in `visible` depends.
 */
final class PersistentSets {

  /** The most footprints of which `canReduce` compares all pairs. */
  private static final int MOST_COMPARED = 1_000;

  private final Run run;
  private final boolean[] visible;
  private final int size;

  PersistentSets(Run run, boolean[] visible) {
    this.run = run;
    this.visible = visible;
    size = run.processes.size() + run.detached.size();
    for (Event event : run.events) event.lastConflicts = null;
  }

  /**
   * Returns whether two events of a run are independent, and one of them writes. Otherwise a closed set has all ready
   * events as soon as one of them writes, as in the history of one register or queue.
   */
  static boolean canReduce(Run run) {
    if (run.firstByFootprint.size() > MOST_COMPARED) return true;
    for (Event writer : run.firstByFootprint.values()) {
      if (writer.is(Event.READ_ONLY)) continue;
      for (Footprint other : run.firstByFootprint.keySet()) if (!writer.footprint.conflictsWith(other)) return true;
    }
    return false;
  }

  /** Returns one closed set for each ready event, smallest first, omitting sets that include an earlier set. */
  List<boolean[]> at(Cut cut, Event[] candidates) {
    List<boolean[]> sets = new ArrayList<>();
    boolean[] tried = new boolean[size];
    int fewest = Integer.MAX_VALUE;
    for (Event seed : candidates) {
      boolean[] set = seed.is(Event.DETACHED) ? null : close(seed, cut.positions, tried);
      if (set == null) continue;
      tried[seed.process] = true;
      int count = 0;
      for (Event event : candidates) if (set[event.process]) count++;
      sets.add(count < fewest ? 0 : sets.size(), set);
      fewest = Math.min(fewest, count);
    }
    return sets;
  }

  private boolean[] close(Event seed, int[] positions, boolean[] tried) {
    boolean[] set = new boolean[size];
    List<Event> heads = new ArrayList<>();
    include(seed.process, set, heads, positions);
    for (int i = 0; i < heads.size(); i++) {
      Event head = heads.get(i);
      if (tried[head.process]) return null;
      Event awaited = null;
      for (Event predecessor : head.predecessors) {
        if (positions[predecessor.process] <= predecessor.position && (awaited == null || set[predecessor.process])) {
          awaited = predecessor;
        }
      }
      if (awaited != null) include(awaited.process, set, heads, positions);
      else {
        int[] last = lastConflicts(head);
        for (int process = 0; process < size; process++) {
          if (!set[process] && last[process] >= (process < positions.length ? positions[process] : 0)) {
            if (tried[process]) return null;
            include(process, set, heads, positions);
          }
        }
      }
    }
    return set;
  }

  private void include(int process, boolean[] set, List<Event> heads, int[] positions) {
    if (set[process]) return;
    set[process] = true;
    heads.add(process < positions.length ? run.head(process, positions) : run.detached.get(process - positions.length));
  }

  /**
   * For each other process, the position of its last event that is concurrent with this one and conflicts with it, or
   * -1.
   */
  private int[] lastConflicts(Event event) {
    if (event.lastConflicts != null) return event.lastConflicts;
    int[] last = new int[size];
    for (int process = 0; process < run.processes.size(); process++) {
      List<Event> others = run.processes.get(process);
      int position = process == event.process ? -1 : firstAfter(event, others) - 1;
      while (position >= event.clock[process] && !conflict(event, others.get(position))) position--;
      last[process] = position >= event.clock[process] ? position : -1;
    }
    for (Event other : run.detached) {
      last[other.process] = !event.happensBefore(other) && conflict(event, other) ? 0 : -1;
    }
    return (event.lastConflicts = last);
  }

  private static int firstAfter(Event event, List<Event> process) {
    int low = 0;
    for (int high = process.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (event.happensBefore(process.get(middle))) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  private boolean conflict(Event left, Event right) {
    return (
      left.footprint.conflictsWith(right.footprint) ||
      (left.footprint.writesAny(visible) && right.footprint.writesAny(visible))
    );
  }
}
