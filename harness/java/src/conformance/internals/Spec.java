package conformance.internals;

import conformance.internals.Quantifiers.Goal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tla2sany.semantic.OpDefNode;
import tlc2.TLCGlobals;
import tlc2.tool.Action;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.CallStackTool;
import tlc2.tool.impl.Tool;
import tlc2.tool.impl.ToolCopy;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.util.IdThread;
import tlc2.value.RandomEnumerableValues;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_SharedValues;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * The root module, as TLC has loaded it. All evaluation goes through this class, and throws a Failure if TLC cannot
 * evaluate something. Threads may evaluate concurrently, as long as none of them defines or passes a value.
 */
public final class Spec {

  /** An evaluation, with everything that is needed to repeat it. */
  static final class Query {

    /** The name of a definition, or null for the initial states. */
    final String name;
    final boolean isAction;
    final SpecState from;
    final SpecState to;
    /** The value of Conf_given, or null. */
    final Value given;
    /** The definition with values for its parameters, if it has any. */
    Action call;
    /** The combinations of choices that the evaluation has narrowed, which a repetition has to enumerate. */
    double narrowed;
    /** The passes through guards that the evaluation has skipped, which a repetition has to make. */
    double skipped;
    /** Whether the evaluation has gone on after a failed Assert, at which a repetition ends. */
    boolean hasFailedAssert;

    Query(String name, boolean isAction, SpecState from, SpecState to, Value given) {
      this.name = name;
      this.isAction = isAction;
      this.from = from;
      this.to = to;
      this.given = given;
    }
  }

  private static final int MOST_REPEATED = 100_000;
  /** TLC lists about this many elements of an interval in the time that it takes to try one choice. */
  private static final int LISTED_PER_CHOICE = 50;

  final Tool tool = loadedTool();
  final UniqueString[] variables;
  /** The variable in which a step records its action and arguments. It is not part of a state. */
  final UniqueString label = UniqueString.uniqueStringOf("Conf_label");
  /** Whether the spec may read the length of the behaviour with TLCGet("level"). */
  final boolean countsLevels;
  /** Whether an evaluation has the same result each time. */
  public final boolean isPure;
  private final Map<String, Action> actions = new ConcurrentHashMap<>();
  private final ThreadLocal<ToolCopy> plainTools = new ThreadLocal<>();
  private ToolCopy narrowingTool;
  private PickTool pickTool;
  /** Those of the evaluation for a trace that is in progress, or null. */
  private volatile Quantifiers quantifiers;

  public Spec(int seed, boolean countsLevels, List<String> variables, boolean isPure) {
    // By default, TLC chooses its fingerprint function and its seed at random.
    FP64.Init(0);
    RandomEnumerableValues.setSeed(seed);
    this.isPure = isPure;
    this.countsLevels = countsLevels;
    this.variables = intern(variables);
  }

  /** After the service has ended, TLC model-checks the root module. This leaves it without an initial state. */
  public static void finish() {
    definitionOf("Conf_given").setToolObject(loadedTool().getId(), IntValue.gen(0));
  }

  /** Must be called before several threads evaluate the spec, because they share the values of its constants. */
  public void prepareForThreads() {
    Conf_SharedValues.shareSpec(tool);
  }

  public int variableCount() {
    return variables.length;
  }

  /** Overrides the value of a definition without parameters, in the same way as TLC stores the values of constants. */
  public void define(String name, Value value) {
    action(name).getOpDef().setToolObject(tool.getId(), value);
  }

  /** Lets `choices` decide the expressions that can expose TLC's order of logged names. See ChoiceSites. */
  public void observeChoices(Choices choices, List<String> cfgNames, List<String> assigned) {
    new ChoiceSites(tool, choices, cfgNames, assigned);
  }

  /** Evaluates a definition. `from` and `to` are null if it does not depend on them. */
  public Value value(String name, SpecState from, SpecState to, Value given) {
    return (Value) evaluate(new Query(name, false, from, to, given), plainTool());
  }

  public boolean holds(String name, SpecState from, SpecState to) {
    Value value = value(name, from, to, null);
    if (value instanceof BoolValue) return ((BoolValue) value).val;
    throw Failure.of(new IllegalStateException("A formula has the value " + value + ", which is not a Boolean"));
  }

  /** `given` must not be 0. */
  public List<SpecState> initialStates(Value given) {
    return initialStatesWith(given, plainTool());
  }

  List<SpecState> initialStatesWith(Value given, Tool evaluator) {
    return statesOf((StateVec) evaluate(new Query(null, true, null, null, given), evaluator), null);
  }

