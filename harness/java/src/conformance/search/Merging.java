package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.search.Evaluator.Successors;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tries to refute a history, or one partition of it, in an abstraction in which all values but one or two are merged.
 * Most operations then become identical, and symmetry collapses their orders. A witness of the abstraction proves
 * nothing. docs/maintainers/search.md has the argument.
 */
final class Merging {

  static final String NAME = "value-merging";
  private static final int[] NONE = {};
  /** A move costs much less than in the real search, because its step is nearly always cached. */
  private static final int MOVES_PER_REAL_MOVE = 10;
  private static final int MOVES_PER_SAMPLE = 1_000,
    MOST_OPEN = 4,
    MOST_INITIAL_STATES = 100;
  /** With this many atoms in an average operation, the states are large, and each move of the real search is slow. */
  private static final int MANY_ATOMS = 20;

  /** The search of one abstraction. */
  static final class Attempt {

    int[] kept;
    /** Finds a witness or a dead end quickly, but is slow to visit all nodes. */
    Search search;
    /** Visits all nodes much faster, also if no operation is indeterminate. Null before it starts and once it gives up. */
    Relaxation relaxation;
    /** The one of these two that has refuted the abstraction, or null. */
    Search proof;
    /** The refuted search of the operations that concern the kept atoms, or null. */
    Search sample;
  }

  /** The whole run, and its events that are searched. */
  final Run whole;
  final List<Event> events = new ArrayList<>();
  /** The evaluator of the real search, and the one for abstractions, which ignores properties. */
  final Evaluator real;
  Evaluator evaluator;
  Renaming renaming;
  Suspects suspects;
  /** The attempt that has refuted the run, or null. */
  Attempt refutation;

  private final Run run;
  private final List<Attempt> open = new ArrayList<>();
  private final BitSet tried = new BitSet();
  private boolean isPrepared;
  private long moves;

  Merging(Run run, Evaluator real) {
    this.run = run;
    this.real = real;
    whole = run.whole;
  }

  /**
   * Whether merging should precede the trials of the real search, which would explain a refutation better. Tests
   * ask for this with a first pass of no moves.
   */
  boolean goesFirst(Search leader) {
    if (run.mergePlan == null || leader.advance(real.batch.firstPassBudget) != Status.OPEN) return false;
    if (!prepare()) return false;
    long count = 0;
    for (Event event : events) count += renaming.mentionsOf(event).listed.cardinality();
    return real.batch.firstPassBudget == 0 || count >= (long) MANY_ATOMS * events.size();
  }

  /** Continues for a number of moves that is proportional to `turn`, the budget that the real search has used up. */
  boolean refutes(Search leader, long turn) {
    if (refutation != null) return true;
    if (leader.best == null || !prepare()) return false;
    if (suspects == null) begin(leader, turn);
    long budget = MOVES_PER_REAL_MOVE * turn;
    for (Attempt attempt : new ArrayList<>(open)) if (refutation == null && moves < budget) advance(attempt, turn);
    for (int[] kept; refutation == null && moves < budget / 2 && (kept = suspects.next()) != null; ) {
      Search sample = refutedSample(kept);
      if (sample != null) attempt(kept, sample, turn);
    }
    // A sample misses faults that involve further values, so the values at the dead end are tried without one.
    for (Event event : leader.best.cut.ready(run)) {
      BitSet atoms = suspects.atomsOf(event);
      for (int atom = atoms.nextSetBit(0); atom >= 0; atom = atoms.nextSetBit(atom + 1)) {
        if (refutation == null && moves < budget && !tried.get(atom)) {
          attempt(new int[] { atom }, null, turn);
        }
      }
    }
    return refutation != null;
  }

  /** Returns whether the run has values to merge. */
  private boolean prepare() {
    if (isPrepared) return renaming != null && renaming.merges();
    isPrepared = true;
    if (run.mergePlan == null || run.enforced != null || real.mode == Mode.ABSTRACT) return false;
    // With every combination of open choices in each step, a refutation holds for all their meanings.
    evaluator = new Evaluator(real.batch, List.of(), Mode.RELAXED);
    Successors initial = evaluator.initial(run.first, run.starts);
    if (initial.failure != null || initial.states.isEmpty() || initial.states.size() > MOST_INITIAL_STATES) {
      return false;
    }
    for (Event event : run.events) events.add(whole.events.get(event.id));
    renaming = new Renaming(run.mergePlan, real.batch.events, events, initial.states);
    return renaming.merges();
  }

