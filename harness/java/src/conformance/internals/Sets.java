package conformance.internals;

import conformance.internals.Equality.Type;
import java.lang.reflect.Field;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tlc2.module.Integers;
import tlc2.module.Naturals;
import tlc2.module.Sequences;
import tlc2.module.Strings;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.Conf_UnionParts;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.SetCapValue;
import tlc2.value.impl.SetCupValue;
import tlc2.value.impl.SetDiffValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetOfFcnsValue;
import tlc2.value.impl.SetOfRcdsValue;
import tlc2.value.impl.SetOfTuplesValue;
import tlc2.value.impl.SetPredValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.UnionValue;
import tlc2.value.impl.UserObj;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;

/** Questions about the sets that TLC keeps in symbolic form, such as SUBSET S, which do not enumerate them. */
public final class Sets {

  /** The size that is assumed for a set of an unknown kind. */
  private static final double UNKNOWN_SIZE = 1_000;
  /** The parts of a larger union are not computed for its size. */
  private static final int MOST_COUNTED_PARTS = 10_000;

  private Sets() {}

  /** Estimates the size. It is infinite only if TLC cannot enumerate the set. */
  public static double sizeOf(Value set) {
    if (set instanceof SetEnumValue) return ((SetEnumValue) set).elems.size();
    if (set instanceof IntervalValue) {
      return Math.max(0, (double) ((IntervalValue) set).high - ((IntervalValue) set).low + 1);
    }
    if (!(set instanceof Enumerable)) return Double.POSITIVE_INFINITY;
    if (set instanceof Conf_BigRange) {
      BigInteger[] bounds = boundsOf(set);
      BigInteger size = bounds[1].subtract(bounds[0]).add(BigInteger.ONE);
      return size.bitLength() < Integer.SIZE ? size.doubleValue() : Double.POSITIVE_INFINITY;
    }
    if (unfiltered(set) != set) return sizeOf(unfiltered(set));
    // TLC enumerates the first operand of an intersection if it can.
    if (set instanceof SetCapValue) {
      return sizeOf(
        ((SetCapValue) set).set1 instanceof Enumerable ? ((SetCapValue) set).set1 : ((SetCapValue) set).set2
      );
    }
    // For a subclass this is an upper bound, as it is for a filter.
    if (set instanceof SubsetValue) return power(2, sizeOf(((SubsetValue) set).set));
    if (set instanceof SetOfFcnsValue) {
      return power(sizeOf(((SetOfFcnsValue) set).range), sizeOf(((SetOfFcnsValue) set).domain));
    }
    if (set instanceof SetOfRcdsValue) return productOf(((SetOfRcdsValue) set).values);
    if (set instanceof SetOfTuplesValue) return productOf(((SetOfTuplesValue) set).sets);
    if (
      set instanceof UnionValue union &&
      union.set instanceof Conf_UnionParts parts &&
      parts.partCount() > MOST_COUNTED_PARTS
    ) {
      return parts.partCount() * UNKNOWN_SIZE;
    }
    return unitedSetsOf(set) == null ? UNKNOWN_SIZE : sumOf(unitedSetsOf(set));
  }

  /** Whether a set is SUBSET S. A subclass, such as that of kSubset in TLC 1.8, has only some of the subsets. */
  static boolean isPowerSet(Value set) {
    return set != null && set.getClass() == SubsetValue.class;
  }

  /** Returns the operands of a union, or null for another set. */
  static Value[] unitedSetsOf(Value set) {
    if (set instanceof SetCupValue) return new Value[] { ((SetCupValue) set).set1, ((SetCupValue) set).set2 };
    Value sets = set instanceof UnionValue ? ((UnionValue) set).set : null;
    return sets instanceof Conf_UnionParts parts ? parts.allParts() : null;
  }

  /** Returns the least and the greatest element of a range, or null for another set. Every range prints as a..b. */
  static BigInteger[] boundsOf(Value set) {
    boolean mayBeRange = set instanceof IntervalValue || set instanceof Conf_BigRange || set instanceof UserValue;
    String text = mayBeRange ? set.toString() : "";
    if (!text.matches("-?\\d+\\.\\.-?\\d+")) return null;
    return new BigInteger[] { new BigInteger(text.split("\\.")[0]), new BigInteger(text.split("\\.")[2]) };
  }

