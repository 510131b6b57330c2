package conformance.internals;

import static conformance.internals.Shape.ANY;

import conformance.internals.Shape.Family;
import conformance.internals.Shape.Options;
import conformance.internals.Shape.Range;
import conformance.internals.ShapeTable.Builder;
import conformance.internals.ShapeTable.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compares shapes, and makes them coarser. A value that fits an operand always fits the coarser shape. */
final class ShapeLattice {

  private static final int MOST_OPTIONS = 20;

  private ShapeLattice() {}

  /** If this is true, no value fits both. */
  static boolean areDisjoint(Shape left, Shape right) {
    Shape.work++;
    if (left.hash == right.hash || left == ANY || right == ANY) return false;
    if (left.isExact && right.isExact) return true;
    if (left instanceof Options || right instanceof Options) {
      for (Shape one : left.options()) for (Shape other : right.options()) if (!areDisjoint(one, other)) return false;
      return true;
    }
    if (left.family != right.family) return true;
    if (left instanceof Range range) return !range.overlaps((Range) right);
    if (left instanceof ShapeSequence || right instanceof ShapeSequence) {
      ShapeSequence one = ShapeSequence.ofSure(left),
        other = ShapeSequence.ofSure(right);
      if (one != null && other != null) return one.isDisjointFrom(other);
    }
    return areDisjoint(ShapeTable.of(left), ShapeTable.of(right));
  }

  private static boolean areDisjoint(ShapeTable left, ShapeTable right) {
    if (!left.size.overlaps(right.size)) return true;
    if (!left.hasExactKeys || !right.hasExactKeys) return needsMore(left, right) || needsMore(right, left);
    if (left.keysHash != right.keysHash) return true;
    for (int i = 0; left.family == Family.FUNCTION && i < left.entries.length; i++) {
      if (areDisjoint(left.entries[i].image(), right.entries[i].image())) return true;
    }
    return false;
  }

  /** Whether a table has a certain entry that the other one cannot have. */
  private static boolean needsMore(ShapeTable table, ShapeTable other) {
    entries: for (Entry entry : table.entries) {
      if (!entry.isCertain()) continue;
      for (Entry candidate : other.overlapping(entry.key())) {
        if (entry.image() == null || !areDisjoint(entry.image(), candidate.image())) continue entries;
      }
      return true;
    }
    return false;
  }

  /** Null stands for no value. */
  static Shape join(Shape left, Shape right) {
    Shape.work++;
    if (left == null || right == null) return left == null ? right : left;
    if (left.hash == right.hash) return left;
    if (left == ANY || right == ANY) return ANY;
    if (areAlike(left, right)) return joinAlike(left, right);
    List<Shape> options = new ArrayList<>(left.options());
    for (Shape added : right.options()) {
      int at = 0;
      while (at < options.size() && options.get(at).hash != added.hash && !areAlike(options.get(at), added)) at++;
      if (at == options.size()) options.add(added);
      else options.set(at, join(options.get(at), added));
    }
    return options.size() > MOST_OPTIONS ? ANY : new Options(options);
  }

  private static boolean areAlike(Shape left, Shape right) {
    return left.family == right.family && left.family != Family.ATOM && left.family != Family.SEVERAL;
  }

  private static Shape joinAlike(Shape left, Shape right) {
    if (left instanceof Range range) return range.join((Range) right);
    boolean haveSameKeys = left instanceof ShapeTable a && right instanceof ShapeTable b && a.keysHash == b.keysHash;
    ShapeSequence one = haveSameKeys ? null : ShapeSequence.ofSure(left),
      other = one == null ? null : ShapeSequence.ofSure(right);
    return other != null ? one.join(other) : joinTables(ShapeTable.of(left), ShapeTable.of(right));
  }

  private static Shape joinTables(ShapeTable left, ShapeTable right) {
    List<Entry> own = new ArrayList<>(left.entries.length),
      others = new ArrayList<>();
    for (Entry entry : left.entries) {
      Entry same = right.find(entry.key());
      if (same != null) entry = entry.withImage(join(entry.image(), same.image()));
      own.add(same != null && same.isCertain() ? entry : entry.possible());
    }
    for (Entry entry : right.entries) if (left.find(entry.key()) == null) others.add(entry.possible());
    Range size = left.size.join(right.size);
    if (others.isEmpty()) return new ShapeTable(left.family, own, size);
    Builder builder = new Builder();
    for (Entry entry : own) builder.put(entry);
    for (Entry entry : others) builder.add(entry);
    return builder.build(left.family, size);
  }

  /**
   * Makes a shape that has grown coarser, so that it stops growing. If `isLast` is set, the parts that still grow become
   * unbounded or unknown, which can happen only finitely often.
   */
  static Shape widen(Shape earlier, Shape grown, boolean isLast) {
    if (earlier.hash == grown.hash) return grown;
    if (earlier instanceof Range before && grown instanceof Range range) return range.widened(before);
    if (earlier instanceof ShapeTable before && grown instanceof ShapeTable table && before.family == table.family) {
      if (before.keysHash != table.keysHash) {
        return isLast ? ANY : new ShapeTable(table.family, List.of(table.entries), table.size.widened(before.size));
      }
      List<Entry> entries = new ArrayList<>();
      for (Entry entry : table.entries) {
        entries.add(entry.withImage(widen(before.find(entry.key()).image(), entry.image(), isLast)));
      }
      return new ShapeTable(table.family, entries, table.size);
    }
    if (isLast) return ANY;
    return earlier instanceof ShapeSequence before && grown instanceof ShapeSequence sequence
      ? sequence.withLength(sequence.length.widened(before.length))
      : grown;
  }

  /**
   * An entry whose key is not exact is never surely removed. Where there are more than `most`, this joins the oldest,
   * one entry for each kind of record, so that the cost of a step does not grow with the length of the run.
   */
  static Shape summarize(Shape shape, int most) {
    if (!(shape instanceof ShapeTable table) || table.mostInexactKeys <= most) return shape;
    List<Entry> newestFirst = new ArrayList<>(List.of(table.entries));
    newestFirst.sort(Comparator.comparingLong(entry -> -entry.key().serial));
    Builder builder = new Builder();
    Map<Long, Entry> summaries = new LinkedHashMap<>();
    int room = table.inexactKeys > most ? most / 2 : most;
    for (Entry original : newestFirst) {
      Entry entry = original.withImage(summarize(original.image(), most));
      if (entry.key().isExact || room-- > 0) builder.put(entry);
      else summaries.merge(kindOf(entry.key()), entry, Builder::join);
    }
    for (Entry summary : summaries.values()) builder.add(summary);
    return builder.build(table.family, table.size);
  }

  /** Records are of one kind if they differ only in numbers and collections, as the messages of one channel do. */
  private static long kindOf(Shape key) {
    if (!(key instanceof ShapeTable record)) return 0;
    long kind = record.keysHash;
    for (Entry field : record.entries) {
      Family family = field.image() == null ? Family.SET : field.image().family;
      if (family == Family.ATOM || family == Family.SEVERAL) kind = Shape.mix(kind, field.image().hash);
    }
    return kind;
  }
}
