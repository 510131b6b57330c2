package conformance.simulation;

import conformance.protocol.Input;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongToDoubleFunction;
import tlc2.util.FP64;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/** Compares TLC's values. Unlike TLC's equality, these functions accept values of different types. */
final class Values {

  static List<Value> readList(Input in) {
    List<Value> values = new ArrayList<>();
    for (int count = in.number(); count > 0; count--) values.add(in.value());
    return values;
  }

  /** An argument may be a set such as Nat, which has no fingerprint. Like a model value, it is known by its name. */
  static long hash(Value value) {
    boolean isName = value instanceof UserValue || value instanceof ModelValue;
    return isName ? FP64.New(value.toString()) : value.fingerPrint(FP64.New());
  }

  /** Continues a hash with some values. */
  static long hashAll(long hash, List<Value> values) {
    for (Value value : values) hash = StateSpace.mix(hash, hash(value));
    return hash;
  }

  /**
   * Sums the weights of the leaves in which two values differ, so the distance is 0 only for equal values. A leaf is
   * identified by a hash of its path. A set is one leaf, which weighs more as the sizes differ.
   */
  static double distance(Value left, Value right, long path, LongToDoubleFunction weight) {
    if (hash(left) == hash(right)) return 0;
    FcnRcdValue leftFunction = (FcnRcdValue) left.toFcnRcd();
    FcnRcdValue rightFunction = (FcnRcdValue) right.toFcnRcd();
    if (leftFunction == null || rightFunction == null) {
      return weight.applyAsDouble(path) * (1 + Math.abs(size(left) - size(right)));
    }
    Map<Long, Value> unmatched = entries(rightFunction);
    double sum = 0;
    for (Map.Entry<Long, Value> entry : entries(leftFunction).entrySet()) {
      Value other = unmatched.remove(entry.getKey());
      sum +=
        other == null
          ? weight.applyAsDouble(path)
          : distance(entry.getValue(), other, StateSpace.mix(path, entry.getKey()), weight);
    }
    return sum + unmatched.size() * weight.applyAsDouble(path);
  }

  /** Visits the leaves of a value, each with a hash of its path. A set is one leaf. */
  static void forEachLeaf(Value value, long path, BiConsumer<Long, Value> visit) {
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) visit.accept(path, value);
    else entries(function).forEach((key, entry) -> forEachLeaf(entry, StateSpace.mix(path, key), visit));
  }

  private static int size(Value value) {
    return value instanceof Enumerable ? ((SetEnumValue) value.toSetEnum()).size() : 0;
  }

  private static Map<Long, Value> entries(FcnRcdValue function) {
    function.normalize();
    Map<Long, Value> entries = new HashMap<>();
    Value[] keys = function.getDomainAsValues();
    for (int i = 0; i < keys.length; i++) entries.put(hash(keys[i]), function.values[i]);
    return entries;
  }
}
