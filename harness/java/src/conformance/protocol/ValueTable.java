package conformance.protocol;

import conformance.internals.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetOfFcnsOrRcdsValue;
import tlc2.value.impl.SetOfTuplesValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The values of an answer, which values.ts reads. States share most of their values, so each distinct value is written
 * once, and referred to by its index.
 */
public final class ValueTable {

  /** The largest interval that is listed, and the largest set such as SUBSET S or [S -> T]. */
  private static final int MAX_INTERVAL = 100_000,
    MAX_CONSTRUCTED = 5_000;

  public final List<Object> entries = new ArrayList<>();
  private final Map<Object, Integer> indexByEntry = new HashMap<>();
  private final Map<Value, Integer> indexByIdentity = new IdentityHashMap<>();
  private boolean isLimited;

  /** Returns a table that has TLC's text in place of a set or function that is too large to list, or infinite. */
  public static ValueTable limited() {
    ValueTable table = new ValueTable();
    table.isLimited = true;
    return table;
  }

  public List<Integer> indexes(Value[] values) {
    List<Integer> indexes = new ArrayList<>(values.length + 1);
    for (Value value : values) indexes.add(index(value));
    return indexes;
  }

  public Integer index(Value value) {
    Integer index = indexByIdentity.get(value);
    if (index != null) return index;
    Object entry = isLimited ? limitedEntry(value) : entry(value);
    index = indexByEntry.putIfAbsent(entry, entries.size());
    if (index == null) {
      index = entries.size();
      entries.add(entry);
    }
    indexByIdentity.put(value, index);
    return index;
  }

  private Object limitedEntry(Value value) {
    // A subclass of SubsetValue also prints as SUBSET S, although it is another set.
    boolean isConstructed =
      value.getClass() == SubsetValue.class ||
      value instanceof SetOfFcnsOrRcdsValue ||
      value instanceof SetOfTuplesValue;
    try {
      boolean isTooLarge = isConstructed
        ? value.size() > MAX_CONSTRUCTED
        : Conf_BigRange.isRange(value) && value.size() > MAX_INTERVAL;
      if (!isTooLarge) return entry(value);
    } catch (RuntimeException notEnumerable) {
      Failure.rethrowIfOutOfMemory(notEnumerable);
    }
    return List.of("model", value.toString());
  }

  private Object entry(Value value) {
    if (value instanceof IntValue) return ((IntValue) value).val;
    if (value instanceof Conf_BigInt) return List.of("int", value.toString());
    if (value instanceof BoolValue) return ((BoolValue) value).val;
    if (value instanceof StringValue) return ((StringValue) value).val.toString();
    if (value instanceof TupleValue) return List.of("seq", indexes(((TupleValue) value).elems));
    if (value instanceof Enumerable) return List.of("set", indexes(((SetEnumValue) value.toSetEnum()).elems.toArray()));
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) return List.of("model", value.toString());
    return List.of("function", indexes(function.getDomainAsValues()), indexes(function.values));
  }
}
