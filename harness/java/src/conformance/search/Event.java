package conformance.search;

import conformance.protocol.Input;

/** An event of a run, and its position in the happens-before relation. */
final class Event {

  /** The flags of an event, which searchInput.ts sets. */
  static final int INDETERMINATE = 1,
    DETACHED = 2,
    READ_ONLY = 4,
    INITIAL = 8,
    LATE = 16;
  /** The flags of a step. */
  static final int OPTIONAL = 1,
    OPTIONAL_AFTER_SILENT = 2,
    LEFT_OUT = 4,
    DIRECT = 8,
    UNNAMED = 16;

  static final Event[] NONE = {};

  /** The index of the event in the whole run. Events that happen before it have lower indexes. */
  final int id;
  final int flags;
  /** For each step, the number of its kind and its flags. */
  final int[] kinds;
  final int[] stepFlags;
  /** The silent steps that the event allows before its second step. */
  final SilentRules rules;
  /** Equal for events that have the same steps. */
  final int shape;
  final Footprint footprint;
  /** A hint: the index of the first other event that contains a value which this event introduced. See Orderings. */
  final int firstUse;

  /** For deadlines: whether the event counts as a step, and the bounds of its time. */
  boolean countsAsStep;
  double earliest, latest;

  /** The process of the event, and its position in that process. Each detached operation has its own process. */
  int process;
  int position;
  /** The direct predecessors in other processes. */
  Event[] predecessors;
  /** The highest id of a predecessor in any process, or -1. */
  int latestPredecessor = -1;
  /** The direct successors, including the one in the same process. */
  Event[] successors = NONE;
  /**
   * The vector clock: for each process that must run to completion, how many of its events happen before this event.
   */
  int[] clock;
  /** PersistentSets computes this on demand. */
  int[] lastConflicts;

  Event(
    int id,
    int flags,
    int[] kinds,
    int[] stepFlags,
    SilentRules rules,
    int shape,
    Footprint footprint,
    int firstUse
  ) {
    this.id = id;
    this.flags = flags;
    this.kinds = kinds;
    this.stepFlags = stepFlags;
    this.rules = rules;
    this.shape = shape;
    this.footprint = footprint;
    this.firstUse = firstUse;
  }

  void readTimes(Input in) {
    countsAsStep = in.flag();
    earliest = in.decimal();
    latest = in.decimal();
  }

  /** Returns a copy of the event without its position in a run. */
  Event copy(boolean isOptional) {
    return new Event(
      id,
      isOptional ? flags | INDETERMINATE : flags,
      kinds,
      stepFlags,
      rules,
      shape,
      footprint,
      firstUse
    );
  }

  /** LATE is only for reports: the predecessors already say where a late event may go. */
  boolean hasFlagsOf(Event other) {
    return (flags | LATE) == (other.flags | LATE);
  }

  boolean is(int flag) {
    return (flags & flag) != 0;
  }

  boolean isUnnamed(int step) {
    return (stepFlags[step] & UNNAMED) != 0;
  }

  /** The number of steps after which the event has begun. Its own silent steps come before that. */
  int stepsToBegin() {
    return rules == null ? 1 : 2;
  }

  boolean happensBefore(Event other) {
    return !is(DETACHED) && position < other.clock[process];
  }

  /** Returns whether all predecessors are among the first `positions` events of each process. */
  boolean isReady(int[] positions) {
    for (Event predecessor : predecessors) if (positions[predecessor.process] <= predecessor.position) return false;
    return true;
  }
}
