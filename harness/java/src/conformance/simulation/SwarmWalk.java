package conformance.simulation;

import static conformance.simulation.StateSpace.mix;

import conformance.protocol.Input;
import conformance.simulation.StateSpace.State;
import conformance.simulation.StateSpace.Transition;
import conformance.simulation.Strategy.Preferences;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;

/** Generates one random behaviour within the constraints, with the preferences of its `Strategy`. */
final class SwarmWalk {

  /** The number of steps that a walk may undo without getting longer. */
  private static final int MAX_UNDONE = 30;

  private final StateSpace space;
  private final Strategy strategy;
  private final SplittableRandom random;
  /** The number of steps in the earlier parts of the behaviour. */
  private final int offset;
  private final int length;
  private final Behaviour behaviour;
  private final Set<Long> deadEnds = new HashSet<>();

  SwarmWalk(StateSpace space, int seed, int number, Input in) {
    this.space = space;
    offset = in.number("offset");
    length = in.number("length");
    // The parts of one behaviour have the same strategy, but different choices.
    strategy = new Strategy(space, seed, number, length);
    random = new SplittableRandom(mix(strategy.seed, offset));
    State start = space.readState(in, strategy.seed);
    if (start == null) {
      List<State> initial = space.initialStates(strategy.seed, List.of());
      start = initial.get(random.nextInt(initial.size())).copy(strategy.seed);
    }
    behaviour = new Behaviour(start);
  }

  /** If every step from a state violates the constraints, the walk backtracks. Its longest attempt counts. */
  Behaviour run() {
    List<Transition> path = new ArrayList<>();
    Deque<Choices> stack = new ArrayDeque<>(List.of(new Choices(strategy.new Preferences(behaviour.start, offset))));
    for (int undone = 0; path.size() < length; ) {
      Transition next = stack.peek().next();
      if (next != null) {
        path.add(next);
        stack.push(new Choices(stack.peek().preferences.after(next)));
        continue;
      }
      State state = stack.pop().state;
      if (state.failure != null) return finish(path, "error");
      if (state.transitionsOfAction(-1).isEmpty()) return finish(path, state.isSampled() ? "sampling" : "terminal");
      if (path.size() > behaviour.transitions.size()) {
        behaviour.transitions = new ArrayList<>(path);
        undone = 0;
      }
      if (strategy.isPlain || path.isEmpty() || ++undone > MAX_UNDONE) {
        return finish(behaviour.transitions, "constraint");
      }
      deadEnds.add(state.fingerprint);
      path.remove(path.size() - 1);
    }
    return finish(path, "complete");
  }

  private Behaviour finish(List<Transition> path, String end) {
    behaviour.transitions = path;
    behaviour.end = end;
    return behaviour;
  }

  /** Returns the items in a weighted random order, by adding Gumbel noise to the logarithms of their weights. */
  private <T> Deque<T> shuffle(List<T> items, ToDoubleFunction<T> logWeight) {
    if (items.size() < 2) return new ArrayDeque<>(items);
    Map<T, Double> ranks = new HashMap<>();
    for (T item : items) {
      ranks.put(item, StrictMath.log(-StrictMath.log(random.nextDouble())) - logWeight.applyAsDouble(item));
    }
    List<T> sorted = new ArrayList<>(items);
    sorted.sort(Comparator.comparing(ranks::get));
    return new ArrayDeque<>(sorted);
  }

  /** The untried transitions of a state. A disjunct is only evaluated if those before it offer nothing. */
  private final class Choices {

    final State state;
    final Preferences preferences;
    private final Deque<Integer> disjuncts;
    private final Map<Integer, Deque<Transition>> untried = new HashMap<>();
    /** The transitions that the strategy avoids. They come last. */
    private final Deque<Transition> avoided = new ArrayDeque<>();
    private boolean isBounded;
    private int resamplings;

    Choices(Preferences preferences) {
      this.preferences = preferences;
      state = preferences.state;
      List<Integer> all = new ArrayList<>();
      for (int disjunct = 0; disjunct < space.actions.length; disjunct++) all.add(disjunct);
      disjuncts = shuffle(all, preferences::ofDisjunct);
    }

    Transition next() {
      Transition next = nextOfSample();
      while (next == null && state.isSampled() && resamplings++ < StateSpace.MAX_RESAMPLINGS) {
        for (int disjunct : state.sampledChoices.keySet()) {
          if (untried.remove(disjunct) != null) disjuncts.add(disjunct);
        }
        state.resample(List.of(), true);
        next = nextOfSample();
      }
      return next;
    }

    private Transition nextOfSample() {
      for (Integer disjunct; (disjunct = disjuncts.poll()) != null; ) {
        Deque<Transition> candidates = untried.computeIfAbsent(disjunct, this::shuffledTransitions);
        for (Transition candidate; (candidate = candidates.poll()) != null; ) {
          if (!candidate.isInside() || deadEnds.contains(candidate.target().fingerprint)) {
            isBounded = true;
            continue;
          }
          if (preferences.accept(candidate)) {
            // If this leads to a dead end, the rest of the disjunct probably does too.
            disjuncts.add(disjunct);
            return candidate;
          }
          avoided.add(candidate);
        }
      }
      // Stuttering at the edge of the model would only pretend to go deeper.
      if (isBounded) avoided.removeIf(transition -> transition.target().fingerprint == state.fingerprint);
      return avoided.poll();
    }

    private Deque<Transition> shuffledTransitions(int disjunct) {
      return shuffle(state.transitions(disjunct), preferences::ofStep);
    }
  }
}
