package conformance.internals;

import java.util.Set;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ToolCopy;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Evaluates expressions in which symbols are bound to a Pick. An evaluation ends when it reads an open cell, so a
 * result is the same for all values of the open cells.
 */
final class PickTool extends ToolCopy {

  /** It is no RuntimeException, because TLC would wrap it at every level. */
  private static final class OpenCell extends Error {

    private static final long serialVersionUID = 1;

    OpenCell() {
      super(null, null, false, false);
    }
  }

  static final int MOST_ELEMENTS = 100_000;
  private static final Set<String> PRIMING = Set.of("'", "UNCHANGED", "$SquareAct", "$AngleAct");
  private static final OpenCell OPEN_CELL = new OpenCell();

  private final Definitions definitions = new Definitions(this, true);
  private boolean isInitial;
  /** Set while a state is only assumed or partly known, so that no argument may remember a value that depends on it. */
  boolean isAssuming;
  /** Set while symbols are bound to their values in one state, which a prime would not change. */
  boolean forbidsPrimes;
  /** The number of arguments that the current evaluation has computed without remembering them. */
  private int arguments;
  /** Some Java operators hide exceptions, so the reads are also counted. */
  private long openReads;

  PickTool(Spec spec) {
    super(spec.tool, spec.isPure, false);
    defersUnions = false;
  }

  /** In the initial predicate, `from` has the variables that are assigned so far, and `to` is null. */
  Formula formulaOf(SemanticNode node, Context context, TLCState from, TLCState to) {
    isInitial = to == null;
    return new Formula(definitions, node, context, from, to);
  }

  /** Returns the value of an expression, whose parts may still be unevaluated. Null if it is not known. */
  Value lazyValueOf(Formula expression) {
    return evaluate(expression, -1);
  }

  /** Returns the value of an expression, with all of its parts evaluated. Null if it is not known. */
  Value valueOf(Formula expression) {
    return evaluate(expression, MOST_ELEMENTS);
  }

  /** Returns the elements of a set that is known and has at most the given size, or null. */
  Value[] elementsOf(Formula set, int most) {
    Value value = evaluate(set, most);
    return value instanceof Enumerable ? Cells.of(value).keys : null;
  }

  /** Evaluates all parts of the value, unless `mostElements` is negative. A larger set counts as unknown. */
  private Value evaluate(Formula expression, int mostElements) {
    long reads = openReads;
    arguments = 0;
    try {
      Value value = expression.value();
      if (mostElements >= 0 && value instanceof Enumerable && Sets.sizeOf(value) > mostElements) return null;
      if (mostElements >= 0) value.fingerPrint(FP64.New());
      return reads == openReads ? value : null;
    } catch (OpenCell | RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return null;
    }
  }

  /** Returns the pick that an expression names, directly or through parameters and definitions, or null. */
  Pick pickOf(Formula expression) {
    for (; expression != null && expression.isApplication(); expression = expression.finiteExpansion()) {
      if (expression.application().getArgs().length > 0) return null;
      Object binding = expression.context.lookup(expression.application().getOperator());
      if (binding instanceof Pick) return (Pick) binding;
    }
    return null;
  }

  /** In the initial predicate, TLC must not remember the values of arguments that read variables. */
  @Override
  public Value eval(SemanticNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    long reads = openReads;
    Value value = super.eval(node, context, from, to, isInitial ? control | EvalControl.Init : control, costs);
    // An argument must not keep a value for which an operator has hidden the read of an open cell.
    if (reads != openReads) throw OPEN_CELL;
    return value;
  }

  @Override
  protected Value evalAppl(OpApplNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    if (node.getOperator() instanceof FormalParamNode) {
      Object binding = context.lookup(node.getOperator());
      if (binding instanceof Pick) return read((Pick) binding, ((Pick) binding).firstOpen()).value();
    }
    Object meaning = isAssuming ? lookup(node.getOperator(), context, EvalControl.isPrimed(control)) : null;
    if (meaning instanceof LazyValue) {
      // Without the remembered values, a recursion may take exponential time.
      if (++arguments > MOST_ELEMENTS) {
        openReads++;
        throw OPEN_CELL;
      }
      return eval(((LazyValue) meaning).expr, ((LazyValue) meaning).con, from, to, control, costs);
    }
    String operator = node.getOperator().getName().toString();
    // ENABLED would take a variable without a value for one that it may assign.
    if (isAssuming && (operator.equals("ENABLED") || (meaning instanceof OpDeclNode && isUnknown(meaning, from)))) {
      openReads++;
      throw OPEN_CELL;
    }
    if (forbidsPrimes && PRIMING.contains(operator)) {
      openReads++;
      throw OPEN_CELL;
    }
    // The primed variables of a composed action may belong to its intermediate state.
    if (operator.equals("\\cdot")) throw OPEN_CELL;
    if (operator.equals("$FcnApply") || operator.equals("$RcdSelect") || operator.equals("DOMAIN")) {
      Pick pick = pickOf(new Formula(definitions, node.getArgs()[0], context, from, to));
      if (pick != null && pick.kind == Pick.Kind.FUNCTION) {
        if (operator.equals("DOMAIN")) return new SetEnumValue(pick.keys.clone(), false);
        int cell = Equality.indexOf(eval(node.getArgs()[1], context, from, to, control, costs), pick.keys, 0);
        if (cell >= 0) return read(pick, pick.cells[cell] == null ? cell : -1).cells[cell];
      }
    }
    return super.evalAppl(node, context, from, to, control, costs);
  }

  private static boolean isUnknown(Object variable, TLCState state) {
    UniqueString name = ((OpDeclNode) variable).getName();
    return name.getVarLoc() >= 0 && (state == null || state.lookup(name) == null);
  }

  /** Ends the evaluation, unless `openCell` is -1. */
  private Pick read(Pick pick, int openCell) {
    if (openCell < 0) return pick;
    if (pick.demanded < 0) pick.demanded = openCell;
    openReads++;
    throw OPEN_CELL;
  }
}
