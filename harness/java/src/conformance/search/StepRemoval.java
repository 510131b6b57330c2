package conformance.search;

import conformance.protocol.Request;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Shortens the behaviour of a trace by delta debugging. After a removal, the later actions are taken again with their
 * arguments, and those that have become disabled are removed too. The logged states therefore do not stand in the way.
 */
final class StepRemoval {

  /** This many steps from the cache count as one evaluation. */
  private static final int LOOKUPS_PER_EVALUATION = 20;

  /** Fewer steps of one kind are only removed in chunks. */
  private static final int FEWEST_OF_KIND = 3;

  private final Evaluator evaluator;
  private final PathGoal goal;
  private final long budget;
  private long lookups;

  /** `budget` limits the size of the evaluator. */
  StepRemoval(Evaluator evaluator, PathGoal goal, long budget) {
    this.evaluator = evaluator;
    this.goal = goal;
    this.budget = budget;
  }

  /**
   * Returns the last step of a path to the goal, or null if the trace has none within the budget. The steps of the
   * trace have the kinds `logged`, and with only their actions and arguments the kinds `bare`.
   */
  PathStep shorten(List<PathStep> starts, int[] logged, int[] bare) {
    PathStep end = follow(starts, logged, bare);
    if (end == null) return null;
    List<PathStep> path = end.path();
    for (int length = Integer.MAX_VALUE; path.size() < length; ) {
      length = path.size();
      path = removeKinds(untilGoal(path));
      for (int size = Integer.highestOneBit(path.size()); size >= 1; size /= 2) path = removeChunks(path, size);
    }
    return path.getLast();
  }

  private PathStep follow(List<PathStep> starts, int[] logged, int[] bare) {
    int maxSilent = evaluator.batch.hasSilent ? evaluator.batch.maxRelevantSilent : 0;
    List<PathStep> level = starts;
    for (int index = 0; index < logged.length; index++) {
      List<PathStep> next = advance(level, logged[index], bare[index], index);
      for (int silent = 0; next.isEmpty() && silent < maxSilent; silent++) {
        level = advance(level, Steps.SILENT, Steps.SILENT, -1);
        next = advance(level, logged[index], bare[index], index);
      }
      level = next;
    }
    for (PathStep step : level) if (goal.isMetBy(step.state)) return step;
    return null;
  }

  /** Returns a step to each successor of a level. A step that changes nothing is left out of its path. */
  private List<PathStep> advance(List<PathStep> level, int logged, int bare, int origin) {
    List<PathStep> next = new ArrayList<>();
    Set<State> reached = new HashSet<>();
    for (PathStep from : level) {
      if (isSpent()) break;
      Successors successors = from.successors(logged);
      for (int i = 0; i < successors.states.size(); i++) {
        State state = successors.states.get(i);
        if (!reached.add(state)) continue;
        next.add(state == from.state ? from : new PathStep(from, state, bare, origin, successors.labels.get(i)));
      }
    }
    return next;
  }

  private List<PathStep> untilGoal(List<PathStep> path) {
    int end = 0;
    while (end < path.size() - 1 && !goal.isMetBy(path.get(end).state)) end++;
    return path.subList(0, end + 1);
  }

  /** Removes all steps of one kind at a time, because irrelevant steps are often spread over a long path. */
  private List<PathStep> removeKinds(List<PathStep> original) {
    Map<Integer, Integer> counts = new LinkedHashMap<>();
    for (PathStep step : original.subList(1, original.size())) counts.merge(step.kind, 1, Integer::sum);
    List<PathStep> path = original;
    for (int kind : counts.keySet()) {
      if (counts.get(kind) < FEWEST_OF_KIND || isSpent()) continue;
      PathStep last = path.getFirst();
      for (PathStep step : path.subList(1, path.size())) if (step.kind != kind) last = repeat(step, last);
      if (goal.isMetBy(last.state)) path = last.path();
    }
    return path;
  }

  /** Begins at the end, where a removal has the fewest steps to repeat. */
  private List<PathStep> removeChunks(List<PathStep> original, int size) {
    List<PathStep> path = original;
    for (int end = path.size(); end > 1 && !isSpent(); end -= size) {
      PathStep last = path.get(Math.max(1, end - size) - 1);
      for (PathStep step : path.subList(end, path.size())) last = repeat(step, last);
      if (goal.isMetBy(last.state)) path = last.path();
    }
    return path;
  }

  /** Of several successors, takes the one in which most variables are as before. Returns `last` if there is none. */
  private PathStep repeat(PathStep step, PathStep last) {
    lookups++;
    PathStep closest = last;
    int mostEqual = -1;
    for (PathStep candidate : step.repeatAfter(last)) {
      int equal = 0;
      for (int i = 0; i < step.state.fingerprints.length; i++) {
        if (candidate.state.fingerprints[i] == step.state.fingerprints[i]) equal++;
      }
      if (equal > mostEqual) closest = candidate;
      mostEqual = Math.max(mostEqual, equal);
    }
    return closest.state == last.state ? last : closest;
  }

  private boolean isSpent() {
    Request.checkCancelled();
    return evaluator.size() + lookups / LOOKUPS_PER_EVALUATION > budget;
  }
}
