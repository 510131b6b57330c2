package tlc2.tool.impl;

import java.util.IdentityHashMap;
import java.util.Map;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.ToolGlobals;
import tlc2.util.Context;
import util.Assert;

/** #1521: TLC binds `@` to a value, so `@'` would be the old value too. This finds such an EXCEPT, and refuses it. */
final class Conf_PrimedAt {

  /** The slot of an EXCEPT's tool objects that has its `Use`. TLC numbers its tools from 0. */
  private static final int USE = 6;

  /** How the clauses of an EXCEPT use their `@`, from the harmless use to the wrong one. */
  private enum Use {
    UNPRIMED,
    /** It is passed to an operator that only the context knows. */
    PASSED,
    PRIMED,
  }

  private final Tool tool;
  private final OpApplNode except;
  private final Map<SymbolNode, Use> visited = new IdentityHashMap<>();
  private Use worst = Use.UNPRIMED;

  private Conf_PrimedAt(Tool tool, OpApplNode except) {
    this.tool = tool;
    this.except = except;
    visitCall(except, Use.UNPRIMED);
  }

  static void check(Tool tool, OpApplNode except, Context context) {
    Object use = except.getToolObject(USE);
    if (use == Use.UNPRIMED) return;
    if (use == null) use = analyze(tool, except);
    if (use == Use.PRIMED || (use == Use.PASSED && Conf_Contexts.bindsPrimingOperator(context))) {
      Assert.fail(
        "TLC cannot evaluate @ in the next state, as in @' or UNCHANGED @. Write the expression that @ stands for.\n" +
          except
      );
    }
  }

  private static synchronized Use analyze(Tool tool, OpApplNode except) {
    Use use = new Conf_PrimedAt(tool, except).worst;
    except.setToolObject(USE, use);
    return use;
  }

  /** `use` is what an `@` at this place would be. */
  private void visit(SemanticNode node, Use use) {
    if (node instanceof AtNode at) {
      if (at.getExceptRef() == except) worst = max(worst, use);
    } else if (node instanceof OpApplNode call) {
      visitCall(call, use);
    } else if (node instanceof OpArgNode argument) {
      visitDefinition(argument.getOp(), use);
    } else if (node instanceof LetInNode let) {
      visit(let.getBody(), use);
    } else if (node instanceof SubstInNode instance) {
      boolean isAction = instance.getLevel() >= LevelConstants.ActionLevel;
      for (Subst substitution : instance.getSubsts()) visit(substitution.getExpr(), isAction ? Use.PRIMED : use);
    } else if (node != null && node.getChildren() != null) {
      for (SemanticNode child : node.getChildren()) visit(child, use);
    }
  }

  private void visitCall(OpApplNode call, Use use) {
    visitDefinition(call.getOperator(), use);
    for (SemanticNode set : call.getBdedQuantBounds()) visit(set, use);
    SemanticNode[] arguments = call.getArgs();
    // An operator may apply its operator argument to any of the others.
    for (SemanticNode argument : arguments) {
      if (!(argument instanceof OpArgNode passed)) continue;
      for (int index = 0; index < passed.getOp().getArity(); index++) use = max(
        use,
        useOfArgument(passed.getOp(), index)
      );
    }
    for (int index = 0; index < arguments.length; index++) {
      visit(arguments[index], max(use, useOfArgument(call.getOperator(), index)));
    }
  }

  /** A LAMBDA, or a definition of a LET in the clause, may contain the `@`. */
  private void visitDefinition(SymbolNode symbol, Use use) {
    Use known = visited.get(symbol);
    if (!(symbol instanceof OpDefNode definition) || (known != null && known.compareTo(use) >= 0)) return;
    visited.put(symbol, use);
    visit(definition.getBody(), use);
  }

  private Use useOfArgument(SymbolNode operator, int index) {
    if (operator.getName() == ToolGlobals.OP_cdot) return Use.PRIMED;
    // The evaluator's hooks are definitions that SANY has not seen. They prime nothing.
    if (operator instanceof OpDefNode && operator.levelChecked == 0) return Use.UNPRIMED;
    // The cfg may replace the operator.
    Object meaning = tool.lookup(operator, Context.Empty, false);
    if (meaning instanceof OpDefNode definition && Conf_Contexts.primesArgument(definition, index)) return Use.PRIMED;
    boolean isKnown = operator instanceof OpDefNode definition && definition.getArgLevelParams().isEmpty();
    return isKnown ? Use.UNPRIMED : Use.PASSED;
  }

  private static Use max(Use one, Use other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
