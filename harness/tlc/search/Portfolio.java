package conformance;

import conformance.Search.Status;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches one run with several ordering heuristics. Each is a complete search, so the first result is final. Every
 * heuristic gets a short trial, and the one that has matched the most events then runs to completion.
 */
final class Portfolio {
  /** The move budget of a trial; see `Search.advance`. */
  static final long TRIAL = 20_000;

  private final Run run;
  private final Evaluator evaluator;
  /** The variables of the properties that partial-order reduction has to preserve. */
  private final boolean[] visible;
  private PersistentSets persistentSets;
  /** The search that has the result, or that has matched the most events. */
  Search leader;
  private Search relaxed;

  Portfolio(Run run, Evaluator evaluator) {
    this.run = run;
    this.evaluator = evaluator;
    visible = new boolean[evaluator.batch.variableCount];
    for (Obligation obligation : evaluator.batch.obligations)
      if (run.enforced != null && !obligation.isMemoryless)
        for (int variable : obligation.variables) visible[variable] = true;
    if (run.reduces && !run.detached.isEmpty()) {
      relaxed = search(0);
      relaxed.repeatsDetached = true;
    }
  }

  Status advance(long patience) {
    for (long turn = TRIAL;; turn = Math.min(patience, 2 * leader.stalled)) {
      if (relaxed != null) advanceRelaxed(turn);
      if (leader == null) runTrials();
      if (isRelaxedRefuted()) return Status.EXHAUSTED;
      Status status = leader.advance(turn);
      if (status == Status.EXHAUSTED && makeVisible()) runTrials();
      else if (status != Status.OPEN || turn >= patience) return status;
    }
  }

  /**
   * Runs a relaxed search. Most nodes of an invalid history differ only in the indeterminate operations that they have
   * used. If each operation may take effect any number of times, these nodes coincide. The relaxation allows more
   * behaviours, so a refutation still holds.
   */
  private void advanceRelaxed(long patience) {
    Status status = relaxed.advance(patience);
    if (status == Status.EXHAUSTED && relaxed.failure == null && !relaxed.wasBounded())
      relaxed.candidates.applied(Candidates.RELAXATION);
    else if (status != Status.OPEN) relaxed = null;
  }

  private boolean isRelaxedRefuted() {
    return relaxed != null && relaxed.status == Status.EXHAUSTED;
  }

  /** After the relaxed search has refuted the run, looks for a real path to the same event, for the report. */
  void catchUp() {
    if (!isRelaxedRefuted() || relaxed.best == null) return;
    for (int round = 0; round < 10 && leader.best.cut.events < relaxed.best.cut.events; round++)
      leader.advance(leader.stalled + TRIAL);
  }

  /** The search that has the result. */
  Search decisive() {
    return isRelaxedRefuted() ? relaxed : leader;
  }

  /**
   * Extends the best path as far as the unblocked processes allow, because partial-order reduction stops at the first
   * process that is permanently blocked.
   */
  Search longest() {
    catchUp();
    if (persistentSets == null) return leader;
    Search longest = search(leader.candidates.ordering);
    longest.candidates.passesDeadEnds = true;
    longest.guide = leader.order();
    longest.advance(TRIAL);
    return longest;
  }

  private void runTrials() {
    Batch batch = evaluator.batch;
    leader = null;
    // A silent step may conflict with any event.
    persistentSets =
        run.mayMoveEvents() && !batch.hasSilent && !run.hasOneOrder() ? new PersistentSets(run, visible) : null;
    List<Search> trials = new ArrayList<>();
    for (int ordering = 0; ordering < Math.max(1, run.orderings.length); ordering++) trials.add(search(ordering));
    if (batch.hasSilent) {
      trials.add(1, search(0));
      trials.get(1).defersSilent = false;
    }
    while (!trials.isEmpty()) {
      Search trial = trials.remove(0);
      boolean hasResult = trial.advance(TRIAL) != Status.OPEN;
      if (hasResult || leader == null || trial.best.cut.events > leader.best.cut.events) leader = trial;
      if (hasResult) return;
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
    for (int property : leader.violated)
      for (int variable : evaluator.properties.get(property).variables) {
        hasGrown |= !visible[variable];
        visible[variable] = true;
      }
    return hasGrown;
  }
}
