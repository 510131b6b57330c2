package conformance.internals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;

/** Finds the elements of a set that a quantifier has to try, cell by cell. */
final class PickSearch {

  /** The quantifier. */
  interface Body {
    /** Returns the result of Mismatch if the symbol is bound to the pick. */
    int test(Pick pick);

    /** Lets TLC evaluate the body for an element of the set. Returns whether more elements are needed. */
    boolean take(Value element);

    /** Whether TLC rejects an element faster than `test` does, as far as the earlier calls have shown. */
    boolean isCheap();
  }

  /** If the body is cheap, a test has to stand for more elements than this. */
  private static final int MOST_UNTESTED = 16;

  private final Value set;
  private final Body body;
  private Pick pick;
  /** The remaining values of each cell. */
  private Value[] options;

  PickSearch(Value set, Body body) {
    this.set = set;
    this.body = body;
  }

  /** Takes the elements that may match. Returns false, without taking any, if these could be infinitely many. */
  boolean takeMatching() {
    pick = Pick.whole(set);
    List<Value> required = requiredValues(0);
    if (required == null) split();
    options = pick.ranges.clone();
    if (required != null) options[0] = listOf(required);
    else if (pick.kind != Pick.Kind.WHOLE && !narrowCells()) return true;
    for (Value option : options) if (Double.isInfinite(Sets.sizeOf(option))) return takeUnread();
    descend();
    return true;
  }

  /** Takes one element for all of a set that cannot be listed. Returns false if the body may depend on the element. */
  private boolean takeUnread() {
    List<Value> elements = body.test(Pick.whole(set)) == Mismatch.SETTLED ? ElementSearch.elementsOf(set) : List.of();
    if (!elements.isEmpty()) body.take(elements.get(0));
    return !elements.isEmpty();
  }

  /** Takes those of the given elements that may match. */
  void takeAmong(List<Value> elements) {
    pick = Pick.whole(set);
    options = new Value[] { listOf(elements) };
    if (elements.size() == 1) body.take(elements.get(0));
    else descend();
  }

  /** Takes an element that differs little from the log, as an example for a report, and then any others. */
  void takeClosest() {
    pick = Pick.whole(set);
    split();
    boolean hasValues = true;
    for (int cell = 0; hasValues && cell < pick.cells.length; cell++) hasValues = setClosest(cell);
    if ((hasValues && !takeIfMember()) || Double.isInfinite(Sets.sizeOf(set))) return;
    ValueEnumeration elements = ((Enumerable) set).elements();
    for (Value element; (element = elements.nextElement()) != null && body.take(element); ) continue;
  }

  private void split() {
    Pick split = Sets.sizeOf(set) < Thresholds.splitSetSize ? null : Pick.split(Sets.unfiltered(set));
    if (split != null) pick = split;
  }

  /** Tests the values of each cell on their own. Returns false if no element can match. */
  private boolean narrowCells() {
    int result = body.test(pick);
    if (result != Mismatch.OPEN) return result == Mismatch.SETTLED;
    for (int cell = 0; cell < options.length; cell++) {
      List<Value> values = pick.kind == Pick.Kind.SUBSET ? null : requiredValues(cell);
      double count = Sets.sizeOf(options[cell]);
      if (values == null && (count > Thresholds.listedRangeSize || !isWorthTesting(Sets.sizeOf(set) / count))) continue;
      List<Value> remaining = new ArrayList<>();
      for (Value value : values == null ? Sets.firstElements(options[cell], Integer.MAX_VALUE) : values) {
        pick.cells[cell] = value;
        if (body.test(pick) < Mismatch.EXCLUDED) remaining.add(value);
      }
      if (remaining.isEmpty()) return false;
      pick.cells[cell] = remaining.size() == 1 ? remaining.get(0) : null;
      options[cell] = listOf(remaining);
    }
    return true;
  }

  /** Returns the values that the body compares a cell with, if no other value can match. Otherwise returns null. */
  private List<Value> requiredValues(int cell) {
    return probe(cell) < Mismatch.EXCLUDED ? null : comparedMembers(cell);
  }

