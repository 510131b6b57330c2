package conformance.internals;

import static conformance.internals.Shape.ANY;
import static conformance.internals.Shape.FALSE;
import static conformance.internals.Shape.TRUE;
import static conformance.internals.Shape.not;
import static conformance.internals.ShapeLattice.join;
import static conformance.internals.ShapeTable.ANY_SIZE;
import static conformance.internals.ShapeTable.functionIn;
import static conformance.internals.ShapeTable.setIn;

import conformance.internals.Shape.Family;
import conformance.internals.Shape.LargeSet;
import conformance.internals.Shape.Options;
import conformance.internals.Shape.Range;
import conformance.internals.ShapeTable.Builder;
import conformance.internals.ShapeTable.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/**
 * The operators that only need the values of their operands. If these fit the given shapes, and TLC can evaluate the
 * operator, its value fits the result.
 */
final class ShapeOperators {

  private ShapeOperators() {}

  /** Returns null if there is no rule for these operands. */
  static Shape apply(String name, List<Shape> operands) {
    Shape a = operands.isEmpty() ? null : operands.get(0),
      b = operands.size() < 2 ? null : operands.get(1);
    return switch (name) {
      case "TRUE" -> TRUE;
      case "FALSE" -> FALSE;
      case "\\lnot" -> not(a);
      case "=", "\\equiv" -> equal(a, b);
      case "/=" -> not(equal(a, b));
      case "+", "-", "-.", "*", "\\div", "%", "<", ">", "\\leq", "\\geq", ".." -> ofNumbers(name, a, b == null ? a : b);
      case "BOOLEAN" -> enumerate(List.of(FALSE, TRUE));
      case "$SetEnumerate" -> enumerate(operands);
      case "\\in" -> contains(b, a);
      case "\\notin" -> not(contains(b, a));
      case "\\subseteq" -> isEmpty(difference(a, b));
      case "\\union" -> a instanceof LargeSet || b instanceof LargeSet ? null : union(setIn(a), setIn(b));
      case "\\intersect" -> a instanceof ShapeTable set ? intersection(set, b) : intersection(setIn(b), a);
      case "\\" -> difference(a, b);
      case "UNION" -> unionOfAll(setIn(a));
      case "SUBSET" -> a.isExact ? ValueShapes.shapeOf(new SubsetValue(a.toValue())) : subsetsOf(setIn(a));
      case "Cardinality" -> setIn(a).size;
      case "$Tuple" -> ShapeTable.tuple(operands);
      case "$RcdSelect" -> imageOf(a, b);
      case "DOMAIN", "BagToSet" -> functionIn(a) == null ? ANY : functionIn(a).domain();
      case ":>" -> new ShapeTable(Family.FUNCTION, List.of(new Entry(a, b, true)), Range.of(1));
      case "@@" -> functionIn(a) == null || functionIn(b) == null ? ANY : union(functionIn(a), functionIn(b));
      case "Len", "Head", "Tail", "Append", "\\o", "SubSeq" -> ofSequence(name, operands);
      case "Conf_Is" -> b.isExact ? matches(a, b.toValue()) : ANY;
      case "Conf_Became" -> a.isExact && b.isExact && operands.get(2).isExact
        ? Shape.of(Patterns.matches(a.toValue(), b.toValue(), operands.get(2).toValue()))
        : ANY;
      case "Conf_Values" -> a.isExact ? ValueShapes.shapeOf(Domain.valuesOf(a.toValue())) : ANY;
      // These three are the sets of an \E around a step, for which any set with the matching elements will do.
      case "Conf_Matching" -> b.isExact ? matching(a, b.toValue()) : a;
      case "Conf_Members" -> intersection(setIn(b), a);
      case "Conf_Representatives" -> setIn(a).entries.length > 1 ? ShapeTable.ANY_SET : a;
      default -> null;
    };
  }

