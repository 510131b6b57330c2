package tlc2.tool.coverage;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.Action;
import tlc2.tool.ITool;
import tlc2.tool.coverage.ActionWrapper.Relation;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.util.ObjLongTable;
import tlc2.util.Vect;

/** The filters that limit TLC's coverage to the counts of each action. See harness/tlc/patches/README.md. */
final class Conf_ActionCoverage {

  /** Creates the counters of the actions, and leaves TLC no formula for whose expressions it could create any. */
  static ITool createCounters(ITool loaded) {
    Tool tool = (Tool) loaded;
    // TLC reports only one of the actions into which it has split a quantifier, so they share their counters.
    Map<SemanticNode, CostModel> counters = new HashMap<>();
    for (Action action : tool.getActions()) {
      action.cm = counters.computeIfAbsent(action.pred, formula -> new ActionWrapper(action, Relation.NEXT));
    }
    for (ExprNode constraint : tool.getModelConstraints()) prepareConstraint(constraint, tool);
    for (ExprNode constraint : tool.getActionConstraints()) prepareConstraint(constraint, tool);
    return withoutFormulas(tool);
  }

  /** TLC must still run the rest of its setup, such as the counters of the variables in TLC 1.8. */
  private static ITool withoutFormulas(ITool tool) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getReturnType() == Action[].class) return new Action[0];
      if (method.getReturnType() == ExprNode[].class) return new ExprNode[0];
      if (method.getName().equals("getInitStateSpec")) return new Vect<Action>();
      if (method.getName().equals("getPrimedLocs")) return new ObjLongTable<SemanticNode>(1);
      return method.invoke(tool, arguments);
    };
    return (ITool) Proxy.newProxyInstance(ITool.class.getClassLoader(), new Class<?>[] { ITool.class }, handler);
  }

  /** TLC would add the evaluations of an expression without a counter to the steps of its action. */
  static CostModel skipExpression(ActionWrapper action, CostModel counters) {
    return CostModel.DO_NOT_RECORD;
  }

  /**
   * TLC 1.8 attaches the definition of a constraint to its body, and with coverage expects an Action there. Other uses of
   * the definition would take that Action for its value, unless their meaning is stored first.
   */
  private static void prepareConstraint(ExprNode body, Tool tool) {
    Object definition = body.getToolObject(tool.getId());
    if (!(definition instanceof OpDefNode) || ((OpDefNode) definition).getBody() != body) return;
    for (ModuleNode module : tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
      for (OpDefNode symbol : module.getOpDefs()) {
        if (tool.lookup(symbol, Context.Empty, false) == definition) symbol.setToolObject(tool.getId(), definition);
      }
    }
    body.setToolObject(tool.getId(), new Action(body, Context.Empty, (OpDefNode) definition));
  }
}
