package conformance.internals;

import java.util.List;
import tlc2.value.impl.Value;

/** Determines which ranges an evaluation samples, and which values it tries for them. */
public final class Sampling {

  /** A range is sampled if it has at least this many elements. */
  public static final int LARGE = 100_000;
  /** The same after a sampled choice, which would otherwise often make a range such as 1..balance almost large. */
  public static final int LARGE_AFTER_SAMPLE = 257;

  final long behaviourSeed, seed;
  final int threshold;
  /** The values to try for every sampled choice whose set contains them. */
  final List<Value> suggested;
  final boolean addsRandomValues;

  public Sampling(long behaviourSeed, long seed, int threshold, List<Value> suggested, boolean addsRandomValues) {
    this.behaviourSeed = behaviourSeed;
    this.seed = seed;
    this.threshold = threshold;
    this.suggested = suggested;
    this.addsRandomValues = addsRandomValues;
  }
}
