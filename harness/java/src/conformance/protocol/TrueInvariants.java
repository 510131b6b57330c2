package conformance.protocol;

/**
 * Remembers values of their variables for which invariants hold. A resident JVM keeps them for the next run that loads
 * the same module, which after an edit of a log or its mapping reaches mostly the same states.
 */
public final class TrueInvariants {

  private static final int SLOTS = 1 << 15;
  private static TrueInvariants latest;

  private final String moduleKey;
  /** A key replaces the one in its slot. */
  private final long[] keys = new long[SLOTS];

  private TrueInvariants(String moduleKey) {
    this.moduleKey = moduleKey;
  }

  /** `moduleKey` identifies all that an answer depends on besides its request. It is empty if nothing may be cached. */
  static synchronized TrueInvariants of(String moduleKey) {
    if (moduleKey.isEmpty()) return new TrueInvariants(moduleKey);
    if (latest == null || !latest.moduleKey.equals(moduleKey)) latest = new TrueInvariants(moduleKey);
    return latest;
  }

  /** `fingerprints` has those of all variables of a state. */
  public boolean contains(Property invariant, long[] fingerprints) {
    long key = keyOf(invariant, fingerprints);
    return key != 0 && keys[Math.floorMod(key, SLOTS)] == key;
  }

  /** Only for a result that depends on nothing but the variables. */
  public void add(Property invariant, long[] fingerprints) {
    long key = keyOf(invariant, fingerprints);
    keys[Math.floorMod(key, SLOTS)] = key;
  }

  private static long keyOf(Property invariant, long[] fingerprints) {
    long key = mix(invariant.number + 1);
    for (int variable : invariant.variables) key = mix(key ^ fingerprints[variable]);
    return key;
  }

  private static long mix(long value) {
    long product = value * 0x9E3779B97F4A7C15L;
    return product ^ (product >>> 29);
  }
}
