package conformance.internals;

import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tla2sany.semantic.APSubstInNode;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tlc2.tool.Action;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.Guards;

/**
 * Finds the branches that lead to each successor, by following TLC through the formulas of a coverage plan
 * (evaluator/branches.ts). It compares their structure and not their locations, because an operator has different
 * branches for each call, and because the module has a printed copy of an action that it cannot call by name.
 */
public class BranchObserver extends Observer {

  private static final int ATOM = 0,
    CONJUNCTION = 1,
    CHOICE = 2,
    EXISTS = 3;

  /** A formula of the plan. */
  static final class Formula {

    /** The position in the plan, or -1 for a formula that the plan does not list. */
    final int index;
    final int kind;
    /** The number of the branch that the formula is, or 0. */
    final int branch;
    final Formula[] parts;
    /** A bulleted list is printed with infix operators, whose left operand is the list without its last item. */
    final Formula withoutLast;

    Formula(int index, int kind, int branch, Formula[] parts) {
      this.index = index;
      this.kind = kind;
      this.branch = branch;
      this.parts = parts;
      withoutLast = parts.length > 2 ? new Formula(-1, kind, 0, Arrays.copyOf(parts, parts.length - 1)) : null;
    }
  }

  /** The stuttering step, and then the actions. */
  private final List<Formula> actions = new ArrayList<>();
  /** For each frame of the stack, its formula or null. A call has the same formula as the body of the operator. */
  private Formula[] formulas = new Formula[256];
  private List<List<Integer>> branches;
  int formulaCount;

  public BranchObserver(Spec spec, int[] plan) {
    this(spec, plan, Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** With an empty plan, no successor has branches. */
  BranchObserver(Spec spec, int[] plan, int maxSuccessors, long maxFormulas) {
    super(spec, maxSuccessors, maxFormulas);
    IntBuffer in = IntBuffer.wrap(plan);
    if (in.hasRemaining()) actions.add(new Formula(-1, ATOM, in.get(), new Formula[0]));
    while (in.hasRemaining()) actions.add(read(in));
  }

  private Formula read(IntBuffer in) {
    int index = formulaCount++,
      kind = in.get(),
      branch = in.get();
    Formula[] parts = new Formula[in.get()];
    for (int i = 0; i < parts.length; i++) parts[i] = read(in);
    return new Formula(index, kind, branch, parts);
  }

  /** Returns the branches that lead to a successor of the latest evaluation, in source order. */
  public final List<Integer> branchesTo(int successor) {
    return branches.get(successor);
  }

  @Override
  final StateVec observe(Action action, TLCState from) {
    branches = new ArrayList<>();
    return super.observe(action, from);
  }

  @Override
  void onEnter(Frame frame) {
    if (frame.depth == formulas.length) formulas = Arrays.copyOf(formulas, 2 * frame.depth);
    Formula outer = frame.parent == null ? null : formulas[frame.parent.depth];
    formulas[frame.depth] = outer == null ? actionAt(frame.node) : partAt(frame.node, frame.parent.node, outer);
    Formula begun = formulaBegunBy(frame);
    if (begun != null && begun.branch > 0) Guards.noteEffect(this);
  }

  @Override
  final void onSuccessor() {
    List<Integer> taken = new ArrayList<>(2);
    for (Frame frame : stack) {
      Formula formula = formulaBegunBy(frame);
      if (formula != null && formula.branch > 0) taken.add(formula.branch);
    }
    branches.add(taken);
  }

  /** Returns the formula of which this is the outermost frame, or null. */
  final Formula formulaBegunBy(Frame frame) {
    Formula formula = formulas[frame.depth];
    return frame.parent != null && formulas[frame.parent.depth] == formula ? null : formula;
  }

  private Formula actionAt(OpApplNode node) {
    if (actions.isEmpty()) return null;
    return nameOf(node).equals("Conf_Action") ? actions.get(((NumeralNode) node.getArgs()[0]).val()) : null;
  }

  /** Returns the formula of a node that TLC evaluates as a part of `parent`, whose formula is `outer`. */
  private static Formula partAt(OpApplNode node, OpApplNode parent, Formula outer) {
    if (outer.kind == ATOM) return null;
    if (logsPick(parent)) return node == parent.getArgs()[0] ? null : outer;
    switch (nameOf(parent)) {
      case "$ConjList":
      case "\\land":
        return itemAt(node, parent.getArgs(), outer, CONJUNCTION);
      case "$DisjList":
      case "\\lor":
        return itemAt(node, parent.getArgs(), outer, CHOICE);
      case "$IfThenElse":
        return partOf(outer, CHOICE, 2, unwrap(parent.getArgs()[1]) == node ? 0 : 1);
      case "$Case":
        SemanticNode[] arms = parent.getArgs();
        for (int i = 0; i < arms.length; i++) {
          if (unwrap(((OpApplNode) arms[i]).getArgs()[1]) == node) {
            return partOf(outer, CHOICE, arms.length, i);
          }
        }
        return null;
      case "$BoundedExists":
        return partOf(outer, EXISTS, 1, 0);
      default:
        return outer;
    }
  }

  /** Returns whether a node is a conjunction that pickLog.ts has added, and that the plan therefore lacks. */
  private static boolean logsPick(OpApplNode node) {
    SemanticNode first = nameOf(node).equals("\\land") ? node.getArgs()[0] : null;
    return first instanceof OpApplNode && nameOf((OpApplNode) first).equals(PickLog.SET);
  }

  private static Formula itemAt(OpApplNode node, SemanticNode[] items, Formula list, int kind) {
    if (items.length == 1) return list;
    int index = 0;
    while (index < items.length && unwrap(items[index]) != node) index++;
    if (index == items.length) return null;
    if (items.length == 2 && list.withoutLast != null && list.kind == kind) {
      return index == 0 ? list.withoutLast : list.parts[list.parts.length - 1];
    }
    return partOf(list, kind, items.length, index);
  }

  /** Returns null if TLC evaluates something else than the plan expects. */
  private static Formula partOf(Formula formula, int kind, int count, int index) {
    return formula.kind == kind && formula.parts.length == count ? formula.parts[index] : null;
  }

  /** Skips the nodes that have no frame. */
  private static SemanticNode unwrap(SemanticNode node) {
    if (node instanceof OpApplNode) return node;
    if (node instanceof LetInNode) return unwrap(((LetInNode) node).getBody());
    if (node instanceof SubstInNode) return unwrap(((SubstInNode) node).getBody());
    if (node instanceof APSubstInNode) return unwrap(((APSubstInNode) node).getBody());
    return node instanceof LabelNode ? unwrap(((LabelNode) node).getBody()) : node;
  }

  private static String nameOf(OpApplNode node) {
    return node.getOperator().getName().toString();
  }
}
