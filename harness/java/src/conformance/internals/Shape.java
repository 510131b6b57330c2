package conformance.internals;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * Describes the values that **fit** it. Like states, shapes with the same 64-bit hash count as equal. See "Lookahead" in
 * docs/maintainers/search.md. Not for concurrent use.
 */
public abstract class Shape {

  /** A value has one family, so shapes of different families are disjoint. ANY and `Options` have several. */
  enum Family {
    ATOM,
    NUMBER,
    SET,
    FUNCTION,
    SEVERAL,
  }

  /** Counts the elementary operations on shapes, for budgets that do not depend on time. */
  static long work;

  public static final Shape ANY = new Any();
  static final Shape TRUE = new Atom(BoolValue.ValTrue),
    FALSE = new Atom(BoolValue.ValFalse);

  final Family family;
  /** Later shapes have higher numbers. */
  final long serial = work++;
  long hash;
  /** Whether the shape is the only one that describes its single value. Two such shapes are equal or disjoint. */
  boolean isExact;
  /** The number of its parts, at any depth. */
  long weight = 1;

  Shape(Family family) {
    this.family = family;
  }

  /** Returns the value of an exact shape. */
  Value toValue() {
    throw new IllegalStateException("the shape has several values");
  }

  /** Returns shapes that together have the values of this one. */
  List<Shape> options() {
    return List.of(this);
  }

  /**
   * Returns the part of the shape that an operator for one family can take, or null if it is unknown. The other values
   * are evaluation errors, except that TLC takes a string for a sequence.
   */
  Shape partIn(Family wanted) {
    if (family == wanted) return this;
    if (!(this instanceof Options) || (wanted == Family.FUNCTION && mayBeString())) return null;
    for (Shape option : options()) if (option.family == wanted) return option;
    return null;
  }

  boolean mayBeString() {
    for (Shape option : options()) if (option instanceof Atom atom && atom.value instanceof StringValue) return true;
    return false;
  }

  static Shape of(boolean truth) {
    return truth ? TRUE : FALSE;
  }

  /** Every shape other than TRUE and FALSE stands for an unknown truth value. */
  static Shape not(Shape truth) {
    return truth == TRUE ? FALSE : truth == FALSE ? TRUE : ANY;
  }

  static long mix(long hash, long part) {
    long mixed = hash * 0x9E3779B97F4A7C15L + part + 0x632BE59BD9B4E019L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  private static final class Any extends Shape {

    Any() {
      super(Family.SEVERAL);
      hash = mix(1, 0);
    }
  }

  /** A Boolean, a string or a model value. */
  static final class Atom extends Shape {

    private final Value value;

    Atom(Value value) {
      super(Family.ATOM);
      this.value = value;
      hash = mix(value instanceof BoolValue ? 2 : 3, Cells.hash(value));
      isExact = true;
    }

    @Override
    Value toValue() {
      return value;
    }
  }

  /** The integers from `low` to `high`. A bound beyond half of INFINITE is rounded outward, so sums cannot overflow. */
  static final class Range extends Shape {

    static final long INFINITE = 1L << 61;
    private static final long LARGE = INFINITE / 2;

    final long low, high;

    Range(long low, long high) {
      super(Family.NUMBER);
      this.low = low <= -LARGE ? -INFINITE : Math.min(low, LARGE);
      this.high = high >= LARGE ? INFINITE : Math.max(high, -LARGE);
      hash = mix(mix(4, this.low), this.high);
      isExact = this.low == this.high;
    }

    static Range of(long number) {
      return new Range(number, number);
    }

    static Range of(BigInteger low, BigInteger high) {
      return new Range(boundOf(low), boundOf(high));
    }

    private static long boundOf(BigInteger number) {
      return number.bitLength() > 61 ? number.signum() * INFINITE : number.longValue();
    }

    @Override
    Value toValue() {
      return Conf_BigInt.of(BigInteger.valueOf(low));
    }

    Range plus(Range other) {
      return new Range(low + other.low, high + other.high);
    }

    Range negated() {
      return new Range(-high, -low);
    }

    Range times(Range other) {
      long a = product(low, other.low),
        b = product(low, other.high),
        c = product(high, other.low),
        d = product(high, other.high);
      return new Range(Math.min(Math.min(a, b), Math.min(c, d)), Math.max(Math.max(a, b), Math.max(c, d)));
    }

    private static long product(long left, long right) {
      double rounded = (double) left * right;
      return Math.abs(rounded) >= INFINITE ? (long) Math.signum(rounded) * INFINITE : left * right;
    }

    /** The divisor must be positive. */
    Range dividedBy(long divisor) {
      return new Range(
        low == -INFINITE ? low : Math.floorDiv(low, divisor),
        high == INFINITE ? high : Math.floorDiv(high, divisor)
      );
    }

    Shape isBelow(Range other) {
      return high < other.low ? TRUE : low >= other.high ? FALSE : ANY;
    }

    Range join(Range other) {
      if (low <= other.low && high >= other.high) return this;
      return new Range(Math.min(low, other.low), Math.max(high, other.high));
    }

    boolean overlaps(Range other) {
      return low <= other.high && other.low <= high;
    }

    /** Returns this range without the bounds that have moved since an earlier one. */
    Range widened(Range earlier) {
      return new Range(low < earlier.low ? -INFINITE : low, high > earlier.high ? INFINITE : high);
    }
  }

  /** Several atoms, and at most one shape of each other family. */
  static final class Options extends Shape {

    private final List<Shape> options;

    Options(List<Shape> unsorted) {
      super(Family.SEVERAL);
      options = new ArrayList<>(unsorted);
      options.sort(Comparator.comparingLong(option -> option.hash));
      hash = 5;
      for (Shape option : options) {
        hash = mix(hash, option.hash);
        weight += option.weight;
      }
    }

    @Override
    List<Shape> options() {
      return options;
    }
  }

  /** A known set that is too large to list without need. */
  static final class LargeSet extends Shape {

    final Value set;
    private ShapeTable table;

    LargeSet(Value set) {
      super(Family.SET);
      this.set = set;
      hash = mix(6, serial);
    }

    ShapeTable toTable() {
      if (table == null) table = ValueShapes.tableOf(set);
      return table;
    }
  }
}