  static Shape equal(Shape left, Shape right) {
    if (left.isExact && left.hash == right.hash) return TRUE;
    // TLC may equate a sequence with a string.
    boolean isMixed =
      (left.family != right.family || left instanceof Options) &&
      ((mayBeFunction(left) && right.mayBeString()) || (left.mayBeString() && mayBeFunction(right)));
    return !isMixed && ShapeLattice.areDisjoint(left, right) ? FALSE : ANY;
  }

  private static boolean mayBeFunction(Shape shape) {
    for (Shape option : shape.options()) if (option.family == Family.FUNCTION) return true;
    return false;
  }

  private static Shape ofNumbers(String name, Shape left, Shape right) {
    if (!(left.partIn(Family.NUMBER) instanceof Range x && right.partIn(Family.NUMBER) instanceof Range y)) return ANY;
    boolean isDivisor = y.isExact && y.low > 0;
    return switch (name) {
      case "+" -> x.plus(y);
      case "-" -> x.plus(y.negated());
      case "-." -> x.negated();
      case "*" -> x.times(y);
      case "\\div" -> isDivisor ? x.dividedBy(y.low) : null;
      case "%" -> !isDivisor ? null : x.isExact ? Range.of(Math.floorMod(x.low, y.low)) : new Range(0, y.low - 1);
      case "<" -> x.isBelow(y);
      case ">" -> y.isBelow(x);
      case "\\leq" -> not(y.isBelow(x));
      case "\\geq" -> not(x.isBelow(y));
      default -> interval(x, y);
    };
  }

  private static Shape interval(Range first, Range last) {
    if (
      first.low == -Range.INFINITE || last.high == Range.INFINITE || last.high - first.low >= ValueShapes.SMALL_SIZE
    ) {
      boolean isKnown = first.isExact && last.isExact && first.low == (int) first.low && last.low == (int) last.low;
      return isKnown
        ? new LargeSet(new IntervalValue((int) first.low, (int) last.low))
        : ShapeTable.setOf(new Range(first.low, last.high));
    }
    List<Entry> entries = new ArrayList<>();
    for (long number = first.low; number <= last.high; number++) {
      entries.add(new Entry(Range.of(number), null, number >= first.high && number <= last.low));
    }
    return new ShapeTable(Family.SET, entries, ANY_SIZE);
  }

  private static Shape enumerate(List<Shape> elements) {
    Builder set = new Builder();
    for (Shape element : elements) set.add(new Entry(element, null, true));
    return set.build(Family.SET, new Range(0, elements.size()));
  }

  private static Shape contains(Shape set, Shape element) {
    if (element instanceof Options) {
      Shape truth = null;
      for (Shape option : element.options()) truth = join(truth, contains(set, option));
      return truth;
    }
    if (set instanceof LargeSet large && element.isExact) return Shape.of(Sets.contains(large.set, element.toValue()));
    ShapeTable table = setIn(set);
    if (table.surelyHas(element)) return TRUE;
    return table.overlapping(element).isEmpty() && !mayBeListedAsString(element, table) ? FALSE : ANY;
  }

  /** TLC may equate a sequence with a string. */
  private static boolean mayBeListedAsString(Shape element, ShapeTable set) {
    if (element.family != Family.FUNCTION || ShapeSequence.ofSure(element) == null) return false;
    for (Entry entry : set.entries) if (entry.key().mayBeString()) return true;
    return false;
  }

  private static Shape isEmpty(ShapeTable set) {
    return set.size.high == 0 ? TRUE : set.size.low > 0 ? FALSE : ANY;
  }

  /** Returns the elements that may pass a test. At most `mostRemoved` fail it. */
  static ShapeTable filter(ShapeTable set, UnaryOperator<Shape> test, long mostRemoved) {
    List<Entry> kept = new ArrayList<>();
    for (Entry entry : set.entries) {
      Shape truth = test.apply(entry.key());
      if (truth != FALSE) kept.add(truth == TRUE ? entry : entry.possible());
    }
    return new ShapeTable(Family.SET, kept, new Range(set.size.low - mostRemoved, set.size.high));
  }

