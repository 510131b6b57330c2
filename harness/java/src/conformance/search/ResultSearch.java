package conformance.search;

import conformance.internals.Cells;
import conformance.internals.Choice;
import conformance.internals.Choices.Mode;
import conformance.internals.Failure;
import conformance.internals.LoggedState;
import conformance.internals.OpenResults;
import conformance.internals.OpenResults.Pass;
import conformance.protocol.Request;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tlc2.value.impl.Value;

/** Repeats one step for the results of its marked calls. See "Open results" in docs/maintainers/search.md. */
final class ResultSearch {

  /** An evaluation with an observer only serves a report. */
  private static final int MOST_FOR_REPORTS = 120;

  private final Evaluator evaluator;
  private final OpenResults calls;
  private final int action;
  private final State from;
  private final Value given;
  private final Choice choices;
  private LoggedState logged;

  ResultSearch(Evaluator evaluator, int action, State from, Value given, Choice choices) {
    this.evaluator = evaluator;
    calls = evaluator.batch.choices.results;
    this.action = action;
    this.from = from;
    this.given = given;
    this.choices = choices;
  }

  Successors successors() {
    Successors result = evaluate();
    if (calls.hasCalls || calls.gap != null) {
      logged = evaluator.loggedState(action, from, given);
      if (calls.hasCalls && !isSettled(result)) {
        if (evaluator.mode == Mode.FIRST && !evaluator.triesAllResults) evaluator.hasOmittedChoices = true;
        else result = withOtherResults(result);
      }
      if (calls.gap != null && !isSettled(result)) result.failure = calls.gap;
    }
    if (calls.lastingGap != null) result.failure = calls.lastingGap;
    return result;
  }

  private Successors evaluate() {
    return evaluator.evaluateOnce(action, from, given, null, choices);
  }

  /** Whether the result has the only state that can match, so that no other result matters. */
  private boolean isSettled(Successors result) {
    if (logged == null || !logged.isComplete()) return false;
    for (State state : result.states) if (logged.matches(state.source)) return true;
    return false;
  }

  private Successors withOtherResults(Successors first) {
    Successors merged = new Successors();
    Set<List<Object>> known = new HashSet<>();
    addNew(merged, first, known);
    int count = 0,
      most = evaluator.observer == null ? Evaluator.MOST_COMBINATIONS : MOST_FOR_REPORTS;
    calls.begin(Pass.SHARED);
    do {
      Request.checkCancelled();
      Successors result = evaluate();
      if (isSettled(result)) return result;
      addNew(merged, result, known);
      if (++count > most) calls.gap = calls.tooMany();
    } while (count <= most && !merged.isTruncated && calls.advance());
    if (calls.tie != null && calls.gap == null && merged.failure == null && evaluator.observer == null) {
      merged.failure = checkSeparateResults(new HashSet<>(merged.states));
    }
    return merged;
  }

  private static void addNew(Successors merged, Successors result, Set<List<Object>> known) {
    merged.addObstaclesOf(result);
    for (int i = 0; i < result.states.size(); i++) {
      Value label = result.labels == null ? null : result.labels.get(i);
      State state = result.states.get(i);
      if (known.add(List.of(state, label == null ? 0L : Cells.hash(label)))) merged.add(state, result, i);
    }
  }

  /** Returns null if independent results lead to no further state. Such a state would not be a witness either. */
  private Failure checkSeparateResults(Set<State> known) {
    int count = 0;
    calls.begin(Pass.SEPARATE);
    do {
      Request.checkCancelled();
      if (++count > Evaluator.MOST_COMBINATIONS) return calls.tooMany();
      Successors result = evaluate();
      if (result.failure != null || !known.containsAll(result.states)) return calls.tie;
    } while (calls.advance());
    return null;
  }
}
