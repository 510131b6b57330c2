package conformance.internals;

import static conformance.internals.Equality.areEqual;
import static conformance.internals.Equality.typeOf;

import conformance.internals.Equality.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Matches a value of the spec against a logged value. patterns.ts documents the kinds of patterns. */
public final class Patterns {

  static final int VALUE = 1,
    NAME = 2,
    SET = 3,
    ENTRIES = 4,
    SIZE = 5,
    NONE_OF = 6,
    PARTIAL_SET = 0;
  static final int ENTRIES_WITH_CHANGE = 7,
    APPENDED = 8,
    CHANGED = 9,
    ADDED_AND_REMOVED = 10;
  private static final int MOST_INTERPRETATIONS = 64;

  public static boolean matches(Value value, Value pattern) {
    return matches(value, null, pattern);
  }

  /** `old` is the value before the step. Without it, no change matches. */
  public static boolean matches(Value value, Value old, Value pattern) {
    Value[] parts = itemsOf(pattern);
    int kind = ((IntValue) parts[0]).val;
    if (kind == VALUE) return areEqual(value, parts[1]);
    if (kind >= ENTRIES_WITH_CHANGE && old == null) return false;
    Type type = typeOf(value);
    switch (kind) {
      case NAME:
        return Cells.nameOf(parts[1]).equals(Cells.nameOf(value));
      case SET:
        return type == Type.SET && hasElements(Cells.of(value).keys, itemsOf(parts[1]));
      case PARTIAL_SET:
        return new ElementChange(itemsOf(parts[1]), new Value[0]).leadsTo(value, SetEnumValue.EmptySet);
      case ENTRIES:
      case ENTRIES_WITH_CHANGE:
        return hasEntries(value, kind == ENTRIES ? null : old, itemsOf(parts[1]), ((BoolValue) parts[2]).val);
      case SIZE:
        return (type == Type.SET || type == Type.FUNCTION) && value.size() == ((IntValue) parts[1]).val;
      case NONE_OF:
        return !matchesAny(value, itemsOf(parts[1]));
      case APPENDED:
        return isAppended(Equality.elementsOfSequence(value), Equality.elementsOfSequence(old), itemsOf(parts[1]));
      case CHANGED:
        return type == Type.FUNCTION && typeOf(old) == type && isChanged(value, old, itemsOf(parts[1]));
      case ADDED_AND_REMOVED:
        return new ElementChange(itemsOf(parts[1]), itemsOf(parts[2])).leadsTo(value, old);
      default:
        throw new IllegalArgumentException("unknown kind of pattern " + kind);
    }
  }

  /** Returns the only value that a pattern matches, or null if the pattern does not contain such a value. */
  public static Value valueOf(Value pattern) {
    Value[] parts = itemsOf(pattern);
    return ((IntValue) parts[0]).val == VALUE ? parts[1] : null;
  }

  /** Returns the string of a pattern for a name that may also be a model value, and otherwise null. */
  public static Value ambiguousNameOf(Value pattern) {
    Value[] parts = itemsOf(pattern);
    return ((IntValue) parts[0]).val == NAME ? parts[1] : null;
  }

  /** Returns all values that a pattern with ambiguous names matches, or null if they are not known or too many. */
  static List<Value> interpretationsOf(Value pattern) {
    Value[] parts = itemsOf(pattern);
    switch (((IntValue) parts[0]).val) {
      case VALUE:
        return List.of(parts[1]);
      case NAME:
        return List.of(parts[1], parts[2]);
      case SET:
        return setsMatching(itemsOf(parts[1]));
      case ENTRIES:
        return ((BoolValue) parts[2]).val ? functionsMatching(itemsOf(parts[1])) : null;
      default:
        return null;
    }
  }

  /** Only for strings and model values, which TLC can compare. A name may be in a set with both of its meanings. */
  private static List<Value> setsMatching(Value[] elements) {
    List<List<Value>> options = new ArrayList<>();
    for (Value element : elements) {
      List<Value> values = interpretationsOf(element);
      if (values == null || Cells.nameOf(values.get(0)) == null) return null;
      options.addAll(Collections.nCopies(values.size(), values));
    }
    return combine(options, values -> new SetEnumValue(values, false));
  }

  private static List<Value> functionsMatching(Value[] entries) {
    Value[] keys = new Value[entries.length];
    List<List<Value>> options = new ArrayList<>();
    for (int i = 0; i < keys.length; i++) {
      keys[i] = valueOf(itemsOf(entries[i])[0]);
      options.add(interpretationsOf(itemsOf(entries[i])[1]));
      // TLC must be able to sort the keys.
      boolean isScalar = keys[i] instanceof IntValue || Cells.nameOf(keys[i]) != null;
      if (!isScalar || typeOf(keys[i]) != typeOf(keys[0]) || options.get(i) == null) return null;
    }
    return keys.length == 0 ? null : combine(options, images -> new FcnRcdValue(keys.clone(), images, false));
  }

