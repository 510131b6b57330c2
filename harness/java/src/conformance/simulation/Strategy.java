package conformance.simulation;

import static conformance.simulation.StateSpace.fraction;
import static conformance.simulation.StateSpace.mix;

import conformance.simulation.StateSpace.State;
import conformance.simulation.StateSpace.Transition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The preferences of one walk. No single distribution suits all specs, so walks take turns among simple ones (swarm
 * testing). A weight belongs to a disjunct of Next, or to a feature of a step: a branch, or a leaf of an argument.
 */
final class Strategy {

  private enum Weights {
    EQUAL,
    /** Independent weights with a heavy tail, so that a few items dominate, however many there are. */
    SKEWED,
    /** Equal weights, except that a random subset is switched off as long as there is an alternative. */
    SUBSET,
    /** Favours the items of the previous step. This fills a container, and then drains it. */
    REPEATING,
    /** Favours the items that the walk has used least: rarely enabled actions, and new keys. */
    LEAST_USED,
    /** A disjunct weighs as much as its heaviest step times their number, so one process can outrun the others. */
    BY_STEPS,
    /**
     * The disjuncts of a protocol that are enabled from the start tend to be timeouts and faults, and the others tend
     * to be reactions. Favours the reactions, or the faults would undo all progress and use up the model's bounds.
     */
    REACTIONS,
  }

  /** What a walk only takes if it has no alternative. */
  private enum Avoided {
    LONG_STUTTERING,
    KNOWN_TRANSITIONS,
    KNOWN_STATES,
  }

  /**
   * The weights of the disjuncts in consecutive walks. The length is prime, so that a shard gets the same mix.
   * REACTIONS has the largest share, because the bugs of protocols tend to need the most walks. It has the positions
   * that are squares modulo the length, which spreads them evenly for any number of shards.
   */
  private static final Weights[] SCHEDULE = {
    Weights.SKEWED,
    Weights.REACTIONS,
    Weights.REACTIONS,
    Weights.REPEATING,
    Weights.REACTIONS,
    Weights.SKEWED,
    Weights.LEAST_USED,
    Weights.BY_STEPS,
    Weights.REACTIONS,
    Weights.REACTIONS,
    Weights.SUBSET,
    Weights.SKEWED,
    Weights.REPEATING,
    Weights.REACTIONS,
    Weights.EQUAL,
    Weights.REACTIONS,
    Weights.REACTIONS,
  };
  /** A walk draws one of these, unless it is plain or has reactions to favour. */
  private static final Weights[] FEATURE_WEIGHTS = {
    Weights.EQUAL,
    Weights.SKEWED,
    Weights.SKEWED,
    Weights.SUBSET,
    Weights.REPEATING,
    Weights.LEAST_USED,
  };
  /** For REACTIONS: weights range from 1 to e raised to these powers. */
  private static final double REACTION_SPREAD = 6,
    DISJUNCT_SPREAD = 4.5,
    STEP_SPREAD = 5;

  /** A plain walk chooses uniformly, avoids nothing and never backtracks, so that every behaviour remains possible. */
  final boolean isPlain;
  final long seed;
  private final Weights disjunctWeights;
  private final Weights featureWeights;
  private final Avoided avoided;
  /** The logarithm of the factor by which a favourite typically wins. */
  private final double strength;
  /** The number of steps after which the walk forgets its random weights and its previous step. */
  private final int phaseLength;
  private final boolean[] isEnabledInitially;
  private final Map<Long, Integer> uses = new HashMap<>();
  /** The hashes of the states and transitions so far. */
  private final Set<Long> known = new HashSet<>();
  private int stutteringLeft;

  Strategy(StateSpace space, int simulationSeed, int number, int length) {
    seed = mix(simulationSeed, number);
    int slots = SCHEDULE.length;
    // The last term moves a shard through the schedule even if the number of shards is a multiple of its length.
    disjunctWeights = SCHEDULE[Math.floorMod((long) simulationSeed + number + (number - 1) / (slots * slots), slots)];
    isPlain = disjunctWeights == Weights.EQUAL;
    isEnabledInitially = space.enabledInitially();
    boolean hasReactions = IntStream.range(0, isEnabledInitially.length).anyMatch(i -> !isEnabledInitially[i]);
    boolean isReactive = hasReactions && disjunctWeights == Weights.REACTIONS;
    featureWeights = isPlain || isReactive ? disjunctWeights : pick(FEATURE_WEIGHTS, -2);
    if (disjunctWeights == Weights.REPEATING || featureWeights == Weights.REPEATING) avoided = Avoided.LONG_STUTTERING;
    else avoided = isReactive ? Avoided.KNOWN_TRANSITIONS : pick(Avoided.values(), -3);
    strength = 3 + 5 * draw(-4);
    phaseLength = draw(-5) < 0.5 ? Integer.MAX_VALUE : (int) StrictMath.pow(2, 3 + 4 * draw(-6));
    // A walk that the constraints cut short must remain short, or the report would overstate its depth.
    stutteringLeft = Math.min(length, 100) / 3;
  }

