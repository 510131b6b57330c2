package conformance.search;

import conformance.internals.BranchObserver;
import conformance.internals.Choice;
import conformance.internals.Choices;
import conformance.internals.Choices.Mode;
import conformance.internals.EventGuard;
import conformance.internals.Failure;
import conformance.internals.LoggedState;
import conformance.internals.Observer;
import conformance.internals.Patterns;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.internals.StateLimit;
import conformance.internals.Thresholds;
import conformance.protocol.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tlc2.util.FP64;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The step function: computes the successor states of a step, excluding those that violate a property. */
final class Evaluator extends Choices.Policy {

  /** A state of the spec, with the values of the monitors. States are interned, so equal states are the same object. */
  static final class State {

    Evaluator evaluator;
    int id;
    SpecState source;
    /** The variables, and then the monitors. */
    Value[] values;
    long[] fingerprints;
    /** That of the whole state, once it has been interned. */
    long fingerprint;
    /** The open choices without which the state would not have been reached, or null. */
    Choice choices;

    boolean hasChoicesOf(State other) {
      return choices == null ? other.choices == null : other.choices != null && choices.hash == other.choices.hash;
    }

    /** The value from which a later request can start. */
    Value toStart() {
      Choice all = evaluator.mode == Mode.FIXED_ORDER ? Choice.withFixedOrder(choices) : choices;
      if (all == null) return new TupleValue(values);
      Value[] parts = Arrays.copyOf(values, values.length + 1);
      parts[values.length] = all.toValue();
      return new TupleValue(parts);
    }
  }

  /** A successor that properties rule out. */
  static final class Rejected {

    final SpecState state;
    final List<Integer> violated = new ArrayList<>();

    Rejected(SpecState state) {
      this.state = state;
    }
  }

  /** The result of one evaluation. */
  static final class Successors {

