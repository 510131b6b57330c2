package conformance.internals;

import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.Action;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ToolCopy;
import tlc2.util.Context;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;

/**
 * The step of one action, whose symbols are bound to the arguments of an event instead of being quantified.
 * directSteps.ts generates its definitions. See "Direct calls" in docs/maintainers/search.md.
 */
public final class DirectStep {

  /** The parameters for the event and for its arguments precede those for the symbols. */
  private static final int FIRST_SYMBOL = 2;

  private final Spec spec;
  private final OpDefNode definition;
  /** For each symbol, the index of its argument in an event, and the set from which Next chooses it. */
  private final int[] indexes;
  private final Value[] ranges;

  /** Returns null if the module has no such step for the action, or if one of its ranges cannot be evaluated. */
  public static DirectStep of(Spec spec, int action) {
    OpDefNode definition = Spec.definitionOf("Conf_Direct" + action);
    if (definition == null) return null;
    try {
      OpDefNode ranges = Spec.definitionOf("Conf_Ranges" + action);
      ToolCopy tool = new ToolCopy(spec.tool, spec.isPure, false);
      Value pairs = (Value) tool.eval(ranges.getBody(), Context.Empty, TLCState.Empty, TLCState.Empty, 0);
      return new DirectStep(spec, definition, Patterns.itemsOf(pairs));
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return null;
    }
  }

  private DirectStep(Spec spec, OpDefNode definition, Value[] pairs) {
    this.spec = spec;
    this.definition = definition;
    indexes = new int[pairs.length];
    ranges = new Value[pairs.length];
    for (int i = 0; i < pairs.length; i++) {
      Value[] pair = Patterns.itemsOf(pairs[i]);
      indexes[i] = ((IntValue) pair[0]).val - 1;
      ranges[i] = pair[1];
    }
  }

  /**
   * Returns the successors as `Spec.successors` does. Returns null if the event does not give each symbol one value of
   * its range, or if the evaluation fails. The quantified step then finds the other values, or reports the error.
   */
  public List<SpecState> successors(SpecState from, Value event, Observer observer, LoggedState logged) {
    try {
      Context context = bind(event);
      if (context == null) return null;
      return spec.successors(new Action(definition.getBody(), context, definition), from, event, observer, logged);
    } catch (Failure failure) {
      return null;
    }
  }

  private Context bind(Value event) {
    FormalParamNode[] parameters = definition.getParams();
    Value arguments = Patterns.itemsOf(event)[1];
    Context context = Context.Empty.cons(parameters[0], event).cons(parameters[1], arguments);
    try {
      for (int i = 0; i < ranges.length; i++) {
        Value value = Domain.onlyMatch(ranges[i], Patterns.itemsOf(arguments)[indexes[i]]);
        if (value == null) return null;
        context = context.cons(parameters[FIRST_SYMBOL + i], value);
      }
    } catch (RuntimeException | StackOverflowError error) {
      throw Failure.of(error);
    }
    return context;
  }
}
