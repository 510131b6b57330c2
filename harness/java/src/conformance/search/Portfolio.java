package conformance.search;

import conformance.internals.Thresholds;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches one run with several ordering heuristics. Each is a complete search, so the first result is final. Every
 * heuristic gets a short trial, and the one that has matched the most events then runs to completion.
 */
final class Portfolio {

  private final Run run;
  private final Evaluator evaluator;
  /** The variables of the properties that partial-order reduction has to preserve. */
  private final boolean[] visible;
  private PersistentSets persistentSets;
  /** The search that has the result, or that has matched the most events. */
  Search leader;
  /** Whether the caller needs only the events of a long path, and not its states. */
  boolean forgets;
  /** The searches that have not had their trial yet. */
  private final List<Search> trials = new ArrayList<>();
  /** Null if it does not apply, or cannot refute the run. */
  private Relaxation relaxation;
  private final Merging merging;

  Portfolio(Run run, Evaluator evaluator) {
    this.run = run;
    this.evaluator = evaluator;
    merging = new Merging(run, evaluator);
    visible = new boolean[evaluator.batch.variableCount];
    for (Obligation obligation : evaluator.batch.obligations) {
      if (run.enforced != null && !obligation.isMemoryless) {
        for (int variable : obligation.variables) {
          visible[variable] = true;
        }
      }
    }
  }

  Status advance(long patience) {
    if (leader == null) begin();
    for (long turn = Thresholds.trialMoves; ; turn = Math.min(patience, 2 * leader.stalled)) {
      if (merging.refutation != null) return Status.EXHAUSTED;
      if (relaxation != null && !relaxation.advance(turn)) relaxation = null;
      if (isRelaxedRefuted()) return Status.EXHAUSTED;
      runTrials();
      Status status = leader.advance(turn);
      if (status == Status.OPEN && merging.refutes(leader, turn)) return Status.EXHAUSTED;
      if (status == Status.EXHAUSTED && makeVisible()) createTrials();
      else if (status != Status.OPEN || turn >= patience) return status;
    }
  }

  /** Most runs have a witness that the first heuristic finds at once, and need no relaxation. */
  private void begin() {
    createTrials();
    // This turn is long enough to try each value alone.
    if (merging.goesFirst(leader) && merging.refutes(leader, 1_000 + 4L * run.events.size())) return;
    if (Relaxation.appliesTo(run, evaluator.batch) && leader.advance(evaluator.batch.firstPassBudget) == Status.OPEN) {
      relaxation = new Relaxation(leader);
    }
  }

  private boolean isRelaxedRefuted() {
    return relaxation != null && relaxation.isRefuted();
  }

  /** After the relaxation has refuted the run, looks for a real path to the same event, for the report. */
  void catchUp() {
    if (!isRelaxedRefuted() || hasCaughtUp()) return;
    runTrials();
    for (int round = 0; round < 10 && !hasCaughtUp(); round++) leader.advance(leader.stalled + Thresholds.trialMoves);
  }

  private boolean hasCaughtUp() {
    return leader.best.cut.events >= relaxation.matched;
  }

  /** The search that has the result. */
  Search decisive() {
    if (merging.refutation != null) return merging.refutation.proof;
    return isRelaxedRefuted() ? relaxation.search : leader;
  }

  /**
   * Extends the best path as far as the unblocked processes allow, because partial-order reduction stops at the first
   * process that is permanently blocked.
   */
  Search longest() {
    catchUp();
    if (persistentSets == null || merging.refutation != null) return leader;
    Search longest = search(leader.candidates.ordering);
    longest.candidates.passesDeadEnds = true;
    longest.guide = leader.order();
    longest.advance(Thresholds.trialMoves);
    return longest;
  }

  private void createTrials() {
    Batch batch = evaluator.batch;
    // A silent step may conflict with any event.
    persistentSets =
      run.mayMoveEvents() && !batch.hasSilent && !run.hasOneOrder() && PersistentSets.canReduce(run)
        ? new PersistentSets(run, visible)
        : null;
    for (int ordering = 0; ordering < run.orderings.heuristics.length; ordering++) trials.add(search(ordering));
    if (batch.hasSilent) {
      trials.add(1, search(0));
      trials.get(1).defersSilent = trials.get(1).postponement.isActive = false;
    }
    if (batch.hasReordered) {
      trials.add(1, search(0));
      trials.get(1).successorOrder.prefersLikely = false;
    }
    leader = trials.get(0);
    // The later trials share their cached steps.
    if (forgets) leader.forgetting();
  }

  private void runTrials() {
    while (!trials.isEmpty()) {
      Search trial = trials.remove(0);
      boolean hasResult = trial.advance(Thresholds.trialMoves) != Status.OPEN;
      if (hasResult || trial.best.cut.events > leader.best.cut.events) leader = trial;
      if (hasResult) trials.clear();
    }
  }

  private Search search(int ordering) {
    return new Search(run, evaluator, new Candidates(run, evaluator.batch, ordering, persistentSets));
  }

  /**
   * A search in which only some properties have ruled out steps is also a search for the spec with only these
   * properties. If the reduction has preserved all of them, the refutation holds. Otherwise the search starts again,
   * and this returns true.
   */
  private boolean makeVisible() {
    if (persistentSets == null) return false;
    boolean hasGrown = false;
    for (int property : leader.violated) {
      for (int variable : evaluator.properties.get(property).variables) {
        hasGrown |= !visible[variable];
        visible[variable] = true;
      }
    }
    return hasGrown;
  }
}
