package conformance.internals;

/** The sizes that select a code path. traces/thresholds.ts has their values and meanings, and `load` passes them. */
public final class Thresholds {

  public static int leapTicks, lookaheadMoves, sweepWork, trialMoves, firstSuccessors, cachedSearchStates, cachedMonitorStates, largeSetSize, splitSetSize, listedRangeSize, quantifierValues, graphPartSize, queueFileStates, queueStatesPerMiB;

  private Thresholds() {}
}
