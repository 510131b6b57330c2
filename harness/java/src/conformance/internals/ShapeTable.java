package conformance.internals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The shape of a set or a function. Each element of a value that fits it, or each key with its image, fits one entry.
 * Each certain entry is fitted at least once, and the size of the value is in `size`. No key fits two entries.
 */
final class ShapeTable extends Shape {

  /** `image` is null in a set. */
  record Entry(Shape key, Shape image, boolean isCertain) {
    Entry possible() {
      return isCertain ? new Entry(key, image, false) : this;
    }

    Entry withImage(Shape other) {
      return other == image ? this : new Entry(key, other, isCertain);
    }
  }

  static final Range ANY_SIZE = new Range(0, Range.INFINITE);
  static final ShapeTable ANY_SET = setOf(ANY);
  private static final Comparator<Entry> BY_KEY = (left, right) -> Long.compare(left.key.hash, right.key.hash);

  /** Sorted by the hash of the key. */
  final Entry[] entries;
  final Range size;
  /** The hash of the domain, and whether that is exact. */
  final long keysHash;
  final boolean hasExactKeys;
  /** The number of entries whose key is not exact, and the largest such number of this table and its images. */
  final int inexactKeys, mostInexactKeys;
  /** For an exact table, its value once that is known. */
  Value value;
  private ShapeTable domain;

  ShapeTable(Family family, List<Entry> disjoint, Range bounds) {
    super(family);
    entries = disjoint.toArray(new Entry[disjoint.size()]);
    Arrays.sort(entries, BY_KEY);
    work += entries.length;
    long keys = 7,
      images = family.ordinal();
    int certain = 0,
      inexact = 0,
      nested = 0;
    boolean hasExactImages = true;
    for (Entry entry : entries) {
      keys = mix(keys, entry.key.hash + (entry.isCertain ? 1 : 0));
      weight += entry.key.weight;
      if (entry.isCertain) certain++;
      if (!entry.key.isExact) inexact++;
      if (entry.image == null) continue;
      images = mix(images, entry.image.hash);
      weight += entry.image.weight;
      hasExactImages &= entry.image.isExact;
      if (entry.image instanceof ShapeTable table) nested = Math.max(nested, table.mostInexactKeys);
    }
    hasExactKeys = inexact == 0 && certain == entries.length;
    size = hasExactKeys
      ? Range.of(certain)
      : new Range(Math.max(bounds.low, certain), inexact > 0 ? bounds.high : Math.min(bounds.high, entries.length));
    keysHash = mix(keys, size.hash);
    hash = mix(keysHash, images);
    isExact = hasExactKeys && hasExactImages;
    inexactKeys = inexact;
    mostInexactKeys = Math.max(inexact, nested);
  }

  /** Returns the shape of all sets whose elements fit a shape. */
  static ShapeTable setOf(Shape element) {
    return new ShapeTable(Family.SET, List.of(new Entry(element, null, false)), ANY_SIZE);
  }

  static ShapeTable tuple(List<Shape> items) {
    List<Entry> entries = new ArrayList<>(items.size());
    for (Shape item : items) entries.add(new Entry(Range.of(entries.size() + 1), item, true));
    return new ShapeTable(Family.FUNCTION, entries, ANY_SIZE);
  }

  /** Returns the sets that fit a shape. */
  static ShapeTable setIn(Shape shape) {
    Shape set = shape.partIn(Family.SET);
    return set == null ? ANY_SET : of(set);
  }

  /** Returns the functions that fit a shape, or null if they are unknown. */
  static ShapeTable functionIn(Shape shape) {
    Shape function = shape.partIn(Family.FUNCTION);
    return function == null ? null : of(function);
  }

  /** The family must be SET or FUNCTION. */
  static ShapeTable of(Shape shape) {
    if (shape instanceof ShapeTable table) return table;
    return shape instanceof LargeSet set ? set.toTable() : ((ShapeSequence) shape).toTable();
  }