    final List<State> states = new ArrayList<>(1);
    /** For silent steps: the action and arguments that lead to each state. For given states: their input. */
    List<Value> labels;
    /** With a BranchObserver: the branches that lead to each state. */
    List<List<Integer>> branches;
    /** The properties that ruled out other states, by number. Null if there are none. */
    Set<Integer> violated;
    /** With an observer: the states that these properties ruled out. */
    List<Rejected> rejected;
    /** If either of these is set, states may be missing. Only an observer truncates a result. */
    Failure failure;
    boolean isTruncated;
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
      if (other.rejected != null && rejected == null) rejected = new ArrayList<>();
      if (other.rejected != null) rejected.addAll(other.rejected);
      isTruncated |= other.isTruncated;
    }
  }

  /** The actions of the generated module. */
  static final int TAKE = 0,
    STUTTER = 1,
    SILENT = 2,
    TAKE_LABELLED = 3,
    RELEVANT_SILENT = 4,
    ACTION = 5,
    INITIAL = -1;
  static final String[] ACTIONS = {
    "Conf_Take",
    "Conf_Stay",
    "Conf_AnySilent",
    "Conf_Take",
    "Conf_RelevantSilent",
    "Conf_Listed",
  };

  /** The key of an evaluation that is not cached. No state has the id in it. */
  private static final long UNCACHED = Long.MIN_VALUE;
  /** The combinations of open choices that one evaluation may have: the orders of seven elements. */
  static final int MOST_ORDERED = 7;
  static final int MOST_COMBINATIONS = 5_040;

  final Batch batch;
  final List<Property> properties;
  /** Null for a search, which needs neither limits nor the stack of formulas. */
  Observer observer;
  /** Makes the mode FIRST try all open results of a step, which no state has to remember. */
  boolean triesAllResults;
  private final boolean keepsChoices;
  private final Spec spec;
  private final int variableCount;
  private final StateTable states = new StateTable();
  private LongMap<Successors> cache = new LongMap<>();
  /** Set during `firstSteps`. */
  private StateLimit limit;
  private Evaluator withoutProperties, withFirstChoices;
  /** The number of states that have been interned, including those that were forgotten. */
  int stateCount;

  Evaluator(Batch batch, List<Property> properties, Mode mode) {
    super(mode);
    this.batch = batch;
    keepsChoices = mode != Mode.RELAXED && mode != Mode.ABSTRACT;
    this.properties = properties;
    spec = batch.model.spec;
    variableCount = spec.variableCount();
  }

  Evaluator withoutProperties() {
    if (withoutProperties == null) {
      withoutProperties = properties.isEmpty() ? this : new Evaluator(batch, List.of(), mode);
    }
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
    return (
      states.size() +
      cache.size() +
      (hasCopy ? withoutProperties.size() : 0) +
      (withFirstChoices == null ? 0 : withFirstChoices.size())
    );
  }

  /** Returns the spec's initial states, or the states in which a segment of a run begins. */
  Successors initial(int first, Value[] starts) {
    if (starts.length == 0) return evaluate(INITIAL, null, IntValue.gen(first), ~((long) first));
    Successors result = new Successors();
    for (Value start : starts) {
      Successors restored = withAllChoices(INITIAL, null, start, ((TupleValue) start).elems);
      result.addObstaclesOf(restored);
      for (int i = 0; i < restored.states.size(); i++) result.add(restored.states.get(i), restored, i);
    }
    return result;
  }

  /** Returns the successors of a state under an event. `kind` is the index of the event among the distinct events. */
  Successors step(State from, int action, int kind) {
    long key = keyOf(from, action, kind);
    Successors known = cache.get(key);
    try {
      return known != null ? known : evaluate(action, from, batch.events.valueOf(kind), key);
    } catch (EventGuard.Refusal refusal) {
      refusal.kind = kind;
      throw refusal;
    }
  }

  /**
   * Like `step` with TAKE, but ends after `firstSuccessors` states if there may be more. The result is then truncated,
   * and is not cached.
   */
  Successors firstSteps(State from, int kind) {
    limit = new StateLimit(Thresholds.firstSuccessors);
    try {
      return step(from, TAKE, kind);
    } finally {
      limit = null;
    }
  }

  Successors allSilent(State from) {
    return relevantSilent(from, null, true);
  }

  /**
   * Returns the silent steps that may be relevant to some kinds of events, or all for null. A caller that may forget
   * one of the states must not have them cached.
   */
  Successors relevantSilent(State from, List<Integer> kinds, boolean isCached) {
    long key = isCached ? keyOf(from, SILENT, kinds == null ? 0 : batch.relevanceOf(kinds)) : UNCACHED;
    if (kinds == null) return evaluate(SILENT, from, null, key);
    Value[] numbers = new Value[kinds.size()];
    for (int i = 0; i < numbers.length; i++) numbers[i] = IntValue.gen(kinds.get(i) + 1);
    return evaluate(RELEVANT_SILENT, from, new TupleValue(numbers), key);
  }

  private static long keyOf(State from, int action, int kind) {
    return ((long) from.id << 32) | ((long) kind << 2) | action;
  }

  /** Returns the steps of one of the actions in Next, with any arguments. */
  Successors actionSteps(State from, int action) {
    return evaluate(ACTION, from, IntValue.gen(action + 1), UNCACHED);
  }

  /** In a pure spec, the successors depend only on the state and the event, so each pair is evaluated once. */
  private Successors evaluate(int action, State from, Value given, long key) {
    Successors result = cache.get(key);
    if (result != null) return result;
    result = withAllChoices(action, from, given, null);
    if (limit != null && limit.hasOmittedStates) result.isTruncated = true;
    else if (key != UNCACHED && batch.isPure) cache.put(key, result);
    return result;
  }

  /** Repeats an evaluation for each combination of its open choices. `start` has the values of a given state. */
  private Successors withAllChoices(int action, State from, Value given, Value[] start) {
    Choice earlier = from != null ? from.choices : null;
    if (start != null && keepsChoices) earlier = Choice.findIn(start, variableCount);
    if (!batch.mayChoose) return evaluateOnce(action, from, given, start, earlier);
    List<Successors> results = new ArrayList<>();
    List<Choice> combinations = new ArrayList<>();
    batch.choices.begin(earlier, this);
    try {
      do {
        results.add(
          start != null
            ? evaluateOnce(action, from, given, start, earlier)
            : new ResultSearch(this, action, from, given, earlier).successors()
        );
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
    if (results.size() > MOST_COMBINATIONS) {
      merged.failure = batch.choices.overflow();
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
        else if (combination == 0 || observer != null) merged.add(state, result, i);
      }
    }
    return merged;
  }

  private State withChoices(State original, Choice choices) {
    if (!keepsChoices) return original;
    State state = new State();
    state.source = original.source;
    state.values = original.values;
    state.fingerprints = original.fingerprints;
    state.choices = choices;
    return intern(state);
  }

  private State intern(State state) {
    state.fingerprint = fingerprint(state);
    State known = states.get(state.fingerprint);
    if (known != null) return known;
    state.evaluator = this;
    state.id = stateCount++;
    states.add(state);
    return state;
  }

  /** Frees a state to which no node and no cached step refers. */
  void forget(State state) {
    states.remove(state);
  }

  /** Frees the cached steps, and the states to which no search refers. Equal states remain the same object. */
  void forgetSteps() {
    cache = new LongMap<>();
    states.release();
  }

  Successors evaluateOnce(int action, State from, Value given, Value[] start, Choice choices) {
    Successors result = new Successors();
    if (start != null) {
      if (add(result, null, spec.stateOf(start, 0), start, choices)) result.labels = List.of(given);
      return result;
    }
    try {
      if (action == TAKE || action == TAKE_LABELLED) batch.setLabelled(action == TAKE_LABELLED);
      List<SpecState> found = from == null ? initialStates((IntValue) given) : successors(action, from.source, given);
      result.isTruncated = from != null && observer != null && observer.isTruncated();
      if (action >= SILENT) result.labels = new ArrayList<>();
      BranchObserver coverage = observer instanceof BranchObserver ? (BranchObserver) observer : batch.coverage;
      if (coverage != null && from != null) result.branches = new ArrayList<>();
      for (int i = 0; i < found.size(); i++) {
        SpecState state = found.get(i);
        if (from == null && state.label() != null) batch.initialStarts.add(((IntValue) given).val);
        if (!add(result, from, state, null, choices)) continue;
        if (result.labels != null) result.labels.add(state.label());
        if (result.branches != null) result.branches.add(coverage.branchesTo(i));
      }
    } catch (Failure failure) {
      result.failure = failure;
    }
    return result;
  }

  private List<SpecState> initialStates(IntValue trace) {
    LoggedState logged = loggedState(INITIAL, null, trace);
    return spec.initialStates(trace, logged, logged == null || ((BoolValue) firstEventOf(trace)[4]).val);
  }

  /** `encodeInitialValues` in initialValues.ts describes the components. */
  private Value[] firstEventOf(IntValue trace) {
    return trace.val > batch.firstEvents.length ? new Value[0] : Patterns.itemsOf(batch.firstEvents[trace.val - 1]);
  }

  /** Returns the logged state by which an evaluation may be narrowed, or null. */
  LoggedState loggedState(int action, State from, Value given) {
    if (!batch.narrows) return null;
    if (from != null) return takesEvent(action) ? batch.events.loggedState(given, from.source) : null;
    Value[] first = firstEventOf((IntValue) given);
    if (first.length <= 3) return null;
    Value[] values = Patterns.itemsOf(first[2]),
      patterns = new Value[variableCount];
    for (int i = 0; i < values.length; i++) if (values[i].size() > 0) patterns[i] = Patterns.itemsOf(values[i])[0];
    LoggedState logged = new LoggedState(spec, patterns, null, first[3]);
    return logged.isEmpty() ? null : logged;
  }

  private static boolean takesEvent(int action) {
    return action == TAKE || action == TAKE_LABELLED || action == STUTTER;
  }

  private List<SpecState> successors(int action, SpecState from, Value given) {
    Observer active = batch.coverage == null ? observer : batch.coverage;
    return takesEvent(action)
      ? batch.events.successors(ACTIONS[action], from, given, active, observer != null, limit)
      : spec.successors(ACTIONS[action], from, given, active, null);
  }

  /**
   * Adds a successor to the result unless it violates a property. `start` has the values of a given state, and
   * possibly those of the monitors.
   */
  private boolean add(Successors result, State from, SpecState source, Value[] start, Choice choices) {
    Rejected rejected = null;
    try {
      State to = new State();
      to.source = source;
      to.choices = choices;
      to.values = source.values();
      to.fingerprints = source.fingerprints();
      if (batch.monitors > 0 && !properties.isEmpty()) {
        to.values = Arrays.copyOf(to.values, variableCount + batch.monitors);
        to.fingerprints = Arrays.copyOf(to.fingerprints, to.values.length);
      }
      // A state that has been seen before satisfies the invariants, but perhaps only with other choices.
      boolean isKnown =
        !properties.isEmpty() &&
        batch.isPure &&
        !batch.choices.haveMattered &&
        to.values.length == variableCount &&
        states.get(fingerprint(to)) != null;
      int monitor = variableCount;
      // A property must neither hold nor fail because of our choice.
      batch.choices.results.isSuspended = true;
      for (int i = 0; i < properties.size(); i++) {
        Property property = properties.get(i);
        if (property.kind == Property.STATE && isKnown) continue;
        if (
          property.kind == Property.MONITOR
            ? advance(property, monitor++, from, to, start)
            : mayHold(property, from, to, start)
        ) {
          continue;
        }
        if (result.violated == null) result.violated = new LinkedHashSet<>();
        result.violated.add(property.number);
        if (observer == null) return false;
        if (result.rejected == null) result.rejected = new ArrayList<>();
        if (rejected == null) result.rejected.add((rejected = new Rejected(source)));
        rejected.violated.add(property.number);
      }
      return rejected == null && result.states.add(intern(to));
    } catch (RuntimeException | StackOverflowError error) {
      Failure failure = Failure.of(error);
      // The search does not evaluate the properties after one that is violated.
      if (rejected == null) result.failure = failure;
    } finally {
      batch.choices.results.isSuspended = false;
    }
    return false;
  }

  /** Returns the 64-bit fingerprint. Like TLC, the search treats states with the same fingerprint as equal. */
  long fingerprint(State state) {
    long hash = state.source.level();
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
    } catch (Failure failure) {
      if (mode == Mode.ABSTRACT) return true;
      throw failure;
    }
  }

  private boolean holds(Property property, State from, State to, Value[] start) {
    if (property.kind == Property.INITIAL && (from != null || start != null)) return true;
    // If its variables have not changed, an invariant still holds, and so does `[A]_v`.
    boolean isUnchanged = from != null && batch.isPure;
    for (int variable : property.variables) {
      isUnchanged = isUnchanged && from.fingerprints[variable] == to.fingerprints[variable];
    }
    if (isUnchanged) return true;
    if (property.kind == Property.STEP && from == null) return true;
    SpecState before = property.kind == Property.STEP ? from.source : null;
    // The exhaustive search, which does not narrow, is the reference for the table of known results.
    return batch.narrows
      ? batch.model.holds(property, before, to.source)
      : batch.model.evaluate(property, before, to.source);
  }

  /** Computes the next value of a monitor (monitors.ts). The empty set means that the property is violated. */
  private boolean advance(Property property, int index, State from, State to, Value[] start) {
    Value value;
    if (from != null) value = spec.value(property.definition, from.source, to.source, from.values[index]);
    else if (start != null && start.length > index) value = start[index];
    else value = spec.value(property.definition + (start == null ? "Start" : "Resume"), to.source, null, null);
    SetEnumValue obligations = (SetEnumValue) value.toSetEnum();
    to.values[index] = obligations;
    boolean isSame = from != null && from.values[index] == obligations;
    to.fingerprints[index] = isSame ? from.fingerprints[index] : obligations.fingerPrint(FP64.New());
    return obligations.size() > 0;
  }
}