  private static ShapeTable difference(Shape set, Shape removed) {
    long mostRemoved = removed instanceof ShapeTable table ? table.size.high : Range.INFINITE;
    return filter(setIn(set), element -> not(contains(removed, element)), mostRemoved);
  }

  private static ShapeTable intersection(ShapeTable set, Shape other) {
    return filter(set, element -> contains(other, element), Range.INFINITE);
  }

  /** For functions, the left one has priority. */
  private static ShapeTable union(ShapeTable left, ShapeTable right) {
    Builder both = new Builder();
    for (Entry entry : left.entries) both.put(entry);
    int added = 0;
    for (Entry entry : right.entries) {
      if (left.surelyHas(entry.key())) continue;
      both.add(entry);
      added++;
    }
    if (added == 0) return left;
    long most = left.size.high + (right.inexactKeys == 0 ? Math.min(added, right.size.high) : right.size.high);
    return both.build(left.family, new Range(Math.max(left.size.low, right.size.low), most));
  }

  private static Shape unionOfAll(ShapeTable sets) {
    Builder all = new Builder();
    for (Entry set : sets.entries) {
      for (Entry entry : setIn(set.key()).entries) all.add(set.isCertain() ? entry : entry.possible());
    }
    return all.build(Family.SET, ANY_SIZE);
  }

  private static Shape subsetsOf(ShapeTable set) {
    return ShapeTable.setOf(filter(set, element -> ANY, Range.INFINITE));
  }

  static Shape imageOf(Shape function, Shape key) {
    Shape image = null;
    if (function instanceof ShapeSequence sequence) {
      image = sequence.itemsAt(key instanceof Range indexes ? indexes : ANY_SIZE);
    } else if (functionIn(function) instanceof ShapeTable table) {
      for (Entry entry : table.overlapping(key)) image = join(image, entry.image());
    }
    return image == null ? ANY : image;
  }

  /** Applies one clause of an EXCEPT. */
  static Shape except(Shape function, List<Shape> path, UnaryOperator<Shape> update) {
    if (path.isEmpty()) return update.apply(function);
    ShapeTable table = functionIn(function);
    if (table == null) return ANY;
    Shape key = path.getFirst();
    for (Entry entry : table.overlapping(key)) {
      Shape image = except(entry.image(), path.subList(1, path.size()), update);
      table = table.with(entry.withImage(key.isExact && entry.key().isExact ? image : join(entry.image(), image)));
    }
    return table;
  }

  private static Shape ofSequence(String name, List<Shape> operands) {
    ShapeSequence sequence = ShapeSequence.in(operands.get(0));
    Shape second = operands.size() < 2 ? null : operands.get(1);
    if (sequence == null) {
      return name.equals("Append") && second.family == Family.FUNCTION ? ShapeSequence.endingIn(second) : null;
    }
    return switch (name) {
      case "Len" -> sequence.length;
      case "Head" -> sequence.itemsAt(Range.of(1));
      case "Tail" -> sequence.tail();
      case "Append" -> sequence.followedBy(ShapeSequence.ofSure(ShapeTable.tuple(List.of(second))));
      case "\\o" -> ShapeSequence.in(second) instanceof ShapeSequence other ? sequence.followedBy(other) : null;
      default -> second instanceof Range first && operands.get(2) instanceof Range last
        ? sequence.part(first, last)
        : null;
    };
  }

  private static Shape matches(Shape shape, Value pattern) {
    return !ShapePatterns.mayMatch(shape, pattern) ? FALSE : shape.isExact ? TRUE : ANY;
  }

  private static Shape matching(Shape set, Value argument) {
    Value values = Domain.valuesOf(argument),
      pattern = Patterns.itemsOf(argument)[0];
    if (values.size() > 0) return intersection(setIn(ValueShapes.shapeOf(values)), set);
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : setIn(set).entries) {
      if (!ShapePatterns.mayMatch(entry.key(), pattern)) continue;
      entries.add(new Entry(ShapePatterns.narrow(entry.key(), pattern), null, false));
    }
    return new ShapeTable(Family.SET, entries, ANY_SIZE);
  }
}
