package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Reduces the set of a choice to the elements that an event needs, without listing the set. The generated module calls
 * these methods through Conf_Lib.tla, in every kind of search. See "Large choices" in docs/maintainers/search.md.
 */
public final class Domain {

  private Domain() {}

  public static boolean isLarge(Value set) {
    return Sets.sizeOf(set) >= Thresholds.largeSetSize;
  }

  /** Returns the set of values that a logged argument may denote. It is empty if the argument is not complete. */
  public static Value valuesOf(Value argument) {
    Value[] parts = Patterns.itemsOf(argument);
    if (parts.length == 2) return parts[1];
    Value value = parts.length == 0 ? null : Patterns.valueOf(parts[0]);
    return new SetEnumValue(value == null ? new Value[0] : new Value[] { value }, false);
  }

  /** Returns the intersection of a set with a small set of logged values. */
  public static Value members(Value set, Value values) {
    List<Value> members = new ArrayList<>(1);
    for (Value value : Sets.firstElements(values, Integer.MAX_VALUE)) if (Sets.contains(set, value)) members.add(value);
    return setOf(members);
  }

  /** Returns a subset that has all elements that match a logged argument. */
  public static Value matching(Value set, Value argument) {
    Value values = valuesOf(argument);
    if (values.size() > 0) return members(set, values);
    if (!(set instanceof SetEnumValue) && isLarge(set)) return set;
    List<Value> matches = new ArrayList<>();
    for (Value element : Sets.firstElements(set, Integer.MAX_VALUE)) {
      if (Patterns.matches(element, Patterns.itemsOf(argument)[0])) matches.add(element);
    }
    return setOf(matches);
  }

  /** Returns the element that a logged argument denotes. Returns null if it is incomplete, or denotes none or two. */
  static Value onlyMatch(Value set, Value argument) {
    Value[] parts = Patterns.itemsOf(argument);
    Value value = parts.length == 1 ? Patterns.valueOf(parts[0]) : null;
    if (value != null) return Sets.contains(set, value) ? value : null;
    List<Value> members = Sets.firstElements(members(set, valuesOf(argument)), 2);
    return members.size() == 1 && Patterns.matches(members.get(0), parts[0]) ? members.get(0) : null;
  }

  /** Returns a subset with one element. If none is found, the result is empty, although the set need not be. */
  public static Value oneElement(Value set) {
    List<Value> elements = ElementSearch.elementsOf(set);
    return setOf(elements.subList(0, Math.min(1, elements.size())));
  }

  /** Returns a subset that is empty only if the set is empty. */
  public static Value representatives(Value set) {
    Value element = isLarge(set) ? oneElement(set) : SetEnumValue.EmptySet;
    return element.size() > 0 ? element : set;
  }

  private static Value setOf(List<Value> elements) {
    return new SetEnumValue(elements.toArray(new Value[0]), false);
  }
}
