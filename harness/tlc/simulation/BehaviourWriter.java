package conformance;

import conformance.StateSpace.State;
import conformance.StateSpace.Transition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Writes a behaviour as JSON, which readBehaviour.ts describes. Successive states share most of their values, so each
 * distinct value is written once, to a table.
 */
final class BehaviourWriter {
  private final StateSpace space;
  /** The fraction of the states for which all transitions are listed. They always are for the last state. */
  private final double expansionRate;
  private final SplittableRandom random;
  /** The actions for which all outcomes are listed, because the implementation may choose any of them. */
  private final int[] openActions;
  private final List<Object> table = new ArrayList<>();
  private final Map<Object, Integer> indexByEntry = new HashMap<>();
  private final Map<Value, Integer> indexByIdentity = new IdentityHashMap<>();

  BehaviourWriter(StateSpace space, Input in) {
    this.space = space;
    expansionRate = in.decimal();
    random = new SplittableRandom(StateSpace.mix(in.number(), in.number()));
    openActions = in.numbers();
  }

  String write(Behaviour behaviour) {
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
        boolean isOpen =
            !isLast && action == space.actions[taken.disjunct] && Arrays.binarySearch(openActions, action) >= 0;
        if (!isExpanded && !isOpen) continue;
        for (Transition other : state.transitions(disjunct))
          if (other != taken) others.add(transition(other, isOpen && !other.isInside()));
      }
      if (!isLast) steps.add(transition(taken, false));
      states.add(List.of(state.violatedInvariants(), isExpanded && state.failure == null, others));
      if (failure == null && state.failure != null) failure = space.describe(state.failure);
    }
    return Result.json("start", state(behaviour.start), "states", states, "steps", steps, "values", table, "progress",
        behaviour.progress, "end", behaviour.end, "failure", failure == null ? false : failure);
  }

  private List<Object> state(State state) {
    return List.of(indexes(state.values), state.fingerprint >>> 11);
  }

  private List<Object> transition(Transition transition, boolean isOutside) {
    List<Integer> step = indexes(transition.args);
    step.add(0, transition.disjunct);
    return List.of(step, state(transition.target()), transition.branches(), isOutside);
  }

  private List<Integer> indexes(Value[] values) {
    List<Integer> indexes = new ArrayList<>(values.length + 1);
    for (Value value : values) indexes.add(index(value));
    return indexes;
  }

  private Integer index(Value value) {
    Integer index = indexByIdentity.get(value);
    if (index != null) return index;
    Object entry = entry(value);
    index = indexByEntry.computeIfAbsent(entry, unused -> table.size());
    if (index == table.size()) table.add(entry);
    indexByIdentity.put(value, index);
    return index;
  }

  private Object entry(Value value) {
    if (value instanceof IntValue) return ((IntValue) value).val;
    if (value instanceof BoolValue) return ((BoolValue) value).val;
    if (value instanceof StringValue) return ((StringValue) value).val.toString();
    if (value instanceof TupleValue) return List.of("seq", indexes(((TupleValue) value).elems));
    if (value instanceof Enumerable) return List.of("set", indexes(((SetEnumValue) value.toSetEnum()).elems.toArray()));
    FcnRcdValue function = (FcnRcdValue) value.toFcnRcd();
    if (function == null) return List.of("model", value.toString());
    return List.of("function", indexes(function.getDomainAsValues()), indexes(function.values));
  }
}
