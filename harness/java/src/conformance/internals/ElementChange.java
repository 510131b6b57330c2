package conformance.internals;

import static conformance.internals.Equality.typeOf;

import conformance.internals.Equality.Type;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.Value;

/**
 * The elements that an event adds to a set or bag, and those that it removes. A partial element stands for one matching
 * element: of the new value if it is added, and of the old value if it is removed.
 */
final class ElementChange {

  /** A logged element. */
  private static final class Item {

    final Value pattern;
    final boolean isComplete;

    Item(Value encoded) {
      pattern = Patterns.itemsOf(encoded)[0];
      isComplete = ((BoolValue) Patterns.itemsOf(encoded)[1]).val;
    }

    boolean matches(Value element) {
      return Patterns.matches(element, pattern);
    }

    boolean isIn(List<Value> elements) {
      return Patterns.isMatchedByAny(pattern, elements.toArray(new Value[0]));
    }
  }

  /** An element of a bag, with its numbers of copies. */
  private static final class Count {

    final Value element;
    final BigInteger before, after;

    Count(Value element, Value before, Value after) {
      this.element = element;
      this.before = before == null ? BigInteger.ZERO : Conf_BigInt.integerOf(before);
      this.after = after == null ? BigInteger.ZERO : Conf_BigInt.integerOf(after);
    }
  }

  private final List<Item> added = new ArrayList<>(),
    removed = new ArrayList<>();
  /** The elements, or copies of elements, that are only in the new value and only in the old value. */
  private final List<Value> gained = new ArrayList<>(),
    lost = new ArrayList<>();

  ElementChange(Value[] added, Value[] removed) {
    for (Value item : added) this.added.add(new Item(item));
    for (Value item : removed) this.removed.add(new Item(item));
  }

  /** May be called only once. */
  boolean leadsTo(Value value, Value old) {
    Type type = typeOf(old);
    if (type != typeOf(value) || (type != Type.SET && type != Type.FUNCTION)) return false;
    if (added.isEmpty() && removed.isEmpty() && Equality.areEqual(value, old)) return true;
    Cells after = Cells.of(value),
      before = Cells.of(old);
    return type == Type.SET ? changesSet(before.keys, after.keys) : changesBag(before, after);
  }

  /** Whether some choice of elements gives `(before \ removed) \cup added = after`. */
  private boolean changesSet(Value[] before, Value[] after) {
    List<Value> stayed = new ArrayList<>();
    boolean[] hasStayed = new boolean[before.length];
    int next = 0;
    for (Value element : after) {
      int index = Equality.indexOf(element, before, next);
      (index < 0 ? gained : stayed).add(element);
      if (gained.size() > added.size()) return false;
      if (index < 0) continue;
      hasStayed[index] = true;
      next = index + 1;
    }
    for (int i = 0; i < before.length; i++) if (!hasStayed[i]) lost.add(before[i]);
    if (!accountFor(removed, lost)) return false;
    for (Item item : added) if (!item.isIn(gained) && !item.isIn(stayed)) return false;
    // A complete element may be removed without having been there.
    List<Item> kept = new ArrayList<>();
    for (Item item : removed) {
      if (!item.isIn(lost) && (!item.isComplete || item.isIn(stayed) || item.isIn(gained))) kept.add(item);
    }
    return addsBack(kept, gained, stayed);
  }

  /** Whether the added items account for `needed`, and for each removed element that is still in the set. */
  private boolean addsBack(List<Item> kept, List<Value> needed, List<Value> stayed) {
    if (!accountFor(added, needed)) return false;
    if (kept.isEmpty()) return true;
    Item item = kept.get(0);
    List<Item> rest = kept.subList(1, kept.size());
    if (item.isComplete && item.isIn(gained)) return addsBack(rest, needed, stayed);
    for (Value element : stayed) {
      if (!item.matches(element)) continue;
      Value[] known = needed.toArray(new Value[0]);
      List<Value> extended = new ArrayList<>(needed);
      if (Equality.indexOf(element, known, 0) < 0) extended.add(element);
      if (addsBack(rest, extended, stayed)) return true;
    }
    return false;
  }

