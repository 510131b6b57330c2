package tlc2.tool.liveness;

import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tlc2.output.EC;
import tlc2.tool.ITool;
import tlc2.tool.Specs;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.IBoolValue;
import util.Assert;

/**
 * #1515: in a temporal formula, TLC replaces f[e] with the body of a lazy function f, without its EXCEPT clauses, its
 * argument and the substitutions of its instance. These filters keep f[e] as one predicate.
 */
final class Conf_TemporalApplications {

  static boolean appliesFunction(ITool tool, OpApplNode formula, Context context) {
    return formula.getOperator().getName().equals(ASTConstants.OP_fa);
  }

  /** SANY does not let a function application be a temporal formula. */
  static LiveExprNode toPredicate(ITool tool, OpApplNode formula, Context context) {
    int level = Specs.getLevel(formula, context);
    if (level >= LevelConstants.ActionLevel) return new LNAction(formula, context);
    if (level == LevelConstants.VariableLevel) return new LNStateAST(formula, context);
    Object value = tool.eval(formula, context, TLCState.Empty);
    if (!(value instanceof IBoolValue)) {
      Assert.fail(EC.TLC_EXPECTED_VALUE, new String[] { "boolean", formula.toString() });
    }
    return ((IBoolValue) value).getVal() ? LNBool.TRUE : LNBool.FALSE;
  }
}
