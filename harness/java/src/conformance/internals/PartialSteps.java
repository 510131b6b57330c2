package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.Value;

/** Takes a step from a partial state, in which null stands for any value of a variable. */
public final class PartialSteps {

  /** An action with more outcomes leaves more variables unknown instead. */
  public static final int MOST_STATES = 64;

  private PartialSteps() {}

  /**
   * Returns partial states, such that every step of an action that matches `logged`, from any state that agrees with
   * `values`, agrees with one of them. Not for concurrent use.
   */
  public static List<Value[]> successors(Spec spec, String name, Value[] values, Value given, LoggedState logged) {
    TLCState from = TLCState.Empty.createEmpty(),
      to = TLCState.Empty.createEmpty();
    for (int i = 0; i < values.length; i++) if (values[i] != null) from.bind(spec.variables[i], values[i]);
    spec.define("Conf_given", given);
    PickTool tool = spec.pickTool();
    tool.isAssuming = true;
    try {
      Formula action = tool.formulaOf(spec.action(name).pred, Context.Empty, from, to);
      List<Value[]> successors = new ArrayList<>();
      for (TLCState next : new NextStates(tool, from, MOST_STATES).after(action, to)) {
        if (new Mismatch(tool, logged, false).of(action.in(from, next)) >= Mismatch.EXCLUDED) continue;
        Value[] known = new Value[values.length];
        for (int i = 0; i < known.length; i++) known[i] = (Value) next.lookup(spec.variables[i]);
        successors.add(known);
      }
      return successors;
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return List.<Value[]>of(new Value[values.length]);
    } finally {
      tool.isAssuming = false;
    }
  }
}