  private int probe(int cell) {
    pick.compared = new LinkedHashMap<>();
    pick.probed = cell;
    int result = body.test(pick);
    pick.probed = -1;
    return result;
  }

  /** Returns null if TLC cannot decide whether one of the values is in the range. */
  private List<Value> comparedMembers(int cell) {
    List<Value> members = new ArrayList<>();
    try {
      for (Value value : pick.compared.values()) if (Sets.contains(pick.ranges[cell], value)) members.add(value);
    } catch (RuntimeException incomparable) {
      Failure.rethrowIfOutOfMemory(incomparable);
      return null;
    }
    return members;
  }

  /** Tries the values of the open cells, depth-first. Returns whether more elements are needed. */
  private boolean descend() {
    pick.demanded = -1;
    if (pick.firstOpen() < 0) {
      Value element = pick.value();
      return !isMember(element) || (isWorthTesting(1) && body.test(pick) >= Mismatch.EXCLUDED) || body.take(element);
    }
    int result = isWorthTesting(openCombinations()) ? body.test(pick) : Mismatch.OPEN;
    if (result >= Mismatch.EXCLUDED) return true;
    // A filter may depend on cells that the body does not read.
    if (result == Mismatch.SETTLED && !isFiltered()) return takeAny();
    int cell = pick.demanded >= 0 ? pick.demanded : pick.firstOpen();
    ValueEnumeration values = ((Enumerable) options[cell]).elements();
    boolean needsMore = true;
    while (needsMore && (pick.cells[cell] = values.nextElement()) != null) needsMore = descend();
    pick.cells[cell] = null;
    return needsMore;
  }

  private boolean isWorthTesting(double elements) {
    return elements > MOST_UNTESTED || !body.isCheap();
  }

  private double openCombinations() {
    double count = 1;
    for (int cell = 0; cell < options.length; cell++) if (pick.cells[cell] == null) count *= Sets.sizeOf(options[cell]);
    return count;
  }

  /** Takes one element for all values of the open cells. */
  private boolean takeAny() {
    Value[] known = pick.cells.clone();
    for (int cell = 0; cell < known.length; cell++) {
      if (known[cell] == null) {
        pick.cells[cell] = ((Enumerable) options[cell]).elements().nextElement();
      }
    }
    boolean needsMore = pick.firstOpen() >= 0 || takeIfMember();
    System.arraycopy(known, 0, pick.cells, 0, known.length);
    return needsMore;
  }

  private boolean isFiltered() {
    return pick.kind != Pick.Kind.WHOLE && Sets.unfiltered(set) != set;
  }

  private boolean takeIfMember() {
    Value element = pick.value();
    return !isMember(element) || body.take(element);
  }

  private boolean isMember(Value element) {
    return !isFiltered() || Sets.contains(set, element);
  }

  /** Gives a cell the value with the fewest differences among a few. Returns false if none was found. */
  private boolean setClosest(int cell) {
    probe(cell);
    List<Value> values = comparedMembers(cell);
    if (values == null) values = new ArrayList<>();
    Value range = pick.ranges[cell];
    values.addAll(
      Double.isInfinite(Sets.sizeOf(range))
        ? ElementSearch.elementsOf(range)
        : Sets.firstElements(range, Thresholds.splitSetSize)
    );
    Value closest = null;
    int fewest = Integer.MAX_VALUE;
    for (int i = 0; i < values.size() && fewest >= Mismatch.EXCLUDED; i++) {
      pick.cells[cell] = values.get(i);
      int differences = body.test(pick);
      if (differences < fewest) closest = values.get(i);
      fewest = Math.min(fewest, differences);
    }
    return (pick.cells[cell] = closest) != null;
  }

  /** The result is only fit for enumerating. */
  private static Value listOf(List<Value> values) {
    return new SetEnumValue(values.toArray(new Value[0]), true);
  }
}
