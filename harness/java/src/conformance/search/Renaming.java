package conformance.search;

import conformance.internals.Cells;
import conformance.internals.Equality;
import conformance.internals.Patterns;
import conformance.search.Evaluator.State;
import conformance.search.MergePlan.ValueClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Renames the values in the events and initial states of a run. An atom is a string or an integer that the plan
 * allows to be renamed, in one class. Atoms are only renamed within their group, which the spec does not tell apart.
 */
final class Renaming {

  /** A value with its atoms located. It is an atom, has parts, or stays as it is. */
  private static final class Template {

    Value value;
    int atom = -1;
    /** For a function. */
    Value[] keys;
    Template[] parts;
    /** For a set: the elements that are atoms, which are not among `parts`, and how many of them each group has. */
    BitSet members;
    Map<Integer, Integer> counts;
  }

  /** The atoms of an event. Those in `listed` are elements of a set or a sequence, and `scalars` are the others. */
  static final class Mentions {

    final BitSet scalars = new BitSet(),
      listed = new BitSet();
  }

  private static final Value ONE = IntValue.gen(1),
    UNLOGGED_ARGUMENT = new TupleValue(new Value[0]);
  private static final Value UNLOGGED_VARIABLE = new TupleValue(IntValue.gen(0), new TupleValue(IntValue.gen(0)));

  private final MergePlan plan;
  private final EventTable table;
  private final Map<List<Object>, Integer> atomNumbers = new HashMap<>(),
    groupNumbers = new HashMap<>();
  private final List<Integer> groupOfAtom = new ArrayList<>();
  private final List<Value> atoms = new ArrayList<>();
  private final List<List<Value>> groups = new ArrayList<>();
  private final Map<Integer, Template> kinds = new HashMap<>();
  private final List<Template> starts = new ArrayList<>();
  private final Map<Integer, Mentions> mentions = new HashMap<>();
  private final Map<String, Integer> renamedKinds = new HashMap<>(),
    shapes = new HashMap<>();
  /** TLC equates a sequence of characters with a string, so a class must not have both. */
  private final Set<ValueClass> withStrings = new HashSet<>(),
    withSequences = new HashSet<>();
  /** Whether some value has atoms that cannot be located. */
  private boolean hasOpaqueValue;
  /** The classes and strings that are never renamed, because an argument has them as ambiguous names. */
  private final Set<List<Object>> keptNames = new HashSet<>();

  Renaming(MergePlan plan, EventTable table, List<Event> events, List<State> initial) {
    this.plan = plan;
    this.table = table;
    for (Event event : events) {
      Mentions own = new Mentions();
      for (int kind : event.kinds) {
        if (!kinds.containsKey(kind)) kinds.put(kind, eventTemplate(Patterns.itemsOf(table.valueOf(kind))));
        collect(kinds.get(kind), false, own);
      }
      mentions.put(event.id, own);
    }
    for (State state : initial) {
      Template[] variables = new Template[plan.variables.length];
      for (int i = 0; i < variables.length; i++) variables[i] = template(state.values[i], plan.variables[i]);
      starts.add(frame(variables));
    }
  }

  int atomCount() {
    return groupOfAtom.size();
  }

  int groupOf(int atom) {
    return groupOfAtom.get(atom);
  }

  Value valueOf(int atom) {
    return atoms.get(atom);
  }

  /** Whether the run can be renamed, and any two atoms can be merged. */
  boolean merges() {
    return !hasOpaqueValue && Collections.disjoint(withStrings, withSequences) && groups.size() < atomCount();
  }

  Mentions mentionsOf(Event event) {
    return mentions.get(event.id);
  }

  /**
   * Returns the event with its atoms renamed, in the same position. The kept atoms get the same names whichever they
   * are, so that the evaluator's cache serves all choices of them. `omitsOthers` removes the other atoms from sets and
   * sequences, which is no renaming and proves nothing.
   */
  Event rename(Event event, int[] kept, boolean omitsOthers) {
    int[] renamed = new int[event.kinds.length];
    for (int step = 0; step < renamed.length; step++) {
      Template template = kinds.get(event.kinds[step]);
      StringBuilder key = new StringBuilder();
      Value value = apply(template, kept, omitsOthers, key);
      Integer kind = renamedKinds.get(key.toString());
      if (kind == null) renamedKinds.put(key.toString(), (kind = table.add(value)));
      renamed[step] = kind;
    }
    String steps = Arrays.toString(renamed) + Arrays.toString(event.stepFlags);
    shapes.putIfAbsent(steps, shapes.size());
    Event copy = new Event(
      event.id,
      event.flags,
      renamed,
      event.stepFlags,
      null,
      shapes.get(steps),
      event.footprint,
      -1
    );
    copy.process = event.process;
    copy.clock = event.clock;
    return copy;
  }

