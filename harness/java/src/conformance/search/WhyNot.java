package conformance.search;

import static conformance.protocol.Json.object;

import conformance.internals.Choice;
import conformance.internals.DeadEnds;
import conformance.internals.Definitions;
import conformance.internals.DisabledAction;
import conformance.internals.DisabledAction.Binding;
import conformance.internals.DisabledAction.Target;
import conformance.internals.EventGuard;
import conformance.internals.Failure;
import conformance.internals.SafetyConditions;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Steps.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Finds out why events cannot be taken. It sends a part for each query, and whyNot.ts describes both. */
public final class WhyNot {

  /** The kind of an event that is no step of an action. */
  private static final int NO_STEP = -3;
  /** For each query, the false guards that are described, and the steps whose violations are. */
  private static final int MAX_GUARDS = 2_000,
    MAX_EXPLAINED_STEPS = 500;

  private final Input in;
  private final Batch batch;
  private final int limit, actionCount;
  private final int[] plan;
  private final Definitions definitions;
  /** The cfg's SPECIFICATION or NEXT, and the name of each property. */
  private final String root;
  private final Value[] propertyNames;
  private final Map<String, SafetyConditions> conditions = new HashMap<>();

  /** The current query. A call is a tuple of an operator's name and its operands. */
  private Steps steps;
  private ValueTable table;
  private Value[] definitionCalls, predicateCalls;
  private int explainedSteps;

  private WhyNot(Batch batch, Input in) {
    this.batch = batch;
    this.in = in;
    limit = in.number("limit");
    actionCount = in.number("actionCount");
    plan = in.numbers("coverage");
    definitions = new Definitions(batch.model.spec, in.words("modules"));
    root = textOf(in.value("root"));
    propertyNames = itemsOf(in.value("propertyNames"));
  }

  public static boolean answer(Batch batch, Request request) {
    WhyNot whyNot = new WhyNot(batch, request.in);
    for (int count = request.in.number("queries"); count > 0; count--) request.sendPart(whyNot.answerQuery());
    return true;
  }

  private Object answerQuery() {
    steps = new Steps(batch, Steps.readMode(in), limit, actionCount, plan);
    table = ValueTable.limited();
    List<Step> starts = steps.readStates(in);
    int first = in.number("first");
    if (first > 0) starts.addAll(steps.stepsIn(steps.evaluator.initial(first, new Value[0])));
    Set<State> roots = new LinkedHashSet<>(Steps.statesOf(starts));
    Frontier frontier = new Frontier(steps, roots, SilentRules.read(in.field("silentRules")), in.number("silentBound"));
    int kind = in.number("kind");
    definitionCalls = itemsOf(in.value("definitionCalls"));
    predicateCalls = itemsOf(in.value("predicateCalls"));
    boolean wantsParts = in.flag("wantsParts");
    explainedSteps = wantsParts ? 0 : MAX_EXPLAINED_STEPS;
    List<Target> targets = new ArrayList<>();
    for (int count = in.number("targets"); count > 0; count--) targets.add(readTarget());

    List<State> states = new ArrayList<>(frontier.states());
    List<Object> written = new ArrayList<>(),
      invalid = new ArrayList<>();
    for (State state : states) written.add(writeState(state.toStart(), state.source, state.choices));
    for (Step start : starts) {
      if (start.state == null && invalid.size() < limit) invalid.add(writeStep(-1, null, start));
    }
    List<Object> successors = kind == NO_STEP ? List.of() : successors(states, kind);
    Map<String, Object> answer = object(
      "roots",
      roots.size(),
      "states",
      written,
      "stateOmissions",
      frontier.omissions,
      "isBoundReached",
      frontier.isBoundReached,
      "invalidStates",
      invalid,
      "successors",
      successors,
      "successorOmissions",
      steps.takeOmissions(),
      "values",
      table.entries
    );
    if (wantsParts && successors.isEmpty() && kind >= 0) answer.put("disabled", explainDisabled(states, targets, kind));
    return answer;
  }

  private List<Object> successors(List<State> states, int kind) {
    List<Object> successors = new ArrayList<>();
    for (int i = 0; i < states.size() && !steps.isTruncated; i++) {
      Set<Object> seen = new HashSet<>();
      for (Step step : steps.from(states.get(i), kind)) {
        if (!seen.add(step.write(table, true))) continue;
        if (successors.size() < limit) successors.add(writeStep(i, states.get(i), step));
        else {
          steps.isTruncated = true;
          return successors;
        }
      }
    }
    return successors;
  }

  /** `from` is null for an initial state. */
  private Object writeStep(int index, State from, Step step) {
    Request.checkCancelled();
    Choice choices = step.state != null ? step.state.choices : from != null ? from.choices : null;
    Object state = writeState(new TupleValue(step.successor.values()), step.successor, choices);
    Map<String, Object> written = object(
      "from",
      index,
      "label",
      step.write(table, false).get(0),
      "state",
      state,
      "violated",
      step.violated
    );
    if (from == null) return written;
    if (step.branches != null && !step.branches.isEmpty()) written.put("branches", step.branches);
    boolean wantsParts = explainedSteps < MAX_EXPLAINED_STEPS;
    beginChoices(choices);
    try {
      int predicate = firstFalsePredicate(from.source, step.successor);
      List<Object> violations = new ArrayList<>();
      for (int i = 0; wantsParts && i < step.violated.size(); i++) {
        violations.add(falseParts(textOf(propertyNames[step.violated.get(i)]), from.source, step.successor));
      }
      written.putAll(object("predicate", predicate, "violationParts", violations));
      if (wantsParts && predicate >= 0) {
        written.put("predicateParts", predicateParts(itemsOf(predicateCalls[predicate]), from.source, step.successor));
      }
      if (predicate >= 0 || !step.violated.isEmpty()) explainedSteps++;
    } finally {
      endChoices();
    }
    return written;
  }

