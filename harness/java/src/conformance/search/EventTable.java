package conformance.search;

import conformance.internals.Cells;
import conformance.internals.DirectStep;
import conformance.internals.Failure;
import conformance.internals.LoggedState;
import conformance.internals.NarrowingCosts;
import conformance.internals.Observer;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.internals.StateLimit;
import conformance.protocol.Input;
import conformance.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The distinct events of a request, and the evaluation of their steps. tables.ts describes the values. */
final class EventTable {

  /** The modes of a logged variable. */
  private static final IntValue UNLOGGED = IntValue.gen(0),
    ASSIGNED = IntValue.gen(1),
    MATCHED = IntValue.gen(2);
  /** The index of the first variable in an event, after the action and its arguments. */
  private static final int FIRST_VARIABLE = 2;

  /** Events that `add` appends leave unused entries at the end. */
  Value[] kinds;
  private int count;
  /** The picks of the events that have any (itfPicks.ts). */
  private final Map<Value, Value> picks = new IdentityHashMap<>();
  private final Map<Long, NarrowingCosts> costs = new HashMap<>();
  private final Spec spec;
  private final boolean narrows;
  /** The steps that can be called directly, or null, by the number of the action. Null if none may be. */
  private final Map<Integer, DirectStep> directSteps;
  /** The numbers in the spec of the variables that events have, in their order. */
  private final int[] variableNumbers;
  /** The indexes of the variables that some action chooses from an infinite set. */
  private final List<Integer> infinite = new ArrayList<>();
  /** The variables that were not assigned in the latest repetition that succeeded. */
  private List<Integer> lastRepair = List.of();

  EventTable(Spec spec, boolean narrows, boolean mayChoose, Input in) {
    this.spec = spec;
    this.narrows = narrows;
    // A range is evaluated only once, so it must not make an open choice.
    directSteps = narrows && !mayChoose ? new HashMap<>() : null;
    variableNumbers = in.numbers("stateVariables");
    for (int variable : in.numbers("infiniteVariables")) infinite.add(FIRST_VARIABLE + variable);
    Value[] parts = ((TupleValue) in.value("eventParts")).elems;
    kinds = new Value[(count = in.number("distinctEvents"))];
    for (int kind = 0; kind < kinds.length; kind++) {
      int[] numbers = in.numbers();
      Value[] event = new Value[numbers.length - 1];
      for (int i = 0; i < event.length; i++) event[i] = i == 0 ? IntValue.gen(numbers[i]) : parts[numbers[i] - 1];
      kinds[kind] = new TupleValue(event);
      if (numbers[event.length] > 0) picks.put(kinds[kind], parts[numbers[event.length] - 1]);
    }
  }

  /** Adds an event that is not in the request, and returns its kind. */
  int add(Value event) {
    if (count == kinds.length) kinds = Arrays.copyOf(kinds, 2 * count + 1);
    kinds[count] = event;
    return count++;
  }

  /**
   * Returns the successors under an action of the trace module that takes an event.
   *
   * A complete logged value is assigned before the spec's action, so that TLC need not search for it. The spec's own
   * `x' = e` then compares the two values, and fails if their types differ. The evaluation is therefore repeated with
   * some values matched after the action instead. Both ways describe the same steps, so any evaluation that succeeds
   * is valid. As few values as possible lose their assignment, because TLC may have to enumerate a large set for each.
   */
  List<SpecState> successors(
    String action,
    SpecState from,
    Value event,
    Observer observer,
    boolean isListing,
    StateLimit limit
  ) {
    LoggedState logged = narrows ? loggedState(event, from) : null;
    if (narrows) logged.limit = limit;
    if (narrows && !logged.isEmpty()) {
      logged.costs = costs.computeIfAbsent(shapeOf(action, event), unused -> new NarrowingCosts());
    }
    // A listing relies on the limits of its observer, so it only needs the steps of the picks to come first.
    if (isListing && narrows && logged.isEmpty()) {
      List<SpecState> states = spec.pickedSuccessors(action, from, event, observer, logged);
      states.addAll(spec.successors(action, from, event, observer, null));
      return states;
    }
    DirectStep direct = !isListing && action.equals(Evaluator.ACTIONS[Evaluator.TAKE]) ? directStepOf(event) : null;
    List<SpecState> found = direct == null ? null : direct.successors(from, event, observer, logged);
    if (found != null) return found;
    try {
      return spec.successors(action, from, event, observer, logged);
    } catch (Failure failure) {
      if (failure.getCause() instanceof StackOverflowError) throw failure;
      Value[] parts = ((TupleValue) event).elems;
      for (List<Integer> variables : repairsOf(parts)) {
        Request.checkCancelled();
        try {
          List<SpecState> states = spec.successors(action, from, withMatched(parts, variables), observer, logged);
          lastRepair = variables;
          return states;
        } catch (Failure again) {
          // The cause is another variable, or the spec.
        }
      }
      throw failure;
    }
  }

  private DirectStep directStepOf(Value event) {
    if (directSteps == null) return null;
    int action = ((IntValue) ((TupleValue) event).elems[0]).val;
    if (!directSteps.containsKey(action)) directSteps.put(action, DirectStep.of(spec, action));
    return directSteps.get(action);
  }

  /** Returns a hash of an event's action and of the variables that it logs. */
  private static long shapeOf(String action, Value event) {
    Value[] parts = ((TupleValue) event).elems;
    long hash = Cells.mix(action.hashCode()) + ((IntValue) parts[0]).val;
    for (int i = FIRST_VARIABLE; i < parts.length; i++) {
      hash = Cells.mix(hash) + (UNLOGGED.equals(((TupleValue) parts[i]).elems[0]) ? 0 : 1);
    }
    return hash;
  }

  LoggedState loggedState(Value event, SpecState from) {
    return new LoggedState(spec, patternsOf(event), from, picks.get(event));
  }

  /** Returns the number of the action in the vocabulary, or 0 if the event names none. */
  int actionOf(int kind) {
    return ((IntValue) ((TupleValue) kinds[kind]).elems[0]).val;
  }

  /** Returns the pattern of each variable of the spec, or null if it is not logged. */
  Value[] patternsOf(Value event) {
    Value[] patterns = new Value[spec.variableCount()];
    for (int i = 0; i < variableNumbers.length; i++) {
      Value[] entry = ((TupleValue) ((TupleValue) event).elems[FIRST_VARIABLE + i]).elems;
      if (!UNLOGGED.equals(entry[0])) patterns[variableNumbers[i]] = entry[1];
    }
    return patterns;
  }

  /** Returns the lists of assigned variables to try. */
  private Set<List<Integer>> repairsOf(Value[] event) {
    List<Integer> assigned = new ArrayList<>();
    for (int i = FIRST_VARIABLE; i < event.length; i++) {
      if (ASSIGNED.equals(((TupleValue) event[i]).elems[0])) {
        assigned.add(i);
      }
    }
    Set<List<Integer>> repairs = new LinkedHashSet<>();
    if (assigned.containsAll(lastRepair)) repairs.add(lastRepair);
    for (Integer variable : assigned) repairs.add(List.of(variable));
    List<Integer> finite = new ArrayList<>(assigned);
    finite.removeAll(infinite);
    repairs.add(finite);
    repairs.add(assigned);
    repairs.remove(List.<Integer>of());
    return repairs;
  }

  private static Value withMatched(Value[] event, List<Integer> variables) {
    Value[] parts = event.clone();
    for (int i : variables) parts[i] = new TupleValue(MATCHED, ((TupleValue) event[i]).elems[1]);
    return new TupleValue(parts);
  }
}
