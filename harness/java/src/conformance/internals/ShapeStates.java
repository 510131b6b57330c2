package conformance.internals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Keeps lists of states, each with a shape for every variable, to a given width. Whatever fits one of the given states
 * fits one of the returned ones.
 */
public final class ShapeStates {

  /** The rounds of silent steps that are taken one by one, and then those in which a joined state may grow freely. */
  private static final int MOST_UNROLLED = 6,
    MOST_GROWING = 8;
  private static final int INEXACT_KEYS = 16;

  private final int width;

  public ShapeStates(int width) {
    this.width = width;
  }

  /** Joins the states that differ only in their largest variables, until few enough are left. */
  public List<Shape[]> reduce(List<Shape[]> all) {
    if (all.isEmpty()) return all;
    boolean[] isIgnored = new boolean[all.getFirst().length];
    List<List<Shape[]>> groups = groupsOf(all, isIgnored);
    List<Shape[]> states = new ArrayList<>();
    for (List<Shape[]> equal : groups) states.add(equal.getFirst());
    groups = groupsOf(states, isIgnored);
    long[] weights = states.size() > width ? weightsOf(states) : null;
    while (groups.size() > width) {
      int largest = -1;
      for (int i = 0; i < weights.length; i++) {
        if (!isIgnored[i] && (largest < 0 || weights[i] > weights[largest])) largest = i;
      }
      isIgnored[largest] = true;
      groups = groupsOf(states, isIgnored);
    }
    List<Shape[]> joined = new ArrayList<>();
    for (List<Shape[]> group : groups) joined.add(join(group));
    return joined;
  }

  /** Returns the states after any number of steps up to `mostSteps`. It may allow more. */
  public List<Shape[]> closure(List<Shape[]> states, UnaryOperator<List<Shape[]>> step, long mostSteps) {
    List<Shape[]> all = new ArrayList<>(states),
      latest = states;
    Set<Long> seen = new HashSet<>();
    for (Shape[] state : states) seen.add(hashOf(state, null));
    for (int round = 0; round < Math.min(mostSteps, MOST_UNROLLED) && !latest.isEmpty(); round++) {
      if (latest.size() > 4 * width) {
        if (mostSteps > MOST_UNROLLED) break;
        latest = reduce(latest);
      }
      List<Shape[]> next = new ArrayList<>();
      for (Shape[] state : step.apply(latest)) if (seen.add(hashOf(state, null))) next.add(state);
      all.addAll((latest = next));
    }
    return latest.isEmpty() || mostSteps <= MOST_UNROLLED ? all : List.<Shape[]>of(fixpoint(join(all), step));
  }

  /** Returns a state that includes the given one and its own successors. */
  private Shape[] fixpoint(Shape[] state, UnaryOperator<List<Shape[]>> step) {
    for (int round = 0; ; round++) {
      List<Shape[]> all = new ArrayList<>(step.apply(List.<Shape[]>of(state)));
      all.addFirst(state);
      Shape[] grown = join(all);
      if (hashOf(grown, null) == hashOf(state, null)) return state;
      for (int i = 0; round > 0 && i < grown.length; i++) {
        grown[i] = ShapeLattice.widen(state[i], grown[i], round >= MOST_GROWING);
      }
      state = grown;
    }
  }

  private Shape[] join(List<Shape[]> states) {
    Shape[] joined = new Shape[states.getFirst().length];
    Arrays.setAll(joined, i -> {
      Shape all = null;
      Set<Long> seen = new HashSet<>();
      for (Shape[] state : states) if (seen.add(state[i].hash)) all = ShapeLattice.join(all, state[i]);
      return ShapeLattice.summarize(all, INEXACT_KEYS + width);
    });
    return joined;
  }

  /** For each variable, the total size of its distinct shapes. */
  private static long[] weightsOf(List<Shape[]> states) {
    long[] weights = new long[states.getFirst().length];
    for (int i = 0; i < weights.length; i++) {
      Set<Long> seen = new HashSet<>();
      for (Shape[] state : states) if (seen.add(state[i].hash)) weights[i] += state[i].weight;
    }
    return weights;
  }

  private static List<List<Shape[]>> groupsOf(List<Shape[]> states, boolean[] isIgnored) {
    Map<Long, List<Shape[]>> groups = new LinkedHashMap<>();
    for (Shape[] state : states)
      groups.computeIfAbsent(hashOf(state, isIgnored), unused -> new ArrayList<>()).add(state);
    return new ArrayList<>(groups.values());
  }

  private static long hashOf(Shape[] state, boolean[] isIgnored) {
    long hash = 0;
    Shape.work++;
    for (int i = 0; i < state.length; i++) if (isIgnored == null || !isIgnored[i]) hash = Shape.mix(
      hash,
      state[i].hash
    );
    return hash;
  }
}
