package conformance.simulation;

import static conformance.simulation.StateSpace.fraction;
import static conformance.simulation.StateSpace.mix;

import conformance.internals.PickLog;
import conformance.protocol.Input;
import conformance.simulation.StateSpace.State;
import conformance.simulation.StateSpace.Transition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.Value;

/**
 * Finds a behaviour that takes a list of steps. A saved path must be followed exactly. For shrinking, the list may be
 * impossible, and any similar behaviour will do. In both cases, the result is a behaviour of the spec.
 */
final class PathFollower {

  /** A requested step. Null stands for an argument that may have any value, or a variable that does not change. */
  private static final class Step {

    /** The number of the action. If it is -1, the step is identified by its target state alone. */
    final int action;
    final Value[] args;
    final Value[] changes;
    /** The values of its sampled choices, if they are known. */
    final List<Value> samples;
    /** These values, and the others that a sampled choice may need in order to take the step. */
    final List<Value> suggested;

    Step(Input in) {
      action = in.number();
      args = optionalValues(in);
      changes = optionalValues(in);
      samples = Values.readList(in);
      suggested = Values.readList(in);
      suggested.addAll(0, samples);
      // An argument or a variable may itself be a sampled function, record or tuple.
      for (Value[] values : List.of(args, changes)) {
        for (Value value : values) if (value != null && Conf_BigInt.integerOf(value) == null) suggested.add(value);
      }
    }

    /** Counts the picks of a transition that this step omits, because it may be from a branch without them. */
    int extraPicks(Transition transition) {
      int count = 0;
      for (int i = transition.weightedArguments(); i < Math.min(args.length, transition.args.length); i++) {
        if (args[i] == null && PickLog.isPicked(transition.args[i])) count++;
      }
      return count;
    }

    double distanceOfSamples(List<Value> actual) {
      int common = 0;
      for (int i = 0; i < Math.min(samples.size(), actual.size()); i++) {
        if (Values.hash(samples.get(i)) == Values.hash(actual.get(i))) {
          common++;
        }
      }
      return samples.size() - common;
    }
  }

  private final StateSpace space;
  /** Determines which differences count as small. */
  private final int seed;
  /** The greatest distance at which other arguments may replace those of a step. */
  private final double tolerance;
  private final boolean isExact, listsRanges;
  private final int maxLength;
  private final Behaviour behaviour;
  private final List<Step> steps = new ArrayList<>();

  PathFollower(StateSpace space, Input in) {
    this.space = space;
    listsRanges = in.flag("listsRanges");
    isExact = in.flag("isExact");
    seed = in.number("distanceSeed");
    tolerance = in.number("tolerance");
    maxLength = in.number("maxLength");
    State start = space.readState(in, seed);
    behaviour = new Behaviour(start != null ? start : nearestInitialState(new Step(in.field("initialStep"))));
    for (int count = in.number("steps"); count > 0; count--) steps.add(new Step(in));
  }

  private static Value[] optionalValues(Input in) {
    Value[] values = new Value[in.number()];
    for (int i = 0; i < values.length; i++) values[i] = in.flag() ? in.value() : null;
    return values;
  }

  private State nearestInitialState(Step start) {
    Comparator<State> byDistance = Comparator.<State>comparingDouble(state ->
      start.distanceOfSamples(state.samples)
    ).thenComparingDouble(state -> distance(start.changes, state.values));
    return space.initialStates(seed, start.suggested).stream().min(byDistance).get().copy(seed);
  }

  Behaviour run() {
    if (listsRanges) behaviour.last().listLargeRanges();
    for (int used = 0; used < steps.size() && behaviour.transitions.size() < maxLength; ) {
      Transition next = findTransition(steps.get(used));
      if (next == null && isExact) break;
      // An impossible step is skipped, unless the spec forces another step first.
      if (next != null || (next = forcedTransition()) == null) used++;
      if (next == null) continue;
      behaviour.transitions.add(next);
      behaviour.progress.add(used);
      if (listsRanges) behaviour.last().listLargeRanges();
    }
    return behaviour;
  }

  /** Tries ever more values for the sampled choices, if there are any. */
  private Transition findTransition(Step step) {
    State state = behaviour.last();
    if (!step.samples.isEmpty()) {
      state.resample(step.samples, false);
      Transition same = nearestTransition(step);
      if (same != null && step.distanceOfSamples(same.samples) == 0) return same;
    }
    state.resample(step.suggested, true);
    return nearestTransition(step);
  }

  private Transition nearestTransition(Step step) {
    Value[] target = behaviour.last().values.clone();
    for (int i = 0; i < target.length; i++) if (step.changes[i] != null) target[i] = step.changes[i];
    List<Transition> nearest = new ArrayList<>();
    double least = tolerance;
    for (Transition candidate : behaviour.last().transitionsOfAction(step.action)) {
      double distance =
        step.action < 0 ? distance(target, candidate.target().values) : distance(step.args, candidate.args);
      // The constraints do not apply to a saved path: TLC's counterexample may end outside them.
      if (distance > least || !(isExact || candidate.isInside())) continue;
      if (distance < least) nearest.clear();
      least = distance;
      nearest.add(candidate);
    }
    Comparator<Transition> bySamples = Comparator.comparingDouble(t -> step.distanceOfSamples(t.samples));
    return nearest
      .stream()
      .min(bySamples.thenComparingDouble(t -> distance(target, t.target().values)).thenComparingInt(step::extraPicks))
      .orElse(null);
  }

  /** Returns the only transition that changes the last state, or null if there is a choice. */
  private Transition forcedTransition() {
    State state = behaviour.last();
    Transition forced = null;
    for (int disjunct = 0; disjunct < space.actions.length; disjunct++) {
      for (Transition candidate : state.transitions(disjunct)) {
        if (!candidate.isInside() || candidate.target().fingerprint == state.fingerprint) continue;
        if (forced != null && forced.target().fingerprint != candidate.target().fingerprint) return null;
        forced = candidate;
      }
    }
    return forced;
  }

  private double distance(Value[] requested, Value[] actual) {
    double sum = 0;
    for (int i = 0; i < Math.min(requested.length, actual.length); i++) {
      if (requested[i] != null) {
        sum += Values.distance(requested[i], actual[i], i, path -> 0.1 + 2 * fraction(mix(seed, path)));
      }
    }
    return sum;
  }
}