  private double draw(long key) {
    return fraction(mix(seed, key));
  }

  private <T> T pick(T[] items, long key) {
    return items[(int) (items.length * draw(key))];
  }

  /** Equal values are one feature in all actions. A walk ignores some positions, so that values vary for a hot key. */
  private List<Long> features(Transition step) {
    List<Long> features = new ArrayList<>();
    if (featureWeights == Weights.EQUAL || featureWeights == Weights.REACTIONS) return features;
    for (int branch : step.branches) features.add(mix(-1, branch));
    for (int i = 0; i < step.weightedArguments(); i++) {
      Values.forEachLeaf(step.args[i], i, (path, leaf) -> {
        if (draw(mix(-2, path)) < 2.0 / 3) features.add(Values.hash(leaf));
      });
    }
    return features;
  }

  /** The preferences in one state of the walk. Weights are given as logarithms. */
  final class Preferences {

    final State state;
    private final int position;
    private final long phaseSeed;
    private final List<Long> previousItems;

    Preferences(State state, int position) {
      this(state, position, List.of());
    }

    private Preferences(State state, int position, List<Long> previousItems) {
      this.state = state;
      this.position = position;
      this.previousItems = previousItems;
      phaseSeed = mix(seed, position / phaseLength);
      known.add(state.fingerprint);
    }

    /** Records a step, and returns the preferences in its target state. */
    Preferences after(Transition step) {
      List<Long> items = features(step);
      for (long item : items) uses.merge(item, 1, Integer::sum);
      uses.merge((long) step.disjunct, 1, Integer::sum);
      // Repeating a read-only action would not get anywhere.
      if (!isStuttering(step)) items.add((long) step.disjunct);
      boolean isNewPhase = (position + 1) % phaseLength == 0;
      return new Preferences(step.target(), position + 1, isNewPhase ? List.of() : items);
    }

    /** Returns whether the walk takes the step now. If not, the step is a last resort. */
    boolean accept(Transition step) {
      if (isPlain) return true;
      long target = step.target().fingerprint;
      if (avoided == Avoided.KNOWN_STATES && !isStuttering(step) && known.contains(target)) return false;
      if (known.add(mix(mix(state.fingerprint, step.stepHash()), target))) return true;
      return avoided == Avoided.LONG_STUTTERING && (!isStuttering(step) || stutteringLeft-- > 0);
    }

    private boolean isStuttering(Transition step) {
      return step.target().fingerprint == state.fingerprint;
    }

    double ofDisjunct(int disjunct) {
      if (disjunctWeights == Weights.REACTIONS) {
        return (isEnabledInitially[disjunct] ? 0 : REACTION_SPREAD * draw(-1)) + DISJUNCT_SPREAD * draw(disjunct);
      }
      if (disjunctWeights != Weights.BY_STEPS) return ofItem(disjunctWeights, disjunct);
      List<Transition> steps = state.transitions(disjunct);
      return steps.stream().mapToDouble(this::ofStep).max().orElse(0) + StrictMath.log(steps.size());
    }

    double ofStep(Transition step) {
      if (featureWeights == Weights.REACTIONS) return STEP_SPREAD * fraction(mix(~seed, step.stepHash()));
      double sum = 0;
      for (long feature : features(step)) sum += ofItem(featureWeights, feature);
      return sum;
    }

    private double ofItem(Weights weights, long item) {
      double random = fraction(mix(phaseSeed, item));
      switch (weights) {
        case SKEWED:
          return -strength * StrictMath.log(1 - random);
        case SUBSET:
          return random < fraction(phaseSeed) ? -2 * strength : 0;
        case REPEATING:
          return previousItems.contains(item) ? 1.5 * strength : 0;
        case LEAST_USED:
          return -strength * uses.getOrDefault(item, 0);
        default:
          return 0;
      }
    }
  }
}
