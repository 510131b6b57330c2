package conformance.search;

import conformance.internals.Thresholds;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import tlc2.value.impl.Value;

/** The order in which a search tries the successors of one step. See "Heuristics" in docs/maintainers/search.md. */
final class SuccessorOrder {

  /** A second search doubles the nodes of a refutation, so it gets at most this many times the moves of a trial. */
  private static final int MOST_TRIALS = 10;

  private final Evaluator evaluator;
  /** Whether the likely successors come first. Otherwise they keep TLC's order. */
  boolean prefersLikely;

  SuccessorOrder(Evaluator evaluator, boolean prefersLikely) {
    this.evaluator = evaluator;
    this.prefersLikely = prefersLikely;
  }

  /**
   * If the likely order has not led to a result, lets a search in TLC's order take turns with it. They share their
   * evaluations. Returns the search that has a result, or else the first one.
   */
  static Search alternate(Search first, boolean hasOtherPhases) {
    Batch batch = first.evaluator.batch;
    long most = hasOtherPhases ? batch.firstPassBudget : MOST_TRIALS * Thresholds.trialMoves;
    if (batch.firstPassBudget == 0) return first;
    Search second = null;
    for (long turn = batch.firstPassBudget; turn <= most && first.advance(turn) == Status.OPEN; turn *= 2) {
      if (!batch.hasReordered) continue;
      if (second == null) second = new Search(first.run, first.evaluator, new Candidates(first.run, batch, 0, null));
      second.successorOrder.prefersLikely = false;
      if (second.advance(turn) != Status.OPEN) return second;
    }
    return first;
  }

  /** Equally likely states keep TLC's order. */
  List<State> sort(List<State> states, State from, Event event, int step) {
    if (states.size() < 2 || !prefersLikely) return states;
    List<State> sorted = new ArrayList<>(states);
    if (event.isUnnamed(step)) {
      EventTable events = evaluator.batch.events;
      Value[] patterns = events.patternsOf(events.valueOf(event.kinds[step]));
      sorted.sort(Comparator.comparingInt(state -> countUnloggedChanges(from, state, patterns)));
    } else sorted.sort(Comparator.comparing(state -> stutters(from, state)));
    evaluator.batch.hasReordered |= !sorted.equals(states);
    return sorted;
  }

  /**
   * If a named action has many successors, returns some to begin with, without computing the others. Otherwise the
   * result is empty.
   */
  List<State> firstOfMany(State from, Event event, int step) {
    boolean isOneAction =
      (event.stepFlags[step] & ~Event.DIRECT) == 0 && !event.is(Event.INDETERMINATE | Event.DETACHED);
    Successors first = isOneAction ? evaluator.firstSteps(from, event.kinds[step]) : null;
    if (first == null || !first.isTruncated || first.failure != null) return List.of();
    List<State> states = new ArrayList<>(first.states);
    if (prefersLikely) evaluator.batch.hasReordered |= states.removeIf(state -> stutters(from, state));
    return states;
  }

  /** A program logs an action because something has happened. The monitors and open choices do not count. */
  private static boolean stutters(State from, State to) {
    return Arrays.equals(from.source.fingerprints(), to.source.fingerprints());
  }

  /** An event without an action has probably logged what it has changed. */
  private static int countUnloggedChanges(State from, State to, Value[] patterns) {
    int count = 0;
    for (int variable = 0; variable < patterns.length; variable++) {
      if (patterns[variable] == null && to.fingerprints[variable] != from.fingerprints[variable]) count++;
    }
    return count;
  }
}
