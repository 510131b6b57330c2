package tlc2.value.impl;

/**
 * Finds a key of a function by its identity. TLC 1.7 compares it with each key in turn, so `[k \in S |-> f[k]]` for a part
 * S of the domain takes quadratically many comparisons of records. See "Keys of functions" in harness/tlc/patches/README.md.
 */
final class Conf_KeyLookup {

  /** In a smaller function, TLC is as fast. */
  private static final int LEAST_KEYS = 8;

  static boolean hasSameKey(FcnRcdValue function, Value key, int control) {
    Value[] keys = function.domain;
    return keys != null && keys.length >= LEAST_KEYS && function.isNormalized() && indexOf(keys, key) >= 0;
  }

  static Value imageOfSameKey(FcnRcdValue function, Value key, int control) {
    return function.values[indexOf(function.domain, key)];
  }

  private static int indexOf(Value[] keys, Value key) {
    int index = keys.length - 1;
    while (index >= 0 && keys[index] != key) index--;
    return index;
  }
}
