package conformance.search;

import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import tlc2.value.impl.Value;

/** Orders the successors of one step by how likely they are. See "Heuristics" in docs/maintainers/search.md. */
final class SuccessorOrder {

  private SuccessorOrder() {}

  /** Equally likely states keep TLC's order. */
  static List<State> of(Evaluator evaluator, List<State> states, State from, Event event, int step) {
    if (states.size() < 2) return states;
    List<State> ordered = new ArrayList<>(states);
    if (event.isUnnamed(step)) {
      EventTable events = evaluator.batch.events;
      Value[] patterns = events.patternsOf(events.kinds[event.kinds[step]]);
      ordered.sort(Comparator.comparingInt(state -> countUnloggedChanges(from, state, patterns)));
    } else ordered.sort(Comparator.comparing(state -> stutters(from, state)));
    return ordered;
  }

  /**
   * If a named action has many successors, returns likely ones without computing the others. Otherwise the result is
   * empty.
   */
  static List<State> firstOfMany(Evaluator evaluator, State from, Event event, int step) {
    boolean isOneAction =
      (event.stepFlags[step] & ~Event.DIRECT) == 0 && !event.is(Event.INDETERMINATE | Event.DETACHED);
    Successors first = isOneAction ? evaluator.firstSteps(from, event.kinds[step]) : null;
    if (first == null || !first.isTruncated || first.failure != null) return List.of();
    List<State> likely = new ArrayList<>(first.states);
    likely.removeIf(state -> stutters(from, state));
    return likely;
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