  /** Returns S for Seq(S), and null for another set. */
  static Value itemsOfSequences(Value set) {
    if (!(definitionOf(set) instanceof Sequences)) return null;
    try {
      Field range = Sequences.class.getDeclaredField("range");
      range.setAccessible(true);
      return (Value) range.get(definitionOf(set));
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException("This build of TLC hides the elements of " + set, error);
    }
  }

  /** Whether a value is Nat, Int, STRING, Seq(S) or another set that TLC cannot enumerate. */
  static boolean isInfinite(Value value) {
    return definitionOf(value) != null;
  }

  static boolean isNat(Value set) {
    return definitionOf(set) instanceof Naturals;
  }

  private static UserObj definitionOf(Value set) {
    return set instanceof UserValue ? ((UserValue) set).userObj : null;
  }

  /** Returns the set from which a filter or a difference selects, or the set itself. */
  static Value unfiltered(Value set) {
    if (set instanceof SetPredValue) return unfiltered(((SetPredValue) set).inVal);
    return set instanceof SetDiffValue ? unfiltered(((SetDiffValue) set).set1) : set;
  }

  /** Returns the keys of a set of functions, records or tuples, each with its range. Null for another set. */
  static Cells factorsOf(Value set) {
    Value[] keys, ranges;
    if (set instanceof SetOfFcnsValue && sizeOf(((SetOfFcnsValue) set).domain) <= Pick.MOST_CELLS) {
      keys = Cells.of(((SetOfFcnsValue) set).domain).keys;
      Arrays.fill((ranges = new Value[keys.length]), ((SetOfFcnsValue) set).range);
    } else if (set instanceof SetOfRcdsValue) {
      keys = new Value[(ranges = ((SetOfRcdsValue) set).values.clone()).length];
      for (int i = 0; i < keys.length; i++) keys[i] = new StringValue(((SetOfRcdsValue) set).names[i]);
    } else if (set instanceof SetOfTuplesValue) {
      keys = new Value[(ranges = ((SetOfTuplesValue) set).sets).length];
      for (int i = 0; i < keys.length; i++) keys[i] = IntValue.gen(i + 1);
    } else return null;
    return new Cells(false, keys, ranges);
  }

  /**
   * Tests membership without listing the set. Unlike in TLC's own test, a value of another type is no error, and is not
   * an element. A false result can refute a trace, so every other error is thrown.
   */
  static boolean contains(Value set, Value value) {
    Type type = Equality.typeOf(value);
    if (set instanceof SetEnumValue) return isListedIn((SetEnumValue) set, value);
    Value[] united =
      set instanceof UnionValue union && union.set instanceof Conf_UnionParts parts
        ? parts.partsFor(value)
        : unitedSetsOf(set);
    if (united != null) {
      for (Value part : united) if (contains(part, value)) return true;
      return false;
    }
    if (set instanceof SetCapValue) {
      return contains(((SetCapValue) set).set1, value) && contains(((SetCapValue) set).set2, value);
    }
    if (set instanceof SetDiffValue) {
      return contains(((SetDiffValue) set).set1, value) && !contains(((SetDiffValue) set).set2, value);
    }
    if (set instanceof SetPredValue) {
      return contains(((SetPredValue) set).inVal, value) && passes((SetPredValue) set, value);
    }
    if (set instanceof SubsetValue) {
      boolean isSubset = type == Type.SET && containsAll(((SubsetValue) set).set, Cells.of(value).keys);
      return isSubset && (isPowerSet(set) || set.member(value));
    }
    if (set instanceof SetOfFcnsValue) {
      return type == Type.FUNCTION && hasFunction((SetOfFcnsValue) set, Cells.of(value));
    }
    Cells factors = factorsOf(set);
    if (factors != null) return type == Type.FUNCTION && hasFactors(factors, Cells.of(value));
    UserObj definition = definitionOf(set);
    if (definition instanceof Strings) return type == Type.STRING;
    if (definition instanceof Sequences) {
      Value[] items = Equality.elementsOfSequence(value);
      return items != null && containsAll(itemsOfSequences(set), items);
    }
    return (type == Type.NUMBER || !hasOnlyNumbers(set)) && set.member(value);
  }

