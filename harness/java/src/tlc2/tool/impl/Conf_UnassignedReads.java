package tlc2.tool.impl;

import java.util.IdentityHashMap;
import java.util.Map;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;

/** Finds out whether an expression may read a variable that a partial state does not have yet. In doubt, it may. */
final class Conf_UnassignedReads {

  private final Tool tool;
  private final TLCState partial;
  /** The arguments and definitions that have been followed, and for each whether that was in the partial state. */
  private final Map<Object, Boolean> visited = new IdentityHashMap<>();

  Conf_UnassignedReads(Tool tool, TLCState partial) {
    this.tool = tool;
    this.partial = partial;
  }

  /** `isPartial` says whether the expression itself is evaluated in the partial state, as under a prime. */
  boolean occurIn(SemanticNode node, Context context, boolean isPartial) {
    if (node == null) return false;
    if (node instanceof OpArgNode argument) return occurInMeaning(argument.getOp(), context, isPartial);
    if (node instanceof SubstInNode instance) {
      boolean mayBePrimed = isPartial || instance.getLevel() >= LevelConstants.ActionLevel;
      for (Subst substitution : instance.getSubsts())
        if (occurIn(substitution.getExpr(), context, mayBePrimed)) return true;
      return occurIn(instance.getBody(), context, isPartial);
    }
    if (node instanceof OpApplNode call) {
      if (occurInMeaning(call.getOperator(), context, isPartial)) return true;
      isPartial |= mayPrime(call.getOperator(), context);
      for (SemanticNode operand : call.getArgs())
        isPartial |= operand instanceof OpArgNode passed && mayPrime(passed.getOp(), context);
    }
    SemanticNode[] children = node.getChildren();
    if (children != null) for (SemanticNode child : children) if (occurIn(child, context, isPartial)) return true;
    return false;
  }

  private boolean occurInMeaning(SymbolNode symbol, Context context, boolean isPartial) {
    Object meaning = tool.lookup(symbol, context, false);
    if (meaning == symbol && symbol.getKind() == ASTConstants.VariableDeclKind) {
      // The variable of an instance counts where it is substituted.
      return isPartial && symbol.getName().getVarLoc() >= 0 && partial.lookup(symbol.getName()) == null;
    }
    Boolean wasPartial = visited.get(meaning);
    if (wasPartial != null && (wasPartial || !isPartial)) return false;
    visited.put(meaning, isPartial);
    if (meaning instanceof LazyValue argument) return occurIn(argument.expr, argument.con, isPartial);
    return meaning instanceof OpDefNode definition && occurIn(definition.getBody(), context, isPartial);
  }

  private boolean mayPrime(SymbolNode operator, Context context) {
    return (
      tool.lookup(operator, context, false) instanceof OpDefNode definition &&
      definition.levelChecked > 0 &&
      Conf_Contexts.primesAnyArgument(definition)
    );
  }
}
