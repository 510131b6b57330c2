package tlc2.tool.impl;

import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.IActionItemList;
import tlc2.tool.TLCState;
import tlc2.tool.TLCStateFun;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import util.UniqueString;

/**
 * Makes one ToolCopy evaluate the conjuncts after a guard once. TLC evaluates them for each witness of an `\E` and for
 * each true disjunct, even if these assign nothing. See "Guards" in docs/maintainers/search.md.
 */
public final class Guards {

  /** One evaluation of an existential quantifier or a disjunction. */
  final class Fork {

    private final TLCState from;
    private final Object out;
    /** The partial state of ENABLED, which is immutable. Other states change in place, so their values are counted. */
    private final TLCState before;
    private final int assigned;
    private int knownEffects = effects;
    /** The work for the conjuncts after the fork, or 0 if the fork has not yet held as a guard. */
    private double workOfRest;
    private double workAtStart;

    private Fork(TLCState from, TLCState to, Object out) {
      this.from = from;
      this.out = out;
      before = to instanceof TLCStateFun ? to : null;
      assigned = before == null ? countAssigned(to) : 0;
    }

    /** A path never changes or removes a value, so equal counts mean equal partial states. */
    private boolean hasOnlyTested(TLCState to) {
      return effects == knownEffects && (before == null ? countAssigned(to) == assigned : to == before);
    }

    /** Returns whether the conjuncts after the fork must be evaluated. If so, the caller then calls `endRest`. */
    boolean beginRest() {
      if (workOfRest == 0) workAtStart = work++;
      work += workOfRest;
      skippedWork += workOfRest;
      return workOfRest == 0;
    }

    void endRest() {
      // The maximum also covers rounding, and the limit keeps the sums finite.
      workOfRest = Math.max(1, Math.min(work - workAtStart, Integer.MAX_VALUE));
      knownEffects = effects;
    }
  }

  /** A true formula that marks the end of a fork. Its context binds `forkSymbol` to the fork. */
  final OpApplNode end;
  private final OpDefNode forkSymbol = new OpDefNode(UniqueString.uniqueStringOf("Conf_Fork"));
  private final UniqueString exists = UniqueString.uniqueStringOf("$BoundedExists");
  private final UniqueString bulletedOr = UniqueString.uniqueStringOf("$DisjList");
  private final UniqueString infixOr = UniqueString.uniqueStringOf("\\lor");
  private final OpDeclNode[] variables;
  private final boolean isPure;
  private int effects;
  /** How often plain TLC would have passed a guard, and how many of these passes were skipped. */
  private double work, skippedWork;

  Guards(Tool tool, boolean isPure) {
    this.isPure = isPure;
    variables = tool.getSpecProcessor().getRootModule().getVariableDecls();
    OpDefNode operator = new OpDefNode(UniqueString.uniqueStringOf("Conf_EndOfFork"));
    operator.setToolObject(tool.getId(), BoolValue.ValTrue);
    end = new OpApplNode(operator);
  }

  /** Must be called by whatever records a path outside the state. The enclosing forks then keep all their paths. */
  public static void noteEffect(Tool tool) {
    if (tool instanceof ToolCopy) ((ToolCopy) tool).guards.effects++;
  }

  /** Returns whether the conjuncts include the end of a guard that has held before. */
  boolean endsTrueGuard(ActionItemList rest, TLCState to) {
    for (; !rest.isEmpty(); rest = rest.cdr()) {
      Fork fork = rest.carPred() == end ? (Fork) rest.carContext().lookup(forkSymbol) : null;
      if (fork != null && fork.workOfRest > 0 && fork.hasOnlyTested(to)) return true;
    }
    return false;
  }

  /** Returns an estimate of the additional work of plain TLC since the previous call. */
  public double takeSkippedWork() {
    double skipped = skippedWork;
    work = skippedWork = 0;
    return skipped;
  }

  /** Returns the conjuncts to evaluate after a formula: `rest`, which `end` precedes if the formula is a fork. */
  ActionItemList after(OpApplNode node, ActionItemList rest, TLCState from, TLCState to, Object out) {
    UniqueString operator = node.getOperator().getName();
    if ((operator != exists && operator != bulletedOr && operator != infixOr) || !isPure || rest.isEmpty()) return rest;
    Context context = Context.Empty.cons(forkSymbol, new Fork(from, to, out));
    return (ActionItemList) rest.cons(end, context, CostModel.DO_NOT_RECORD, IActionItemList.PRED);
  }

  /** Returns the fork whose `end` has this context if the current path has used it as a guard, and otherwise null. */
  Fork guardAt(Context context, TLCState from, TLCState to, Object out) {
    Fork fork = (Fork) context.lookup(forkSymbol);
    // The parts of a composed action have other states, and send their results elsewhere.
    return fork.from == from && fork.out == out && fork.hasOnlyTested(to) ? fork : null;
  }

  private int countAssigned(TLCState state) {
    int count = 0;
    for (OpDeclNode variable : variables) if (state.lookup(variable.getName()) != null) count++;
    return count;
  }
}
