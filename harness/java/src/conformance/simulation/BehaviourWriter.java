package conformance.simulation;

import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.simulation.StateSpace.State;
import conformance.simulation.StateSpace.Transition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import tlc2.value.impl.Value;

/** Computes a behaviour and encodes it, as readBehaviour.ts describes. */
public final class BehaviourWriter {

  private final StateSpace space;
  /** The fraction of the states for which all transitions are listed. They always are for the last state. */
  private final double expansionRate;
  /** The seed of the simulation, and the number of this behaviour in it. */
  private final int seed, number;
  private final SplittableRandom random;
  /** The actions for which all outcomes are listed, because the implementation may choose any of them. */
  private final int[] openActions;
  private final ValueTable table = new ValueTable();

  public BehaviourWriter(StateSpace space, Input in) {
    this.space = space;
    expansionRate = in.decimal("expansionRate");
    seed = in.number("seed");
    number = in.number("number");
    random = new SplittableRandom(StateSpace.mix(seed, number));
    openActions = in.numbers("openActions");
  }

  public Object answer(Request request) {
    boolean isWalk = request.method.equals("walk");
    return write(
      isWalk ? new SwarmWalk(space, seed, number, request.in).run() : new PathFollower(space, request.in).run()
    );
  }

  private Object write(Behaviour behaviour) {
    List<Object> states = new ArrayList<>();
    List<Object> steps = new ArrayList<>();
    Map<String, Object> failure = null;
    for (int i = 0; i <= behaviour.transitions.size(); i++) {
      State state = behaviour.stateAt(i);
      boolean isLast = i == behaviour.transitions.size();
      Transition taken = isLast ? null : behaviour.transitions.get(i);
      boolean isExpanded = isLast || random.nextDouble() < expansionRate;
      List<Object> others = new ArrayList<>();
      for (int disjunct = 0; disjunct < space.actions.length; disjunct++) {
        int action = space.actions[disjunct];
        boolean isRequested = !isLast && action == space.actions[taken.disjunct];
        boolean isChosen = Arrays.binarySearch(openActions, action) >= 0;
        boolean isOpen = isRequested && isChosen;
        // The implementation may take such a transition in place of the requested one.
        boolean mayBeTaken = isRequested || (isLast && isChosen);
        if (!isExpanded && !isOpen) continue;
        for (Transition other : state.transitions(disjunct)) {
          if (other != taken) others.add(transition(other, isOpen && !other.isInside(), mayBeTaken));
        }
      }
      if (!isLast) steps.add(transition(taken, false, true));
      states.add(
        List.of(state.violatedProperties(), isExpanded && state.failure == null, others, sampledChoices(state))
      );
      if (failure == null && state.failure != null) failure = space.model.describe(state.failure);
    }
    return Json.object(
      "start",
      state(behaviour.start),
      "states",
      states,
      "steps",
      steps,
      "values",
      table.entries,
      "progress",
      behaviour.progress,
      "end",
      behaviour.end,
      "failure",
      failure
    );
  }

  private List<Object> state(State state) {
    List<Integer> values = table.indexes(state.values);
    long fingerprint = state.fingerprint >>> 11;
    if (!state.isAfterSample) return List.of(values, fingerprint);
    return List.of(values, fingerprint, table.indexes(state.samples.toArray(new Value[0])));
  }

  private static List<Object> sampledChoices(State state) {
    if (state.sampledChoices.isEmpty()) return List.of();
    List<Object> choices = new ArrayList<>();
    state.sampledChoices.forEach((disjunct, sampled) ->
      sampled.forEach(choice -> choices.add(List.of(disjunct, choice)))
    );
    return choices;
  }

  private List<Object> transition(Transition transition, boolean isOutside, boolean mayBeTaken) {
    List<Integer> step = table.indexes(transition.args);
    step.add(0, transition.disjunct);
    List<Integer> violated = mayBeTaken ? transition.violatedProperties() : List.of();
    return List.of(step, state(transition.target()), transition.branches, isOutside, violated);
  }
}
