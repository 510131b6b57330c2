package conformance.search;

import conformance.internals.Patterns;
import conformance.protocol.Input;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** The values that may be merged without disabling a step. merging.ts computes the plan, and mergeInput.ts sends it. */
final class MergePlan {

  /** The values that can meet in the spec. A null class is rigid: its values and their parts are never renamed. */
  static final class ValueClass {

    private boolean mergesStrings;
    private ValueClass item;
    private final Map<Object, ValueClass> fields = new HashMap<>();
    private Set<Object> literals;
    private final List<BigInteger> boundaries = new ArrayList<>();
    private final List<Set<Object>> sets = new ArrayList<>();

    /** Returns the class of the image of a key or, if the key is null, of the elements of a set. */
    ValueClass partAt(Value key) {
      Object name = atomOf(key);
      return fields.containsKey(name) ? fields.get(name) : item;
    }

    /** Atoms with equal signatures are in the same constant sets. Null if the atom must not be renamed. */
    String signatureOf(Object atom) {
      if (literals.contains(atom)) return null;
      // TLC equates a sequence of characters with a string.
      if (atom instanceof String && (!mergesStrings || ((String) atom).length() < 2)) return null;
      StringBuilder signature = new StringBuilder(atom instanceof String ? "s" : "i");
      for (BigInteger least : boundaries) {
        signature.append(atom instanceof BigInteger && least.compareTo((BigInteger) atom) <= 0 ? '1' : '0');
      }
      for (Set<Object> set : sets) signature.append(set.contains(atom) ? '1' : '0');
      return signature.toString();
    }
  }

  /** By the number of an action: the classes of its parameters, or null if its steps have to be dropped. */
  final ValueClass[][] actions;
  /** The number of the action that only checks the state. */
  final int stateCheck;
  final ValueClass[] variables, loggedVariables;
  private final ValueClass[] classes;

  private MergePlan(Input in) {
    classes = new ValueClass[in.number("classes") + 1];
    for (int i = 1; i < classes.length; i++) classes[i] = new ValueClass();
    for (int i = 1; i < classes.length; i++) readClass(in, classes[i]);
    actions = new ValueClass[in.number("actions") + 1][];
    for (int i = 1; i < actions.length; i++) {
      boolean isDropped = in.flag("isDropped");
      ValueClass[] parameters = readClasses(in.field("parameters"));
      if (!isDropped) actions[i] = parameters;
    }
    stateCheck = in.number("stateCheck");
    variables = readClasses(in.field("variables"));
    loggedVariables = readClasses(in.field("loggedVariables"));
  }

  /** Returns null if the values of the run must not be merged. */
  static MergePlan read(Input in) {
    return in.flag("merges") ? new MergePlan(in) : null;
  }

  /** Returns a BigInteger or a String, or null for any other value. */
  static Object atomOf(Value value) {
    return value instanceof StringValue ? ((StringValue) value).val.toString() : Conf_BigInt.integerOf(value);
  }

  private void readClass(Input in, ValueClass values) {
    values.mergesStrings = in.flag("mergesStrings");
    values.item = classes[in.number("item")];
    Value[] names = Patterns.itemsOf(in.value("fieldNames"));
    ValueClass[] fields = readClasses(in.field("fieldClasses"));
    for (int i = 0; i < names.length; i++) values.fields.put(atomOf(names[i]), fields[i]);
    values.literals = readAtoms(in.field("literals"));
    for (String least : in.words("boundaries")) values.boundaries.add(new BigInteger(least));
    for (int count = in.number("sets"); count > 0; count--) values.sets.add(readAtoms(in));
  }

  private ValueClass[] readClasses(Input in) {
    ValueClass[] some = new ValueClass[in.number()];
    for (int i = 0; i < some.length; i++) some[i] = classes[in.number()];
    return some;
  }

  private static Set<Object> readAtoms(Input in) {
    Set<Object> atoms = new HashSet<>();
    for (Value value : Patterns.itemsOf(in.value())) atoms.add(atomOf(value));
    return atoms;
  }
}
