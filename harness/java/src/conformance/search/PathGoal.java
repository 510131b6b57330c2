package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.internals.DeadEnds;
import conformance.internals.Definitions;
import conformance.protocol.Input;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The states at which a shorter path may end: the targets, and any state in which the last event of the trace fails as
 * in a target. That comparison is a heuristic, so the client validates each path.
 */
final class PathGoal {

  private final Evaluator evaluator, observed;
  private final DeadEnds deadEnds;
  /** The fingerprints of the variables in each target. */
  private final List<long[]> targets = new ArrayList<>();
  private final Set<Object> failures = new HashSet<>();
  /** The kinds of the last event with only its action and arguments, and with the part that fails. May be empty. */
  private final int[] lastEvent;

  PathGoal(Evaluator evaluator, Input in) {
    this.evaluator = evaluator;
    Batch batch = evaluator.batch;
    Definitions definitions = new Definitions(batch.model.spec, in.words("modules"));
    deadEnds = new DeadEnds(batch.model.spec, definitions, ShortestPath.MOST_SUCCESSORS, ShortestPath.MOST_FORMULAS);
    observed = new Evaluator(batch, List.of(), Mode.EXACT);
    observed.observer = deadEnds;
    lastEvent = in.numbers("lastEvent");
    for (int count = in.number("targets"); count > 0; count--) {
      Value target = in.value();
      targets.add(batch.model.spec.stateOf(((TupleValue) target).elems, 0).fingerprints());
      for (State state : evaluator.initial(0, new Value[] { target }).states) failures.add(failureIn(state));
    }
    failures.remove(null);
  }

  boolean isMetBy(State state) {
    for (long[] target : targets) if (Arrays.equals(target, state.source.fingerprints())) return true;
    return !failures.isEmpty() && failures.contains(failureIn(state));
  }

  /** Returns a successor under the last event that violates a property, or null. */
  Value[] violatingSuccessor(State state) {
    if (lastEvent.length == 0) return null;
    List<Evaluator.Rejected> rejected = evaluator.step(state, Evaluator.TAKE, lastEvent[0]).rejected;
    return rejected == null ? null : rejected.get(0).state.values();
  }

  /** Returns a value that is equal for states in which the last event fails alike, or null if it does not fail. */
  private Object failureIn(State state) {
    if (lastEvent.length == 0) return null;
    Successors successors = evaluator.step(state, Evaluator.TAKE, lastEvent[0]);
    if (successors.failure != null || successors.isTruncated) return null;
    if (successors.violated != null) return List.of("violates", successors.violated);
    if (!successors.states.isEmpty()) {
      return evaluator.step(state, Evaluator.TAKE, lastEvent[1]).states.isEmpty() ? "differs" : null;
    }
    // An evaluation from the cache would not be observed.
    observed.forgetSteps();
    observed.step(state, Evaluator.TAKE, lastEvent[0]);
    return List.of("is disabled by", deadEnds.takeConjuncts());
  }
}
