package conformance.internals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetOfRcdsValue;
import tlc2.value.impl.SetOfTuplesValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The value of a symbol that `\E` binds, while it is being chosen cell by cell. A cell is an entry of a function, a
 * record or a tuple, the presence of an element in a subset, or the whole value.
 */
final class Pick {

  enum Kind {
    WHOLE,
    FUNCTION,
    SUBSET,
  }

  static final int MOST_CELLS = 10_000;

  final Kind kind;
  /** The key or element of each cell, and the set of its possible values. */
  final Value[] keys, ranges;
  /** The value of each cell, or null while the cell is open. */
  final Value[] cells;
  /** The first open cell that an evaluation has read, or -1. */
  int demanded = -1;
  /** An open cell that is assumed to differ from every value with which it is compared, or -1. */
  int probed = -1;
  /** These values, by their hashes. */
  Map<Long, Value> compared;
  private final Value set;

  private Pick(Kind kind, Value set, Value[] keys, Value[] ranges) {
    this.kind = kind;
    this.set = set;
    this.keys = keys;
    this.ranges = ranges;
    cells = new Value[ranges.length];
  }

  /** Returns a pick with one cell. Without a set, it can only stand for an unknown value. */
  static Pick whole(Value set) {
    return new Pick(Kind.WHOLE, set, null, new Value[] { set });
  }

  /** Returns a pick whose combinations of cells are the elements of a set, or null if the set has no such form. */
  static Pick split(Value set) {
    if (Sets.isPowerSet(set) && Sets.sizeOf(((SubsetValue) set).set) <= MOST_CELLS) {
      Value[] elements = Cells.of(((SubsetValue) set).set).keys,
        ranges = new Value[elements.length];
      Arrays.fill(ranges, new SetEnumValue(new Value[] { BoolValue.ValFalse, BoolValue.ValTrue }, true));
      return new Pick(Kind.SUBSET, set, elements, ranges);
    }
    Cells factors = Sets.factorsOf(set);
    return factors == null ? null : new Pick(Kind.FUNCTION, set, factors.keys, factors.values);
  }

  /** Returns the first open cell, or -1. */
  int firstOpen() {
    for (int cell = 0; cell < cells.length; cell++) if (cells[cell] == null) return cell;
    return -1;
  }

  /** No cell may be open. TLC sorts the arrays of a value in place, so each value has its own. */
  Value value() {
    if (kind == Kind.WHOLE) return cells[0];
    if (set instanceof SetOfTuplesValue) return new TupleValue(cells.clone());
    if (set instanceof SetOfRcdsValue) return new FcnRcdValue(keys.clone(), cells.clone(), false).toRcd();
    if (kind == Kind.FUNCTION) return new FcnRcdValue(keys.clone(), cells.clone(), false);
    List<Value> elements = new ArrayList<>();
    for (int cell = 0; cell < cells.length; cell++) if (((BoolValue) cells[cell]).val) elements.add(keys[cell]);
    return new SetEnumValue(elements.toArray(new Value[0]), false);
  }
}