  /** Whether each element has a matching item of its own. */
  private static boolean accountFor(List<Item> items, List<Value> elements) {
    if (elements.size() > items.size()) return false;
    boolean[][] fits = new boolean[elements.size()][items.size()];
    for (int row = 0; row < fits.length; row++) {
      for (int column = 0; column < items.size(); column++) {
        fits[row][column] = items.get(column).matches(elements.get(row));
      }
    }
    return canAssign(fits, items.size());
  }

  /** Whether the added items and the lost copies pair up with the removed items and the gained copies. */
  private boolean changesBag(Cells before, Cells after) {
    List<Count> counts = countsOf(before, after);
    if (counts == null) return false;
    for (Count count : counts) {
      BigInteger change = count.after.subtract(count.before);
      // No event lists that many items.
      if (change.bitLength() >= Integer.SIZE) return false;
      long difference = change.longValue();
      if (gained.size() + difference > added.size() || lost.size() - difference > removed.size()) return false;
      for (long copy = 0; copy < Math.abs(difference); copy++) (difference > 0 ? gained : lost).add(count.element);
    }
    int size = added.size() + lost.size();
    if (size != removed.size() + gained.size()) return false;
    boolean[][] fits = new boolean[size][size];
    for (int row = 0; row < size; row++) {
      for (int column = 0; column < size; column++) {
        Item plus = row < added.size() ? added.get(row) : null;
        Item minus = column < removed.size() ? removed.get(column) : null;
        if (plus != null && minus != null) fits[row][column] = cancel(plus, minus, counts);
        else if (plus != null) fits[row][column] = plus.matches(gained.get(column - removed.size()));
        else if (minus != null) fits[row][column] = minus.matches(lost.get(row - added.size()));
      }
    }
    return canAssign(fits, size);
  }

  /** Returns null unless both functions are bags. */
  private static List<Count> countsOf(Cells before, Cells after) {
    for (Cells bag : List.of(before, after)) {
      for (Value count : bag.values) if (typeOf(count) != Type.NUMBER) return null;
    }
    List<Count> counts = new ArrayList<>();
    boolean[] isCounted = new boolean[before.keys.length];
    for (int i = 0, next = 0; i < after.keys.length; i++) {
      int index = Equality.indexOf(after.keys[i], before.keys, next);
      counts.add(new Count(after.keys[i], index < 0 ? null : before.values[index], after.values[i]));
      if (index < 0) continue;
      isCounted[index] = true;
      next = index + 1;
    }
    for (int i = 0; i < isCounted.length; i++) {
      if (!isCounted[i]) {
        counts.add(new Count(before.keys[i], before.values[i], null));
      }
    }
    return counts;
  }

  /** Whether an added and a removed item can be the same element of a bag. */
  private static boolean cancel(Item plus, Item minus, List<Count> counts) {
    if (plus.isComplete && minus.isComplete) return Equality.areEqual(plus.pattern, minus.pattern);
    for (Count count : counts) {
      if (
        (plus.isComplete || count.after.signum() > 0) &&
        (minus.isComplete || count.before.signum() > 0) &&
        plus.matches(count.element) &&
        minus.matches(count.element)
      ) {
        return true;
      }
    }
    return false;
  }

  /** Bipartite matching by augmenting paths: whether each row can have a column of its own that fits. */
  private static boolean canAssign(boolean[][] fits, int columns) {
    int[] owners = new int[columns];
    Arrays.fill(owners, -1);
    for (int row = 0; row < fits.length; row++) if (!assign(row, fits, owners, new boolean[columns])) return false;
    return true;
  }

  private static boolean assign(int row, boolean[][] fits, int[] owners, boolean[] isVisited) {
    int column = 0;
    while (column < owners.length && !(fits[row][column] && owners[column] < 0)) column++;
    for (int taken = 0; column == owners.length && taken < owners.length; taken++) {
      if (!fits[row][taken] || isVisited[taken]) continue;
      isVisited[taken] = true;
      if (assign(owners[taken], fits, owners, isVisited)) column = taken;
    }
    if (column < owners.length) owners[column] = row;
    return column < owners.length;
  }
}
