package conformance.internals;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.SetCapValue;
import tlc2.value.impl.SetCupValue;
import tlc2.value.impl.SetDiffValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetOfFcnsValue;
import tlc2.value.impl.SetOfRcdsValue;
import tlc2.value.impl.SetOfTuplesValue;
import tlc2.value.impl.SetPredValue;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/**
 * The sets that a simulation samples: large ranges of integers, their differences, filters, intersections and unions,
 * and the sets of functions, records and tuples over them.
 */
final class LargeSets {

  private static final Pattern RANGE = Pattern.compile("(-?\\d+)\\.\\.(-?\\d+)");

  /** A range is large if it has at least this many elements. */
  private final long threshold;
  /** Parsing is slow, and the same range is asked about for every value that is drawn. */
  private Value latestRange;
  private BigInteger[] latestBounds;

  LargeSets(long threshold) {
    this.threshold = threshold;
  }

  boolean isLarge(Value set) {
    if (set instanceof SetEnumValue) return false;
    if (set instanceof IntervalValue) return Sets.sizeOf(set) >= threshold;
    if (set instanceof SetDiffValue) return isLarge(((SetDiffValue) set).set1);
    if (set instanceof SetPredValue) return isLarge(((SetPredValue) set).inVal);
    if (set instanceof SetCapValue) return isLarge(((SetCapValue) set).set1) && isLarge(((SetCapValue) set).set2);
    if (set instanceof SetCupValue) return isLarge(((SetCupValue) set).set1) || isLarge(((SetCupValue) set).set2);
    if (set instanceof SetOfFcnsValue) return isLarge(((SetOfFcnsValue) set).range) && Sets.factorsOf(set) != null;
    if (set instanceof SetOfRcdsValue) return isAnyLarge(((SetOfRcdsValue) set).values);
    if (set instanceof SetOfTuplesValue) return isAnyLarge(((SetOfTuplesValue) set).sets);
    BigInteger[] bounds = boundsOf(set);
    return bounds != null && (bounds[1] == null || bounds[1].subtract(bounds[0]).doubleValue() + 1 >= threshold);
  }

  private boolean isAnyLarge(Value[] sets) {
    for (Value set : sets) if (isLarge(set)) return true;
    return false;
  }

  /** Returns an element of a large set or of a part of it, or null if this attempt has found none. */
  Value draw(Value set, RandomIntegers integers) {
    if (!isLarge(set)) {
      Cells listed = Cells.of(set);
      if (listed == null) throw new IllegalStateException("The set " + set + " can be neither listed nor sampled.");
      return listed.keys.length == 0 ? null : listed.keys[integers.random.nextInt(listed.keys.length)];
    }
    BigInteger[] bounds = boundsOf(set);
    if (bounds != null) return Conf_BigInt.of(integers.between(bounds[0], bounds[1]));
    if (set instanceof SetCupValue) {
      Value[] parts = { ((SetCupValue) set).set1, ((SetCupValue) set).set2 };
      int first = integers.random.nextInt(2);
      Value element = draw(parts[first], integers);
      return element != null ? element : draw(parts[1 - first], integers);
    }
    Pick product = Pick.split(set);
    if (product != null) {
      for (int cell = 0; cell < product.cells.length; cell++) {
        if ((product.cells[cell] = draw(product.ranges[cell], integers)) == null) {
          return null;
        }
      }
      return product.value();
    }
    Value element = draw(supersetOf(set, integers), integers);
    return element != null && set.member(element) ? element : null;
  }

  private static Value supersetOf(Value set, RandomIntegers integers) {
    if (set instanceof SetDiffValue) return ((SetDiffValue) set).set1;
    if (set instanceof SetPredValue) return ((SetPredValue) set).inVal;
    return integers.random.nextBoolean() ? ((SetCapValue) set).set1 : ((SetCapValue) set).set2;
  }

  /** Returns false also if TLC cannot tell, which is usual for a value of another type. */
  static boolean isKnownMember(Value value, Value set) {
    if (set instanceof SetCupValue) {
      return isKnownMember(value, ((SetCupValue) set).set1) || isKnownMember(value, ((SetCupValue) set).set2);
    }
    try {
      return set.member(value);
    } catch (RuntimeException incomparable) {
      Failure.rethrowIfOutOfMemory(incomparable);
      return false;
    }
  }

  /** Returns the least and the greatest element of a range, each null if there is none. Null for any other set. */
  private BigInteger[] boundsOf(Value set) {
    if (set instanceof IntervalValue) {
      return new BigInteger[] {
        BigInteger.valueOf(((IntervalValue) set).low),
        BigInteger.valueOf(((IntervalValue) set).high),
      };
    }
    if (!(set instanceof UserValue || set instanceof Conf_BigRange)) return null;
    if (set != latestRange) latestBounds = parseBounds((latestRange = set).toString());
    return latestBounds;
  }

  private static BigInteger[] parseBounds(String text) {
    if (text.equals("Nat")) return new BigInteger[] { BigInteger.ZERO, null };
    if (text.equals("Int")) return new BigInteger[] { null, null };
    Matcher range = RANGE.matcher(text);
    return range.matches() ? new BigInteger[] { new BigInteger(range.group(1)), new BigInteger(range.group(2)) } : null;
  }
}
