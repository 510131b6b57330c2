package tlc2.tool.impl;

import conformance.internals.PartialFunctions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.Action;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.EvalControl;
import tlc2.tool.IActionItemList;
import tlc2.tool.INextStateFunctor;
import tlc2.tool.IStateFunctor;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.OpValue;
import tlc2.value.impl.SetCupValue;
import tlc2.value.impl.SetDiffValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * A second evaluator for a loaded spec, which can report each formula of an action that it evaluates, and leave its
 * existential quantifiers to an Enumerator. It is in TLC's package, because the constructor that shares the spec, and
 * some parameter types, are not visible elsewhere.
 */
public class ToolCopy extends Tool {

  /** An observed copy that implements this decides the guards of an action itself, and an error only ends its path. */
  public interface Hypothesis {
    /** Returns the truth value of a guard, or null for any other formula. */
    Boolean decide(OpApplNode node, Context context, TLCState from, TLCState to, CostModel costs);

    /** May throw, to end the evaluation. */
    void onError(RuntimeException error);
  }

  public interface Enumerator {
    /** Calls `take` for the values of the bound symbols. If it returns false, TLC enumerates them all. */
    boolean enumerate(Exists exists);
  }

  /** An existential quantifier that chooses between states. One inside a value or ENABLED does not. */
  public final class Exists {

    public final OpApplNode node;
    public final Context context;
    /** The states that the evaluation has found so far. */
    public final StateVec states;
    /** In the initial predicate, `from` has the variables that are assigned so far, and `to` is null. */
    public final TLCState from;
    public TLCState to;
    /** If the quantifier stands for `x' \in S`, these are x and S. Otherwise they are null. */
    public SymbolNode variable;
    public SemanticNode set;
    private Action action;
    private ActionItemList rest;
    private CostModel costs;

    private Exists(OpApplNode node, Context context, TLCState from, StateVec states) {
      this.node = node;
      this.context = context;
      this.from = from;
      this.states = states;
    }

    public Value valueOf(SemanticNode set) {
      return to == null
        ? eval(set, context, from, TLCState.Empty, EvalControl.Init, costs)
        : eval(set, context, from, to, EvalControl.Clear, costs);
    }

    /** Evaluates the body, and the conjuncts that follow the quantifier. */
    public void take(Context inner) {
      if (to == null) getInitStates(node.getArgs()[0], rest, inner, from, states, costs);
      else to = getNextStates(action, node.getArgs()[0], rest, inner, from, to, states, costs);
    }
  }

  /** TLC's default limit on the size of a set. */
  private static final int MOST_LISTED = 1_000_000;
  /** The operators whose result has its operands as parts, without having enumerated them. */
  private static final Set<String> SET_CONSTRUCTORS = Set.of(
    "SUBSET",
    "UNION",
    "Seq",
    "$SetOfFcns",
    "$SetOfRcds",
    "$Pair",
    "$CartesianProd",
    "$SetEnumerate",
    "$SetOfAll",
    "$IfThenElse",
    "$Case"
  );

  /** Deeper expressions are not recorded. */
  private static final int MOST_NESTED = 500;
  private static final Set<ToolCopy> ALL = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** The nested expressions that are being evaluated, up to `depth`. */
  private final OpApplNode[] nested = new OpApplNode[MOST_NESTED];
  private int depth;
  /** The conjuncts after the formula for which `leave` was last called. */
  private ActionItemList restAfterLeft;
  public final Guards guards;
  /** Whether sets are evaluated exactly as TLC does. */
  public boolean listsIntervals;
  /** Whether a union of sets of functions may evaluate its parts after it has been returned. */
  protected boolean defersUnions = true;
  /** May be null. */
  public Enumerator enumerator;
  /** Whether a failed Assert that is a conjunct of an action only ends its own branch, like a false guard. */
  public boolean assertsAreGuards;
  /** Whether that has happened. */
  public boolean hasFailedAssert;
  /** The size of the largest interval that TLC would have listed, but this tool has not. */
  public double largestUnlisted;
  /** Whether such an interval has occurred outside Conf_Symbolic. */
  private boolean hasHugeSet;
  /** The innermost union, intersection, difference or filter that is being evaluated, or null. */
  private OpApplNode setOperation;
  /** Whether the current expression is the operand of Conf_Symbolic, or a set from which it is built. */
  private boolean isSymbolic;
  private final UniqueString symbolic = UniqueString.uniqueStringOf("Conf_Symbolic");
  private final UniqueString union = UniqueString.uniqueStringOf("\\union");
  private final UniqueString intersection = UniqueString.uniqueStringOf("\\intersect");
  private final UniqueString difference = UniqueString.uniqueStringOf("\\");
  private final UniqueString filter = UniqueString.uniqueStringOf("$SubsetOf");
  private final boolean isObserved;
  private final UniqueString exists = UniqueString.uniqueStringOf("$BoundedExists");
  private final UniqueString composition = UniqueString.uniqueStringOf("\\cdot");
  private final UniqueString membership = UniqueString.uniqueStringOf("\\in");
  private final UniqueString inclusion = UniqueString.uniqueStringOf("\\subseteq");
  private final UniqueString assertion = UniqueString.uniqueStringOf("Assert");
  private final UniqueString actionMark = UniqueString.uniqueStringOf("Conf_Action");
  private final UniqueString choose = UniqueString.uniqueStringOf("Conf_Choose");

