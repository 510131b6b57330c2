package conformance.search;

import conformance.internals.Choices;
import conformance.internals.Choices.Mode;
import conformance.internals.LoggedState;
import conformance.internals.PartialSteps;
import conformance.search.Evaluator.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tlc2.util.FP64;
import tlc2.value.impl.Value;

/**
 * Matches a single trace while everything that silent steps can influence is unknown. An event that is impossible even
 * so refutes the trace. See "Projection" in docs/maintainers/search.md.
 */
final class Projection {

  private final Search search;
  private final Batch batch;
  /** The partial states after the first `matched` events. */
  private Collection<Value[]> states;
  private int matched;

  Projection(Search search) {
    this.search = search;
    batch = search.evaluator.batch;
  }

  /** Whether no behaviour matches the event at a position and those before it. The positions must not decrease. */
  boolean rulesOut(int position) {
    Run run = search.run;
    if (!batch.hasSilent || batch.isBoundGiven || !batch.isPure || !run.reduces || !run.hasOneOrder()) return false;
    if (position >= run.required || search.evaluator.mode == Mode.ABSTRACT) return false;
    if (states == null) {
      List<Value[]> initial = new ArrayList<>();
      for (State state : search.initial.states) {
        Value[] values = Arrays.copyOf(state.values, batch.variableCount);
        // The previous segment may have postponed silent steps, even if the first event allows none.
        initial.add(run.starts.length > 0 ? afterSilentSteps(values) : values);
      }
      states = distinct(initial);
    }
    while (matched <= position) {
      batch.watch(search);
      states = after(run.processes.get(0).get(matched));
      matched++;
    }
    return states.isEmpty();
  }

  private Collection<Value[]> after(Event event) {
    Collection<Value[]> current = states;
    for (int step = 0; step < event.kinds.length; step++) {
      int flags = event.stepFlags[step];
      List<Value[]> next = new ArrayList<>();
      for (Value[] state : current) {
        Value[] from = (flags & Event.DIRECT) == 0 ? afterSilentSteps(state) : state;
        if (step == 1 && event.rules != null) from = new Value[state.length];
        if ((flags & Event.LEFT_OUT) == 0) next.addAll(successors(from, Evaluator.TAKE, event.kinds[step]));
        if ((flags & Event.OPTIONAL) != 0) next.addAll(successors(from, Evaluator.STUTTER, event.kinds[step]));
      }
      current = distinct(next);
    }
    if (!event.is(Event.INDETERMINATE)) return current;
    List<Value[]> either = new ArrayList<>(current);
    for (Value[] state : states) either.add(afterSilentSteps(state));
    return distinct(either);
  }

  private Value[] afterSilentSteps(Value[] state) {
    Value[] after = state.clone();
    for (int i = 0; i < after.length; i++) if (batch.changesSilently[i]) after[i] = null;
    return after;
  }

  /** After a step with an open choice, nothing is known. */
  private List<Value[]> successors(Value[] from, int action, int kind) {
    Value event = batch.events.valueOf(kind);
    LoggedState logged = batch.events.loggedState(event, null);
    Choices.Policy policy = new Choices.Policy(Mode.FIRST);
    batch.setLabelled(false);
    batch.choices.begin(null, policy);
    batch.choices.results.isSuspended = true;
    try {
      List<Value[]> next = PartialSteps.successors(batch.model.spec, Evaluator.ACTIONS[action], from, event, logged);
      boolean isOpen = policy.hasOmittedChoices || batch.choices.results.lastingGap != null;
      return isOpen ? List.<Value[]>of(new Value[from.length]) : next;
    } finally {
      batch.choices.results.isSuspended = false;
      batch.choices.end();
    }
  }

  /** Too many states are replaced by the values on which all of them agree. */
  private static Collection<Value[]> distinct(List<Value[]> states) {
    Map<List<Long>, Value[]> distinct = new LinkedHashMap<>();
    for (Value[] state : states) {
      List<Long> fingerprints = new ArrayList<>();
      for (Value value : state) fingerprints.add(value == null ? 0 : value.fingerPrint(FP64.New()));
      distinct.put(fingerprints, state);
    }
    if (distinct.size() <= PartialSteps.MOST_STATES) return distinct.values();
    List<Long> first = distinct.keySet().iterator().next();
    Value[] common = distinct.get(first).clone();
    for (List<Long> fingerprints : distinct.keySet()) {
      for (int i = 0; i < common.length; i++) if (!fingerprints.get(i).equals(first.get(i))) common[i] = null;
    }
    return List.<Value[]>of(common);
  }
}
