package tlc2.tool.liveness;

import tlc2.output.EC;
import tlc2.value.impl.Conf_SharedValues;
import util.Assert;

/** The filters that patches.ts adds to TLC's liveness checker. harness/tlc/patches/README.md describes the bugs. */
final class Conf_LivenessFilters {

  /** The markers that the table stores for a node that is not on disk yet. */
  private static final long UNEXPLORED = -2L << 32,
    EXPLORED = -3L << 32;

  /** #971: recording a new tableau node for a state must not mark an explored state as unexplored. */
  static long keepDone(TableauNodePtrTable table, long state, int tableauNode, long marker) {
    return marker == UNEXPLORED && table.isDone(state) ? EXPLORED : marker;
  }

  /** #742: TLC counts the disjuncts of a normal form in 32 bits, and drops those beyond an overflow. */
  static LiveExprNode rejectOverflow(LNConj formula, LiveExprNode normalForm) {
    if (countDisjuncts(formula) > Integer.MAX_VALUE) {
      Assert.fail(EC.TLC_LIVE_CANNOT_HANDLE_FORMULA, "because its disjunctive normal form is too large.");
    }
    return normalForm;
  }

  private static double countDisjuncts(LiveExprNode formula) {
    double count = formula instanceof LNDisj ? 0 : 1;
    if (formula instanceof LNDisj) {
      for (int part = 0; part < ((LNDisj) formula).getCount(); part++) {
        count += countDisjuncts(((LNDisj) formula).getBody(part));
      }
    }
    if (formula instanceof LNConj) {
      for (int part = 0; part < ((LNConj) formula).getCount(); part++) {
        count *= countDisjuncts(((LNConj) formula).getBody(part));
      }
    }
    return count;
  }

  /** #1443: the tableau ignores a negated temporal formula, and TLC does not always move the negation inward. */
  static LiveExprNode pushNegations(LiveExprNode formula) {
    return formula == null ? null : formula.pushNeg(false);
  }

  /** #1445: all workers evaluate the formula with the same values of its bound symbols. */
  static LiveExprNode shareBoundValues(LiveExprNode formula) {
    Conf_SharedValues.shareWithWorkers(formula);
    return formula;
  }

  /** #604: TLC compares a state only with the state predicates of a tableau node, although FALSE excludes it too. */
  static boolean rejectFalse(TBGraphNode node, boolean isConsistent) {
    for (int index = 0; isConsistent && index < node.getPar().size(); index++) {
      LiveExprNode formula = node.getPar().exprAt(index);
      LiveExprNode atom = formula instanceof LNNeg ? ((LNNeg) formula).getBody() : formula;
      if (atom instanceof LNBool && !formula.eval(null, null, null)) return false;
    }
    return isConsistent;
  }

  /** #1348: the shortcut reports a finite prefix without regard to fairness. The search for cycles does not need it. */
  static boolean skipSafetyShortcut(TBGraphNode node, boolean isAccepting) {
    return false;
  }
}
