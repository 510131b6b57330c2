package conformance.internals;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tlc2.tool.impl.Tool;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.SetCapValue;
import tlc2.value.impl.SetDiffValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetPredValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Finds some elements of a set that may be too large to list. The candidates are guesses, but each result has passed
 * the test of membership. Finding none does not prove that the set is empty.
 */
final class ElementSearch {

  /** The number of consecutive candidates, if the simplest ones are not elements. */
  private static final int WIDTH = 100;
  private static final int MOST_COMBINATIONS = 10_000;
  private static final int LONGEST_SEQUENCE = 8;

  private final int width;
  /** Values that the filters around the set mention, such as `now` in `{t \in Nat : t > now}`. */
  private final List<Value> hints;

  private ElementSearch(int width, List<Value> hints) {
    this.width = width;
    this.hints = hints;
  }

  static List<Value> elementsOf(Value set) {
    List<Value> elements = new ElementSearch(1, List.of()).membersOf(set);
    return elements.isEmpty() ? new ElementSearch(WIDTH, List.of()).membersOf(set) : elements;
  }

  private List<Value> membersOf(Value set) {
    return Sets.knownMembers(set, candidatesFor(set));
  }

  private List<Value> candidatesFor(Value set) {
    if (set instanceof SetPredValue) return withHintsOf((SetPredValue) set).candidatesFor(((SetPredValue) set).inVal);
    if (set instanceof SetDiffValue) return near(((SetDiffValue) set).set2).candidatesFor(((SetDiffValue) set).set1);
    List<Value> candidates = new ArrayList<>();
    Value[] parts =
      set instanceof SetCapValue
        ? new Value[] { ((SetCapValue) set).set1, ((SetCapValue) set).set2 }
        : Sets.unitedSetsOf(set);
    if (parts != null) {
      for (Value part : parts) candidates.addAll(candidatesFor(part));
    } else if (Sets.isPowerSet(set)) {
      addSubsets(membersOf(((SubsetValue) set).set), candidates);
    } else if (set instanceof SetEnumValue || set instanceof SubsetValue) {
      candidates.addAll(Sets.firstElements(set, WIDTH * width));
    } else if (Sets.itemsOfSequences(set) != null) {
      addSequences(membersOf(Sets.itemsOfSequences(set)), candidates);
    } else if (Pick.split(set) != null) {
      addProducts(Pick.split(set), candidates);
    } else {
      addScalars(set, candidates);
    }
    candidates.addAll(hints);
    return candidates;
  }

  private void addScalars(Value set, List<Value> candidates) {
    BigInteger[] bounds = Sets.boundsOf(set);
    for (BigInteger center : bounds == null ? new BigInteger[] { BigInteger.ZERO } : bounds) {
      addAround(center, width, candidates);
    }
    for (Value hint : hints) {
      if (Conf_BigInt.integerOf(hint) != null) addAround(Conf_BigInt.integerOf(hint), 1, candidates);
    }
    if (bounds != null) return;
    addAround(BigInteger.TEN.pow(9), 0, candidates);
    addAround(BigInteger.TEN.pow(9).negate(), 0, candidates);
    for (int i = 0; i <= width; i++) candidates.add(new StringValue(i == 0 ? "" : String.valueOf(i)));
  }

  private static void addAround(BigInteger center, int distance, List<Value> candidates) {
    for (int i = 0; i <= distance; i++) candidates.add(Conf_BigInt.of(center.add(BigInteger.valueOf(i))));
    for (int i = 1; i <= distance; i++) candidates.add(Conf_BigInt.of(center.subtract(BigInteger.valueOf(i))));
  }

  private static void addSubsets(List<Value> elements, List<Value> candidates) {
    candidates.add(SetEnumValue.EmptySet);
    for (Value element : elements) candidates.add(new SetEnumValue(new Value[] { element }, true));
    candidates.add(new SetEnumValue(elements.toArray(new Value[0]), false));
  }

  private static void addSequences(List<Value> items, List<Value> candidates) {
    candidates.add(new TupleValue(new Value[0]));
    for (Value item : items) {
      for (int length = 1; length <= LONGEST_SEQUENCE; length++) {
        Value[] repeated = new Value[length];
        Arrays.fill(repeated, item);
        candidates.add(new TupleValue(repeated));
      }
    }
  }

  /** Adds the products in which every cell has its n-th option, and then other combinations. */
  private void addProducts(Pick pick, List<Value> candidates) {
    int cells = pick.cells.length,
      mostOptions = 1;
    ElementSearch narrower = new ElementSearch((int) Math.max(1, Math.pow(width, 1.0 / Math.min(cells, 2))), hints);
    List<List<Value>> options = new ArrayList<>();
    double combinations = 1;
    for (int cell = 0; cell < cells; cell++) {
      boolean isRepeated = cell > 0 && pick.ranges[cell] == pick.ranges[cell - 1];
      options.add(isRepeated ? options.get(cell - 1) : narrower.membersOf(pick.ranges[cell]));
      mostOptions = Math.max(mostOptions, options.get(cell).size());
      combinations *= options.get(cell).size();
    }
    for (int n = 0; combinations > 0 && n < mostOptions; n++) {
      for (int cell = 0; cell < cells; cell++) pick.cells[cell] = options.get(cell).get(n % options.get(cell).size());
      candidates.add(pick.value());
    }
    for (int n = 0; width > 1 && n < Math.min(combinations, MOST_COMBINATIONS / Math.max(1, cells)); n++) {
      for (int cell = 0, rest = n; cell < cells; rest /= options.get(cell++).size()) {
        pick.cells[cell] = options.get(cell).get(rest % options.get(cell).size());
      }
      candidates.add(pick.value());
    }
  }

  /** Returns a search that also tries some elements of another set, and their neighbours. */
  private ElementSearch near(Value set) {
    return with(new ElementSearch(1, List.of()).membersOf(set));
  }

  private ElementSearch with(List<Value> moreHints) {
    List<Value> all = new ArrayList<>(hints);
    all.addAll(moreHints);
    return new ElementSearch(width, all);
  }

  private ElementSearch withHintsOf(SetPredValue filter) {
    if (width == 1) return this;
    Definitions definitions = new Definitions((Tool) filter.tool, false);
    return withHintsOf(new Formula(definitions, filter.pred, filter.con, filter.state, filter.pstate));
  }

  /** The hints are the largest parts of a condition that TLC can evaluate without the element. */
  private ElementSearch withHintsOf(Formula part) {
    try {
      Value value = part.value();
      if (Equality.typeOf(value) == Equality.Type.BOOLEAN) return this;
      boolean isSet = Equality.typeOf(value) == Equality.Type.SET || Sets.boundsOf(value) != null;
      return isSet ? near(value).with(List.of(value)) : with(List.of(value));
    } catch (RuntimeException unbound) {
      Failure.rethrowIfOutOfMemory(unbound);
    }
    Formula body = part.finiteExpansion();
    if (body != null) return withHintsOf(body);
    ElementSearch search = this;
    for (int i = 0; part.isApplication() && i < part.application().getArgs().length; i++) {
      if (part.application().getArgs()[i] != null) {
        search = search.withHintsOf(part.operand(i));
      }
    }
    return search;
  }
}