  private void begin(Search leader, long turn) {
    int stall = whole.events.size();
    for (Event event : leader.best.cut.ready(run)) stall = Math.min(stall, event.id);
    suspects = new Suspects(whole, events, renaming, stall);
    findObservers();
    attempt(NONE, null, turn);
  }

  /** An observer is only useful in a sample if it is enabled without the other operations, unlike `Size(3)`. */
  private void findObservers() {
    Map<Integer, List<Event>> byShape = new LinkedHashMap<>();
    for (Event event : events) {
      if (!event.is(Event.READ_ONLY) || event.is(Event.INDETERMINATE) || !suspects.atomsOf(event).isEmpty()) continue;
      int shape = renaming.rename(event, NONE, true).shape;
      byShape.putIfAbsent(shape, new ArrayList<>());
      byShape.get(shape).add(event);
    }
    for (List<Event> similar : byShape.values()) {
      BitSet first = Subhistories.idsOf(similar.subList(0, 1));
      if (search(first, first, NONE, true).advance(MOVES_PER_SAMPLE) == Status.WITNESS) suspects.addObservers(similar);
    }
  }

  private Search refutedSample(int[] kept) {
    moves++;
    BitSet required = suspects.operationsOf(kept);
    if (required.isEmpty()) return null;
    BitSet present = suspects.optionalFor(required, kept);
    present.or(required);
    Search sample = search(present, required, kept, true);
    sample.advance(MOVES_PER_SAMPLE);
    moves += sample.nodes + present.cardinality();
    return isRefuted(sample) ? sample : null;
  }

  private void attempt(int[] kept, Search sample, long turn) {
    if (kept.length == 1) tried.set(kept[0]);
    Attempt attempt = new Attempt();
    attempt.kept = kept;
    attempt.sample = sample;
    BitSet ids = Subhistories.idsOf(events);
    attempt.search = search(ids, ids, kept, false);
    moves += events.size();
    if (attempt.search.advance(real.batch.firstPassBudget) == Status.OPEN) {
      attempt.relaxation = new Relaxation(attempt.search);
    }
    moves += attempt.search.nodes;
    open.add(attempt);
    advance(attempt, turn);
    if (open.size() > MOST_OPEN) open.remove(attempt);
  }

  private void advance(Attempt attempt, long turn) {
    long patience = (attempt.sample == null ? 2 : MOVES_PER_REAL_MOVE) * turn;
    if (attempt.relaxation != null) advanceRelaxation(attempt, patience / 2);
    Search search = attempt.search;
    if (attempt.proof == null) {
      moves -= search.nodes;
      if (search.advance(attempt.relaxation == null ? patience : turn) != Status.OPEN) open.remove(attempt);
      moves += search.nodes;
      if (!isRefuted(search)) return;
      attempt.proof = search;
    }
    refutation = attempt;
    search.run.merging = this;
    search.candidates.applied(NAME);
  }

  private void advanceRelaxation(Attempt attempt, long patience) {
    Relaxation relaxation = attempt.relaxation;
    long before = relaxation.moves();
    if (!relaxation.advance(patience)) attempt.relaxation = null;
    moves += Math.max(0, relaxation.moves() - before);
    if (!relaxation.isRefuted()) return;
    attempt.proof = relaxation.search;
    // The explanation starts from the dead end of the other search.
    Search search = attempt.search;
    for (int round = 0; round < 10 && search.best.cut.events < relaxation.matched; round++) {
      search.advance(search.stalled + MOVES_PER_SAMPLE * (round + 1));
    }
  }

  static boolean isRefuted(Search search) {
    return search.status == Status.EXHAUSTED && search.failure == null;
  }

  /** The footprints are those of the original values, so this search has no partial-order reduction. */
  Search search(BitSet present, BitSet required, int[] kept, boolean omitsOthers) {
    List<Event> renamed = new ArrayList<>();
    for (int id = present.nextSetBit(0); id >= 0; id = present.nextSetBit(id + 1)) {
      renamed.add(renaming.rename(whole.events.get(id), kept, omitsOthers));
    }
    Run variant = whole.project(renamed, required);
    variant.starts = renaming.initialStates(kept);
    variant.orderings = Orderings.NONE;
    return new Search(variant, evaluator, new Candidates(variant, evaluator.batch, 0, null));
  }
}
