package conformance.internals;

import static conformance.internals.Shape.ANY;

import conformance.internals.Shape.Atom;
import conformance.internals.Shape.Family;
import conformance.internals.Shape.LargeSet;
import conformance.internals.Shape.Range;
import conformance.internals.ShapeTable.Builder;
import conformance.internals.ShapeTable.Entry;
import java.math.BigInteger;
import java.util.IdentityHashMap;
import java.util.Map;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/** Converts TLC's values to shapes. States share most of their values, so an instance remembers the results. */
final class ValueShapes {

  /** A set that TLC has not listed is listed at once up to the first size, and on demand up to the second. */
  static final int SMALL_SIZE = 256,
    LISTABLE_SIZE = 4096;
  private static final int MOST_REMEMBERED = 100_000;

  private final Map<Value, Shape> known = new IdentityHashMap<>();

  static Shape shapeOf(Value value) {
    return value instanceof IntValue number ? Range.of(number.val) : new ValueShapes().of(value);
  }

  Shape of(Value value) {
    if (value instanceof IntValue number) return Range.of(number.val);
    Shape shape = known.get(value);
    if (shape != null) return shape;
    try {
      shape = convert(value);
    } catch (RuntimeException error) {
      Failure.rethrowIfOutOfMemory(error);
      shape = ANY;
    }
    if (known.size() == MOST_REMEMBERED) known.clear();
    known.put(value, shape);
    return shape;
  }

  private Shape convert(Value value) {
    return switch (Equality.typeOf(value)) {
      case NUMBER -> Range.of(Conf_BigInt.integerOf(value), Conf_BigInt.integerOf(value));
      case BOOLEAN -> Shape.of(((BoolValue) value).val);
      case STRING, MODEL_VALUE -> new Atom(value);
      case SET -> value instanceof SetEnumValue || Sets.sizeOf(value) <= SMALL_SIZE ? list(value) : new LargeSet(value);
      case FUNCTION -> value instanceof FcnLambdaValue lazy && Sets.sizeOf(lazy.getDomain()) > LISTABLE_SIZE
        ? ANY
        : list(value);
      case OTHER -> Sets.isInfinite(value) ? new LargeSet(value) : ANY;
    };
  }

  private ShapeTable list(Value value) {
    Cells cells = Cells.of(value);
    Builder builder = new Builder();
    for (int i = 0; i < cells.keys.length; i++) {
      builder.add(new Entry(of(cells.keys[i]), cells.isSet ? null : of(cells.values[i]), true));
    }
    ShapeTable table = builder.build(cells.isSet ? Family.SET : Family.FUNCTION, new Range(0, cells.keys.length));
    if (table.isExact) table.value = value;
    return table;
  }

  /** Returns a table that a large set fits. */
  static ShapeTable tableOf(Value set) {
    return Sets.sizeOf(set) <= LISTABLE_SIZE ? new ValueShapes().list(set) : ShapeTable.setOf(elementOf(set));
  }

  private static Shape elementOf(Value whole) {
    Value set = Sets.unfiltered(whole);
    BigInteger[] bounds = Sets.boundsOf(set);
    if (bounds != null) return Range.of(bounds[0], bounds[1]);
    if (set instanceof SubsetValue subsets) return ShapeTable.setOf(elementOf(subsets.set));
    Cells factors = Sets.factorsOf(set);
    if (factors != null) {
      Builder builder = new Builder();
      for (int i = 0; i < factors.keys.length; i++) {
        builder.add(new Entry(shapeOf(factors.keys[i]), elementOf(factors.values[i]), true));
      }
      return builder.build(Family.FUNCTION, ShapeTable.ANY_SIZE);
    }
    if (Sets.isNat(set)) return ShapeTable.ANY_SIZE;
    Shape element = null;
    if (set instanceof SetEnumValue) {
      for (Value value : Cells.of(set).keys) element = ShapeLattice.join(element, shapeOf(value));
    }
    return element == null ? ANY : element;
  }
}
