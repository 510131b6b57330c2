package conformance;

import conformance.internals.BranchObserver;
import conformance.internals.Failure;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The states and transitions of a model (modelModule.ts), evaluated on demand for one disjunct of Next at a time.
 * Threads share this object, but not its states.
 */
final class StateSpace {
  private static final int MAX_CACHED_INVARIANTS = 200_000;

  final Model model;
  /** For each disjunct of Next, the number of its action. */
  final int[] actions;
  private final Spec spec;
  private final Map<Long, Boolean> invariantCache = new ConcurrentHashMap<>();
  private final ThreadLocal<BranchObserver> observers;
  private List<State> initial;

  StateSpace(Model model) {
    this.model = model;
    spec = model.spec;
    actions = model.actions;
    observers = ThreadLocal.withInitial(() -> new BranchObserver(spec, model.plan));
  }

  /** Returns the initial states that satisfy the constraints. They are shared, so a behaviour must start in a copy. */
  synchronized List<State> initialStates() {
    if (initial != null) return initial;
    List<State> states = new ArrayList<>();
    for (SpecState found : spec.initialStates(IntValue.gen(1))) {
      State state = new State(found);
      if (spec.holds("Conf_Bound", found, null)) states.add(state);
    }
    if (states.isEmpty()) throw Failure.of(new IllegalStateException("no initial state satisfies the constraints"));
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
    int steps = in.number();
    Value[] values = new Value[spec.variableCount()];
    for (int i = 0; i < values.length; i++) values[i] = in.value();
    return new State(spec.stateOf(values, steps));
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
    final Value[] values;
    final long fingerprint;
    /** The first evaluation error in this state. If there is one, transitions may be missing. */
    Failure failure;
    private final SpecState source;
    private final List<List<Transition>> transitions = new ArrayList<>(Collections.nCopies(actions.length, null));

    private State(SpecState source) {
      this.source = source;
      values = source.values();
      long hash = 0;
      for (long part : source.fingerprints()) hash = mix(hash, part);
      fingerprint = hash;
    }

    State copy() {
      return new State(source);
    }

    /** Returns the transitions of one disjunct, including those that violate the constraints. */
    List<Transition> transitions(int disjunct) {
      if (transitions.get(disjunct) != null) return transitions.get(disjunct);
      Request.checkCancelled();
      List<Transition> result = new ArrayList<>();
      BranchObserver observer = observers.get();
      try {
        for (SpecState found : spec.successors("Conf_Disjunct" + disjunct, source, null, observer))
          result.add(new Transition(this, disjunct, found, observer.branchesTo(result.size())));
      } catch (Failure error) {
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
      if (!model.isPure || invariantCache.size() > MAX_CACHED_INVARIANTS) invariantCache.clear();
      for (Property invariant : model.properties) {
        long key = invariant.number;
        for (int variable : invariant.variables) key = mix(key, source.fingerprints()[variable]);
        Boolean isTrue = invariantCache.get(key);
        if (isTrue == null) invariantCache.put(key, (isTrue = spec.holds(invariant.definition, source, null)));
        if (!isTrue) violated.add(invariant.number);
      }
      return violated;
    }
  }

  final class Transition {
    final int disjunct;
    final Value[] args;
    final List<Integer> branches;
    private final State from;
    private final SpecState to;
    private State target;
    private Boolean isInside;

    private Transition(State from, int disjunct, SpecState to, List<Integer> branches) {
      this.from = from;
      this.disjunct = disjunct;
      this.to = to;
      this.branches = branches;
      args = ((TupleValue) to.label()).elems;
    }

    State target() {
      return target == null ? (target = new State(to)) : target;
    }

    /** Returns whether the transition satisfies the state and action constraints. */
    boolean isInside() {
      if (isInside == null)
        isInside = spec.holds("Conf_Bound", to, null) && spec.holds("Conf_Inside", from.source, to);
      return isInside;
    }

    /** Returns a hash of the action and its arguments. */
    long stepHash() {
      long hash = actions[disjunct];
      for (Value argument : args) hash = mix(hash, Values.hash(argument));
      return hash;
    }
  }
}
