package conformance.internals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.util.FP64;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The cells of a value, as stepAccesses.ts defines them: the elements of a set, or the entries of a function. */
public final class Cells {

  public final boolean isSet;
  /** An element of a set is both a key and its value. */
  public final Value[] keys, values;

  Cells(boolean isSet, Value[] keys, Value[] values) {
    this.isSet = isSet;
    this.keys = keys;
    this.values = values;
  }

  /** Returns the cells in TLC's order, or null for a scalar. */
  public static Cells of(Value value) {
    if (value instanceof Enumerable) {
      SetEnumValue set = (SetEnumValue) value.toSetEnum();
      set.normalize();
      Value[] elements = new Value[set.elems.size()];
      for (int i = 0; i < elements.length; i++) elements[i] = set.elems.elementAt(i);
      return new Cells(true, elements, elements);
    }
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) return null;
    function.normalize();
    return new Cells(false, function.getDomainAsValues(), function.values);
  }

  /** Returns null if the value is no function, or the key is not in its domain. */
  public static Value imageOf(Value function, Value key) {
    // The search reads each clock of each state, and converting these two forms would take most of that time.
    if (function instanceof RecordValue && key instanceof StringValue) {
      RecordValue record = (RecordValue) function;
      for (int i = 0; i < record.names.length; i++) {
        if (record.names[i].equals(((StringValue) key).val)) return record.values[i];
      }
      return null;
    }
    if (function instanceof TupleValue && key instanceof IntValue) {
      Value[] elements = ((TupleValue) function).elems;
      int position = ((IntValue) key).val;
      return position >= 1 && position <= elements.length ? elements[position - 1] : null;
    }
    return function == null || Equality.typeOf(function) != Equality.Type.FUNCTION ? null : of(function).imageOf(key);
  }

  /** Returns null if the key is null, or is not among the keys. */
  Value imageOf(Value key) {
    int index = key == null ? -1 : Equality.indexOf(key, keys, 0);
    return index < 0 ? null : values[index];
  }

  /** If `keepsOrder` is set, the value is only fit for printing. */
  Value toValue(boolean keepsOrder) {
    return isSet ? new SetEnumValue(keys, keepsOrder) : new FcnRcdValue(keys, values, keepsOrder);
  }

  /** Returns the text of a string or a model value, and null for any other value. */
  static String nameOf(Value value) {
    if (value instanceof StringValue) return ((StringValue) value).val.toString();
    return value instanceof ModelValue ? value.toString() : null;
  }

  public static List<String> namesIn(Value value) {
    if (nameOf(value) != null) return List.of(nameOf(value));
    List<String> names = new ArrayList<>();
    Cells cells = of(value);
    for (int i = 0; cells != null && i < cells.keys.length; i++) {
      names.addAll(namesIn(cells.keys[i]));
      if (!cells.isSet) names.addAll(namesIn(cells.values[i]));
    }
    return names;
  }

  /** Unlike a fingerprint, this hash is the same in every TLC run, whatever its order of names. */
  public static long hash(Value value) {
    Cells cells = of(value);
    long hash = cells != null ? (cells.isSet ? 1 : 2) : value instanceof StringValue ? 3 : 4;
    if (cells == null) {
      String text = nameOf(value) == null ? value.toString() : nameOf(value);
      for (int i = 0; i < text.length(); i++) hash = mix(hash) + text.charAt(i);
    } else {
      for (int i = 0; i < cells.keys.length; i++) {
        hash += mix(mix(hash(cells.keys[i])) + (cells.isSet ? 0 : hash(cells.values[i])));
      }
    }
    return mix(hash);
  }

  public static long mix(long hash) {
    hash = (hash ^ (hash >>> 31)) * 0x9E3779B97F4A7C15L;
    return hash ^ (hash >>> 29);
  }

  /** Reverts the cells that changed from `before` to `after`. Returns null if `current` has other values in them. */
  public static Value undo(Value current, Value before, Value after) {
    Cells cells = of(current),
      first = of(before),
      second = of(after);
    if (cells == null || first == null || second == null || first.isSet != cells.isSet || second.isSet != cells.isSet) {
      return null;
    }
    Map<Long, Value[]> result = cells.byKey(),
      from = first.byKey(),
      to = second.byKey();
    Set<Long> keys = new LinkedHashSet<>(from.keySet());
    keys.addAll(to.keySet());
    for (Long key : keys) {
      if (areEqual(from.get(key), to.get(key))) continue;
      if (!areEqual(result.get(key), to.get(key))) return null;
      if (from.containsKey(key)) result.put(key, from.get(key));
      else result.remove(key);
    }
    Cells undone = new Cells(cells.isSet, new Value[result.size()], new Value[result.size()]);
    int index = 0;
    for (Value[] cell : result.values()) {
      undone.keys[index] = cell[0];
      undone.values[index++] = cell[1];
    }
    return undone.toValue(false);
  }

  /** The key and the value of each cell, by the fingerprint of the key. */
  private Map<Long, Value[]> byKey() {
    Map<Long, Value[]> cells = new LinkedHashMap<>();
    for (int i = 0; i < keys.length; i++) {
      cells.put(keys[i].fingerPrint(FP64.New()), new Value[] { keys[i], values[i] });
    }
    return cells;
  }

  private static boolean areEqual(Value[] left, Value[] right) {
    if (left == null || right == null) return left == right;
    return left[1] == right[1] || left[1].fingerPrint(FP64.New()) == right[1].fingerPrint(FP64.New());
  }
}
