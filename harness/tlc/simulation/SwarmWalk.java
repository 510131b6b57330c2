package conformance;

import static conformance.StateSpace.fraction;
import static conformance.StateSpace.mix;

import conformance.StateSpace.State;
import conformance.StateSpace.Transition;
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

/**
 * Generates one random behaviour within the constraints. With uniform choices, all walks look alike, and faults undo
 * any progress before it matters. Each walk therefore has its own weights (swarm testing), so that some hardly ever
 * time out, and others hold back a message for a long time.
 */
final class SwarmWalk {
  /** Weights range from 1 to e raised to these powers. */
  private static final double DISJUNCT_SPREAD = 4.5, STEP_SPREAD = 5;
  /**
   * The disjuncts that are enabled from the start tend to be timeouts and faults, and the others tend to be reactions.
   * A walk favours the others by up to this much, or it would use up the model's bounds before anything has happened.
   */
  private static final double REACTION_SPREAD = 6;
  /** The number of steps that a walk may undo without getting longer. */
  private static final int MAX_UNDONE = 30;
  /** These walks neither backtrack nor avoid repetition, so that every behaviour remains possible. */
  private static final double PLAIN_FRACTION = 0.1;

  private final StateSpace space;
  private final long weightSeed;
  private final SplittableRandom random;
  private final int length;
  private final boolean isPlain;
  private final boolean[] isEnabledInitially;
  private final Behaviour behaviour;
  private final Set<Long> takenTransitions = new HashSet<>();
  private final Set<Long> deadEnds = new HashSet<>();

  SwarmWalk(StateSpace space, Input in) {
    this.space = space;
    int seed = in.number();
    int number = in.number();
    weightSeed = mix(seed, number);
    isPlain = fraction(mix(weightSeed, -2)) < PLAIN_FRACTION;
    // The parts of one behaviour have the same weights, but different choices.
    random = new SplittableRandom(mix(weightSeed, in.number()));
    length = in.number();
    State start = space.readState(in);
    List<State> initial = space.initialStates();
    isEnabledInitially = space.enabledInitially();
    behaviour = new Behaviour(start != null ? start : initial.get(random.nextInt(initial.size())).copy());
  }

  /** If every step from a state violates the constraints, the walk backtracks. Its longest attempt counts. */
  Behaviour run() {
    List<Transition> path = new ArrayList<>();
    Deque<Choices> stack = new ArrayDeque<>(List.of(new Choices(behaviour.start)));
    for (int undone = 0; path.size() < length;) {
      Transition next = stack.peek().next();
      if (next != null) {
        path.add(next);
        stack.push(new Choices(next.target()));
        continue;
      }
      State state = stack.pop().state;
      if (state.failure != null) return finish(path, "error");
      if (state.transitionsOfAction(-1).isEmpty()) return finish(path, "terminal");
      if (path.size() > behaviour.transitions.size()) {
        behaviour.transitions = new ArrayList<>(path);
        undone = 0;
      }
      if (isPlain || path.isEmpty() || ++undone > MAX_UNDONE) return finish(behaviour.transitions, "constraint");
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

  private double logWeight(int disjunct) {
    double bonus = isEnabledInitially[disjunct] ? 0 : REACTION_SPREAD * fraction(mix(weightSeed, -1));
    return bonus + DISJUNCT_SPREAD * fraction(mix(weightSeed, disjunct));
  }

  /** Returns the items in a weighted random order, by adding Gumbel noise to the logarithms of their weights. */
  private <T> Deque<T> shuffle(List<T> items, ToDoubleFunction<T> logWeight) {
    if (items.size() < 2) return new ArrayDeque<>(items);
    Map<T, Double> ranks = new HashMap<>();
    for (T item : items)
      ranks.put(item, StrictMath.log(-StrictMath.log(random.nextDouble())) - logWeight.applyAsDouble(item));
    List<T> sorted = new ArrayList<>(items);
    sorted.sort(Comparator.comparing(ranks::get));
    return new ArrayDeque<>(sorted);
  }

  /** The untried transitions of a state. A disjunct is only evaluated if those before it offer nothing. */
  private final class Choices {
    final State state;
    private final Deque<Integer> disjuncts;
    private final Map<Integer, Deque<Transition>> untried = new HashMap<>();
    /** The transitions that the walk has taken before. They come last. */
    private final Deque<Transition> repeated = new ArrayDeque<>();
    private boolean isBounded;

    Choices(State state) {
      this.state = state;
      List<Integer> all = new ArrayList<>();
      for (int disjunct = 0; disjunct < space.actions.length; disjunct++) all.add(disjunct);
      disjuncts = shuffle(all, SwarmWalk.this::logWeight);
    }

    Transition next() {
      for (Integer disjunct; (disjunct = disjuncts.poll()) != null;) {
        Deque<Transition> candidates = untried.computeIfAbsent(disjunct, this::shuffledTransitions);
        for (Transition candidate; (candidate = candidates.poll()) != null;) {
          if (!candidate.isInside() || deadEnds.contains(candidate.target().fingerprint)) {
            isBounded = true;
            continue;
          }
          long hash = mix(mix(state.fingerprint, candidate.stepHash()), candidate.target().fingerprint);
          if (isPlain || takenTransitions.add(hash)) {
            // If this leads to a dead end, the rest of the disjunct probably does too.
            disjuncts.add(disjunct);
            return candidate;
          }
          repeated.add(candidate);
        }
      }
      // Stuttering at the edge of the model would only pretend to go deeper.
      if (isBounded) repeated.removeIf(transition -> transition.target().fingerprint == state.fingerprint);
      return repeated.poll();
    }

    private Deque<Transition> shuffledTransitions(int disjunct) {
      return shuffle(state.transitions(disjunct), step -> STEP_SPREAD * fraction(mix(~weightSeed, step.stepHash())));
    }
  }
}
