package tlc2.value.impl;

import java.io.IOException;
import java.math.BigInteger;
import tlc2.value.IMVPerm;
import tlc2.value.IValue;
import tlc2.value.IValueOutputStream;

/** A range that IntervalValue cannot represent, with 1 to 2^31 - 1 elements. It is listed only on demand. */
public final class Conf_BigRange extends EnumerableValue {

  private static final long serialVersionUID = 1;
  /** TLC's default limit on the size of a set. */
  private static final int MOST_LISTED = 1_000_000;

  private final BigInteger low, high;

  Conf_BigRange(BigInteger low, BigInteger high) {
    this.low = low;
    this.high = high;
  }

  /** Returns `low..high`. harness/tlc/integers/README.md lists the representations. */
  public static Value of(BigInteger low, BigInteger high) {
    if (low.bitLength() < Integer.SIZE && high.bitLength() < Integer.SIZE) return of(low.intValue(), high.intValue());
    if (low.compareTo(high) > 0) return of(1, 0);
    Conf_BigRange range = new Conf_BigRange(low, high);
    return range.count().bitLength() < Integer.SIZE ? range : new UserValue(new Uncountable(range));
  }

  public static Value of(int low, int high) {
    if (low > high) return new IntervalValue(1, 0);
    // IntervalValue's loops never end if its upper bound is the largest int.
    if (high == Integer.MAX_VALUE && low > high - MOST_LISTED) {
      return new Conf_BigRange(BigInteger.valueOf(low), BigInteger.valueOf(high));
    }
    return new IntervalValue(low, high);
  }

  /** Whether a value is a range, in any representation. */
  public static boolean isRange(Value value) {
    return (
      value instanceof IntervalValue ||
      value instanceof Conf_BigRange ||
      (value instanceof UserValue && ((UserValue) value).userObj instanceof Uncountable)
    );
  }

  /** A range whose size does not fit in an int. As with Nat, TLC tests membership in it, and never enumerates it. */
  private static final class Uncountable extends UserObj {

    private static final long serialVersionUID = 1;
    private final Conf_BigRange range;

    Uncountable(Conf_BigRange range) {
      this.range = range;
    }

    public int compareTo(Value other) {
      Object set = ((UserValue) other).userObj;
      if (set instanceof Uncountable) return range.compareTo(((Uncountable) set).range);
      throw Conf_BigInt.error("Attempted to compare the set " + range + " with " + other + ".");
    }

    public boolean member(Value element) {
      return range.member(element);
    }

    /** Only TLC 1.8 asks this. */
    public boolean isEmpty() {
      return false;
    }

    public boolean isFinite() {
      return true;
    }

    public StringBuffer toString(StringBuffer text, int offset, boolean swallow) {
      return range.toString(text, offset, swallow);
    }
  }

  public boolean member(Value element) {
    BigInteger number = Conf_BigInt.integerOf(element);
    if (number != null) return low.compareTo(number) <= 0 && number.compareTo(high) <= 0;
    if (element instanceof ModelValue) return ((ModelValue) element).modelValueMember(this);
    throw Conf_BigInt.error("Attempted to check if the value:\n" + element + "\nis in the integer interval " + this);
  }

  public ValueEnumeration elements() {
    return new ValueEnumeration() {
      private BigInteger next = low;

      public void reset() {
        next = low;
      }

      public Value nextElement() {
        if (next.compareTo(high) > 0) return null;
        Value element = Conf_BigInt.of(next);
        next = next.add(BigInteger.ONE);
        return element;
      }
    };
  }

  /** The elements are in TLC's order already. */
  public ValueEnumeration elements(Ordering ordering) {
    return ordering == Ordering.NORMALIZED ? elements() : super.elements(ordering);
  }

  public Value toSetEnum() {
    if (size() > MOST_LISTED) throw Conf_BigInt.error("The set " + this + " is too large to list.");
    Value[] elements = new Value[size()];
    for (int i = 0; i < elements.length; i++) elements[i] = Conf_BigInt.of(low.add(BigInteger.valueOf(i)));
    return new SetEnumValue(elements, true);
  }

  /** TLC orders sets by their size, and then by their elements. */
  public int compareTo(Object other) {
    if (!(other instanceof Conf_BigRange)) return toSetEnum().compareTo(other);
    Conf_BigRange range = (Conf_BigRange) other;
    int order = count().compareTo(range.count());
    return order != 0 ? order : low.compareTo(range.low);
  }

  public boolean equals(Object other) {
    if (other instanceof Conf_BigRange) return compareTo(other) == 0;
    if (other instanceof SetEnumValue && ((Value) other).size() != size()) return false;
    return toSetEnum().equals(other);
  }

  /** `Value.isEmpty` fails for an unknown kind. This is the only kind for which it answers false without a cast. */
  public byte getKind() {
    return SUBSETVALUE;
  }

  public int size() {
    return count().intValueExact();
  }

  public long fingerPrint(long fingerprint) {
    return toSetEnum().fingerPrint(fingerprint);
  }

  public void write(IValueOutputStream out) throws IOException {
    toSetEnum().write(out);
  }

  public Value takeExcept(ValueExcept clause) {
    return toSetEnum().takeExcept(clause);
  }

  public Value takeExcept(ValueExcept[] clauses) {
    return toSetEnum().takeExcept(clauses);
  }

  public boolean isFinite() {
    return true;
  }

  public boolean isNormalized() {
    return true;
  }

  public Value normalize() {
    return this;
  }

  public boolean isDefined() {
    return true;
  }

  public IValue deepCopy() {
    return this;
  }

  public IValue permute(IMVPerm permutation) {
    return this;
  }

  boolean assignable(Value other) {
    return equals(other);
  }

  public StringBuffer toString(StringBuffer text, int offset, boolean swallow) {
    return text.append(low).append("..").append(high);
  }

  private BigInteger count() {
    return high.subtract(low).add(BigInteger.ONE);
  }
}
