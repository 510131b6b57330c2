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
import conformance.protocol.Column;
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
  /** The kind of the pattern that has a complete value (patterns.ts). */
  private static final IntValue VALUE_PATTERN = IntValue.gen(1);
  /** The index of the first variable in an event, after the action and its arguments. */
  private static final int FIRST_VARIABLE = 2;

  /** The parts to which cells refer, numbered from 1. */
  private final Value[] parts;
  /** The rows of cells, the index at which each begins, and the number of variables and definitions that end a row. */
  private int[] cells = new int[16];
  private final int[] starts;
  private final int loggedNames;
  /** The events with picks and those that `add` appends, by kind. Any other value is built whenever it is needed. */
  private final LongMap<Value> kept = new LongMap<>();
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
    loggedNames = in.number("loggedNames");
    parts = ((TupleValue) in.value("eventParts")).elems;
    starts = new int[(count = in.number("distinctEvents")) + 1];
    Column column = in.column("cells");
    for (int kind = 0; kind < count; kind++) {
      int end = (starts[kind + 1] = starts[kind] + column.next());
      if (end > cells.length) cells = Arrays.copyOf(cells, 2 * end);
      for (int i = starts[kind]; i < end; i++) cells[i] = column.next();
      int picksCell = cells[end - loggedNames - 1];
      if (picksCell == 0) continue;
      kept.put(kind, valueOf(kind));
      picks.put(kept.get(kind), partOf(picksCell));
    }
  }

  int size() {
    return count;
  }

  /** Adds an event that is not in the request, and returns its kind. */
  int add(Value event) {
    kept.put(count, event);
    return count++;
  }

  /** Returns an event as the trace module takes it. */
  Value valueOf(int kind) {
    Value known = kept.size() == 0 ? null : kept.get(kind);
    if (known != null) return known;
    int start = starts[kind],
      firstVariable = starts[kind + 1] - loggedNames;
    Value[] arguments = new Value[firstVariable - start - 2],
      event = new Value[FIRST_VARIABLE + loggedNames];
    for (int i = 0; i < arguments.length; i++) arguments[i] = partOf(cells[start + 1 + i]);
    for (int i = 0; i < loggedNames; i++) event[FIRST_VARIABLE + i] = partOf(cells[firstVariable + i]);
    event[0] = IntValue.gen(cells[start]);
    event[1] = new TupleValue(arguments);
    return new TupleValue(event);
  }

  private Value partOf(int cell) {
    return cell > 0 ? parts[cell - 1] : new TupleValue(new TupleValue(VALUE_PATTERN, IntValue.gen(~cell)));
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
      Value[] items = ((TupleValue) event).elems;
      for (List<Integer> variables : repairsOf(items)) {
        Request.checkCancelled();
        try {
          List<SpecState> states = spec.successors(action, from, withMatched(items, variables), observer, logged);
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
    return new LoggedState(spec, patternsOf(event), from, picks.isEmpty() ? null : picks.get(event));
  }

  /** Returns the number of the action in the vocabulary, or 0 if the event names none. */
  int actionOf(int kind) {
    return ((IntValue) ((TupleValue) valueOf(kind)).elems[0]).val;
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
