package conformance;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.util.FP64;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;

/** The cells of a value, as stepAccesses.ts defines them: the elements of a set, or the entries of a function. */
final class Cells {
  private final boolean isSet;
  /** The key and the value of each cell, by the fingerprint of the key. An element is its own value. */
  private final Map<Long, Value[]> entries = new LinkedHashMap<>();

  private Cells(boolean isSet, Value[] keys, Value[] values) {
    this.isSet = isSet;
    for (int i = 0; i < keys.length; i++) entries.put(keys[i].fingerPrint(FP64.New()), new Value[] {keys[i], values[i]});
  }

  /** Returns null for a scalar. */
  static Cells of(Value value) {
    if (value instanceof Enumerable) {
      ValueVec vector = ((SetEnumValue) value.toSetEnum()).elems;
      Value[] elements = new Value[vector.size()];
      for (int i = 0; i < elements.length; i++) elements[i] = vector.elementAt(i);
      return new Cells(true, elements, elements);
    }
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) return null;
    return new Cells(false, function.getDomainAsValues(), function.values);
  }

  /** Reverts the cells that changed from `before` to `after`. Returns null if `current` has other values in them. */
  static Value undo(Value current, Value before, Value after) {
    Cells result = of(current), from = of(before), to = of(after);
    if (result == null || from == null || to == null || from.isSet != result.isSet || to.isSet != result.isSet)
      return null;
    Set<Long> keys = new LinkedHashSet<>(from.entries.keySet());
    keys.addAll(to.entries.keySet());
    for (Long key : keys) {
      if (from.agreesWith(to, key)) continue;
      if (!result.agreesWith(to, key)) return null;
      if (from.entries.containsKey(key)) result.entries.put(key, from.entries.get(key));
      else result.entries.remove(key);
    }
    return result.toValue();
  }

  private boolean agreesWith(Cells other, Long key) {
    Value[] left = entries.get(key), right = other.entries.get(key);
    if (left == null || right == null) return left == right;
    return left[1] == right[1] || left[1].fingerPrint(FP64.New()) == right[1].fingerPrint(FP64.New());
  }

  private Value toValue() {
    List<Value[]> cells = new ArrayList<>(entries.values());
    Value[] keys = new Value[cells.size()], values = new Value[keys.length];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = cells.get(i)[0];
      values[i] = cells.get(i)[1];
    }
    return isSet ? new SetEnumValue(keys, false) : new FcnRcdValue(keys, values, false);
  }
}
