package conformance;

import conformance.Choices.Mode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.util.FP64;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** The step function: computes the successor states of a step, excluding those that violate a property. */
public final class Evaluator {
  /** A state of the spec, with the values of the monitors. States are interned, so equal states are the same object. */
  static final class State {
    Evaluator evaluator;
    int id;
    TLCState tlc;
    /** The variables, and then the monitors. */
    Value[] values;
    long[] fingerprints;
    /** The open choices without which the state would not have been reached, or null. */
    Choice choices;

    boolean hasChoicesOf(State other) {
      return choices == null ? other.choices == null : other.choices != null && choices.hash == other.choices.hash;
    }

    /** The text from which the next segment starts. */
    String toStart() {
      Choice all = evaluator.mode == Mode.FIXED_ORDER ? Choice.withFixedOrder(choices) : choices;
      if (all == null) return toString();
      Value[] parts = Arrays.copyOf(values, values.length + 1);
      parts[values.length] = all.toValue();
      return new TupleValue(parts).toString();
    }

    @Override
    public String toString() {
      return new TupleValue(values).toString();
    }
  }

  /** The result of one evaluation. */
  static final class Successors {
    final List<State> states = new ArrayList<>(1);
    /** For silent steps: the action and arguments that lead to each state. For given states: their input. */
    List<Value> labels;
    /** With coverage: the branches that lead to each state. */
    List<List<Integer>> branches;
    /** The properties that ruled out other states, by number. Null if there are none. */
    Set<Integer> violated;
    /** If this is set, states may be missing. */
    SearchModule.Failure failure;
    /** Whether the evaluation made an open choice. */
    boolean hasChoice;
    /** The size of the largest set whose order was open. */
    int largestOrder;

    /** Adds a state with the label and the branches of a state of another result. */
    void add(State state, Successors other, int index) {
      states.add(state);
      if (other.labels != null && labels == null) labels = new ArrayList<>();
      if (other.labels != null) labels.add(other.labels.get(index));
      if (other.branches != null && branches == null) branches = new ArrayList<>();
      if (other.branches != null) branches.add(other.branches.get(index));
    }

    void addObstaclesOf(Successors other) {
      largestOrder = Math.max(largestOrder, other.largestOrder);
      if (other.failure != null) failure = other.failure;
      if (other.violated != null && violated == null) violated = new LinkedHashSet<>();
      if (other.violated != null) violated.addAll(other.violated);
    }
  }

  static final class Property {
    static final int INITIAL = 0, STATE = 1, STEP = 2, MONITOR = 3;
    final int number;
    final int kind;
    /** The indexes of the variables on which the property depends. */
    final int[] variables;
    final String definition;

    Property(int number, Input in) {
      this.number = number;
      kind = in.number();
      variables = in.numbers();
      definition = "Conf_Property" + number;
    }
  }

  /** The actions of the generated module. */
  static final int TAKE = 0, STUTTER = 1, SILENT = 2, TAKE_SILENTLY = 3, RELEVANT_SILENT = 4;
  private static final String[] ACTIONS = {
      "Conf_Take", "Conf_Stay", "Conf_AnySilent", "Conf_TakeSilently", "Conf_RelevantSilent"};

  /** The combinations of open choices that one evaluation may have: the orders of seven elements. */
  static final int MOST_ORDERED = 7;
  private static final int MOST_COMBINATIONS = 5_040;

  /** The labels of the silent steps that TLC is generating. */
  private static List<Value> labels;
  private static Value latestLabel;

  final Batch batch;
  final List<Property> properties;
  final Mode mode;
  /** Whether any step, which may be cached from an earlier run, has omitted choices. */
  boolean hasOmittedChoices;
  private final boolean keepsChoices;
  private final SearchModule module;
  private final Map<Long, State> states = new HashMap<>();
  private final Map<Long, Successors> cache = new HashMap<>();
  private Evaluator withoutProperties, withFirstChoices;

  Evaluator(Batch batch, List<Property> properties, Mode mode) {
    this.batch = batch;
    this.mode = mode;
    keepsChoices = mode != Mode.RELAXED && mode != Mode.ABSTRACT;
    this.properties = properties;
    module = batch.module;
  }

  /** The last conjunct of each silent step passes 0, so the labels are in the order of the successors. */
  public static void label(Value label) {
    if (!(label instanceof IntValue)) latestLabel = label;
    else if (labels != null) labels.add(latestLabel);
  }

  Evaluator withoutProperties() {
    if (withoutProperties == null)
      withoutProperties = properties.isEmpty() ? this : new Evaluator(batch, List.of(), mode);
    return withoutProperties;
  }

  Evaluator withFirstChoices() {
    if (withFirstChoices == null) withFirstChoices = new Evaluator(batch, properties, Mode.FIRST);
    return withFirstChoices;
  }

  boolean isComplete() {
    return !hasOmittedChoices && (withoutProperties == null || !withoutProperties.hasOmittedChoices);
  }