  private static boolean hasOnlyNumbers(Value set) {
    return (
      set instanceof IntervalValue ||
      definitionOf(set) instanceof Naturals ||
      definitionOf(set) instanceof Integers ||
      boundsOf(set) != null
    );
  }

  private static boolean isListedIn(SetEnumValue set, Value value) {
    int low = 0,
      high = set.elems.size();
    // In a sorted set, each comparison with an element of the same kind halves the candidates.
    while (low < high && set.isNormalized()) {
      int middle = (low + high) >>> 1;
      Value element = set.elems.elementAt(middle);
      if (!areSimilarAtoms(value, element)) break;
      int order = value.compareTo(element);
      if (order == 0) return true;
      if (order < 0) high = middle;
      else low = middle + 1;
    }
    for (int i = low; i < high; i++) if (Equality.areEqual(value, set.elems.elementAt(i))) return true;
    return false;
  }

  /** Returns whether two values are numbers, strings, or model values of one type. TLC can compare those. */
  private static boolean areSimilarAtoms(Value left, Value right) {
    if (left instanceof ModelValue name) return right instanceof ModelValue other && name.type == other.type;
    Type type = Equality.typeOf(left);
    return (type == Type.NUMBER || type == Type.STRING) && type == Equality.typeOf(right);
  }

  private static boolean passes(SetPredValue filter, Value element) {
    // TLC has replaced the base set with the result.
    if (filter.inVal instanceof SetEnumValue) return filter.member(element);
    Context context = filter.con;
    if (filter.vars instanceof FormalParamNode) context = context.cons((FormalParamNode) filter.vars, element);
    else {
      FormalParamNode[] symbols = (FormalParamNode[]) filter.vars;
      Value[] items = Equality.elementsOfSequence(element);
      if (items == null || items.length != symbols.length) return filter.member(element);
      for (int i = 0; i < items.length; i++) context = context.cons(symbols[i], items[i]);
    }
    Object result = ((Tool) filter.tool).eval(filter.pred, context, filter.state, filter.pstate, filter.control);
    return result instanceof BoolValue ? ((BoolValue) result).val : filter.member(element);
  }

  private static boolean containsAll(Value set, Value[] values) {
    for (Value value : values) if (!contains(set, value)) return false;
    return true;
  }

  private static boolean hasFunction(SetOfFcnsValue functions, Cells entries) {
    Value domain = functions.domain;
    if (!containsAll(domain, entries.keys) || !containsAll(functions.range, entries.values)) return false;
    return entries.keys.length == domain.size();
  }

  private static boolean hasFactors(Cells factors, Cells entries) {
    if (entries.keys.length != factors.keys.length) return false;
    for (int i = 0; i < factors.keys.length; i++) {
      int at = Equality.indexOf(factors.keys[i], entries.keys, i);
      if (at < 0 || !contains(factors.values[i], entries.values[at])) return false;
    }
    return true;
  }

  static List<Value> firstElements(Value set, int most) {
    List<Value> list = new ArrayList<>();
    ValueEnumeration elements = ((Enumerable) set).elements();
    for (Value element; list.size() < most && (element = elements.nextElement()) != null; ) list.add(element);
    return list;
  }

  /** Returns the values that are known to be elements. */
  static List<Value> knownMembers(Value set, List<Value> values) {
    List<Value> members = new ArrayList<>();
    for (Value value : values) {
      try {
        if (contains(set, value)) members.add(value);
      } catch (RuntimeException incomparable) {
        Failure.rethrowIfOutOfMemory(incomparable);
      }
    }
    return members;
  }

  private static double power(double base, double exponent) {
    if (exponent == 0) return 1;
    if (Double.isInfinite(base) || Double.isInfinite(exponent)) return Double.POSITIVE_INFINITY;
    return Math.min(Double.MAX_VALUE, Math.pow(base, exponent));
  }

  private static double productOf(Value[] sets) {
    double product = 1;
    for (Value set : sets) {
      double size = sizeOf(set);
      if (Double.isInfinite(size)) return size;
      product = Math.min(Double.MAX_VALUE, product * size);
    }
    return product;
  }

  private static double sumOf(Value... sets) {
    double sum = 0;
    for (Value set : sets) {
      double size = sizeOf(set);
      if (Double.isInfinite(size)) return size;
      sum = Math.min(Double.MAX_VALUE, sum + size);
    }
    return sum;
  }
}