  /** `enter` and `leave` are only called if `isObserved` is set. An impure spec repeats evaluations as TLC does. */
  @SuppressWarnings("this-escape") // The readers of ALL use only the fields of this class.
  public ToolCopy(Tool original, boolean isPure, boolean isObserved) {
    super(original);
    guards = new Guards(original, isPure);
    this.isObserved = isObserved;
    ALL.add(this);
  }

  /**
   * Returns the expressions that each busy copy is evaluating, the outermost first. Any thread may ask. The copies do
   * not wait, so a list may mix several moments, and may contain null.
   */
  public static List<OpApplNode[]> busyExpressions() {
    List<OpApplNode[]> stacks = new ArrayList<>();
    for (ToolCopy copy : ALL.toArray(new ToolCopy[0])) {
      int size = Math.min(copy.depth, MOST_NESTED);
      if (size > 0) stacks.add(Arrays.copyOf(copy.nested, size));
    }
    return stacks;
  }

  /** Returns the depth to restore. */
  private int push(OpApplNode node) {
    int outer = depth;
    if (outer < MOST_NESTED) nested[outer] = node;
    depth = outer + 1;
    return outer;
  }

  /** `pending` is the number of conjuncts that remain to be evaluated after the formula. */
  protected void enter(OpApplNode node, Context context, int pending, INextStateFunctor out) {}

  /** Not called if the evaluation fails. `to` has the variables that were assigned before the formula. */
  protected void leave(TLCState from, TLCState to) {}

  /** During `leave`, returns whether the formula is part of a guard that is already known to hold. */
  protected final boolean isInTrueGuard(TLCState to) {
    return guards.endsTrueGuard(restAfterLeft, to);
  }

  /** Called if a path ends because it has passed a guard that has held before. */
  protected void skipRest() {}

  /** Called before TLC generates states from a formula. Returns what to do after it has done so, or null. */
  protected Runnable prepare(SemanticNode node, Context context, TLCState assigned, Object out) {
    return null;
  }

  @Override
  protected void getInitStates(
    SemanticNode node,
    ActionItemList rest,
    Context context,
    TLCState state,
    IStateFunctor out,
    CostModel costs
  ) {
    if (node == guards.end) {
      Guards.Fork guard = guards.guardAt(context, null, state, out);
      if (guard != null && !guard.beginRest()) return;
      super.getInitStatesAppl(guards.end, rest, context, state, out, costs);
      if (guard != null) guard.endRest();
      return;
    }
    Runnable finish = prepare(node, context, state, out);
    super.getInitStates(node, rest, context, state, out, costs);
    if (finish != null) finish.run();
  }

  @Override
  protected void getInitStatesAppl(
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState state,
    IStateFunctor out,
    CostModel costs
  ) {
    int outer = push(node);
    try {
      rest = guards.after(node, rest, null, state, out);
      if (enumerator != null && node.getOperator().getName() == exists && out instanceof StateVec) {
        Exists quantifier = new Exists(node, context, state, (StateVec) out);
        quantifier.rest = rest;
        quantifier.costs = costs;
        if (enumerator.enumerate(quantifier)) return;
      }
      super.getInitStatesAppl(node, rest, context, state, out, costs);
    } finally {
      depth = outer;
    }
  }

  @Override
  protected TLCState getNextStates(
    Action action,
    SemanticNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    if (node == guards.end) {
      Guards.Fork guard = guards.guardAt(context, from, to, out);
      if (guard != null && !guard.beginRest()) {
        skipRest();
        return to;
      }
      TLCState result = getNextStatesApplImpl(action, guards.end, rest, context, from, to, out, costs);
      if (guard != null) guard.endRest();
      return result;
    }
    Runnable finish = prepare(node, context, to, out);
    TLCState result = getNextStatesImpl(action, node, rest, context, from, to, out, costs);
    if (finish != null) finish.run();
    return result;
  }