  Value[] initialStates(int[] kept) {
    Value[] states = new Value[starts.size()];
    for (int i = 0; i < states.length; i++) states[i] = apply(starts.get(i), kept, false, new StringBuilder());
    return states;
  }

  /**
   * tables.ts describes events. Predicates, logged definitions and partial values that may contain atoms are dropped,
   * which only allows more steps.
   */
  private Template eventTemplate(Value[] event) {
    ValueClass[] parameters = plan.actions[((IntValue) event[0]).val];
    Value[] logged = Patterns.itemsOf(event[1]);
    Template[] arguments = new Template[logged.length],
      parts = new Template[event.length];
    for (int i = 0; i < logged.length; i++) {
      if (parameters == null || i >= parameters.length) arguments[i] = fixed(UNLOGGED_ARGUMENT);
      else if (parameters[i] == null || keepAmbiguousName(logged[i], parameters[i])) arguments[i] = fixed(logged[i]);
      else {
        Value[] argument = Patterns.itemsOf(logged[i]);
        // Without such an argument, TLC would have to enumerate a domain in which the real search only tests it.
        hasOpaqueValue |= argument.length > 1;
        Template pattern = argument.length == 1 ? patternTemplate(argument[0], parameters[i]) : null;
        arguments[i] = pattern == null ? fixed(UNLOGGED_ARGUMENT) : frame(pattern);
      }
    }
    parts[0] = fixed(parameters == null ? IntValue.gen(plan.stateCheck) : event[0]);
    parts[1] = frame(arguments);
    for (int i = 2; i < event.length; i++) {
      parts[i] = fixed(UNLOGGED_VARIABLE);
      if (i - 2 >= plan.loggedVariables.length) continue;
      Value[] variable = Patterns.itemsOf(event[i]);
      Template pattern = patternTemplate(variable[1], plan.loggedVariables[i - 2]);
      if (pattern != null) parts[i] = frame(fixed(variable[0]), pattern);
    }
    return frame(parts);
  }

  /** An argument that may be a model value or a string keeps its name, so that string must not be renamed elsewhere. */
  private boolean keepAmbiguousName(Value argument, ValueClass values) {
    Value[] parts = Patterns.itemsOf(argument);
    Value name = parts.length > 1 ? Patterns.ambiguousNameOf(parts[0]) : null;
    if (name == null) return false;
    List<Object> key = List.of(values, MergePlan.atomOf(name));
    hasOpaqueValue |= atomNumbers.containsKey(key);
    keptNames.add(key);
    return true;
  }

  private Template patternTemplate(Value pattern, ValueClass values) {
    if (values == null) return fixed(pattern);
    Value value = Patterns.valueOf(pattern);
    return value == null ? null : frame(fixed(ONE), template(value, values));
  }

  private Template template(Value value, ValueClass values) {
    if (values == null) return fixed(value);
    Object atom = MergePlan.atomOf(value);
    if (atom != null) return atomTemplate(value, atom, values);
    Equality.Type type = Equality.typeOf(value);
    hasOpaqueValue |= type == Equality.Type.OTHER;
    if (type == Equality.Type.FUNCTION) withSequences.add(values);
    if (type != Equality.Type.SET && type != Equality.Type.FUNCTION) return fixed(value);
    Cells cells = Cells.of(value);
    Template template = new Template();
    template.value = value;
    if (type == Equality.Type.FUNCTION) template.keys = cells.keys;
    else {
      template.members = new BitSet();
      template.counts = new HashMap<>();
    }
    List<Template> parts = new ArrayList<>();
    for (int i = 0; i < cells.keys.length; i++) {
      Template part = template(cells.values[i], values.partAt(template.keys == null ? null : cells.keys[i]));
      if (template.keys != null || part.atom < 0) parts.add(part);
      else {
        template.members.set(part.atom);
        template.counts.put(groupOf(part.atom), template.counts.getOrDefault(groupOf(part.atom), 0) + 1);
      }
    }
    template.parts = parts.toArray(new Template[0]);
    return template;
  }