  /** Returns the successors of a state under an action. `observer` may be null. */
  public List<SpecState> successors(String name, SpecState from, Value given, Observer observer) {
    Query query = new Query(name, true, from, null, given);
    return statesOf((StateVec) evaluate(query, observer == null ? plainTool() : observer), from);
  }

  /**
   * Returns initial states, among them all that match `logged`, which may be null. If none matches, the result has all
   * initial states if `needsOthers` is set, and otherwise tries to include a similar one. Not for concurrent use.
   */
  public List<SpecState> initialStates(Value given, LoggedState logged, boolean needsOthers) {
    Query query = new Query(null, true, null, null, given);
    List<SpecState> states = pickedStates(query, null, logged);
    if (states != null) return states;
    Quantifiers matching = new Quantifiers(this, logged, Goal.MATCHING);
    states = narrowedStates(query, null, matching);
    if (matching.narrowedCombinations == 0 || hasMatch(states, logged)) return states;
    if (needsOthers) return initialStates(given, null, true);
    try {
      states.addAll(narrowedStates(query, null, new Quantifiers(this, logged, Goal.CLOSEST)));
    } catch (Failure failure) {
      // The state would only have served the report.
    }
    return states;
  }

  /**
   * Returns successors for a trace, among them all that match `logged`, which may be null. A step in which an Assert
   * fails is no successor. Not for concurrent use.
   */
  public List<SpecState> successors(String name, SpecState from, Value given, Observer observer, LoggedState logged) {
    return matchingSuccessors(new Query(name, true, from, null, given), observer, logged);
  }

  /** The same for a definition with parameters. */
  List<SpecState> successors(Action call, SpecState from, Value given, Observer observer, LoggedState logged) {
    Query query = new Query(call.getOpDef().getName().toString(), true, from, null, given);
    query.call = call;
    return matchingSuccessors(query, observer, logged);
  }

  private List<SpecState> matchingSuccessors(Query query, Observer observer, LoggedState logged) {
    List<SpecState> states = pickedStates(query, observer, logged);
    return states != null ? states : narrowedStates(query, observer, new Quantifiers(this, logged, Goal.MATCHING));
  }

  /** Returns successors that the logged picks lead to, if there are too many choices to list all successors. */
  public List<SpecState> pickedSuccessors(
    String name,
    SpecState from,
    Value given,
    Observer observer,
    LoggedState logged
  ) {
    if (logged.picks.isEmpty()) return new ArrayList<>();
    Quantifiers picked = new Quantifiers(this, logged, Goal.PICKED);
    List<SpecState> states = narrowedStates(new Query(name, true, from, null, given), observer, picked);
    return picked.narrowedCombinations == 0 ? new ArrayList<>() : states;
  }

  /** Returns the choice that keeps the current evaluation busy, or null. Any thread may ask. */
  public SlowChoice slowChoice() {
    Quantifiers current = quantifiers;
    return current == null ? null : current.slowChoice();
  }

  /** Evaluates like TLC's own tool, but can tell where it is. */
  ToolCopy plainTool() {
    ToolCopy plain = plainTools.get();
    if (plain != null) return plain;
    plainTools.set((plain = new ToolCopy(tool, isPure, false)));
    plain.listsIntervals = true;
    return plain;
  }

  PickTool pickTool() {
    if (pickTool == null) pickTool = new PickTool(this);
    return pickTool;
  }

  /** Returns null unless the logged picks lead to the only state that can match, or no choice needed them. */
  private List<SpecState> pickedStates(Query query, Observer observer, LoggedState logged) {
    if (logged == null || logged.picks.isEmpty() || !logged.isComplete()) return null;
    Quantifiers picked = new Quantifiers(this, logged, Goal.PICKED);
    try {
      List<SpecState> states = narrowedStates(query, observer, picked);
      return picked.narrowedCombinations == 0 || hasMatch(states, logged) ? states : null;
    } catch (Failure failure) {
      // A wrong pick may have caused the error.
      return null;
    }
  }

  private List<SpecState> narrowedStates(Query query, Observer observer, Quantifiers enumerator) {
    if (narrowingTool == null) narrowingTool = new ToolCopy(tool, isPure, false);
    ToolCopy evaluator = observer == null ? narrowingTool : observer;
    enumerator.observer = observer;
    evaluator.resetUnlisted();
    evaluator.enumerator = quantifiers = enumerator;
    evaluator.assertsAreGuards = true;
    try {
      return statesOf((StateVec) evaluate(query, evaluator), query.from);
    } finally {
      query.narrowed = Math.max(enumerator.narrowedCombinations, evaluator.largestUnlisted / LISTED_PER_CHOICE);
      enumerator.recordCosts();
      query.hasFailedAssert = evaluator.hasFailedAssert;
      evaluator.assertsAreGuards = evaluator.hasFailedAssert = false;
      evaluator.enumerator = quantifiers = null;
    }
  }