  /** Builds a value from each way to choose one of each list of options. Returns null if there are too many. */
  private static List<Value> combine(List<List<Value>> options, Function<Value[], Value> build) {
    int count = 1;
    for (List<Value> values : options) {
      count *= values.size();
      if (count > MOST_INTERPRETATIONS) return null;
    }
    List<Value> results = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      Value[] parts = new Value[options.size()];
      for (int i = 0, rest = number; i < parts.length; i++) {
        parts[i] = options.get(i).get(rest % options.get(i).size());
        rest /= options.get(i).size();
      }
      results.add(build.apply(parts));
    }
    return results;
  }

  /** Returns the pattern that matches just one value. */
  static Value of(Value value) {
    return new TupleValue(IntValue.gen(VALUE), value);
  }

  /** Whether a pattern depends on the value before the step. */
  static boolean isChange(Value pattern) {
    return ((IntValue) itemsOf(pattern)[0]).val >= ENTRIES_WITH_CHANGE;
  }

  /** Whether a pattern omits no part of the value. A change counts as whole. This is only for advice. */
  static boolean isWhole(Value pattern) {
    Value[] parts = itemsOf(pattern);
    int kind = ((IntValue) parts[0]).val;
    if (kind != ENTRIES && kind != ENTRIES_WITH_CHANGE) return kind != SIZE && kind != NONE_OF && kind != PARTIAL_SET;
    for (Value entry : itemsOf(parts[1])) if (!isWhole(itemsOf(entry)[1])) return false;
    return ((BoolValue) parts[2]).val;
  }

  /** Returns keys that every match has, each with the pattern of its image. Null for other kinds of pattern. */
  public static Cells entriesOf(Value pattern) {
    Value[] parts = itemsOf(pattern);
    List<Value> keys = new ArrayList<>(),
      images = new ArrayList<>();
    if (valueOf(pattern) != null && typeOf(parts[1]) == Type.FUNCTION) {
      Cells cells = Cells.of(parts[1]);
      keys.addAll(List.of(cells.keys));
      for (Value image : cells.values) images.add(of(image));
    } else if (((IntValue) parts[0]).val == ENTRIES) {
      for (Value entry : itemsOf(parts[1])) {
        if (valueOf(itemsOf(entry)[0]) != null) {
          keys.add(valueOf(itemsOf(entry)[0]));
          images.add(itemsOf(entry)[1]);
        }
      }
    } else return null;
    return new Cells(false, keys.toArray(new Value[0]), images.toArray(new Value[0]));
  }

  public static Value[] itemsOf(Value tuple) {
    return ((TupleValue) tuple.toTuple()).elems;
  }

  static boolean isMatchedByAny(Value pattern, Value[] values) {
    for (Value value : values) if (matches(value, pattern)) return true;
    return false;
  }

  private static boolean matchesAny(Value value, Value[] patterns) {
    for (Value pattern : patterns) if (matches(value, pattern)) return true;
    return false;
  }

  /** The sizes may differ, because a name matches both a model value and a string. */
  private static boolean hasElements(Value[] elements, Value[] patterns) {
    for (Value element : elements) if (!matchesAny(element, patterns)) return false;
    for (Value pattern : patterns) if (!isMatchedByAny(pattern, elements)) return false;
    return true;
  }

  private static boolean hasEntries(Value function, Value old, Value[] entries, boolean isComplete) {
    if (entries.length == 0) return true;
    if (typeOf(function) != Type.FUNCTION || (old != null && typeOf(old) != Type.FUNCTION)) return false;
    Entries after = new Entries(function),
      before = old == null ? null : new Entries(old);
    int count = after.keys.length;
    boolean[] isMatched = new boolean[count];
    int at = -1;
    for (Value entry : entries) {
      int last = at + count;
      for (at++; at <= last && !after.matches(at % count, before, entry); ) at++;
      if (at > last) return false;
      at %= count;
      isMatched[at] = true;
    }
    for (int i = 0; isComplete && i < count; i++) {
      for (int k = 0; !isMatched[i] && k < entries.length; k++) isMatched[i] = after.matches(i, before, entries[k]);
      if (!isMatched[i]) return false;
    }
    return true;
  }

  private static boolean isAppended(Value[] elements, Value[] old, Value[] patterns) {
    if (elements == null || old == null || elements.length != old.length + patterns.length) return false;
    for (int i = 0; i < patterns.length; i++) if (!matches(elements[old.length + i], patterns[i])) return false;
    for (int i = 0; i < old.length; i++) if (!areEqual(elements[i], old[i])) return false;
    return true;
  }

  private static boolean isChanged(Value function, Value old, Value[] entries) {
    if (!hasEntries(function, null, entries, false)) return false;
    Value[] keys = new Value[entries.length];
    for (int i = 0; i < keys.length; i++) keys[i] = itemsOf(entries[i])[0];
    return areEqual(without(Cells.of(function), keys), without(Cells.of(old), keys));
  }

  private static Value without(Cells function, Value[] keyPatterns) {
    List<Value> keys = new ArrayList<>(),
      images = new ArrayList<>();
    for (int i = 0; i < function.keys.length; i++) {
      if (matchesAny(function.keys[i], keyPatterns)) continue;
      keys.add(function.keys[i]);
      images.add(function.values[i]);
    }
    return new Cells(false, keys.toArray(new Value[0]), images.toArray(new Value[0])).toValue(true);
  }

  /** A function, which is only evaluated at the logged keys if TLC has not evaluated it yet. */
  private static final class Entries {

    final Value[] keys;
    private final Value[] images;
    private final FcnLambdaValue lazy;

    Entries(Value function) {
      lazy = function instanceof FcnLambdaValue ? (FcnLambdaValue) function : null;
      Cells cells = Cells.of(lazy == null ? function : lazy.getDomain());
      keys = cells.keys;
      images = cells.values;
    }

    /** `entry` has the patterns of a key and of its image. `old` may be null. */
    boolean matches(int index, Entries old, Value entry) {
      Value[] patterns = itemsOf(entry);
      if (!Patterns.matches(keys[index], patterns[0])) return false;
      boolean isChange = old != null && isChange(patterns[1]);
      int oldIndex = isChange ? Equality.indexOf(keys[index], old.keys, index) : -1;
      return Patterns.matches(imageAt(index), oldIndex < 0 ? null : old.imageAt(oldIndex), patterns[1]);
    }

    private Value imageAt(int index) {
      return lazy == null ? images[index] : lazy.apply(keys[index], 0);
    }
  }
}
