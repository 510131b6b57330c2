package conformance.simulation;

import conformance.internals.Failure;
import conformance.internals.Sampler;
import conformance.internals.Sampler.Evaluation;
import conformance.internals.Sampling;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Model;
import conformance.protocol.Property;
import conformance.protocol.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The states and transitions of a model (modelModule.ts), evaluated on demand for one disjunct of Next at a time.
 * Threads share this object, but not its states.
 */
public final class StateSpace {

  /** How often to draw new samples, if they lead to no initial state or to no step. */
  static final int MAX_RESAMPLINGS = 30;

  final Model model;
  /** For each disjunct of Next, the number of its action. */
  final int[] actions;
  private final Spec spec;
  private final ThreadLocal<Sampler> samplers;
  /** The initial states, unless they depend on samples. */
  private List<State> initial;
  private boolean[] isEnabledInitially;

  public StateSpace(Model model) {
    this.model = model;
    spec = model.spec;
    actions = model.actions;
    samplers = ThreadLocal.withInitial(() -> new Sampler(spec, model.plan));
  }

  /**
   * Returns the initial states that satisfy the constraints. They are shared, so a behaviour must start in a copy. If
   * the initial predicate has sampled choices, they try the suggested values, and others that depend on the seed.
   */
  synchronized List<State> initialStates(long seed, List<Value> suggested) {
    if (initial != null) return initial;
    for (int attempt = 0; attempt <= MAX_RESAMPLINGS; attempt++) {
      Request.checkCancelled();
      long behaviourSeed = seed + attempt;
      Evaluation found = samplers
        .get()
        .initialStates(new Sampling(behaviourSeed, mix(seed, attempt), Sampling.LARGE, suggested, true));
      List<State> states = new ArrayList<>();
      Set<Long> known = new HashSet<>();
      for (int i = 0; i < found.states.size(); i++) {
        State state = new State(found.states.get(i), 0, found.samplesOf(i), false);
        if (!known.add(Values.hashAll(state.fingerprint, state.samples))) continue;
        if (!found.choices.isEmpty()) state.sampledChoices.put(-1, found.choices);
        if (spec.holds("Conf_Bound", state.source, null)) states.add(state);
      }
      if (!states.isEmpty()) return found.choices.isEmpty() ? (initial = states) : states;
      if (found.choices.isEmpty()) {
        throw Failure.of(new IllegalStateException("no initial state satisfies the constraints"));
      }
    }
    throw Failure.of(
      new IllegalStateException(
        "no sampled value of a large set led to an initial state that satisfies " +
          "the constraints; choose from a set in which more values do"
      )
    );
  }

  /** Returns whether each disjunct was found to be enabled in the first initial state. */
  synchronized boolean[] enabledInitially() {
    if (isEnabledInitially != null) return isEnabledInitially;
    State first = initialStates(0, List.of()).get(0).copy(0);
    boolean[] isEnabled = new boolean[actions.length];
    for (int i = 0; i < isEnabled.length; i++) isEnabled[i] = !first.transitions(i).isEmpty();
    return (isEnabledInitially = isEnabled);
  }

  /** Reads an optional state, the number of steps that precede it, and what `State` knows about their samples. */
  State readState(Input in, long seed) {
    if (!in.flag("hasStart")) return null;
    int steps = in.number("position");
    Value[] values = Values.readList(in.field("state")).toArray(new Value[0]);
    State state = new State(
      spec.stateOf(values, steps),
      seed,
      Values.readList(in.field("samples")),
      in.flag("followsSample")
    );
    state.position = steps;
    return state;
  }