  private List<Object> predicateParts(Value[] call, SpecState from, SpecState to) {
    EventGuard.enter();
    try {
      return SafetyConditions.falsePartsOf(definitions, textOf(call[0]), itemsOf(call[1]), from, to);
    } finally {
      EventGuard.leave(textOf(call[0]));
    }
  }

  /** Returns the index of a state, and those of the logged definitions in it. One that is undefined has -1. */
  private List<Integer> writeState(Value values, SpecState state, Choice choices) {
    List<Integer> indexes = new ArrayList<>(List.of(table.index(values)));
    beginChoices(choices);
    try {
      for (Value call : definitionCalls) indexes.add(indexOf(call, state));
    } finally {
      endChoices();
    }
    return indexes;
  }

  /** TLC computes the elements of some values only on demand, which may fail. */
  private int indexOf(Value call, SpecState state) {
    Value value = apply(call, state, null);
    EventGuard.enter();
    try {
      return value == null ? -1 : table.index((Value) value.initialize());
    } catch (RuntimeException error) {
      Failure.rethrowIfOutOfMemory(error);
      return -1;
    } finally {
      EventGuard.leave(textOf(itemsOf(call)[0]));
    }
  }

  /** Returns -1 if none is known to be false. Like the search, this stops at a predicate that is undefined. */
  private int firstFalsePredicate(SpecState from, SpecState to) {
    for (int i = 0; i < predicateCalls.length; i++) {
      Value value = apply(predicateCalls[i], from, to);
      if (!(value instanceof BoolValue)) break;
      if (!((BoolValue) value).val) return i;
    }
    return -1;
  }

  /** The step satisfies the [][Next]_v of the specification, so that is not evaluated again. */
  private List<Object> falseParts(String property, SpecState from, SpecState to) {
    if (!conditions.containsKey(property)) conditions.put(property, new SafetyConditions(definitions, property));
    return conditions.get(property).falseParts(from, to, !property.equals(root));
  }

  private Object explainDisabled(List<State> states, List<Target> targets, int kind) {
    List<Object> guards = new ArrayList<>();
    Set<Object> domains = new LinkedHashSet<>(),
      otherInstances = new LinkedHashSet<>();
    Failure failure = null;
    boolean hasInstance = false;
    for (State state : states) {
      Request.checkCancelled();
      DisabledAction action;
      List<Object> parts;
      beginChoices(state.choices);
      try {
        action = new DisabledAction(definitions, root, targets, batch.events.valueOf(kind), state.source);
        parts = action.guards(Math.max(3, Math.min(200, MAX_GUARDS / states.size())));
      } finally {
        endChoices();
      }
      // A guard may be undefined because TLC never reaches it, if a conjunct about the next state is false.
      boolean isObserved = action.passesGuards || (action.failure != null && parts.isEmpty());
      if (isObserved) parts = deadEnds(state, kind);
      if (failure == null && (!isObserved || parts.isEmpty())) failure = action.failure;
      guards.add(parts);
      hasInstance |= action.hasInstance;
      if (!action.passesGuards && domains.size() < MAX_GUARDS) domains.addAll(action.domains);
      if (!action.passesGuards && otherInstances.size() < MAX_GUARDS) otherInstances.addAll(action.otherInstances);
    }
    return object(
      "guards",
      guards,
      "domains",
      domains,
      "otherInstances",
      otherInstances,
      "hasInstance",
      hasInstance,
      "failure",
      failure == null ? null : batch.model.describe(failure)
    );
  }

  private List<Object> deadEnds(State state, int kind) {
    DeadEnds observer = new DeadEnds(batch.model.spec, definitions, limit, Steps.FORMULAS_PER_SUCCESSOR * limit);
    Evaluator evaluator = new Evaluator(batch, List.of(), steps.evaluator.mode);
    evaluator.observer = observer;
    Evaluator.Successors successors = evaluator.step(state, Evaluator.TAKE, kind);
    return successors.failure != null || successors.isTruncated ? List.of() : observer.describe();
  }

  /** Expressions outside a step have the open choices that have led to their state. */
  private void beginChoices(Choice choices) {
    if (batch.mayChoose) batch.choices.begin(choices, steps.evaluator);
  }

  private void endChoices() {
    if (batch.mayChoose) batch.choices.end();
  }

  private Value apply(Value call, SpecState from, SpecState to) {
    EventGuard.enter();
    try {
      return definitions.apply(textOf(itemsOf(call)[0]), itemsOf(itemsOf(call)[1]), from, to);
    } finally {
      EventGuard.leave(textOf(itemsOf(call)[0]));
    }
  }

  private Target readTarget() {
    Target target = new Target();
    target.route = new HashSet<>(in.words("route"));
    target.body = in.word("body");
    target.earlierEnds = new HashSet<>(in.words("earlierEnds"));
    for (int count = in.number("positions"); count > 0; count--) target.positions.put(in.word(), in.number());
    for (int count = in.number("bindings"); count > 0; count--) {
      Binding binding = new Binding();
      binding.number = in.number("number");
      binding.position = in.number("position");
      binding.mayBeLarge = in.flag("mayBeLarge");
      binding.isUsed = in.flag("isUsed");
      binding.loggedValues = itemsOf(in.value("loggedValues"));
      target.bindings.add(binding);
    }
    return target;
  }

  private static Value[] itemsOf(Value tuple) {
    return ((TupleValue) tuple).elems;
  }

  private static String textOf(Value string) {
    return ((StringValue) string).val.toString();
  }
}
