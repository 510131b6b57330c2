package tlc2.value.impl;

/**
 * #1415 and #1424: in TLC 1.8, the class of `kSubset(k, S)` inherits methods from that of `SUBSET S` that ignore `k`.
 * These filters use the elements instead.
 */
public final class Conf_KSubsets {

  public static boolean involvesKSubsets(SubsetValue subsets, Object other) {
    return isKSubsets(subsets) || isKSubsets(other);
  }

  public static boolean involvesKSubsets(SubsetValue subsets, Value other) {
    return isKSubsets(subsets) || isKSubsets(other);
  }

  public static boolean isKSubsets(SubsetValue subsets, StringBuffer text, int offset, boolean swallowsErrors) {
    return isKSubsets(subsets);
  }

  public static boolean equalsByElements(SubsetValue subsets, Object other) {
    return subsets.toSetEnum().equals(other);
  }

  public static int compareByElements(SubsetValue subsets, Object other) {
    return subsets.toSetEnum().compareTo(other);
  }

  public static Value includesElements(SubsetValue subsets, Value other) {
    ValueEnumeration elements = subsets.elements();
    for (Value element; (element = elements.nextElement()) != null; ) {
      if (!other.member(element)) return BoolValue.ValFalse;
    }
    return BoolValue.ValTrue;
  }

  public static StringBuffer printElements(SubsetValue subsets, StringBuffer text, int offset, boolean swallowsErrors) {
    return subsets.toSetEnum().toString(text, offset, swallowsErrors);
  }

  /** TLC marks the list as sorted, although it enumerates the subsets in another order. */
  public static Value sortElements(SubsetValue subsets, Value list) {
    if (!isKSubsets(subsets) || list == subsets.pset) return list;
    return new SetEnumValue(((SetEnumValue) list).elems, false).normalize();
  }

  private static boolean isKSubsets(Object value) {
    return value instanceof SubsetValue && value.getClass() != SubsetValue.class;
  }
}