  @Override
  protected TLCState getNextStatesAppl(
    Action action,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    int outer = push(node);
    try {
      if (!isObserved) return successors(action, node, rest, context, from, to, out, costs);
      int pending = 0;
      for (ActionItemList item = rest; !item.isEmpty(); item = item.cdr()) pending++;
      enter(node, context, pending, out);
      TLCState result =
        this instanceof Hypothesis hypothesis
          ? successorsUnder(hypothesis, action, node, rest, context, from, to, out, costs)
          : successors(action, node, rest, context, from, to, out, costs);
      restAfterLeft = rest;
      leave(from, to);
      return result;
    } finally {
      depth = outer;
    }
  }

  private TLCState successorsUnder(
    Hypothesis hypothesis,
    Action action,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    // An error leaves the assignments of its path in `to`.
    TLCState assigned = to.copy();
    try {
      Boolean holds = hypothesis.decide(node, context, from, to, costs);
      if (holds == null) return successors(action, node, rest, context, from, to, out, costs);
      return holds ? getNextStatesApplImpl(action, guards.end, rest, context, from, to, out, costs) : to;
    } catch (RuntimeException error) {
      hypothesis.onError(error);
      return assigned;
    }
  }

  private TLCState successors(
    Action action,
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    UniqueString operator = node.getOperator().getName();
    // Only an observer needs the mark of an action, for which TLC would bind and look up the parameters.
    if (operator == actionMark && !isObserved) return getNextStates(
      action,
      node.getArgs()[1],
      rest,
      context,
      from,
      to,
      out,
      costs
    );
    // The first part of a composed action does not lead to the next state.
    if (operator == composition) enumerator = null;
    if (assertsAreGuards && operator == assertion && lookup(node.getOperator(), context, false) instanceof OpValue) {
      Value condition = eval(node.getArgs()[0], context, from, to, EvalControl.Clear, costs);
      if (condition instanceof BoolValue && !((BoolValue) condition).val) {
        hasFailedAssert = true;
        return to;
      }
    }
    rest = guards.after(node, rest, from, to, out);
    Exists quantifier =
      enumerator != null && out instanceof StateVec ? choiceOf(node, context, from, to, (StateVec) out, costs) : null;
    if (quantifier == null) return getNextStatesApplImpl(action, node, rest, context, from, to, out, costs);
    quantifier.to = to;
    quantifier.action = action;
    quantifier.rest = rest;
    quantifier.costs = costs;
    if (enumerator.enumerate(quantifier)) return quantifier.to;
    return getNextStatesApplImpl(action, quantifier.node, rest, quantifier.context, from, quantifier.to, out, costs);
  }

  /** Returns the choice that a formula makes, or null. While x' has no value, `x' \in S` is `\E v \in S : x' = v`. */
  private Exists choiceOf(OpApplNode node, Context context, TLCState from, TLCState to, StateVec out, CostModel costs) {
    UniqueString operator = node.getOperator().getName();
    if (operator == exists) return new Exists(node, context, from, out);
    if (operator != membership && operator != inclusion) return null;
    SymbolNode variable = getPrimedVar(node.getArgs()[0], context, false);
    if (variable == null || to.lookup(variable.getName()) != null) return null;
    Value set = eval(node.getArgs()[1], context, from, to, EvalControl.Clear, costs);
    OpDefNode definition = getSpecProcessor().getRootModule().getOpDef(choose);
    Context operands = Context.Empty.cons(definition.getParams()[0], getVal(node.getArgs()[0], context, false)).cons(
      definition.getParams()[1],
      operator == inclusion ? new SubsetValue(set) : set
    );
    Exists quantifier = new Exists((OpApplNode) definition.getBody(), operands, from, out);
    quantifier.variable = variable;
    quantifier.set = node.getArgs()[1];
    return quantifier;
  }

  @Override
  protected TLCState processUnchanged(
    Action action,
    SemanticNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    INextStateFunctor out,
    CostModel costs
  ) {
    return processUnchangedImpl(action, node, rest, context, from, to, out, costs);
  }

  @Override
  public Value eval(SemanticNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    return evalImpl(node, context, from, to, control, costs);
  }

  @Override
  protected Value evalAppl(OpApplNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    int outer = push(node);
    try {
      if (defersUnions && PartialFunctions.applies(this, node, context, from, to, control, costs)) {
        return PartialFunctions.evaluate(this, node, context, from, to, control, costs);
      }
      if (listsIntervals) return evalApplImpl(node, context, from, to, control, costs);
      UniqueString operator = node.getOperator().getName();
      if (isSetOperation(operator) || isSymbolic || operator == symbolic) {
        return evalSet(node, context, from, to, control, costs);
      }
      return unlisted(node, evalApplImpl(node, context, from, to, control, costs));
    } finally {
      depth = outer;
    }
  }

