package tlc2.module;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import tlc2.output.EC;
import tlc2.tool.EvalControl;
import tlc2.tool.EvalException;
import tlc2.tool.impl.TLARegistry;
import tlc2.value.Values;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.OpValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/** Replaces TLC's class of the same name, whose sums wrap around at 32 bits. Each public static method is an operator. */
public class Bags {

  /** TLC recognizes its standard modules by this field. */
  public static final long serialVersionUID = 20160822L;

  static {
    TLARegistry.put("BagCup", "\\oplus");
    TLARegistry.put("BagDiff", "\\ominus");
    TLARegistry.put("SqSubseteq", "\\sqsubseteq");
  }

  /** The elements of a bag under construction, with their numbers of copies. */
  private static final class Counts {

    final List<Value> elements = new ArrayList<>(),
      counts = new ArrayList<>();

    /** The element is compared only with the first `candidates` elements. */
    void add(Value element, Value count, int candidates) {
      for (int i = 0; i < candidates; i++) {
        if (element.equals(elements.get(i))) {
          counts.set(i, Conf_BigInt.of(numberOf(counts.get(i)).add(numberOf(count))));
          return;
        }
      }
      elements.add(element);
      counts.add(count);
    }

    Counts addAll(FcnRcdValue bag) {
      Value[] keys = bag.getDomainAsValues();
      for (int i = 0, earlier = elements.size(); i < keys.length; i++) add(keys[i], bag.values[i], earlier);
      return this;
    }

    Value toBag(boolean isSorted) {
      return new FcnRcdValue(elements.toArray(new Value[0]), counts.toArray(new Value[0]), isSorted);
    }
  }

  public static Value EmptyBag() {
    return FcnRcdValue.EmptyFcn;
  }

  public static Value IsABag(Value value) {
    return bool(isBag(value));
  }

  public static Value BagToSet(Value bag) {
    return function(bag, "BagToSet").getDomain();
  }

  public static Value BagIn(Value element, Value bag) {
    for (Value key : function(bag, "BagIn").getDomainAsValues()) if (element.equals(key)) return BoolValue.ValTrue;
    return BoolValue.ValFalse;
  }

  public static Value CopiesIn(Value element, Value bag) {
    return Conf_BigInt.of(copies(element, function(bag, "CopiesIn")));
  }

  public static Value SetToBag(Value set) {
    Counts bag = new Counts();
    for (Value element : elementsOf(set, "SetToBag")) bag.add(element, IntValue.ValOne, 0);
    return bag.toBag(true);
  }

  public static Value BagCardinality(Value bag) {
    BigInteger sum = BigInteger.ZERO;
    for (Value count : bag(bag, "BagCardinality").values) sum = sum.add(numberOf(count));
    return Conf_BigInt.of(sum);
  }

  public static Value BagCup(Value left, Value right) {
    return new Counts().addAll(bag(left, "(+)")).addAll(bag(right, "(+)")).toBag(false);
  }

  public static Value BagUnion(Value bags) {
    Counts sum = new Counts();
    for (Value bag : elementsOf(bags, "BagUnion")) sum.addAll(function(bag, "BagUnion"));
    return sum.toBag(false);
  }

  public static Value BagDiff(Value left, Value right) {
    FcnRcdValue bag = function(left, "(-)");
    return difference(bag, function(right, "(-)")).toBag(bag.isNormalized());
  }

  public static Value SqSubseteq(Value left, Value right) {
    return bool(difference(function(left, "\\sqsubseteq"), function(right, "\\sqsubseteq")).elements.isEmpty());
  }

  public static Value BagOfAll(Value operator, Value bag) throws Throwable {
    if (!(operator instanceof OpValue)) throw wrongValue("BagOfAll", "an operator", operator);
    FcnRcdValue function = function(bag, "BagOfAll");
    // The operator may use the bag, which sorts the bag in place.
    Value[] keys = function.getDomainAsValues().clone(),
      counts = function.values.clone();
    Counts images = new Counts();
    for (int i = 0; i < keys.length; i++) images.add(Call.of(operator, keys[i]), counts[i], images.elements.size());
    return images.toBag(false);
  }

  /** Calls an operator argument. The method is `apply` up to TLC 1.7, and `eval` in later builds. */
  private static final class Call {

    private static final Method METHOD = find();

    private static Method find() {
      for (Method method : OpValue.class.getMethods()) {
        if (
          List.of("apply", "eval").contains(method.getName()) &&
          List.of(method.getParameterTypes()).equals(List.of(Value[].class, int.class))
        ) {
          return method;
        }
      }
      throw new IllegalStateException("BagOfAll does not support this build of TLC");
    }

    static Value of(Value operator, Value argument) throws Throwable {
      try {
        return (Value) METHOD.invoke(operator, new Value[] { argument }, EvalControl.Clear);
      } catch (InvocationTargetException error) {
        throw error.getCause();
      }
    }
  }

  private static Counts difference(FcnRcdValue left, FcnRcdValue right) {
    Counts rest = new Counts();
    Value[] keys = left.getDomainAsValues(),
      otherKeys = right.getDomainAsValues();
    for (int i = 0; i < keys.length; i++) {
      BigInteger count = numberOf(left.values[i]).subtract(copies(keys[i], otherKeys, right.values));
      if (count.signum() > 0) rest.add(keys[i], Conf_BigInt.of(count), 0);
    }
    return rest;
  }

  private static BigInteger copies(Value element, FcnRcdValue bag) {
    return copies(element, bag.getDomainAsValues(), bag.values);
  }

  private static BigInteger copies(Value element, Value[] keys, Value[] counts) {
    for (int i = 0; i < keys.length; i++) if (element.equals(keys[i])) return numberOf(counts[i]);
    return BigInteger.ZERO;
  }

  private static boolean isBag(Value value) {
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) return false;
    for (Value count : function.values) {
      if (
        !(count instanceof IntValue
          ? ((IntValue) count).val > 0
          : count instanceof Conf_BigInt && numberOf(count).signum() > 0)
      ) {
        return false;
      }
    }
    return true;
  }

  private static FcnRcdValue bag(Value value, String operator) {
    if (!isBag(value)) throw wrongValue(operator, "a bag", value);
    return (FcnRcdValue) value.toFcnRcd();
  }

  private static FcnRcdValue function(Value value, String operator) {
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) throw wrongValue(operator, "a function with a finite domain", value);
    return function;
  }

  private static Value[] elementsOf(Value value, String operator) {
    SetEnumValue set = (SetEnumValue) value.toSetEnum();
    if (set == null) throw wrongValue(operator, "a finite enumerable set", value);
    set.normalize();
    return set.elems.toArray();
  }

  private static BigInteger numberOf(Value count) {
    BigInteger number = Conf_BigInt.integerOf(count);
    if (number == null) throw wrongValue("an operator on bags", "a number of copies", count);
    return number;
  }

  private static Value bool(boolean holds) {
    return holds ? BoolValue.ValTrue : BoolValue.ValFalse;
  }

  private static EvalException wrongValue(String operator, String expected, Value found) {
    return new EvalException(EC.TLC_MODULE_APPLYING_TO_WRONG_VALUE, new String[] {
      operator,
      expected,
      Values.ppr(found.toString()),
    });
  }
}
