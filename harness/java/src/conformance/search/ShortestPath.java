package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.internals.Observer;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tlc2.value.impl.Value;

/**
 * Searches for a short behaviour that satisfies the properties and reaches a goal. It sends what is left of the trace
 * after removing steps, and then the result of a breadth-first search, if that is shorter. shorterPath.ts describes the
 * request, the parts and the answer.
 */
public final class ShortestPath {

  /** The limits of one evaluation. An action that reaches them is not tried again. */
  static final int MOST_SUCCESSORS = 10_000,
    MOST_FORMULAS = 1_000_000;

  private final Request request;
  private final Evaluator evaluator;
  private final PathGoal goal;
  private final BitSet visited = new BitSet(),
    largeActions = new BitSet();
  /** Whether every behaviour within the maximum length has been tried so far. */
  private boolean isComplete = true;
  private List<PathStep> starts;

  public ShortestPath(Batch batch, Request request) {
    this.request = request;
    evaluator = new Evaluator(batch, batch.model.properties, Mode.EXACT);
    evaluator.observer = new Observer(batch.model.spec, MOST_SUCCESSORS, MOST_FORMULAS);
    goal = new PathGoal(evaluator, request.in);
  }

  /** Returns whether the search has tried every behaviour that is shorter than the trace and than the paths. */
  public boolean answer() {
    Input in = request.in;
    int maxLength = in.number("maxLength"),
      budget = in.number("budget");
    int[] actions = in.numbers("actions");
    starts = readStarts(in.numbers("initialEvents"));
    int[] logged = in.numbers("logged"),
      bare = in.numbers("bare");
    // Following the trace once must not use up the budget.
    PathStep shortened = new StepRemoval(evaluator, goal, budget + 8L * logged.length).shorten(starts, logged, bare);
    if (shortened != null) {
      send(shortened);
      maxLength = Math.min(maxLength, shortened.path().size() - 2);
    }
    return maxLength < 0 || search(actions, maxLength, evaluator.size() + budget);
  }

  private List<PathStep> readStarts(int[] initialEvents) {
    Set<State> states = new LinkedHashSet<>(statesOf(evaluator.initial(1, new Value[0])));
    for (int kind : initialEvents) {
      Set<State> next = new LinkedHashSet<>();
      for (State state : states) next.addAll(statesOf(evaluator.step(state, Evaluator.TAKE, kind)));
      states = next;
    }
    List<PathStep> steps = new ArrayList<>();
    for (State state : states) steps.add(new PathStep(state));
    return steps;
  }

  private boolean search(int[] actions, int maxLength, long budget) {
    List<PathStep> level = starts;
    for (PathStep start : starts) visited.set(start.state.id);
    for (int length = 0; !level.isEmpty(); length++) {
      for (PathStep step : level) {
        Request.checkCancelled();
        if (!goal.isMetBy(step.state)) continue;
        send(step);
        return isComplete;
      }
      if (length == maxLength) break;
      List<PathStep> next = new ArrayList<>();
      for (PathStep step : level) {
        if (evaluator.size() > budget) return false;
        Request.checkCancelled();
        for (int kind : actions) if (!largeActions.get(kind)) expand(step, kind, next);
      }
      level = next;
    }
    return isComplete;
  }

  private void expand(PathStep from, int kind, List<PathStep> level) {
    Successors successors = from.successors(kind);
    List<State> states = statesOf(successors);
    if (successors.isTruncated) largeActions.set(kind);
    for (int i = 0; i < states.size() && !successors.isTruncated; i++) {
      if (visited.get(states.get(i).id)) continue;
      visited.set(states.get(i).id);
      level.add(new PathStep(from, states.get(i), kind, -1, successors.labels.get(i)));
    }
  }

  private List<State> statesOf(Successors successors) {
    isComplete &= successors.failure == null && !successors.isTruncated;
    return successors.states;
  }

  private void send(PathStep end) {
    ValueTable table = ValueTable.limited();
    List<Object> steps = new ArrayList<>();
    for (PathStep step : end.path()) {
      if (step.parent == null) continue;
      int label = step.label == null ? -1 : table.index(step.label);
      steps.add(
        List.of(label, step.origin, isDetermined(step) ? List.of() : table.indexes(step.state.source.values()))
      );
    }
    Value[] violating = goal.violatingSuccessor(end.state);
    List<Integer> last = table.indexes(end.state.source.values()),
      next = violating == null ? null : table.indexes(violating);
    request.sendPart(Json.object("steps", steps, "end", last, "violating", next, "values", table.entries));
  }

  /** Returns whether an event with only the action and the arguments of a step can lead to no other state. */
  private boolean isDetermined(PathStep step) {
    if (step.label == null || evaluator.batch.maxSilent > 0) return false;
    if (step.parent.parent == null && starts.size() > 1) return false;
    List<PathStep> alike = step.repeatAfter(step.parent);
    for (PathStep other : alike) if (other.state != step.state) return false;
    return !alike.isEmpty();
  }
}