  private boolean isSetOperation(UniqueString operator) {
    return operator == union || operator == intersection || operator == difference || operator == filter;
  }

  private Value evalSet(OpApplNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    UniqueString operator = node.getOperator().getName();
    boolean isSetOperation = isSetOperation(operator);
    OpApplNode outerOperation = setOperation;
    boolean wasSymbolic = isSymbolic;
    Object meaning = isSetOperation ? null : lookup(node.getOperator(), context, false);
    if (isSetOperation) setOperation = node;
    else isSymbolic = operator == symbolic || buildsOnOperands(operator, meaning);
    Value value;
    try {
      // An argument must not remember a symbolic value, because other expressions may read it.
      LazyValue argument = meaning instanceof LazyValue ? (LazyValue) meaning : null;
      value =
        argument == null
          ? evalApplImpl(node, context, from, to, control, costs)
          : eval(argument.expr, argument.con, from, to, control, costs);
    } finally {
      setOperation = outerOperation;
      isSymbolic = wasSymbolic;
    }
    return operator == union && hasHugeSet && !isSymbolic ? withoutDuplicates(value) : unlisted(node, value);
  }

  /** Forgets the intervals of earlier evaluations. */
  public void resetUnlisted() {
    largestUnlisted = 0;
    hasHugeSet = false;
  }

  /** Evaluates a set in the same way as Conf_Symbolic. */
  public Value symbolicValueOf(SemanticNode set, Context context, TLCState from, TLCState to) {
    isSymbolic = true;
    try {
      return eval(set, context, from, to, EvalControl.Clear, CostModel.DO_NOT_RECORD);
    } finally {
      isSymbolic = false;
    }
  }

  /** A name or a call passes on the value of its definition, unless it is recursive or implemented in Java. */
  private static boolean buildsOnOperands(UniqueString operator, Object meaning) {
    if (SET_CONSTRUCTORS.contains(operator.toString())) return true;
    return (
      BuiltInOPs.getOpCode(operator) == 0 &&
      !(meaning instanceof OpValue) &&
      !(meaning instanceof OpDefNode && ((OpDefNode) meaning).getInRecursive())
    );
  }

  /** TLC enumerates the common elements of a union twice if it has not listed it, which a fold would notice. */
  private static Value withoutDuplicates(Value set) {
    if (!(set instanceof SetCupValue)) return set;
    SetCupValue union = (SetCupValue) set;
    return new SetCupValue(union.set1, new SetDiffValue(union.set2, union.set1));
  }

  /**
   * TLC lists an interval to filter it or to combine it with another set, but it does not list a union. So an interval
   * that is the operand of such an operation becomes its union with the empty set.
   */
  private Value unlisted(OpApplNode node, Value value) {
    if (!(value instanceof IntervalValue) || setOperation == null) return value;
    double size = (double) ((IntervalValue) value).high - ((IntervalValue) value).low + 1;
    if (!isSymbolic && size <= MOST_LISTED) return value;
    SemanticNode[] operands =
      setOperation.getOperator().getName() == filter ? setOperation.getBdedQuantBounds() : setOperation.getArgs();
    if (node != operands[0] && node != operands[operands.length - 1]) return value;
    largestUnlisted = Math.max(largestUnlisted, size);
    hasHugeSet |= !isSymbolic;
    return new SetCupValue(value, SetEnumValue.EmptySet);
  }

  @Override
  protected Value setSource(SemanticNode node, Value value) {
    return value;
  }

  @Override
  public TLCState enabled(
    SemanticNode node,
    IActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    CostModel costs
  ) {
    Guards.Fork guard = node == guards.end ? guards.guardAt(context, from, to, null) : null;
    // ENABLED ends at its first success, so the conjuncts after the guard have failed.
    if (guard != null && !guard.beginRest()) return null;
    TLCState result = enabledImpl(node, (ActionItemList) rest, context, from, to, costs);
    if (guard != null) guard.endRest();
    return result;
  }

  @Override
  protected TLCState enabledAppl(
    OpApplNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    CostModel costs
  ) {
    return enabledApplImpl(node, guards.after(node, rest, from, to, null), context, from, to, costs);
  }

  @Override
  protected TLCState enabledUnchanged(
    SemanticNode node,
    ActionItemList rest,
    Context context,
    TLCState from,
    TLCState to,
    CostModel costs
  ) {
    return enabledUnchangedImpl(node, rest, context, from, to, costs);
  }
}
