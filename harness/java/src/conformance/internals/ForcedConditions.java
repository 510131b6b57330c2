package conformance.internals;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tlc2.tool.Action;
import tlc2.tool.EvalControl;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ToolCopy;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/**
 * Computes the successors that an action would have if some of its conditions had the other truth value. They are no
 * steps of the spec, and only serve explanations.
 *
 * <p>A condition is a formula of the spec about the current state that is neither a connective nor a call. It may be a
 * guard, or decide a value, as in `granted |-> votedFor = Nil`.
 */
public final class ForcedConditions extends Observer implements ToolCopy.Hypothesis {

  /** A condition, with the truth value that all its instances get. A constant one does not read the state. */
  public record Assumption(String location, boolean value, boolean isConstant) {}

  /** An instance of a condition whose real value differs from the assumed one. */
  public static final class Forced {

    private final Formula formula;
    private final boolean value;
    /** The size of the stack when it was evaluated. */
    private final int depth;

    private Forced(Formula formula, boolean value, int depth) {
      this.formula = formula;
      this.value = value;
      this.depth = depth;
    }
  }

  /** Where an expression is evaluated: in a guard, as an operand of a connective inside a value, or elsewhere. */
  private enum Position {
    GUARD,
    TEST,
    VALUE,
  }

  private static final int MAX_PARTS = 5;

  public List<Assumption> assumptions = List.of();
  /** If set, every guard that reads the state holds. */
  public boolean ignoresGuards;
  /** The assumptions that would have changed the latest evaluation. */
  public final List<Assumption> alternatives = new ArrayList<>();
  /** For each successor of the latest evaluation, the forced instances that have led to it. */
  public final List<List<Forced>> forcedBySuccessor = new ArrayList<>();

  private final Definitions definitions;
  private final List<Forced> forced = new ArrayList<>();
  private Position position;

  public ForcedConditions(Spec spec, Definitions definitions, int maxSuccessors, long maxFormulas) {
    super(spec, maxSuccessors, maxFormulas);
    this.definitions = definitions;
  }

  /** Returns the false parts, as `FalsePart` describes them. */
  public static List<Object> describe(List<Forced> forced) {
    Set<Object> parts = new LinkedHashSet<>();
    for (Forced instance : forced) {
      try {
        parts.addAll(FalseParts.describe(new FalseParts().of(instance.formula, instance.value), MAX_PARTS));
      } catch (RuntimeException | StackOverflowError error) {
        Failure.rethrowIfOutOfMemory(error);
        parts.add(new FalsePart(instance.formula, instance.value).describe());
      }
      if (parts.size() >= MAX_PARTS) break;
    }
    return new ArrayList<>(parts);
  }

  @Override
  StateVec observe(Action action, TLCState from) {
    alternatives.clear();
    forced.clear();
    forcedBySuccessor.clear();
    return super.observe(action, from);
  }

  @Override
  void onSuccessor() {
    forcedBySuccessor.add(List.copyOf(forced));
  }

  /** TLC evaluates the rest of an action from within each conjunct, so an instance counts while that is on the stack. */
  @Override
  void onEnter(Frame frame) {
    while (!forced.isEmpty() && forced.getLast().depth > frame.depth) forced.removeLast();
  }

  @Override
  public Boolean decide(OpApplNode node, Context context, TLCState from, TLCState to, CostModel costs) {
    Formula formula = new Formula(definitions, node, context, from, null);
    position = Position.GUARD;
    if (!formula.hasSource() || !formula.isEvaluable()) {
      position = positionIn(formula);
      return null;
    }
    return (
      (ignoresGuards && formula.level() > 0) ||
      ((BoolValue) eval(node, context, from, to, EvalControl.Clear, costs)).val
    );
  }

  /** An expression such as Head(queue) is undefined behind a forced guard. Other instances may still have steps. */
  @Override
  public void onError(RuntimeException error) {
    Failure.rethrowIfExhausted(error);
    // This throws again if the error was a limit.
    spend(1);
  }

  @Override
  protected Value evalAppl(OpApplNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    Formula formula = new Formula(definitions, node, context, from, null);
    Position outer = position;
    int alternativeCount = alternatives.size();
    Value value;
    try {
      position = positionIn(formula);
      value = super.evalAppl(node, context, from, to, control, costs);
    } finally {
      position = outer;
    }
    boolean isInCurrentState = !EvalControl.isPrimed(control) && !EvalControl.isEnabled(control);
    if (!(value instanceof BoolValue real) || !isInCurrentState || !isCondition(formula)) return value;
    // A quantifier is assumed as a whole.
    alternatives.subList(alternativeCount, alternatives.size()).clear();
    Assumption opposite = new Assumption(formula.location(), !real.val, formula.level() == 0);
    if (assumptions.contains(opposite)) {
      forced.add(new Forced(formula, !real.val, stack.size()));
      return real.val ? BoolValue.ValFalse : BoolValue.ValTrue;
    }
    if (!alternatives.contains(opposite)) alternatives.add(opposite);
    return value;
  }

  private Position positionIn(Formula formula) {
    if (isConnective(formula)) return position == Position.GUARD ? Position.GUARD : Position.TEST;
    boolean isCall = formula.callee() != null || formula.application().getOperator() instanceof FormalParamNode;
    return isCall ? position : Position.VALUE;
  }

  private static boolean isConnective(Formula formula) {
    return (
      formula.isConjunction() ||
      formula.isDisjunction() ||
      formula.isConditional() ||
      formula.is(Formula.NOT) ||
      formula.is(Formula.IMPLIES)
    );
  }

  /**
   * Inside a value, a constant condition selects a key, as in `IF n = i THEN 0 ELSE x[n]`, and a Boolean that is no
   * comparison is only copied, as in `x' = x`. Assuming these would let any action have any effect.
   */
  private boolean isCondition(Formula formula) {
    if (!formula.hasSource() || isConnective(formula) || !formula.isEvaluable() || formula.expansion() != null) {
      return false;
    }
    if (formula.level() == 0) return position == Position.GUARD && !formula.operands().isEmpty();
    return (
      position != Position.VALUE || FalsePart.COMPARISONS.contains(formula.operator()) || !formula.domains().isEmpty()
    );
  }
}
