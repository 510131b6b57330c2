package conformance.search;

import conformance.internals.Cells;
import conformance.internals.Choices.Mode;
import conformance.internals.Equality;
import conformance.internals.Patterns;
import conformance.protocol.Input;
import conformance.search.Evaluator.State;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import tlc2.util.FP64;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.Value;

/**
 * A fingerprint that two states share only if a permutation of interchangeable names maps one to the other. The names
 * are numbered in the order of their signatures, so most such states do share it. symmetryInput.ts sends the names.
 */
final class CanonicalForm {

  /** The values of one class of the spec. A null place has no interchangeable names, at any depth. */
  private static final class Place {

    Place item, key;
    final Map<Object, Place> fields = new HashMap<>();
    /** The interchangeable names, by their fingerprints. */
    final LongMap<Name> names = new LongMap<>();
  }

  private static final class Name {

    int number, group;
    /** For the current state: what stands for the name in a hash, and the sum of the contexts in which it occurs. */
    long label, signature;
  }

  /** A part of a state. Its hash covers its role in the enclosing part, and its name or its parts in any order. */
  private static final class Term {

    final long role, constant;
    final Name name;
    final Term[] parts;
    long hash;

    Term(long role, long constant, Name name, Term... parts) {
      this.role = role;
      this.constant = constant;
      this.name = name;
      this.parts = parts;
    }

    long computeHash() {
      long sum = name == null ? constant : name.label;
      for (Term part : parts) sum += part.computeHash();
      return (hash = mix(mix(sum) + role));
    }

    void addToSignatures(long context) {
      if (name != null) name.signature += mix(context + hash);
      for (Term part : parts) part.addToSignatures(mix(context + hash));
    }
  }

  /** Constants and roles. The role of a variable is the complement of its number. */
  private static final int SET = 1,
    FUNCTION = 2,
    ELEMENT = 3,
    ENTRY = 4,
    KEY = 5,
    IMAGE = 6;
  /** The second round tells names apart by the names next to which they occur. */
  private static final int ROUNDS = 2;
  private static final Comparator<Name> ORDER = Comparator.<Name>comparingLong(name -> name.label).thenComparingInt(
    name -> name.number
  );

  final int minimumNodes;
  private final Place[] places, variables;
  /** The names in the current state, by number, and whether it may have others. */
  private LongMap<Name> occurring;
  private boolean isOpaque;

  CanonicalForm(Input in) {
    minimumNodes = in.number("symmetryNodes");
    places = new Place[in.number("places") + 1];
    for (int i = 1; i < places.length; i++) places[i] = new Place();
    for (int i = 1, names = 0; i < places.length; i++) {
      Place place = places[i];
      place.item = places[in.number("item")];
      place.key = places[in.number("key")];
      Value[] fieldNames = Patterns.itemsOf(in.value("fieldNames"));
      int[] fields = in.numbers("fieldPlaces");
      for (int field = 0; field < fields.length; field++) place.fields.put(
        MergePlan.atomOf(fieldNames[field]),
        places[fields[field]]
      );
      for (int count = in.number("groups"); count > 0; count--) {
        int group = names;
        for (Value value : Patterns.itemsOf(in.value())) {
          Name name = new Name();
          name.group = group;
          name.number = names++;
          place.names.put(value.fingerPrint(FP64.New()), name);
        }
      }
    }
    variables = Arrays.stream(in.numbers("variables"))
      .mapToObj(number -> places[number])
      .toArray(Place[]::new);
  }

  /** Empty if the state remembers open choices, or has a value in which names cannot be located. */
  OptionalLong fingerprintOf(State state) {
    if (state.choices != null || state.evaluator.mode == Mode.ABSTRACT) return OptionalLong.empty();
    occurring = new LongMap<>();
    isOpaque = false;
    Term[] parts = new Term[variables.length];
    for (int i = 0; i < parts.length; i++) {
      parts[i] =
        variables[i] == null ? new Term(~i, state.fingerprints[i], null) : termOf(~i, state.values[i], variables[i]);
    }
    if (isOpaque) return OptionalLong.empty();
    Term whole = new Term(0, state.source.level(), null, parts);
    List<Name> names = occurring.values();
    for (Name name : names) name.label = name.signature = mix(name.group);
    for (int round = 0; round < ROUNDS; round++) {
      whole.computeHash();
      whole.addToSignatures(0);
      for (Name name : names) name.label = name.signature;
    }
    // Whatever the order is, these labels are distinct and tell the groups apart, which is all that soundness needs.
    names.sort(ORDER);
    for (int rank = 0; rank < names.size(); rank++) names.get(rank).label = mix(mix(names.get(rank).group) + rank);
    return OptionalLong.of(whole.computeHash());
  }

  private Term termOf(long role, Value value, Place place) {
    // A range has no names, and may be too large to list.
    if (place == null || value instanceof IntervalValue || value instanceof Conf_BigRange) {
      return new Term(role, value.fingerPrint(FP64.New()), null);
    }
    Cells cells = Cells.of(value);
    // TLC may equate a sequence of characters with a name.
    isOpaque |=
      cells == null
        ? Equality.typeOf(value) == Equality.Type.OTHER
        : !cells.isSet && cells.keys.length > 0 && place.names.size() > 0;
    if (cells == null) {
      long fingerprint = value.fingerPrint(FP64.New());
      Name name = place.names.get(fingerprint);
      if (name != null) occurring.put(name.number, name);
      return new Term(role, fingerprint, name);
    }
    Term[] parts = new Term[cells.keys.length];
    for (int i = 0; i < parts.length; i++) {
      Value key = cells.keys[i];
      if (cells.isSet) parts[i] = termOf(ELEMENT, key, place.item);
      else {
        Place image = place.item != null ? place.item : place.fields.get(MergePlan.atomOf(key));
        parts[i] = new Term(ENTRY, 0, null, termOf(KEY, key, place.key), termOf(IMAGE, cells.values[i], image));
      }
    }
    return new Term(role, cells.isSet ? SET : FUNCTION, null, parts);
  }

  /** The step of SplitMix64. Sums of these values must not collide, for which `Cells.mix` is too weak. */
  private static long mix(long hash) {
    hash += 0x9E3779B97F4A7C15L;
    hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
    hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
    return hash ^ (hash >>> 31);
  }
}
