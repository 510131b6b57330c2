package conformance;

import conformance.Evaluator.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.util.FP64;
import tlc2.value.RandomEnumerableValues;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * The states and transitions of a model (simulationModule.ts), evaluated on demand for one disjunct of Next at a time.
 * Threads share this object, but not its states.
 */
final class StateSpace {
  private static final int MAX_CACHED_INVARIANTS = 200_000;

  final SearchModule module = new SearchModule();
  /** For each disjunct of Next, the number of its action. */
  final int[] actions;
  private final boolean isPure;
  private final UniqueString[] variables;
  private final UniqueString[] marks;
  private final UniqueString arguments = UniqueString.uniqueStringOf("Conf_args");
  private final List<Property> invariants = new ArrayList<>();
  private final Map<Long, Boolean> invariantCache = new ConcurrentHashMap<>();
  private List<State> initial;

  StateSpace(Input in) {
    // By default, TLC chooses its fingerprint function and its seed at random.
    FP64.Init(0);
    RandomEnumerableValues.setSeed(in.number());
    isPure = in.flag();
    actions = in.numbers();
    variables = in.names();
    marks = in.names();
    for (int i = 0, count = in.number(); i < count; i++) invariants.add(new Property(i, in));
  }

  /** Returns the initial states that satisfy the constraints. They are shared, so a behaviour must start in a copy. */
  synchronized List<State> initialStates() {
    if (initial != null) return initial;
    List<State> states = new ArrayList<>();
    StateVec found = module.successors(null, null, null);
    for (int i = 0; i < found.size(); i++) {
      State state = new State(found.elementAt(i), null);
      if (holds("Conf_Bound", state.tlc, TLCState.Empty)) states.add(state);
    }
    if (states.isEmpty()) throw new IllegalStateException("no initial state satisfies the constraints");
    return (initial = states);
  }

  /** Returns whether each disjunct is enabled in the first initial state. */
  synchronized boolean[] enabledInitially() {
    boolean[] isEnabled = new boolean[actions.length];
    for (int i = 0; i < isEnabled.length; i++) isEnabled[i] = !initialStates().get(0).transitions(i).isEmpty();
    return isEnabled;
  }

  /** Reads an optional state, and the number of steps that precede it. */
  State readState(Input in) {
    if (!in.flag()) return null;
    TLCState state = TLCState.Empty.createEmpty();
    for (int steps = in.number(); steps > 0 && !isPure; steps--) {
      TLCState next = TLCState.Empty.createEmpty();
      Evaluator.setPredecessor(next, state);
      state = next;
    }
    for (UniqueString variable : variables) state = state.bind(variable, in.value());
    return new State(state, null);
  }

  /** The disjuncts are instrumented copies, so only the spec's own Next tells where their errors are. */
  Map<String, Object> describe(SearchModule.Failure failure) {
    SearchModule.Query query = failure.query;
    try {
      if (query != null && query.from != null && query.to == null) module.successors("Conf_SpecNext", query.from, null);
    } catch (SearchModule.Failure located) {
      return module.describe(located, variables);
    }
    return module.describe(failure, variables);
  }

  private boolean holds(String definition, TLCState from, TLCState to) {
    return ((BoolValue) module.value(definition, from, to, null)).val;
  }

  static long mix(long hash, long value) {
    long bits = (hash + 0x632BE59BD9B4E019L) * 0x9E3779B97F4A7C15L + value;
    bits = (bits ^ (bits >>> 32)) * 0xD6E8FEB86659FD93L;
    bits = (bits ^ (bits >>> 32)) * 0xD6E8FEB86659FD93L;
    return bits ^ (bits >>> 32);
  }

  /** Maps a hash to a number between 0 and 1. */
  static double fraction(long hash) {
    return (hash >>> 11) * 0x1.0p-53;
  }

  final class State {
    final Value[] values = new Value[variables.length];
    final long fingerprint;
    /** The first evaluation error in this state. If there is one, transitions may be missing. */
    SearchModule.Failure failure;
    private final TLCState tlc;
    private final long[] fingerprints = new long[variables.length];
    private final List<List<Transition>> transitions = new ArrayList<>(Collections.nCopies(actions.length, null));

    /** Computing a fingerprint also normalizes the value, which TLC relies on in the next step. */
    private State(TLCState tlc, State similar) {
      this.tlc = tlc;
      long hash = 0;
      for (int i = 0; i < values.length; i++) {
        values[i] = Evaluator.valueOf(variables[i], tlc);
        boolean isSame = similar != null && similar.values[i] == values[i];
        hash = mix(hash, (fingerprints[i] = isSame ? similar.fingerprints[i] : values[i].fingerPrint(FP64.New())));
      }
      fingerprint = hash;
    }

    State copy() {
      return new State(tlc, this);
    }

    /** Returns the transitions of one disjunct, including those that violate the constraints. */
    List<Transition> transitions(int disjunct) {
      if (transitions.get(disjunct) != null) return transitions.get(disjunct);
      if (Thread.currentThread().isInterrupted()) throw new CancellationException();
      List<Transition> result = new ArrayList<>();
      try {
        StateVec found = module.successors("Conf_Disjunct" + disjunct, tlc, null);
        for (int i = 0; i < found.size(); i++) result.add(new Transition(this, disjunct, found.elementAt(i)));
      } catch (SearchModule.Failure error) {
        if (failure == null) failure = error;
      }
      transitions.set(disjunct, result);
      return result;
    }

    /** Returns the transitions of an action, or of all actions for -1. */
    List<Transition> transitionsOfAction(int action) {
      List<Transition> result = new ArrayList<>();
      for (int disjunct = 0; disjunct < actions.length; disjunct++)
        if (action < 0 || actions[disjunct] == action) result.addAll(transitions(disjunct));
      return result;
    }

    /** In a pure spec, an invariant depends only on the values of its variables, so the result is cached for them. */
    List<Integer> violatedInvariants() {
      List<Integer> violated = new ArrayList<>();
      if (!isPure || invariantCache.size() > MAX_CACHED_INVARIANTS) invariantCache.clear();
      for (Property invariant : invariants) {
        long key = invariant.number;
        for (int variable : invariant.variables) key = mix(key, fingerprints[variable]);
        Boolean isTrue = invariantCache.get(key);
        if (isTrue == null) invariantCache.put(key, (isTrue = holds(invariant.definition, tlc, TLCState.Empty)));
        if (!isTrue) violated.add(invariant.number);
      }
      return violated;
    }
  }

  final class Transition {
    final int disjunct;
    final Value[] args;
    private final State source;
    private final TLCState tlc;
    private State target;
    private Boolean isInside;

    private Transition(State source, int disjunct, TLCState tlc) {
      this.source = source;
      this.disjunct = disjunct;
      this.tlc = tlc;
      args = ((TupleValue) tlc.lookup(arguments)).elems;
      if (!isPure) Evaluator.setPredecessor(tlc, source.tlc);
    }

    State target() {
      return target == null ? (target = new State(tlc, source)) : target;
    }

    /** Returns whether the transition satisfies the state and action constraints. */
    boolean isInside() {
      if (isInside == null)
        isInside = holds("Conf_Bound", tlc, TLCState.Empty) && holds("Conf_Inside", source.tlc, tlc);
      return isInside;
    }

    List<Integer> branches() {
      return Evaluator.branchesIn(tlc, marks);
    }

    /** Returns a hash of the action and its arguments. */
    long stepHash() {
      long hash = actions[disjunct];
      for (Value argument : args) hash = mix(hash, Values.hash(argument));
      return hash;
    }
  }
}
