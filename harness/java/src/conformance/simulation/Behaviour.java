package conformance.simulation;

import conformance.simulation.StateSpace.State;
import conformance.simulation.StateSpace.Transition;
import java.util.ArrayList;
import java.util.List;

/** A finite behaviour of the spec. */
final class Behaviour {

  final State start;
  List<Transition> transitions = new ArrayList<>();
  /** If the behaviour follows a path: for each transition, the number of the path's steps that are used up after it. */
  final List<Integer> progress = new ArrayList<>();
  /** The reason why it is not longer (see `BehaviourEnd` in behaviour.ts). */
  String end = "complete";

  Behaviour(State start) {
    this.start = start;
  }

  State stateAt(int position) {
    return position == 0 ? start : transitions.get(position - 1).target();
  }

  State last() {
    return stateAt(transitions.size());
  }
}