  int size() {
    boolean hasCopy = withoutProperties != null && withoutProperties != this;
    return states.size() + cache.size() + (hasCopy ? withoutProperties.size() : 0)
        + (withFirstChoices == null ? 0 : withFirstChoices.size());
  }

  /** Returns the spec's initial states, or the states in which a segment of a run begins. */
  Successors initial(int first, Value[] starts) {
    if (starts.length == 0) return evaluate(null, null, IntValue.gen(first), ~((long) first));
    Successors result = new Successors();
    for (Value start : starts) {
      Successors restored = withAllChoices(null, null, start, ((TupleValue) start).elems);
      result.addObstaclesOf(restored);
      for (int i = 0; i < restored.states.size(); i++) result.add(restored.states.get(i), restored, i);
    }
    return result;
  }

  /** Returns the successors of a state under an event. `kind` is the index of the event among the distinct events. */
  Successors step(State from, int action, int kind) {
    long key = ((long) from.id << 32) | ((long) kind << 2) | action;
    return evaluate(ACTIONS[action], from, action == SILENT ? null : batch.kinds[kind], key);
  }

  /** Returns the silent steps that may be relevant to the given kinds of events. */
  Successors relevantSilent(State from, List<Value> kinds) {
    return evaluate(ACTIONS[RELEVANT_SILENT], from, new TupleValue(kinds.toArray(new Value[0])), null);
  }

  /** In a pure spec, the successors depend only on the state and the event, so each pair is evaluated once. */
  private Successors evaluate(String action, State from, Value given, Long key) {
    // Multiplying by an odd number keeps the keys distinct, and spreads their hash codes.
    if (key != null) key *= 0x9E3779B97F4A7C15L;
    Successors result = key == null ? null : cache.get(key);
    if (result != null) return result;
    result = withAllChoices(action, from, given, null);
    if (key != null && batch.isPure) cache.put(key, result);
    return result;
  }

  /** Repeats an evaluation for each combination of its open choices. `start` has the values of a given state. */
  private Successors withAllChoices(String action, State from, Value given, Value[] start) {
    Choice earlier = from != null ? from.choices : null;
    if (start != null && keepsChoices) earlier = Choice.findIn(start, batch.variables.length);
    if (!batch.mayChoose) return evaluateOnce(action, from, given, start, earlier);
    List<Successors> results = new ArrayList<>();
    List<Choice> combinations = new ArrayList<>();
    batch.choices.begin(earlier, this);
    try {
      do {
        results.add(evaluateOnce(action, from, given, start, earlier));
        results.get(results.size() - 1).largestOrder = batch.choices.largestOrder;
        combinations.add(batch.choices.all());
      } while (results.size() <= MOST_COMBINATIONS && batch.choices.advance());
    } finally {
      batch.choices.end();
    }
    return results.size() == 1 ? results.get(0) : merge(results, combinations);
  }

  /** A state remembers the choices that led to it, unless every combination leads to it. */
  private Successors merge(List<Successors> results, List<Choice> combinations) {
    Successors merged = new Successors();
    merged.hasChoice = true;
    if (results.size() > MOST_COMBINATIONS) {
      merged.failure = new SearchModule.Failure(ChoiceSites.tooManyChoices(), null);
      return merged;
    }
    Set<State> common = new HashSet<>(results.get(0).states);
    for (Successors result : results) common.retainAll(new HashSet<>(result.states));
    for (int combination = 0; combination < results.size(); combination++) {
      Successors result = results.get(combination);
      merged.addObstaclesOf(result);
      for (int i = 0; i < result.states.size(); i++) {
        State state = result.states.get(i);
        if (!common.contains(state)) merged.add(withChoices(state, combinations.get(combination)), result, i);
        else if (combination == 0) merged.add(state, result, i);
      }
    }
    return merged;
  }

  private State withChoices(State original, Choice choices) {
    if (!keepsChoices) return original;
    State state = new State();
    state.tlc = original.tlc;
    state.values = original.values;
    state.fingerprints = original.fingerprints;
    state.choices = choices;
    return intern(state);
  }

  private State intern(State state) {
    state.evaluator = this;
    state.id = states.size();
    State known = states.putIfAbsent(fingerprint(state), state);
    return known == null ? state : known;
  }

  private Successors evaluateOnce(String action, State from, Value given, Value[] start, Choice choices) {
    Successors result = new Successors();
    if (start != null) {
      TLCState state = TLCState.Empty.createEmpty();
      for (int i = 0; i < batch.variables.length; i++) state = state.bind(batch.variables[i], start[i]);
      if (add(result, null, state, start, choices)) result.labels = List.of(given);
      return result;
    }
    List<Value> labelled = (labels = new ArrayList<>());
    try {
      StateVec found = module.successors(action, from == null ? null : from.tlc, given);
      if (!labelled.isEmpty()) result.labels = new ArrayList<>();
      if (batch.marks.length > 0 && from != null) result.branches = new ArrayList<>();
      for (int i = 0; i < found.size(); i++) {
        if (!add(result, from, found.elementAt(i), null, choices)) continue;
        if (result.labels != null) result.labels.add(labelled.get(i));
        if (result.branches != null) result.branches.add(branchesIn(found.elementAt(i), batch.marks));
      }
    } catch (SearchModule.Failure failure) {
      result.failure = failure;
    } finally {
      labels = null;
      latestLabel = null;
    }
    return result;
  }

