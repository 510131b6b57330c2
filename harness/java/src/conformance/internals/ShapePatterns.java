package conformance.internals;

import static conformance.internals.Patterns.itemsOf;
import static conformance.internals.Shape.ANY;

import conformance.internals.Shape.Family;
import conformance.internals.Shape.Options;
import conformance.internals.Shape.Range;
import conformance.internals.ShapeTable.Entry;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;

/** Matches shapes against logged values, as `Patterns` matches values. */
final class ShapePatterns {

  private ShapePatterns() {}

  /** If this is false, no value that fits the shape matches. */
  static boolean mayMatch(Shape shape, Value pattern) {
    Shape.work++;
    if (shape.isExact) return Patterns.matches(shape.toValue(), pattern);
    if (shape == ANY) return true;
    if (shape instanceof Options) {
      for (Shape option : shape.options()) if (mayMatch(option, pattern)) return true;
      return false;
    }
    Value[] parts = itemsOf(pattern);
    return switch (((IntValue) parts[0]).val) {
      case Patterns.VALUE -> !ShapeLattice.areDisjoint(shape, ValueShapes.shapeOf(parts[1]));
      case Patterns.NAME -> false;
      case Patterns.SET -> shape.family == Family.SET && mayHaveElements(ShapeTable.of(shape), itemsOf(parts[1]));
      case Patterns.ENTRIES -> mayHaveEntries(shape, itemsOf(parts[1]));
      case Patterns.SIZE -> shape.family != Family.NUMBER &&
        ShapeTable.of(shape).size.overlaps(Range.of(((IntValue) parts[1]).val));
      default -> true;
    };
  }

  private static boolean mayHaveElements(ShapeTable set, Value[] patterns) {
    boolean[] isMatched = new boolean[patterns.length];
    for (Entry entry : set.entries) {
      boolean mayBeLogged = false;
      for (int i = 0; i < patterns.length; i++) {
        if (mayMatch(entry.key(), patterns[i])) mayBeLogged = isMatched[i] = true;
      }
      if (entry.isCertain() && !mayBeLogged) return false;
    }
    for (boolean matched : isMatched) if (!matched) return false;
    return true;
  }

  private static boolean mayHaveEntries(Shape function, Value[] logged) {
    patterns: for (Value pair : logged) {
      if (function.family != Family.FUNCTION) return false;
      for (Entry entry : ShapeTable.of(function).entries) {
        if (mayMatch(entry.key(), itemsOf(pair)[0]) && mayMatch(entry.image(), itemsOf(pair)[1])) continue patterns;
      }
      return false;
    }
    return true;
  }

  /** Returns a shape for the values that fit the given one and match the pattern. There must be a possible match. */
  static Shape narrow(Shape shape, Value pattern) {
    if (shape.isExact) return shape;
    Shape logged = Patterns.valueOf(pattern) == null ? ANY : ValueShapes.shapeOf(Patterns.valueOf(pattern));
    if (logged.isExact) return logged;
    if (shape instanceof Options) {
      Shape matching = null;
      for (Shape option : shape.options()) {
        if (mayMatch(option, pattern)) matching = ShapeLattice.join(matching, narrow(option, pattern));
      }
      return matching == null ? shape : matching;
    }
    Value[] parts = itemsOf(pattern);
    if (((IntValue) parts[0]).val != Patterns.ENTRIES || shape.family != Family.FUNCTION) return shape;
    if (!(shape instanceof ShapeTable function)) return shape;
    for (Value pair : itemsOf(parts[1])) {
      Entry entry = onlyEntry(function, itemsOf(pair)[0]);
      if (entry != null) function = function.with(
        new Entry(entry.key(), narrow(entry.image(), itemsOf(pair)[1]), true)
      );
    }
    return function;
  }

  /** Returns the entry of the only key that can match a pattern, or null. */
  private static Entry onlyEntry(ShapeTable function, Value keyPattern) {
    Entry only = null;
    for (Entry entry : function.entries) {
      if (!mayMatch(entry.key(), keyPattern)) continue;
      if (only != null || !entry.key().isExact) return null;
      only = entry;
    }
    return only;
  }
}
