package conformance;

import java.util.ArrayList;
import java.util.List;

/** An event of a run, and its place in the happens-before relation. */
final class Event {
  /** The flags of an event. searchInput.ts explains them. */
  static final int INDETERMINATE = 1, DETACHED = 2, READ_ONLY = 4, INITIAL = 8;
  /** The flags of a step. */
  static final int OPTIONAL = 1, OPTIONAL_AFTER_SILENT = 2, LEFT_OUT = 4, DIRECT = 8, UNNAMED = 16;

  /** Its index in the whole run. Events that happen before it have lower indexes. */
  final int id;
  final int flags;
  /** For each step, the number of its kind and its flags. */
  final int[] kinds;
  final int[] stepFlags;
  /** Equal for events that have the same steps. */
  final int shape;
  final Footprint footprint;
  /** A hint: the index of the first other event that has a value which this one introduced, or -1. */
  final int firstUse;

  /** Its process, and its position in that process. Each detached operation has a process of its own. */
  int process;
  int position;
  /** Its direct predecessors in other processes. */
  Event[] predecessors;
  /** Its direct successors, also the one in its own process. */
  final List<Event> successors = new ArrayList<>(2);
  /** For each process that must run to its end, how many of its events happen before this one. */
  int[] clock;
  /** PersistentSets computes this on demand. */
  int[] lastConflicts;

  Event(int id, int flags, int[] kinds, int[] stepFlags, int shape, Footprint footprint, int firstUse) {
    this.id = id;
    this.flags = flags;
    this.kinds = kinds;
    this.stepFlags = stepFlags;
    this.shape = shape;
    this.footprint = footprint;
    this.firstUse = firstUse;
  }

  /** The same event, without its place in a run. */
  Event copy() {
    return new Event(id, flags, kinds, stepFlags, shape, footprint, firstUse);
  }

  boolean is(int flag) {
    return (flags & flag) != 0;
  }

  boolean happensBefore(Event other) {
    return !is(DETACHED) && position < other.clock[process];
  }

  /** Whether all its predecessors are among the first `positions` events of each process. */
  boolean isReady(int[] positions) {
    for (Event predecessor : predecessors)
      if (positions[predecessor.process] <= predecessor.position) return false;
    return true;
  }
}
