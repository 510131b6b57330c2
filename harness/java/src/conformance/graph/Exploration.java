package conformance.graph;

import conformance.graph.StateQueue.Node;
import conformance.internals.ArgumentLog;
import conformance.internals.Failure;
import conformance.internals.Observer;
import conformance.internals.SearchCounters;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.protocol.Model;
import conformance.protocol.Request;
import conformance.simulation.StateSpace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;

/**
 * A breadth-first search of a model (modelModule.ts). States are numbered and explored in the order in which they are
 * found. As in TLC, a state is identified by a 64-bit fingerprint, and only the states in the queue keep their values.
 *
 * Unlike in TLC, a state outside the state constraint is found, but has no successors. Without it, a step that merely
 * leaves the constraint would appear to be disabled.
 */
abstract class Exploration implements SearchCounters.Source {

  /** The target of a step that violates the action constraint. */
  static final int CUT = -1;
  private static final int BEYOND_LIMIT = -2;

  final Spec spec;
  private final List<String> disjuncts;
  private final Observer observer;
  private final ArgumentLog arguments;
  private final Map<Long, Integer> numberByFingerprint = new HashMap<>();
  private final StateQueue queue;
  private int maxStates = Integer.MAX_VALUE;
  private int maxDepth = Integer.MAX_VALUE;
  private int deepest;
  private int generated;
  /** Whether a step to a state outside the constraint is cut at once, because that state will not be explored. */
  private boolean cutsEarly;

  /** `disjuncts` are the definitions whose steps are explored. `observer` may be null. */
  Exploration(Model model, List<String> disjuncts, Observer observer) {
    spec = model.spec;
    arguments = new ArgumentLog(spec);
    queue = new StateQueue(spec);
    this.disjuncts = disjuncts;
    this.observer = observer;
  }

  /** Called before the search, which continues from the states that this method restores. */
  void onStart() {}

  void onFound(SpecState state, int depth) {}

  /** Called for each step from the state that is being explored, after its target has been found. */
  void onStep(int disjunct, Value[] args, SpecState successor, int target) {}

  /** Called after the last step of a state. `isInside` tells whether the state satisfies the constraint. */
  void onExplored(SpecState state, boolean isInside) {}

  /** Returns whether the remaining states cannot change the answer. */
  boolean isAnswered() {
    return false;
  }

  final void limit(int maxStates, int maxDepth) {
    this.maxStates = maxStates;
    this.maxDepth = maxDepth;
  }

  /** Adds the next state that an earlier search has found. */
  final void restore(SpecState state, int depth, int exploredCount) {
    int number = numberByFingerprint.size();
    if (numberByFingerprint.put(fingerprintOf(state), number) != null) {
      throw new IllegalStateException("a state was saved twice");
    }
    if (number >= exploredCount) queue.add(state, depth);
    deepest = depth;
  }

  /** Returns false if the search has ended at a limit. */
  @SuppressWarnings("try") // The counters take effect by being open.
  final boolean run() {
    try (queue; SearchCounters counters = new SearchCounters(spec, this)) {
      onStart();
      boolean hasInitialStates = deepest > 0 || queue.size() < numberByFingerprint.size();
      if (!hasInitialStates) {
        for (SpecState state : initialStates()) numberOf(state, 0);
      }
      while (queue.size() > 0 && !isAnswered()) if (!explore(queue.remove())) return false;
      return true;
    }
  }

  /** Explores some states, but not their successors. Exactly the states in `initial` are found at depth 0. */
  final void exploreOnly(List<SpecState> states, List<SpecState> initial) {
    cutsEarly = true;
    Set<Long> initialFingerprints = new HashSet<>();
    for (SpecState state : initial) initialFingerprints.add(fingerprintOf(state));
    try (queue) {
      for (SpecState state : states) numberOf(state, initialFingerprints.contains(fingerprintOf(state)) ? 0 : 1);
      int count = queue.size();
      for (SpecState state : initial) if (isInside(state)) numberOf(state, 0);
      for (; count > 0; count--) explore(queue.remove());
    }
  }

  final List<SpecState> initialStates() {
    return spec.initialStates(IntValue.gen(1));
  }

  private boolean isInside(SpecState state) {
    return spec.holds("Conf_StateInGraph", state, null);
  }

  /** A limit only counts if it excludes something, so a state without steps is explored at any depth. */
  private boolean explore(Node node) {
    boolean isAtLimit = node.depth >= maxDepth || numberByFingerprint.size() > maxStates;
    boolean isInside = isInside(node.state);
    if (isAtLimit && !isInside) return false;
    for (int disjunct = 0; isInside && disjunct < disjuncts.size(); disjunct++) {
      Request.checkCancelled();
      arguments.tuples.clear();
      List<SpecState> successors = spec.successors(disjuncts.get(disjunct), node.state, null, observer);
      if (successors.size() != arguments.tuples.size()) throw new IllegalStateException("a step has no arguments");
      for (int i = 0; i < successors.size(); i++) {
        int target = isAtLimit ? BEYOND_LIMIT : targetOf(node, successors.get(i));
        if (target == BEYOND_LIMIT) return false;
        onStep(disjunct, arguments.tuples.get(i), successors.get(i), target);
      }
    }
    onExplored(node.state, isInside);
    return true;
  }

  private int targetOf(Node source, SpecState successor) {
    try {
      successor.values();
    } catch (Failure unassigned) {
      throw unassigned.inState(source.state);
    }
    boolean isCut = !spec.holds("Conf_EdgeInGraph", source.state, successor) || (cutsEarly && !isInside(successor));
    return isCut ? CUT : numberOf(successor, source.depth + 1);
  }

  /** The limit does not apply to initial states. */
  private int numberOf(SpecState state, int depth) {
    generated++;
    Long fingerprint = fingerprintOf(state);
    Integer known = numberByFingerprint.get(fingerprint);
    if (known != null) return known;
    int number = numberByFingerprint.size();
    if (number >= maxStates && depth > 0) return BEYOND_LIMIT;
    numberByFingerprint.put(fingerprint, number);
    queue.add(state, depth);
    deepest = depth;
    onFound(state, depth);
    return number;
  }

  private static long fingerprintOf(SpecState state) {
    long hash = 0;
    for (long part : state.fingerprints()) hash = StateSpace.mix(hash, part);
    return hash;
  }

  @Override
  public final int counter(String name) {
    if (name.equals("diameter")) return deepest + 1;
    if (name.equals("distinct")) return numberByFingerprint.size();
    if (name.equals("generated")) return generated;
    return name.equals("queue") ? queue.size() : -1;
  }
}
