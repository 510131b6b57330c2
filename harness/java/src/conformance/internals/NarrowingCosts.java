package conformance.internals;

/**
 * Decides whether the evaluations of similar events narrow all quantifiers from their start. A test costs several times
 * as much as trying a value, so that must have saved most of the values. The costs are counts, and not times, so that
 * every search is repeatable.
 */
public final class NarrowingCosts {

  private static final int VALUES_PER_TEST = 4;

  /** The values that the latest evaluation of each kind has tried or tested. */
  private long plain,
    narrowed = Thresholds.splitSetSize / VALUES_PER_TEST;

  boolean narrowsFromStart() {
    return plain > VALUES_PER_TEST * narrowed;
  }

  void record(boolean wasNarrowedFromStart, long values) {
    if (wasNarrowedFromStart) narrowed = values;
    else plain = values;
  }
}
