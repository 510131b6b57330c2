package tlc2.tool.impl;

import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.Reducible;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetPredValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;
import tlc2.value.impl.ValueVec;
import util.UniqueString;

/**
 * The filter for the expressions that TLC evaluates wrongly. Every evaluation passes through its guard, so the bugs
 * share one. harness/tlc/patches/README.md describes them.
 */
final class Conf_Expressions {

  private Conf_Expressions() {}

  static boolean needsCorrection(
    Tool tool,
    OpApplNode node,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    UniqueString operator = node.getOperator().getName();
    if (operator == ToolGlobals.OP_exc) Conf_PrimedAt.check(tool, node, context);
    return (operator == ToolGlobals.OP_sso && node.isBdedQuantATuple()[0]) || mayUseOldArguments(to, control);
  }

  static Value evaluate(
    Tool tool,
    OpApplNode node,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    if (mayUseOldArguments(to, control)) return tool.evalApplImpl(node, context, from, null, control, costs);
    FormalParamNode[] names = node.getBdedQuantSymbolLists()[0];
    Value set = tool.eval(node.getBdedQuantBounds()[0], context, from, to, control, costs);
    boolean isListed = set instanceof Reducible;
    Value candidates = isListed ? withoutOtherTuples(set, names.length) : set;
    Value filtered = new SetPredValue(names, candidates, node.getArgs()[0], tool, context, from, to, control, costs);
    return tool.setSource(node, isListed ? filtered.toSetEnum() : filtered);
  }

  /**
   * Under a prime, TLC has no next state, and for that reason ignores the values that arguments remember. The UNCHANGED of
   * an ENABLED passes an empty state instead.
   */
  private static boolean mayUseOldArguments(TLCState to, int control) {
    return EvalControl.isPrimed(control) && to != null && to == TLCState.Empty;
  }

  /** TLC's lazy filter fails on any element that is not a tuple of this length. */
  private static Value withoutOtherTuples(Value set, int length) {
    ValueVec kept = new ValueVec();
    ValueEnumeration elements = ((Enumerable) set).elements();
    for (Value element; (element = elements.nextElement()) != null; ) {
      Value tuple = element.toTuple();
      if (tuple == null || tuple.size() == length) kept.addElement(element);
    }
    return new SetEnumValue(kept, set.isNormalized());
  }
}
