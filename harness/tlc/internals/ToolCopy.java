package tlc2.tool.impl;

import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.Action;
import tlc2.tool.IActionItemList;
import tlc2.tool.INextStateFunctor;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.Value;

/**
 * A second evaluator for a loaded spec, which reports each formula of an action that it evaluates. It is in TLC's
 * package, because the constructor that shares the spec, and some parameter types, are not visible elsewhere.
 */
public abstract class ToolCopy extends Tool {
  protected ToolCopy(Tool original) {
    super(original);
  }

  /** `pending` is the number of conjuncts that remain to be evaluated after the formula. */
  protected abstract void enter(OpApplNode node, Context context, int pending, INextStateFunctor out);

  /** Not called if the evaluation fails. `to` has the variables that were assigned before the formula. */
  protected abstract void leave(TLCState from, TLCState to);

  @Override
  protected TLCState getNextStates(Action action, SemanticNode node, ActionItemList rest, Context context,
      TLCState from, TLCState to, INextStateFunctor out, CostModel costs) {
    return getNextStatesImpl(action, node, rest, context, from, to, out, costs);
  }

  @Override
  protected TLCState getNextStatesAppl(Action action, OpApplNode node, ActionItemList rest, Context context,
      TLCState from, TLCState to, INextStateFunctor out, CostModel costs) {
    int pending = 0;
    for (ActionItemList item = rest; !item.isEmpty(); item = item.cdr()) pending++;
    enter(node, context, pending, out);
    TLCState result = getNextStatesApplImpl(action, node, rest, context, from, to, out, costs);
    leave(from, to);
    return result;
  }

  @Override
  protected TLCState processUnchanged(Action action, SemanticNode node, ActionItemList rest, Context context,
      TLCState from, TLCState to, INextStateFunctor out, CostModel costs) {
    return processUnchangedImpl(action, node, rest, context, from, to, out, costs);
  }

  @Override
  public Value eval(SemanticNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    return evalImpl(node, context, from, to, control, costs);
  }

  @Override
  protected Value evalAppl(OpApplNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    return evalApplImpl(node, context, from, to, control, costs);
  }

  @Override
  protected Value setSource(SemanticNode node, Value value) {
    return value;
  }

  @Override
  public TLCState enabled(
      SemanticNode node, IActionItemList rest, Context context, TLCState from, TLCState to, CostModel costs) {
    return enabledImpl(node, (ActionItemList) rest, context, from, to, costs);
  }

  @Override
  protected TLCState enabledAppl(
      OpApplNode node, ActionItemList rest, Context context, TLCState from, TLCState to, CostModel costs) {
    return enabledApplImpl(node, rest, context, from, to, costs);
  }

  @Override
  protected TLCState enabledUnchanged(
      SemanticNode node, ActionItemList rest, Context context, TLCState from, TLCState to, CostModel costs) {
    return enabledUnchangedImpl(node, rest, context, from, to, costs);
  }
}
