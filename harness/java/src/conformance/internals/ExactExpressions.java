package conformance.internals;

import static conformance.internals.Shape.ANY;

import conformance.internals.Choices.Mode;
import conformance.internals.Shape.LargeSet;
import conformance.internals.ShapeScope.Closure;
import java.util.Arrays;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.Conf_SideEffects;
import tlc2.value.impl.Value;

/**
 * Lets TLC evaluate an expression for which shapes have no rule. Only the exact variables and symbols get a value. The
 * result is ANY if TLC reads another one, meets a prime, makes an open choice, or fails.
 */
final class ExactExpressions {

  /** TLC fails if it reads a symbol with this meaning. */
  private static final Object UNKNOWN = new Object();
  /** What an evaluation by TLC counts for. */
  private static final int WORK = 200;

  private final Spec spec;
  private final Choices choices;
  private final ShapeEvaluator evaluator;

  ExactExpressions(Spec spec, Choices choices, ShapeEvaluator evaluator) {
    this.spec = spec;
    this.choices = choices;
    this.evaluator = evaluator;
  }

  Shape eval(OpApplNode node, ShapeScope scope, boolean isPrimed) {
    // Shapes do not know the length of the behaviour.
    if (node.getLevel() > LevelConstants.VariableLevel || spec.countsLevels) return ANY;
    Shape.work += WORK;
    Context context = contextOf(scope, scope.instance(), node, isPrimed);
    TLCState state = TLCState.Empty.createEmpty();
    Shape[] variables = evaluator.state(isPrimed);
    for (int i = 0; i < spec.variables.length; i++) {
      if (variables[i] != null && variables[i].isExact) state.bind(spec.variables[i], variables[i].toValue());
    }
    Shape value = evaluate(node, context, state);
    if (value == ANY && node.getLevel() == LevelConstants.VariableLevel) Arrays.fill(evaluator.isRead, true);
    return value;
  }

  private Shape evaluate(OpApplNode node, Context context, TLCState state) {
    PickTool tool = spec.pickTool();
    Choices.Policy policy = new Choices.Policy(Mode.FIRST);
    choices.begin(null, policy);
    choices.results.isSuspended = tool.isAssuming = tool.forbidsPrimes = true;
    // The expression may be one that an event names, which must not do I/O.
    EventGuard.enter();
    try {
      Formula formula = tool.formulaOf(node, context, state, TLCState.Empty);
      Value value = tool.valueOf(formula);
      boolean isOpen = policy.hasOmittedChoices || choices.results.lastingGap != null;
      return value == null || isOpen ? ANY : ValueShapes.shapeOf(value);
    } finally {
      choices.results.isSuspended = tool.isAssuming = tool.forbidsPrimes = Conf_SideEffects.isInEvent = false;
      choices.end();
    }
  }

  private Context contextOf(ShapeScope scope, ShapeScope instance, OpApplNode node, boolean isPrimed) {
    if (scope.outer == null) return Context.Empty;
    Context outer = contextOf(scope.outer, instance, node, isPrimed);
    // TLC finds the definitions of a LET by itself.
    if (!(scope.symbol instanceof SymbolNode symbol) || symbol instanceof OpDefNode) return outer;
    Object meaning = scope.meaning;
    if (meaning instanceof Closure closure) {
      if (!closure.isLocalValue()) {
        // TLC would evaluate the operator with the substitutions that apply here.
        boolean isSame =
          closure.scope.instance() == instance || closure.definition.getLevel() == LevelConstants.ConstantLevel;
        return outer.cons(symbol, isSame ? closure.definition : UNKNOWN);
      }
      boolean mayBeUsed =
        closure.body == null ||
        symbol.getKind() == ASTConstants.VariableDeclKind ||
        node.getAllParams().contains(symbol);
      meaning = mayBeUsed ? evaluator.valueOf(closure, isPrimed) : null;
    }
    if (meaning instanceof LargeSet large) return outer.cons(symbol, large.set);
    return outer.cons(symbol, meaning instanceof Shape shape && shape.isExact ? shape.toValue() : UNKNOWN);
  }
}
