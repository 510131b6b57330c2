package conformance.internals;

import conformance.internals.Equality.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Applies a logged change to the value before the step, so that narrowing can compare expressions with the result. */
final class Changes {

  private Changes() {}

  /**
   * Returns a pattern without changes that every match of the given pattern also matches, or null. It may match more
   * values.
   */
  static Value impliedPattern(Value pattern, Value old) {
    if (!Patterns.isChange(pattern)) return pattern;
    if (old == null) return null;
    Value[] parts = Patterns.itemsOf(pattern);
    Value[] items = Patterns.itemsOf(parts[1]);
    int kind = ((IntValue) parts[0]).val;
    Type type = Equality.typeOf(old);
    if (kind == Patterns.ADDED_AND_REMOVED) {
      return type == Type.SET ? changedSet(old, items, Patterns.itemsOf(parts[2])) : null;
    }
    if (type != Type.FUNCTION) return null;
    if (kind == Patterns.ENTRIES_WITH_CHANGE) return withChangedImages(old, items);
    if (items.length == 0) return Patterns.of(old);
    return kind == Patterns.APPENDED ? appended(old, items) : withOtherEntries(old, items);
  }

  private static Value changedSet(Value old, Value[] added, Value[] removed) {
    Value[] plus = valuesOf(added),
      minus = valuesOf(removed);
    if (plus == null || minus == null) return null;
    if (plus.length + minus.length == 0) return Patterns.of(old);
    List<Value> elements = new ArrayList<>(Arrays.asList(plus));
    for (Value element : Cells.of(old).keys) if (Equality.indexOf(element, minus, 0) < 0) elements.add(element);
    return Patterns.of(new SetEnumValue(elements.toArray(new Value[0]), false).normalize());
  }

  /** Returns null unless each logged element has only one match. */
  private static Value[] valuesOf(Value[] items) {
    Value[] values = new Value[items.length];
    for (int i = 0; i < items.length; i++) {
      values[i] = Patterns.valueOf(Patterns.itemsOf(items[i])[0]);
      if (values[i] == null) return null;
    }
    return values;
  }

  private static Value withChangedImages(Value old, Value[] entries) {
    List<Value> implied = new ArrayList<>();
    Cells cells = Cells.of(old);
    int at = -1;
    for (Value entry : entries) {
      Value[] patterns = Patterns.itemsOf(entry);
      Value key = Patterns.valueOf(patterns[0]);
      at = key == null ? -1 : Equality.indexOf(key, cells.keys, at + 1);
      Value image = impliedPattern(patterns[1], at < 0 ? null : cells.values[at]);
      if (image != null) implied.add(new TupleValue(patterns[0], image));
    }
    return entries(implied);
  }

  private static Value appended(Value old, Value[] elements) {
    List<Value> implied = new ArrayList<>();
    for (Value element : elements) {
      implied.add(new TupleValue(Patterns.of(IntValue.gen(old.size() + implied.size() + 1)), element));
    }
    return entries(implied);
  }

  private static Value withOtherEntries(Value old, Value[] changed) {
    List<Value> implied = new ArrayList<>(Arrays.asList(changed));
    Cells cells = Cells.of(old);
    for (int i = 0; i < cells.keys.length; i++) {
      boolean isChanged = false;
      for (Value entry : changed) isChanged |= Patterns.matches(cells.keys[i], Patterns.itemsOf(entry)[0]);
      if (!isChanged) implied.add(new TupleValue(Patterns.of(cells.keys[i]), Patterns.of(cells.values[i])));
    }
    return entries(implied);
  }

  private static Value entries(List<Value> entries) {
    Value list = new TupleValue(entries.toArray(new Value[0]));
    return new TupleValue(new Value[] { IntValue.gen(Patterns.ENTRIES), list, BoolValue.ValFalse });
  }
}