  static List<Integer> branchesIn(TLCState state, UniqueString[] marks) {
    List<Integer> branches = new ArrayList<>(marks.length);
    for (UniqueString mark : marks) {
      IntValue branch = (IntValue) state.lookup(mark);
      if (branch != null && branch.val > 0) branches.add(branch.val);
    }
    return branches;
  }

  /**
   * Adds a successor to the result unless it violates a property. `start` has the values of a given state, and
   * possibly those of the monitors.
   */
  private boolean add(Successors result, State from, TLCState tlc, Value[] start, Choice choices) {
    try {
      State to = new State();
      to.tlc = tlc;
      to.choices = choices;
      to.values = new Value[batch.variables.length + (properties.isEmpty() ? 0 : batch.monitors)];
      to.fingerprints = new long[to.values.length];
      if (from != null && batch.countsLevels) setPredecessor(tlc, from.tlc);
      for (int i = 0; i < batch.variables.length; i++) set(to, i, valueOf(batch.variables[i], tlc), from);
      // A state that has been seen before satisfies the invariants, but perhaps only with other choices.
      boolean isKnown = batch.isPure && !batch.choices.haveMattered
          && to.values.length == batch.variables.length && states.containsKey(fingerprint(to));
      int monitor = batch.variables.length;
      for (Property property : properties) {
        if (property.kind == Property.STATE && isKnown) continue;
        if (property.kind == Property.MONITOR ? advance(property, monitor++, from, to, start)
                                              : mayHold(property, from, to, start))
          continue;
        if (result.violated == null) result.violated = new LinkedHashSet<>();
        result.violated.add(property.number);
        return false;
      }
      return result.states.add(intern(to));
    } catch (SearchModule.Failure failure) {
      result.failure = failure;
    } catch (RuntimeException | StackOverflowError error) {
      result.failure = SearchModule.failure(error, null);
    }
    return false;
  }

  /** The return type of this method differs between the builds of TLC, so it cannot be called directly. */
  static void setPredecessor(TLCState state, TLCState predecessor) {
    try {
      TLCState.class.getMethod("setPredecessor", TLCState.class).invoke(state, predecessor);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException("TLC cannot count the levels of states", error);
    }
  }

  static Value valueOf(UniqueString variable, TLCState state) {
    Value value = (Value) state.lookup(variable);
    if (value != null) return value;
    throw new IllegalStateException(
        "The state is not completely specified: the variable " + variable + " is not assigned");
  }

  private static void set(State state, int index, Value value, State from) {
    state.values[index] = value;
    boolean isSame = from != null && from.values[index] == value;
    state.fingerprints[index] = isSame ? from.fingerprints[index] : value.fingerPrint(FP64.New());
  }

  /** Returns the 64-bit fingerprint. Like TLC, the search treats states with the same fingerprint as equal. */
  private long fingerprint(State state) {
    long hash = batch.countsLevels ? state.tlc.getLevel() : 0;
    if (state.choices != null) hash += state.choices.hash;
    for (long fingerprint : state.fingerprints) {
      hash = (hash ^ fingerprint) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 29;
    }
    return hash;
  }

  /** A property that cannot be evaluated for unknown values, such as a type invariant, rules out nothing. */
  private boolean mayHold(Property property, State from, State to, Value[] start) {
    try {
      return holds(property, from, to, start);
    } catch (SearchModule.Failure failure) {
      if (mode == Mode.ABSTRACT) return true;
      throw failure;
    }
  }

  private boolean holds(Property property, State from, State to, Value[] start) {
    if (property.kind == Property.INITIAL && (from != null || start != null)) return true;
    if (property.kind == Property.STEP)
      return (from == null || isTrue(module.value(property.definition, from.tlc, to.tlc, null)));
    // An invariant held in the previous state, so it still holds if its variables have not changed.
    boolean isUnchanged = from != null && batch.isPure;
    for (int variable : property.variables)
      isUnchanged = isUnchanged && from.fingerprints[variable] == to.fingerprints[variable];
    return isUnchanged || isTrue(module.value(property.definition, to.tlc, TLCState.Empty, null));
  }

  private static boolean isTrue(Value value) {
    return ((BoolValue) value).val;
  }

  /** Computes the next value of a monitor (monitors.ts). The empty set means that the property is violated. */
  private boolean advance(Property property, int index, State from, State to, Value[] start) {
    Value value;
    if (from != null) value = module.value(property.definition, from.tlc, to.tlc, from.values[index]);
    else if (start != null && start.length > index) value = start[index];
    else value = module.value(property.definition + (start == null ? "Start" : "Resume"), to.tlc, TLCState.Empty, null);
    SetEnumValue obligations = (SetEnumValue) value.toSetEnum();
    set(to, index, obligations, from);
    return obligations.size() > 0;
  }
}
