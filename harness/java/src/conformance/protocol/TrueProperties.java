package conformance.protocol;

import conformance.internals.SpecState;

/**
 * Remembers values of their variables for which invariants and action properties hold. A resident JVM keeps them for the next run that loads
 * the same module, which after an edit of a log or its mapping reaches mostly the same states.
 */
final class TrueProperties {

  private static final int SLOTS = 1 << 15;
  private static TrueProperties latest;

  private final String moduleKey;
  /** A key replaces the one in its slot. */
  private final long[] keys = new long[SLOTS];

  private TrueProperties(String moduleKey) {
    this.moduleKey = moduleKey;
  }

  /** `moduleKey` identifies all that an answer depends on besides its request. It is empty if nothing may be cached. */
  static synchronized TrueProperties of(String moduleKey) {
    if (moduleKey.isEmpty()) return new TrueProperties(moduleKey);
    if (latest == null || !latest.moduleKey.equals(moduleKey)) latest = new TrueProperties(moduleKey);
    return latest;
  }

  /** `from` is null for an invariant. */
  static long keyOf(Property property, SpecState from, SpecState to) {
    long key = mix(property.number + 1);
    for (int variable : property.variables) {
      if (from != null) key = mix(key ^ from.fingerprints()[variable]);
      key = mix(key ^ to.fingerprints()[variable]);
    }
    return key;
  }

  boolean contains(long key) {
    return key != 0 && keys[Math.floorMod(key, SLOTS)] == key;
  }

  /** Only for a result that depends on nothing but the variables. */
  void add(long key) {
    keys[Math.floorMod(key, SLOTS)] = key;
  }

  private static long mix(long value) {
    long product = value * 0x9E3779B97F4A7C15L;
    return product ^ (product >>> 29);
  }
}