  public static long mix(long hash, long value) {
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
    /** The sampled values by which the behaviour has reached this state in one step, or has started in it. */
    final List<Value> samples;
    /** Whether the behaviour has made any sampled choice so far. */
    final boolean isAfterSample;
    /** The sampled choices by disjunct, whose transitions may therefore be incomplete. Those of Init have the key -1. */
    final Map<Integer, Set<List<Object>>> sampledChoices = new TreeMap<>();
    private final SpecState source;
    private final List<List<Transition>> transitions = new ArrayList<>(Collections.nCopies(actions.length, null));
    /** The samples depend on these three, and not on the order in which disjuncts are evaluated. */
    private final long behaviourSeed;
    private int position, resamplings;
    private int threshold;
    private List<Value> suggested = List.of();
    private boolean addsRandomValues = true;

    private State(SpecState source, long behaviourSeed, List<Value> samples, boolean followsSample) {
      this.source = source;
      this.behaviourSeed = behaviourSeed;
      this.samples = samples;
      isAfterSample = followsSample || !samples.isEmpty();
      threshold = isAfterSample ? Sampling.LARGE_AFTER_SAMPLE : Sampling.LARGE;
      values = source.values();
      long hash = 0;
      for (long part : source.fingerprints()) hash = mix(hash, part);
      fingerprint = hash;
    }

    /** Returns an initial state for one behaviour. */
    State copy(long behaviourSeed) {
      State copy = new State(source, behaviourSeed, samples, false);
      copy.sampledChoices.putAll(sampledChoices);
      return copy;
    }

    /** Returns whether transitions may be missing among those of the disjuncts that have been evaluated. */
    boolean isSampled() {
      return sampledChoices.size() > (sampledChoices.containsKey(-1) ? 1 : 0);
    }

    /** Forgets the transitions that depend on samples. From now on, sampled choices try the suggested values. */
    void resample(List<Value> suggested, boolean addsRandomValues) {
      this.suggested = suggested;
      this.addsRandomValues = addsRandomValues;
      resamplings++;
      for (int disjunct : sampledChoices.keySet()) if (disjunct >= 0) transitions.set(disjunct, null);
      sampledChoices.keySet().removeIf(disjunct -> disjunct >= 0);
    }

    /** Lists the ranges up to TLC's limit on the size of a set, if they would otherwise be sampled. */
    void listLargeRanges() {
      threshold = 1_000_002;
      resample(suggested, true);
    }

    /** Returns the transitions of one disjunct, including those that violate the constraints. */
    List<Transition> transitions(int disjunct) {
      if (transitions.get(disjunct) != null) return transitions.get(disjunct);
      Request.checkCancelled();
      List<Transition> result = new ArrayList<>();
      Sampler sampler = samplers.get();
      long seed = mix(mix(mix(mix(behaviourSeed, position), fingerprint), disjunct), resamplings);
      try {
        Evaluation found = sampler.successors(
          "Conf_Disjunct" + disjunct,
          source,
          new Sampling(behaviourSeed, seed, threshold, suggested, addsRandomValues)
        );
        for (int i = 0; i < found.states.size(); i++) {
          result.add(new Transition(this, disjunct, found.states.get(i), sampler.branchesTo(i), found.samplesOf(i)));
        }
        if (!found.choices.isEmpty()) sampledChoices.put(disjunct, found.choices);
      } catch (Failure error) {
        if (failure == null) failure = error;
      }
      transitions.set(disjunct, Repetitions.merge(result));
      return transitions.get(disjunct);
    }

    /** Returns the transitions of an action, or of all actions for -1. */
    List<Transition> transitionsOfAction(int action) {
      List<Transition> result = new ArrayList<>();
      for (int disjunct = 0; disjunct < actions.length; disjunct++) {
        if (action < 0 || actions[disjunct] == action) {
          result.addAll(transitions(disjunct));
        }
      }
      return result;
    }

    List<Integer> violatedProperties() {
      List<Integer> violated = model.violated(Property.STATE, null, source);
      if (position == 0) violated.addAll(model.violated(Property.INITIAL, null, source));
      return violated;
    }
  }

  final class Transition {

    final int disjunct;
    final Value[] args;
    final List<Integer> branches;
    final List<Value> samples;
    private final State from;
    private final SpecState to;
    private State target;
    private Boolean isInside;

    private Transition(State from, int disjunct, SpecState to, List<Integer> branches, List<Value> samples) {
      this.from = from;
      this.disjunct = disjunct;
      this.to = to;
      this.branches = branches;
      this.samples = samples;
      args = ((TupleValue) to.label()).elems;
    }

    State target() {
      if (target == null) {
        target = new State(to, from.behaviourSeed, samples, from.isAfterSample);
        target.position = from.position + 1;
      }
      return target;
    }

    /** Returns whether the transition satisfies the state and action constraints. */
    boolean isInside() {
      if (isInside == null) isInside = spec.holds("Conf_Bound", to, null) && spec.holds("Conf_Inside", from.source, to);
      return isInside;
    }

    /** Returns the properties that the step or its target violates. */
    List<Integer> violatedProperties() {
      List<Integer> violated = target().violatedProperties();
      violated.addAll(model.violated(Property.STEP, from.source, to));
      return violated;
    }

    int weightedArguments() {
      return model.weightedArguments[disjunct];
    }

    /** Returns a hash of the action and its weighted arguments. */
    long stepHash() {
      long hash = actions[disjunct];
      for (int i = 0; i < weightedArguments(); i++) hash = mix(hash, Values.hash(args[i]));
      return hash;
    }
  }
}