  private Template atomTemplate(Value value, Object atom, ValueClass values) {
    List<Object> key = List.of(values, atom);
    Integer number = atomNumbers.get(key);
    if (number == null) {
      String signature = values.signatureOf(atom);
      if (signature == null || keptNames.contains(key)) return fixed(value);
      if (groupNumbers.putIfAbsent(List.of(values, signature), groups.size()) == null) groups.add(new ArrayList<>());
      int group = groupNumbers.get(List.of(values, signature));
      groups.get(group).add(value);
      atomNumbers.put(key, (number = atomCount()));
      groupOfAtom.add(group);
      atoms.add(value);
      if (atom instanceof String) withStrings.add(values);
    }
    Template template = new Template();
    template.atom = number;
    return template;
  }

  private static Template fixed(Value value) {
    Template template = new Template();
    template.value = value;
    return template;
  }

  /** Returns the template of a tuple that is not a value of the spec. */
  private static Template frame(Template... parts) {
    Template template = new Template();
    template.parts = parts;
    return template;
  }

  private static void collect(Template template, boolean isListed, Mentions mentions) {
    if (template.atom >= 0) (isListed ? mentions.listed : mentions.scalars).set(template.atom);
    if (template.members != null) mentions.listed.or(template.members);
    if (template.parts == null) return;
    for (Template part : template.parts) collect(part, template.value instanceof TupleValue, mentions);
  }

  /** Returns the renamed value, and appends a text that identifies it. */
  private Value apply(Template template, int[] kept, boolean omitsOthers, StringBuilder key) {
    if (template.atom >= 0) return name(groupOf(template.atom), indexOf(template.atom, kept), key);
    if (template.parts == null) return named(template.value, key);
    List<Value> parts = new ArrayList<>();
    boolean isSequence = template.value instanceof TupleValue;
    key.append(template.members != null ? '{' : template.keys == null || isSequence ? '(' : '[');
    for (int i = 0; i < template.parts.length; i++) {
      Template part = template.parts[i];
      if (omitsOthers && isSequence && part.atom >= 0 && indexOf(part.atom, kept) < 0) continue;
      if (template.keys != null && !isSequence) named(template.keys[i], key);
      parts.add(apply(part, kept, omitsOthers, key));
    }
    if (template.members != null) addMembers(template, kept, omitsOthers, parts, key);
    key.append(')');
    Value[] values = parts.toArray(new Value[0]);
    if (template.members != null) return new SetEnumValue(values, false);
    if (template.keys == null || isSequence) return new TupleValue(values);
    if (values.length == 0) return template.value;
    Value function = new FcnRcdValue(template.keys.clone(), values, false);
    return template.value instanceof RecordValue ? function.toRcd() : function;
  }

  private void addMembers(Template set, int[] kept, boolean omitsOthers, List<Value> elements, StringBuilder key) {
    for (Map.Entry<Integer, Integer> entry : set.counts.entrySet()) {
      int group = entry.getKey(),
        others = entry.getValue();
      for (int i = 0; i < kept.length; i++) {
        if (groupOf(kept[i]) == group && set.members.get(kept[i])) {
          elements.add(name(group, i, key));
          others--;
        }
      }
      if (others > 0 && !omitsOthers) elements.add(name(group, -1, key));
    }
  }

  /** Returns the new name of a kept atom by its index, or of all others for -1. */
  private Value name(int group, int index, StringBuilder key) {
    List<Value> names = groups.get(group);
    return named(names.get((index + 1) % names.size()), key);
  }

  private static Value named(Value value, StringBuilder key) {
    Object atom = MergePlan.atomOf(value);
    String text = atom instanceof String ? "\"" + atom : atom == null ? value.toString() : atom.toString();
    key.append(text.length()).append(':').append(text);
    return value;
  }

  private static int indexOf(int atom, int[] kept) {
    for (int i = 0; i < kept.length; i++) if (kept[i] == atom) return i;
    return -1;
  }
}