  private static boolean hasMatch(List<SpecState> states, LoggedState logged) {
    try {
      for (SpecState state : states) if (logged.matches(state.tlc)) return true;
    } catch (RuntimeException | StackOverflowError error) {
      throw Failure.of(error);
    }
    return false;
  }

  /** Returns the state with the given values of the variables, after a number of steps. */
  public SpecState stateOf(Value[] values, int steps) {
    TLCState state = TLCState.Empty.createEmpty();
    for (int step = 0; step < steps && countsLevels; step++) {
      TLCState next = TLCState.Empty.createEmpty();
      setPredecessor(next, state);
      state = next;
    }
    for (int i = 0; i < variables.length; i++) state = state.bind(variables[i], values[i]);
    return new SpecState(this, state, null);
  }

  /** Returns the failure of another action in the same state, or the given failure if there is none. */
  public Failure repeatWith(String name, Failure failure) {
    Query query = failure.query;
    try {
      if (query != null && query.isAction && query.from != null && failure.locations == null) {
        successors(name, query.from, null, null);
      }
    } catch (Failure other) {
      return other;
    }
    return failure;
  }

  /** Returns TLC's list of the nested expressions in which an evaluation failed. Only a slower evaluator records it. */
  public String locationsOf(Failure failure) {
    Query query = failure.query;
    if (query == null || failure.getCause() instanceof StackOverflowError) return "";
    if (Math.max(query.narrowed, query.skipped) > MOST_REPEATED) return "";
    CallStackTool recording = new CallStackTool(tool);
    try {
      evaluate(query, recording);
    } catch (Failure again) {
      // A value that narrowing has omitted may fail in another expression.
      boolean isSame = query.narrowed == 0 && !query.hasFailedAssert;
      if (isSame || again.description().equals(failure.description())) return recording.toString();
    }
    return "";
  }

  private Object evaluate(Query query, Tool evaluator) {
    if (query.given != null) define("Conf_given", query.given);
    if (query.from != null) IdThread.setCurrentState(query.from.completed());
    try {
      if (query.name == null) return evaluator.getInitStates();
      Action action = query.call != null ? query.call : action(query.name);
      if (!query.isAction) return evaluator.eval(action.pred, Context.Empty, tlcOf(query.from), tlcOf(query.to), 0);
      if (evaluator instanceof Observer) return ((Observer) evaluator).observe(action, query.from.tlc);
      return evaluator.getNextStates(action, query.from.tlc);
    } catch (RuntimeException | StackOverflowError error) {
      throw Failure.of(error, query);
    } finally {
      if (evaluator instanceof ToolCopy) query.skipped = ((ToolCopy) evaluator).guards.takeSkippedWork();
      IdThread.resetCurrentState();
    }
  }

  private List<SpecState> statesOf(StateVec found, SpecState from) {
    List<SpecState> states = new ArrayList<>(found.size());
    for (int i = 0; i < found.size(); i++) {
      if (from != null && countsLevels) setPredecessor(found.elementAt(i), from.tlc);
      states.add(new SpecState(this, found.elementAt(i), from));
    }
    return states;
  }

  private static TLCState tlcOf(SpecState state) {
    return state == null ? TLCState.Empty : state.tlc;
  }

  /** The return type of this method differs between the builds of TLC, so it cannot be called directly. */
  private static void setPredecessor(TLCState state, TLCState predecessor) {
    try {
      TLCState.class.getMethod("setPredecessor", TLCState.class).invoke(state, predecessor);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException("TLC cannot count the levels of states", error);
    }
  }

  Action action(String name) {
    Action action = actions.get(name);
    if (action == null) {
      OpDefNode definition = definitionOf(name);
      actions.put(name, (action = new Action(definition.getBody(), Context.Empty, definition)));
    }
    return action;
  }

  static OpDefNode definitionOf(String name) {
    return loadedTool().getSpecProcessor().getRootModule().getOpDef(name);
  }

  private static Tool loadedTool() {
    return (Tool) TLCGlobals.mainChecker.tool;
  }

  private static UniqueString[] intern(List<String> names) {
    UniqueString[] interned = new UniqueString[names.size()];
    for (int i = 0; i < interned.length; i++) interned[i] = UniqueString.uniqueStringOf(names.get(i));
    return interned;
  }
}
