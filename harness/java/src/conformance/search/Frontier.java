package conformance.search;

import conformance.search.Evaluator.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The states in which the search may try an event: given states, and those that silent steps lead to from there. */
final class Frontier {

  private static final int MAX_STATES = 5_000,
    MAX_NODES = 50_000;

  private static final class Node {

    final State state;
    /** The number of steps that each rule has taken. Without rules, the number of silent steps. */
    final int[] counts;

    Node(State state, int[] counts) {
      this.state = state;
      this.counts = counts;
    }
  }

  /** What may be missing from the states, as `Steps` describes it. */
  final Map<String, Object> omissions;
  /** Whether one more silent step than allowed may lead to further states. */
  final boolean isBoundReached;
  private final Map<State, List<int[]>> visited = new LinkedHashMap<>();
  private final List<Node> queue = new ArrayList<>();
  private final Steps steps;
  private final SilentRules rules;

  /** If the event has no rules, `maxSilent` silent steps may precede it. It is -1 if there can be none. */
  Frontier(Steps steps, Collection<State> roots, SilentRules rules, int maxSilent) {
    this.steps = steps;
    this.rules = rules;
    for (State root : roots) visit(root, new int[rules == null ? 1 : rules.size()]);
    List<State> atBound = new ArrayList<>();
    for (int i = 0; i < queue.size() && !isFull(); i++) {
      Node node = queue.get(i);
      for (int rule = 0; rule < node.counts.length; rule++) {
        if (rules == null ? node.counts[0] < maxSilent : rules.allowsMore(rule, node.counts)) {
          expand(node, rule);
        }
      }
      if (rules == null && node.counts[0] == maxSilent) atBound.add(node.state);
    }
    steps.isTruncated |= isFull();
    boolean mayReachMore = isIncomplete();
    omissions = steps.takeOmissions();
    for (int i = 0; i < atBound.size() && !mayReachMore; i++) {
      mayReachMore = !states().containsAll(Steps.statesOf(steps.from(atBound.get(i), Steps.SILENT)));
    }
    isBoundReached = rules == null && maxSilent >= 0 && (mayReachMore || isIncomplete());
    steps.takeOmissions();
  }

  Collection<State> states() {
    return visited.keySet();
  }

  private void expand(Node node, int rule) {
    int[] counts = node.counts.clone();
    counts[rule]++;
    for (State state : Steps.statesOf(steps.from(node.state, rules == null ? Steps.SILENT : rules.kind(rule)))) {
      visit(state, counts);
    }
  }

  /** The search is breadth-first, so without rules the first visit of a state has taken the fewest steps. */
  private void visit(State state, int[] counts) {
    if (isFull()) return;
    visited.putIfAbsent(state, new ArrayList<>());
    for (int[] earlier : visited.get(state)) if (rules == null || rules.cover(earlier, counts)) return;
    visited.get(state).add(counts);
    queue.add(new Node(state, counts));
  }

  private boolean isFull() {
    return visited.size() >= MAX_STATES || queue.size() >= MAX_NODES;
  }

  private boolean isIncomplete() {
    return steps.isTruncated || steps.failure != null;
  }
}
