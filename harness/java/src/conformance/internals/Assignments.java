package conformance.internals;

import java.util.List;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import util.UniqueString;

/** Finds the formulas by which TLC gives a variable its value, in the initial predicate or in an action. */
final class Assignments {

  private static final List<String> CONNECTIVES = List.of(
    "$ConjList",
    "\\land",
    "$DisjList",
    "\\lor",
    "=>",
    "$IfThenElse",
    "$Case",
    "$Pair",
    "$BoundedExists",
    "$BoundedForall",
    "$AngleAct",
    "$Nop"
  );

  private final PickTool tool;
  private final boolean isInitial;

  Assignments(Spec spec, boolean isInitial) {
    tool = new PickTool(spec);
    this.isInitial = isInitial;
  }

  /** Returns the variable that the left side of `=` or `\in` stands for, unless `assigned` has a value for it. */
  UniqueString targetOf(SemanticNode left, Context context, TLCState assigned) {
    SymbolNode symbol = isInitial
      ? tool.getVar(left, context, false, tool.getId())
      : tool.getPrimedVar(left, context, false);
    boolean isVariable = symbol != null && symbol.getName().getVarLoc() >= 0;
    return isVariable && assigned.lookup(symbol.getName()) == null ? symbol.getName() : null;
  }

  /** Returns false for a guard, which only tests the values that are already known. */
  boolean mayAssign(SemanticNode node, Context context, TLCState assigned) {
    return mayAssign(tool.formulaOf(node, context, null, null), assigned);
  }

  private boolean mayAssign(Formula formula, TLCState assigned) {
    if (formula == null || !formula.isApplication()) return false;
    if (formula.is("UNCHANGED") || formula.is("$SquareAct")) return true;
    if (formula.is("=") || formula.is("\\in") || formula.is("\\subseteq")) {
      return targetOf(formula.application().getArgs()[0], formula.context, assigned) != null;
    }
    if (CONNECTIVES.contains(formula.operator())) {
      return formula
        .operands()
        .stream()
        .anyMatch(operand -> mayAssign(operand, assigned));
    }
    boolean isRecursive = formula.callee() != null && formula.callee().getInRecursive();
    return isRecursive ? formula.level() > (isInitial ? 0 : 1) : mayAssign(formula.expansion(), assigned);
  }
}
