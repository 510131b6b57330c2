package conformance.internals;

import conformance.internals.ShapeTable.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * The shape of sequences whose length need not be known. The first items fit those of `prefix`, all others fit `rest`,
 * and the last one also fits `last`. These two are null if no sequence has such an item.
 */
final class ShapeSequence extends Shape {

  private final List<Shape> prefix;
  private final Shape rest;
  final Shape last;
  /** It is at least that of the prefix. */
  final Range length;

  private ShapeSequence(List<Shape> prefix, Shape rest, Shape last, Range length) {
    super(Family.FUNCTION);
    this.prefix = prefix;
    this.rest = rest;
    this.last = last;
    this.length = length;
    work += prefix.size();
    hash = mix(mix(mix(8, length.hash), rest == null ? 0 : rest.hash), last == null ? 0 : last.hash);
    weight += (rest == null ? 0 : rest.weight) + (last == null ? 0 : last.weight);
    for (Shape item : prefix) {
      hash = mix(hash, item.hash);
      weight += item.weight;
    }
  }

  /** Returns a tuple if the prefix is all. */
  private static Shape create(List<Shape> prefix, Shape rest, Shape last, Range length) {
    if (rest == null || length.high <= prefix.size()) return ShapeTable.tuple(prefix);
    return new ShapeSequence(prefix, rest, last, new Range(Math.max(length.low, prefix.size()), length.high));
  }

  /** Returns null unless all values that fit a shape are sequences. */
  static ShapeSequence ofSure(Shape shape) {
    if (shape instanceof ShapeSequence sequence) return sequence;
    List<Shape> items = shape instanceof ShapeTable table ? table.items() : null;
    if (items == null) return null;
    return new ShapeSequence(items, null, items.isEmpty() ? null : items.getLast(), Range.of(items.size()));
  }

  /** Returns the sequences that fit a shape, or null if it may be a string, which TLC takes for one. */
  static ShapeSequence in(Shape shape) {
    Shape function = shape.partIn(Family.FUNCTION);
    ShapeSequence sure = ofSure(function);
    if (sure != null || function == null) return sure;
    ShapeTable table = (ShapeTable) function;
    List<Shape> prefix = new ArrayList<>();
    for (Range index; table.surelyHas((index = Range.of(prefix.size() + 1))); ) prefix.add(table.find(index).image());
    Shape rest = null;
    for (Entry entry : table.overlapping(new Range(prefix.size() + 1, Range.INFINITE))) {
      rest = ShapeLattice.join(rest, entry.image());
    }
    Shape last = prefix.isEmpty() || table.size.low > prefix.size() ? rest : ShapeLattice.join(prefix.getLast(), rest);
    return new ShapeSequence(prefix, rest, last, rest == null ? Range.of(prefix.size()) : table.size);
  }

  /** Returns the sequences that end in an item. */
  static Shape endingIn(Shape last) {
    return create(List.of(), ANY, last, new Range(1, Range.INFINITE));
  }

  ShapeTable toTable() {
    List<Entry> entries = new ArrayList<>();
    for (Shape item : prefix) entries.add(new Entry(Range.of(entries.size() + 1), item, true));
    if (rest != null) entries.add(new Entry(new Range(prefix.size() + 1, length.high), rest, false));
    return new ShapeTable(Family.FUNCTION, entries, length);
  }

  /** Returns the items at some indexes, or null if there are none. */
  Shape itemsAt(Range indexes) {
    Shape item = indexes.high > prefix.size() ? rest : null;
    for (long index = Math.max(1, indexes.low); index <= Math.min(indexes.high, prefix.size()); index++) {
      item = ShapeLattice.join(item, prefix.get((int) index - 1));
    }
    return item;
  }

  private Shape itemsAfter(int count) {
    return itemsAt(new Range(count + 1, Range.INFINITE));
  }

  Shape followedBy(ShapeSequence other) {
    Shape end = other.length.low > 0 ? other.last : ShapeLattice.join(last, other.last);
    Range sum = length.plus(other.length);
    if (rest != null) return create(prefix, ShapeLattice.join(rest, other.itemsAfter(0)), end, sum);
    List<Shape> both = new ArrayList<>(prefix);
    both.addAll(other.prefix);
    return create(both, other.rest, end, sum);
  }

  Shape tail() {
    return create(prefix.subList(Math.min(1, prefix.size()), prefix.size()), rest, last, length.plus(Range.of(-1)));
  }

  Shape part(Range first, Range end) {
    if (first.low > end.high) return ShapeTable.tuple(List.of());
    if (first.isExact && end.isExact && first.low >= 1 && end.low <= prefix.size()) {
      return ShapeTable.tuple(prefix.subList((int) first.low - 1, (int) end.low));
    }
    Shape item = itemsAt(new Range(first.low, end.high));
    return create(List.of(), item, item, end.plus(first.negated()).plus(Range.of(1)));
  }

  Shape join(ShapeSequence other) {
    List<Shape> common = new ArrayList<>();
    for (int i = 0; i < Math.min(prefix.size(), other.prefix.size()); i++) {
      common.add(ShapeLattice.join(prefix.get(i), other.prefix.get(i)));
    }
    Shape later = ShapeLattice.join(itemsAfter(common.size()), other.itemsAfter(common.size()));
    return create(common, later, ShapeLattice.join(last, other.last), length.join(other.length));
  }

  boolean isDisjointFrom(ShapeSequence other) {
    if (!length.overlaps(other.length)) return true;
    for (int i = 0; i < Math.min(prefix.size(), other.prefix.size()); i++) {
      if (ShapeLattice.areDisjoint(prefix.get(i), other.prefix.get(i))) return true;
    }
    boolean hasLast = Math.max(length.low, other.length.low) > 0 && last != null && other.last != null;
    return hasLast && ShapeLattice.areDisjoint(last, other.last);
  }

  Shape withLength(Range wider) {
    return create(prefix, rest, last, wider);
  }
}
