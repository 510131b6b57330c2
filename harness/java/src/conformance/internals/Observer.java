package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.OpApplNode;
import tlc2.tool.Action;
import tlc2.tool.INextStateFunctor;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ToolCopy;
import tlc2.util.Context;

/**
 * Computes successors within limits, and keeps the formulas that are being evaluated. TLC evaluates the rest of an
 * action from within each conjunct, so the stack has all formulas that have led to the current one. A thread needs its
 * own observer.
 *
 * Once all variables are assigned, TLC evaluates the remaining conjuncts as values, and they would not appear. This
 * does not happen within an action of the spec, because Conf_label is assigned last, if at all.
 */
public class Observer extends ToolCopy {

  /** A formula on the stack. */
  static final class Frame {

    final OpApplNode node;
    final Context context;
    /** The formula of which this one is a part. Earlier conjuncts are also on the stack, but are not ancestors. */
    final Frame parent;
    /** The index in the stack. */
    final int depth;
    /** The number of conjuncts that remain after this formula. At least as many remain after each of its parts. */
    private final int pending;
    /** The numbers of formulas and of successors so far, when this formula was entered. */
    private final long formulas;
    private final int successors;

    private Frame(
      OpApplNode node,
      Context context,
      Frame parent,
      int depth,
      int pending,
      long formulas,
      int successors
    ) {
      this.node = node;
      this.context = context;
      this.parent = parent;
      this.depth = depth;
      this.pending = pending;
      this.formulas = formulas;
      this.successors = successors;
    }
  }

  private static final class LimitReached extends RuntimeException {

    private static final long serialVersionUID = 1;

    LimitReached() {
      super(null, null, false, false);
    }
  }

  private static final int ORDINARY_FORMULAS = 5_000;

  /** The total number of formulas by which evaluations have exceeded the cost of an ordinary one. */
  public long excessFormulas;
  final List<Frame> stack = new ArrayList<>();
  private final int maxSuccessors;
  private final long maxFormulas;
  private StateVec successors;
  private int reportedSuccessors;
  private long formulas;
  private boolean isTruncated;

  /** The limits apply to each evaluation of an action. */
  public Observer(Spec spec, int maxSuccessors, long maxFormulas) {
    super(spec.tool, spec.isPure, true);
    this.maxSuccessors = maxSuccessors;
    this.maxFormulas = maxFormulas;
  }

  /** Returns whether the latest evaluation reached a limit, so that successors may be missing. */
  public final boolean isTruncated() {
    return isTruncated;
  }

  /** Called when a formula has been put on the stack. */
  void onEnter(Frame frame) {}

  /** Called once for each successor, in their order, while the stack has the formulas that led to it. */
  void onSuccessor() {}

  /** Called if the formula on top of the stack has led neither to a successor nor to another formula. */
  void onDeadEnd(TLCState from, TLCState to) {}

  /** Counts other work like a number of formulas, and ends the evaluation at the limit. */
  final void spend(int cost) {
    if ((formulas += cost) > maxFormulas) throw new LimitReached();
  }

  StateVec observe(Action action, TLCState from) {
    stack.clear();
    successors = null;
    reportedSuccessors = 0;
    formulas = 0;
    isTruncated = false;
    try {
      return getNextStates(action, from);
    } catch (LimitReached limit) {
      isTruncated = true;
      return successors;
    } finally {
      excessFormulas += Math.max(0, formulas - ORDINARY_FORMULAS);
    }
  }

  @Override
  protected final void enter(OpApplNode node, Context context, int pending, INextStateFunctor out) {
    // The first part of a composed action sends its intermediate states elsewhere.
    if (successors == null) successors = (StateVec) out;
    if (++formulas > maxFormulas || reportedSuccessors > maxSuccessors) throw new LimitReached();
    Frame parent = stack.isEmpty() ? null : stack.get(stack.size() - 1);
    while (parent != null && parent.pending > pending) parent = parent.parent;
    Frame frame = new Frame(node, context, parent, stack.size(), pending, formulas, reportedSuccessors);
    stack.add(frame);
    onEnter(frame);
  }

  /** The skipped conjuncts count as a formula, so that the one before them is no dead end. */
  @Override
  protected final void skipRest() {
    formulas++;
  }

  @Override
  protected final void leave(TLCState from, TLCState to) {
    for (; reportedSuccessors < successors.size(); reportedSuccessors++) onSuccessor();
    Frame top = stack.get(stack.size() - 1);
    if (top.formulas == formulas && top.successors == reportedSuccessors) onDeadEnd(from, to);
    stack.remove(stack.size() - 1);
  }
}
