package tlc2.value.impl;

import tlc2.module.Sequences;

/** The filters for #1407: one empty operand decides a lazy set, whatever its other operands are. */
public final class Conf_SetFilters {

  /** Whether two sets of functions may be equal although their domains or ranges differ. */
  public static boolean hasEmptyOperands(SetOfFcnsValue functions, Object other) {
    if (!(other instanceof SetOfFcnsValue)) return false;
    SetOfFcnsValue others = (SetOfFcnsValue) other;
    return isEmpty(functions.domain) || isEmpty(others.domain) || (isEmpty(functions.range) && isEmpty(others.range));
  }

  /** A set with an empty domain is `{<<>>}`. If neither has one, both ranges are empty, and so are both sets. */
  public static boolean areEqual(SetOfFcnsValue functions, Object other) {
    return isEmpty(functions.domain) == isEmpty(((SetOfFcnsValue) other).domain);
  }

  public static boolean isFinite(SetOfFcnsValue functions, boolean hasFiniteOperands) {
    return hasFiniteOperands || isEmpty(functions.domain) || hasAtMostOneElement(functions.range);
  }

  public static boolean isFinite(SetOfRcdsValue records, boolean hasFiniteOperands) {
    return hasFiniteOperands || isEmpty(records);
  }

  public static boolean isFinite(SetOfTuplesValue product, boolean hasFiniteOperands) {
    return hasFiniteOperands || isEmpty(product);
  }

  public static boolean isFinite(Sequences sequences, boolean isBounded) throws ReflectiveOperationException {
    return isBounded || isEmpty((Value) Conf_Override.field(sequences, "range").get(sequences));
  }

  /** Unlike TLC's own test, this accepts infinite operands. It throws if it would have to enumerate an infinite set. */
  private static boolean isEmpty(Value set) {
    if (set instanceof SetOfFcnsValue) {
      return !isEmpty(((SetOfFcnsValue) set).domain) && isEmpty(((SetOfFcnsValue) set).range);
    }
    if (set instanceof SetOfRcdsValue) return hasEmptySet(((SetOfRcdsValue) set).values);
    if (set instanceof SetOfTuplesValue) return hasEmptySet(((SetOfTuplesValue) set).sets);
    if (set instanceof SetCupValue) return isEmpty(((SetCupValue) set).set1) && isEmpty(((SetCupValue) set).set2);
    // Not a subclass, because kSubset may be empty.
    if (set.getClass() == SubsetValue.class) return false;
    if (set instanceof SetDiffValue && ((SetDiffValue) set).set1 instanceof UserValue && !set.isFinite()) return false;
    if (set instanceof Enumerable) return ((Enumerable) set).elements().nextElement() == null;
    // Nat, Int, STRING, Seq(S) and huge ranges have elements. The call fails for a value that is not yet known.
    if (set instanceof UserValue) set.isFinite();
    return false;
  }

  private static boolean hasEmptySet(Value[] sets) {
    for (Value set : sets) if (isEmpty(set)) return true;
    return false;
  }

  private static boolean hasAtMostOneElement(Value set) {
    return isEmpty(set) || (set.isFinite() && set.size() == 1);
  }
}
