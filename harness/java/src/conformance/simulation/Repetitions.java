package conformance.simulation;

import conformance.internals.Failure;
import conformance.simulation.StateSpace.Transition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges the transitions of a disjunct that have the same arguments, choices, samples and target. They are one test,
 * which a walk would otherwise favour. Guards.java leaves those that take different branches, and those of a quantifier
 * that encloses an assignment, but whose value no driver receives.
 */
final class Repetitions {

  /** The first of equal transitions remains, and gets the branches of all. As in TLC, equal hashes mean equal values. */
  static List<Transition> merge(List<Transition> transitions) {
    if (transitions.size() < 2) return transitions;
    Map<Long, Transition> firstByStep = new HashMap<>();
    Map<Long, Transition> firstByStepAndTarget = new HashMap<>();
    List<Transition> distinct = new ArrayList<>();
    for (Transition transition : transitions) {
      Transition equal = null;
      try {
        long step = Values.hashAll(Values.hashAll(0, Arrays.asList(transition.args)), transition.samples);
        // Most steps have one target, whose fingerprint is then not needed.
        Transition first = firstByStep.putIfAbsent(step, transition);
        if (first != null) {
          firstByStepAndTarget.putIfAbsent(StateSpace.mix(step, first.target().fingerprint), first);
          equal = firstByStepAndTarget.putIfAbsent(StateSpace.mix(step, transition.target().fingerprint), transition);
        }
      } catch (RuntimeException noHash) {
        // An infinite argument or an incomplete target is only an error if the behaviour uses the transition.
        Failure.rethrowIfOutOfMemory(noHash);
      }
      if (equal == null) distinct.add(transition);
      else for (int branch : transition.branches) if (!equal.branches.contains(branch)) equal.branches.add(branch);
    }
    return distinct;
  }
}
