package tlc2.tool.impl;

import static tla2sany.semantic.LevelConstants.ActionLevel;
import static tla2sany.semantic.LevelConstants.VariableLevel;
import static tlc2.tool.impl.Conf_Contexts.hasLevel;

import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.output.EC;
import tlc2.tool.Action;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.EvalControl;
import tlc2.tool.IActionItemList;
import tlc2.tool.INextStateFunctor;
import tlc2.tool.IStateFunctor;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_FunctionFilters;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.Value;
import util.Assert;

/**
 * TLC has separate code for a conjunct of the initial predicate, of an action and of ENABLED, because a conjunct may
 * assign variables. These filters correct it for `f[x]` (#1515, #1532), and for arguments whose values TLC remembers for
 * too long (#798). See "Conjuncts" in harness/tlc/patches/README.md.
 */
final class Conf_Conjuncts {

  /** A formula with which TLC goes on to the next conjunct, in the context `TRUE`. */
  private static final OpApplNode NAME = new OpApplNode(ToolGlobals.EXCEPT_AT);
  private static final Context TRUE = Context.Empty.cons(ToolGlobals.EXCEPT_AT, BoolValue.ValTrue);

  /** A formula that TLC evaluates correctly. */
  private record Formula(SemanticNode node, Context context) {}

  private static final Formula HOLDS = new Formula(NAME, TRUE);

  private Conf_Conjuncts() {}

  static boolean needsCorrection(
    Tool tool,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState state,
    IStateFunctor out,
    CostModel costs
  ) {
    return isApplication(node) || hasChangingArgument(tool, node, context, state, VariableLevel);
  }

  static void initialStates(
    Tool tool,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState state,
    IStateFunctor out,
    CostModel costs
  ) {
    Formula formula = isApplication(node)
      ? apply(tool, node, context, state, TLCState.Empty, EvalControl.Init, costs)
      : call(tool, node, context, state, VariableLevel);
    if (formula == HOLDS) tool.getInitStatesAppl(NAME, rest, TRUE, state, out, costs);
    else if (formula != null) tool.getInitStates(formula.node, rest, formula.context, state, out, costs);
  }

  static boolean needsCorrection(
    Tool tool,
    Action action,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    return isApplication(node) || isAngleAction(node) || hasChangingArgument(tool, node, context, to, ActionLevel);
  }

  static TLCState nextStates(
    Tool tool,
    Action action,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    if (isAngleAction(node)) {
      // TLC evaluates the subscript in both states, as if each were the current one.
      IActionItemList changed = rest.cons(
        node.getArgs()[1],
        new Conf_Contexts().copy(context),
        costs,
        IActionItemList.CHANGED
      );
      return tool.getNextStates(action, node.getArgs()[0], (ActionItemList) changed, context, from, to, out, costs);
    }
    Formula formula = isApplication(node)
      ? apply(tool, node, context, from, to, EvalControl.Clear, costs)
      : call(tool, node, context, to, ActionLevel);
    if (formula == HOLDS) return tool.getNextStatesApplImpl(action, NAME, rest, TRUE, from, to, out, costs);
    return formula == null ? to : tool.getNextStates(action, formula.node, rest, formula.context, from, to, out, costs);
  }

  static boolean needsCorrection(
    Tool tool,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    CostModel costs
  ) {
    return isApplication(node);
  }

  static TLCState enabled(
    Tool tool,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    CostModel costs
  ) {
    Formula formula = apply(tool, node, context, from, to, EvalControl.Enabled, costs);
    if (formula == HOLDS) return tool.enabledApplImpl(NAME, rest, TRUE, from, to, costs);
    return formula == null ? null : tool.enabled(formula.node, rest, formula.context, from, to, costs);
  }

  private static boolean isApplication(OpApplNode node) {
    return node.getOperator().getName() == ToolGlobals.OP_fa;
  }

  private static boolean isAngleAction(OpApplNode node) {
    return node.getOperator().getName() == ToolGlobals.OP_aa;
  }

  /** Returns the body of the function if it may assign variables. Otherwise returns `HOLDS`, or null for FALSE. */
  private static Formula apply(
    Tool tool,
    OpApplNode node,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    ExprOrOpArgNode[] operands = node.getArgs();
    int level = EvalControl.isInit(control) ? VariableLevel : ActionLevel;
    int lazily = EvalControl.isInit(control) ? control : EvalControl.setKeepLazy(control);
    if (
      hasLevel(operands[0], context, level) &&
      tool.eval(operands[0], context, from, to, lazily, costs) instanceof FcnLambdaValue function &&
      !function.hasRcd() &&
      !Conf_FunctionFilters.hasExcepts(function) &&
      hasLevel((LevelNode) function.getBody(), function.getCon(), level)
    ) {
      return new Formula(function.getBody(), tool.getFcnContext(function, operands, context, from, to, control, costs));
    }
    Value value = tool.eval(node, context, from, to, control, costs);
    if (!(value instanceof BoolValue)) {
      String result = level == VariableLevel ? "initial states" : "next states";
      Assert.fail(EC.TLC_EXPECTED_EXPRESSION_IN_COMPUTING2, new String[] { result, "boolean", node.toString() });
    }
    return ((BoolValue) value).val ? HOLDS : null;
  }

  /** Whether a formula passes an argument to a definition, whose value TLC would remember although it may change. */
  private static boolean hasChangingArgument(
    Tool tool,
    OpApplNode node,
    Context context,
    TLCState assigned,
    int level
  ) {
    if (BuiltInOPs.getOpCode(node.getOperator().getName()) != 0) return false;
    for (ExprOrOpArgNode argument : node.getArgs()) {
      if (mayChange(tool, argument, context, assigned, level)) {
        return (
          tool.lookup(node.getOperator(), context, false) instanceof OpDefNode definition &&
          definition.getBody() != null
        );
      }
    }
    return false;
  }

  /** The variables that are assigned at a call keep their values until it returns. TLC never remembers an action. */
  private static boolean mayChange(Tool tool, ExprOrOpArgNode argument, Context context, TLCState assigned, int level) {
    return (
      argument.getLevel() < ActionLevel &&
      hasLevel(argument, context, level) &&
      new Conf_UnassignedReads(tool, assigned).occurIn(argument, context, level == VariableLevel)
    );
  }

  /** Returns the body of a definition, with arguments that do not remember a value which may change. */
  private static Formula call(Tool tool, OpApplNode node, Context context, TLCState assigned, int level) {
    OpDefNode definition = (OpDefNode) tool.lookup(node.getOperator(), context, false);
    ExprOrOpArgNode[] arguments = node.getArgs();
    Context inner = context;
    for (int index = 0; index < arguments.length; index++) {
      boolean mayRemember = !mayChange(tool, arguments[index], context, assigned, level);
      inner = inner.cons(definition.getParams()[index], tool.getVal(arguments[index], context, mayRemember));
    }
    return new Formula(definition.getBody(), inner);
  }
}
