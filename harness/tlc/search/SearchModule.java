package conformance;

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
import tlc2.util.Context;
import tlc2.util.IdThread;
import tlc2.value.impl.Value;
import util.UniqueString;

/** The generated module of a search or simulation, as TLC has loaded it. All evaluation goes through this class. */
final class SearchModule {
  /** Thrown if TLC fails to evaluate an expression or action. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient Query query;

    Failure(Throwable cause, Query query) {
      super(null, cause, false, false);
      this.query = query;
    }
  }

  /** An evaluation request, with everything that is needed to repeat it. */
  static final class Query {
    /** An action, or an expression if `to` is given; null for the initial states. */
    final String name;
    final TLCState from;
    final TLCState to;
    /** The value of Conf_given. */
    final Value given;

    Query(String name, TLCState from, TLCState to, Value given) {
      this.name = name;
      this.from = from;
      this.to = to;
      this.given = given;
    }
  }

  final Tool tool = (Tool) TLCGlobals.mainChecker.tool;
  private final Map<String, Action> actions = new ConcurrentHashMap<>();

  /** Overrides the value of a definition without parameters, in the same way as TLC stores the values of constants. */
  void define(String name, Value value) {
    action(name).getOpDef().setToolObject(tool.getId(), value);
  }

  Value constant(String name) {
    return value(name, TLCState.Empty, TLCState.Empty, null);
  }

  Value value(String name, TLCState from, TLCState to, Value given) {
    return (Value) evaluate(new Query(name, from, to, given), tool);
  }

  StateVec successors(String name, TLCState from, Value given) {
    return (StateVec) evaluate(new Query(name, from, null, given), tool);
  }

  /** Returns the fields of an `EvaluationFailure` (runModule.ts). */
  Map<String, Object> describe(Failure failure, UniqueString[] variables) {
    Throwable cause = failure.getCause();
    List<String> values = new ArrayList<>();
    if (failure.query != null && failure.query.from != null)
      for (UniqueString variable : variables) values.add(String.valueOf(failure.query.from.lookup(variable)));
    String message = cause instanceof Error || cause.getMessage() == null ? cause.toString() : cause.getMessage();
    return Result.object("message", message, "locations", locationsOf(failure), "values", values);
  }

  /**
   * Returns TLC's list of the nested expressions in which an evaluation failed. Only a slower evaluator records them.
   */
  private String locationsOf(Failure failure) {
    if (failure.query == null || failure.getCause() instanceof StackOverflowError) return "";
    CallStackTool recording = new CallStackTool(tool);
    try {
      evaluate(failure.query, recording);
    } catch (Failure again) {
      return recording.toString();
    }
    return "";
  }

  private Object evaluate(Query query, Tool evaluator) {
    if (query.given != null) define("Conf_given", query.given);
    if (query.from != null) IdThread.setCurrentState(query.from);
    try {
      if (query.name == null) return evaluator.getInitStates();
      Action action = action(query.name);
      if (query.to == null) return evaluator.getNextStates(action, query.from);
      return evaluator.eval(action.pred, Context.Empty, query.from, query.to, 0);
    } catch (RuntimeException | StackOverflowError error) {
      throw failure(error, query);
    } finally {
      IdThread.resetCurrentState();
    }
  }

  /** TLC wraps JVM errors, including OutOfMemoryError, in its own exceptions. */
  static Failure failure(Throwable error, Query query) {
    Throwable root = error;
    while (root.getCause() != null) root = root.getCause();
    if (root instanceof OutOfMemoryError) throw (OutOfMemoryError) root;
    return new Failure(error.getMessage() == null ? root : error, query);
  }

  private Action action(String name) {
    Action action = actions.get(name);
    if (action == null) {
      OpDefNode definition = tool.getSpecProcessor().getRootModule().getOpDef(name);
      actions.put(name, (action = new Action(definition.getBody(), Context.Empty, definition)));
    }
    return action;
  }
}
