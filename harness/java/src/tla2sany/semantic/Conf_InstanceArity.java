package tla2sany.semantic;

import tla2sany.utilities.Vector;

/** #723: SANY checks the number of parameters only for the substitutions after WITH. */
final class Conf_InstanceArity {

  static Vector<OpDeclNode> checkArities(SubstInNode instance, Vector<OpDeclNode> declarations) {
    for (Subst substitution : instance.getSubsts()) {
      ExprOrOpArgNode value = substitution.getExpr();
      OpDeclNode declaration = substitution.getOp();
      if (!substitution.isImplicit() || arityOf(value) == declaration.getArity()) continue;
      SemanticNode.errors.addError(
        instance.getLocation(),
        "An operator of arity " + declaration.getArity() + " must be substituted for " + declaration.getName() + "."
      );
    }
    return declarations;
  }

  private static int arityOf(ExprOrOpArgNode value) {
    return value instanceof OpArgNode ? ((OpArgNode) value).getArity() : 0;
  }
}