  @Override
  Value toValue() {
    if (value != null) return value;
    List<Shape> items = items();
    Value[] keys = new Value[entries.length],
      images = new Value[entries.length];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = entries[i].key.toValue();
      if (family == Family.FUNCTION) images[i] = (items == null ? entries[i].image : items.get(i)).toValue();
    }
    if (family == Family.SET) return (value = new SetEnumValue(keys, false));
    return (value = items == null ? new FcnRcdValue(keys, images, false) : new TupleValue(images));
  }

  /** Null unless this is a sequence of a known length. */
  List<Shape> items() {
    if (family != Family.FUNCTION || !hasExactKeys) return null;
    Shape[] items = new Shape[entries.length];
    for (Entry entry : entries) {
      if (!(entry.key instanceof Range index) || index.low < 1 || index.low > items.length) return null;
      items[(int) index.low - 1] = entry.image;
    }
    return Arrays.asList(items);
  }

  /** Returns the entry whose key is equal to a shape, or null. */
  Entry find(Shape key) {
    for (int low = 0, high = entries.length - 1; low <= high; ) {
      int middle = (low + high) >>> 1;
      long other = entries[middle].key.hash;
      if (other == key.hash) return entries[middle];
      if (other < key.hash) low = middle + 1;
      else high = middle - 1;
    }
    return null;
  }

  /** Returns the entries that a key which fits the given shape may fit. */
  List<Entry> overlapping(Shape key) {
    Entry same = find(key);
    if (same != null) return List.of(same);
    if (key.isExact && inexactKeys == 0) return List.of();
    List<Entry> found = new ArrayList<>(1);
    for (Entry entry : entries) if (!ShapeLattice.areDisjoint(entry.key, key)) found.add(entry);
    return found;
  }

  /** Whether every value that fits has this one key. */
  boolean surelyHas(Shape key) {
    Entry entry = key.isExact ? find(key) : null;
    return entry != null && entry.isCertain;
  }

  ShapeTable domain() {
    if (domain != null) return domain;
    List<Entry> keys = new ArrayList<>(entries.length);
    for (Entry entry : entries) keys.add(new Entry(entry.key, null, entry.isCertain));
    return (domain = new ShapeTable(Family.SET, keys, size));
  }

  /** Returns the table in which an entry replaces the one with an equal key. */
  ShapeTable with(Entry replacement) {
    List<Entry> all = new ArrayList<>(entries.length);
    for (Entry entry : entries) all.add(entry.key.hash == replacement.key.hash ? replacement : entry);
    return new ShapeTable(family, all, size);
  }

  /** Collects entries, and joins those whose keys overlap. */
  static final class Builder {

    private final Map<Long, Entry> exact = new HashMap<>(),
      inexact = new HashMap<>();

    /** The key must be disjoint from all others. */
    void put(Entry entry) {
      mapOf(entry.key).put(entry.key.hash, entry);
    }

    void add(Entry entry) {
      for (Entry other = overlapOf(entry.key); other != null; other = overlapOf(entry.key)) {
        mapOf(other.key).remove(other.key.hash);
        entry = join(other, entry);
        if (entry.key.hash == other.key.hash) break;
      }
      put(entry);
    }

    /** Returns an entry that stands for both. */
    static Entry join(Entry left, Entry right) {
      Shape key = ShapeLattice.join(left.key, right.key);
      return new Entry(
        key.hash == left.key.hash ? left.key : key,
        ShapeLattice.join(left.image, right.image),
        left.isCertain || right.isCertain
      );
    }

    ShapeTable build(Family family, Range size) {
      List<Entry> entries = new ArrayList<>(exact.values());
      entries.addAll(inexact.values());
      return new ShapeTable(family, entries, size);
    }

    private Map<Long, Entry> mapOf(Shape key) {
      return key.isExact ? exact : inexact;
    }

    private Entry overlapOf(Shape key) {
      Entry same = mapOf(key).get(key.hash);
      if (same != null) return same;
      for (Entry entry : inexact.values()) if (!ShapeLattice.areDisjoint(entry.key, key)) return entry;
      if (key.isExact) return null;
      for (Entry entry : exact.values()) if (!ShapeLattice.areDisjoint(entry.key, key)) return entry;
      return null;
    }
  }
}
