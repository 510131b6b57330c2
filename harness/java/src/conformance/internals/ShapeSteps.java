package conformance.internals;

import static conformance.internals.Shape.ANY;
import static conformance.internals.Shape.FALSE;
import static conformance.internals.Shape.TRUE;

import conformance.internals.Shape.Range;
import conformance.internals.ShapeEvaluator.Instance;
import conformance.internals.ShapeScope.Closure;
import conformance.internals.ShapeTable.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.Value;

/**
 * Takes steps on shapes. If a state fits the given shapes, each of its successors fits one of the results. Only the
 * **tracked** variables get a shape other than ANY, so that history variables cost nothing.
 */
public final class ShapeSteps {

  /** Beyond this work, a step may lead to any state. */
  private static final long MOST_WORK = 5_000_000;
  /** A guard that may hold in more ways narrows nothing, because the ways of several guards multiply. */
  private static final int MOST_WITNESSES = 3;

  private final Spec spec;
  private final ValueShapes values = new ValueShapes();
  private final ShapeEvaluator evaluator;
  private final ShapeScope root;
  private final boolean[] isTracked;
  private int trackedCount;

  public ShapeSteps(Spec spec, Choices choices) {
    this.spec = spec;
    evaluator = new ShapeEvaluator(spec, choices);
    root = new ShapeScope(spec, values);
    isTracked = new boolean[evaluator.isRead.length];
  }

  /** The operations on all shapes so far. */
  public static long work() {
    return Shape.work;
  }

  /** Tracks the variables that a guard or another tracked variable has read, and returns how many are tracked. */
  public int trackReadVariables() {
    for (int i = 0; i < spec.variableCount(); i++) {
      if (evaluator.isRead[i] && !isTracked[i]) trackedCount++;
      isTracked[i] = evaluator.isRead[i];
    }
    return trackedCount;
  }

  public Shape shapeOf(Value value) {
    return values.of(value);
  }

  public Shape[] shapesOf(Value[] state) {
    Shape[] shapes = new Shape[isTracked.length];
    for (int i = 0; i < shapes.length; i++) shapes[i] = isTracked[i] ? values.of(state[i]) : ANY;
    return shapes;
  }

  /** `given` is the value of Conf_given. */
  public List<Shape[]> successors(String action, Shape[] state, Shape given) {
    StepShape start = new StepShape(state, new Shape[state.length], null);
    List<StepShape> steps = new ArrayList<>();
    evaluator.begin(given, MOST_WORK);
    try {
      take(spec.action(action).pred, root, start, steps);
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      steps = List.of(start);
    }
    List<Shape[]> successors = new ArrayList<>(steps.size());
    for (StepShape step : steps) {
      Shape[] next = new Shape[state.length];
      Arrays.setAll(next, i -> step.to()[i] == null || !isTracked[i] ? ANY : step.to()[i]);
      successors.add(next);
    }
    return successors;
  }

  /** If this is false, a formula is false for all states that fit. `to` is null for a state predicate. */
  public boolean mayHold(String definition, Shape[] from, Shape[] to) {
    evaluator.begin(ANY, MOST_WORK);
    try {
      StepShape step = new StepShape(from, to == null ? new Shape[from.length] : to, null);
      return eval(spec.action(definition).pred, root, step, false) != FALSE;
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return true;
    }
  }

  private Shape eval(SemanticNode node, ShapeScope scope, StepShape step, boolean isPrimed) {
    evaluator.step = step;
    return evaluator.eval(node, scope, isPrimed);
  }

  /** Adds the ways in which a step may also satisfy a formula. Adding the unchanged step is always correct. */
  private void take(SemanticNode node, ShapeScope scope, StepShape step, List<StepShape> out) {
    evaluator.countWork();
    Closure inner = expand(node, scope);
    Closure named = localValueOf(node, scope);
    if (inner != null && named != null && named.definition != null) {
      // A guard that a LET names is often used again, as in a reply.
      if (step.valueOf(named) == FALSE) return;
      for (StepShape taken : takeFromEach(inner.body, inner.scope, List.of(step))) out.add(taken.with(named, TRUE));
    } else if (inner != null) take(inner.body, inner.scope, step, out);
    else if (!(node instanceof OpApplNode call)) add(step, out);
    else if (!takeApart(call, scope, step, out)) assume(call, scope, step, out);
  }

  private static Closure localValueOf(SemanticNode node, ShapeScope scope) {
    Object meaning = node instanceof OpApplNode call ? scope.meaningOf(call.getOperator()) : null;
    return meaning instanceof Closure closure && closure.isLocalValue() ? closure : null;
  }

  /** Returns the body of a call, a LET, a label or an instance. Null for other nodes. */
  private static Closure expand(SemanticNode node, ShapeScope scope) {
    if (!(node instanceof OpApplNode call)) return scope.inside(node);
    return scope.meaningOf(call.getOperator()) instanceof Closure callee && callee.body != null
      ? new Closure(callee.body, null, scope.enter(callee, call))
      : null;
  }

  private static String nameOf(OpApplNode call, ShapeScope scope) {
    return scope.meaningOf(call.getOperator()) instanceof String name ? name : "";
  }

  /** Returns false if the formula is no connective and no assignment. */
  private boolean takeApart(OpApplNode call, ShapeScope scope, StepShape step, List<StepShape> out) {
    ExprOrOpArgNode[] args = call.getArgs();
    String name = nameOf(call, scope);
    switch (name) {
      case "$ConjList", "\\land" -> conjoin(args, scope, step, out);
      case "$DisjList", "\\lor" -> {
        for (SemanticNode arg : args) take(arg, scope, step, out);
      }
      case "$BoundedExists" -> {
        for (Instance instance : instancesOf(call, scope, step)) take(args[0], instance.scope(), step, out);
      }
      case "$BoundedForall" -> {
        List<StepShape> steps = List.of(step);
        for (Instance instance : instancesOf(call, scope, step)) {
          if (instance.isCertain()) steps = takeFromEach(args[0], instance.scope(), steps);
        }
        for (StepShape taken : steps) add(taken, out);
      }
      case "$IfThenElse", "$Case" -> select(ShapeEvaluator.armsOf(call), scope, step, out);
      case "=>" -> {
        if (!select(List.<SemanticNode[]>of(args), scope, step, out)) add(step, out);
      }
      case "$SquareAct" -> {
        take(args[0], scope, step, out);
        add(unchanged(args[1], scope, step), out);
      }
      case "$AngleAct", "Assert" -> take(args[0], scope, step, out);
      case "UNCHANGED" -> add(unchanged(args[0], scope, step), out);
      case "=", "\\in" -> {
        int variable = variableOf(args[0], scope, true);
        if (variable < 0 || step.to()[variable] != null) return false;
        Shape value = isTracked[variable] ? eval(args[1], scope, step, false) : ANY;
        if (name.equals("=")) out.add(step.with(variable, true, value));
        else for (Entry entry : ShapeTable.setIn(value).entries) out.add(step.with(variable, true, entry.key()));
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private List<Instance> instancesOf(OpApplNode call, ShapeScope scope, StepShape step) {
    evaluator.step = step;
    return evaluator.instancesOf(call, scope, false).all();
  }

  /** Null stands for no step. A guard with several witnesses adds the same step for each. */
  private static void add(StepShape step, List<StepShape> out) {
    if (step != null && (out.isEmpty() || out.getLast() != step)) out.add(step);
  }

  private void conjoin(SemanticNode[] conjuncts, ShapeScope scope, StepShape step, List<StepShape> out) {
    // TLC can only compare some arguments after the guards of the action. Here an error is just an unknown value.
    for (SemanticNode conjunct : conjuncts) {
      if (!(conjunct instanceof OpApplNode call) || !call.getOperator().getName().equals("Conf_Matches")) continue;
      Shape truth = eval(call, scope, step, false);
      if (truth == FALSE) return;
      if (truth != TRUE) step = narrowByArgument(call.getArgs(), scope, step);
    }
    List<StepShape> steps = List.of(step);
    for (int i = 0; i < conjuncts.length && !steps.isEmpty(); i++) steps = takeFromEach(conjuncts[i], scope, steps);
    for (StepShape taken : steps) add(taken, out);
  }

  private StepShape narrowByArgument(SemanticNode[] args, ShapeScope scope, StepShape step) {
    Shape logged = eval(args[1], scope, step, false);
    return logged.isExact ? narrowByPattern(args[0], scope, step, Patterns.itemsOf(logged.toValue())[0]) : step;
  }

  private List<StepShape> takeFromEach(SemanticNode node, ShapeScope scope, List<StepShape> steps) {
    List<StepShape> taken = new ArrayList<>();
    for (StepShape step : steps) {
      int before = taken.size();
      take(node, scope, step, taken);
      List<StepShape> added = taken.subList(before, taken.size());
      if (added.size() <= MOST_WITNESSES || added.stream().anyMatch(other -> other.to() != step.to())) continue;
      added.clear();
      taken.add(step);
    }
    return taken;
  }

  /** Takes each arm that may be the first whose condition holds. Returns whether one surely holds. */
  private boolean select(List<SemanticNode[]> arms, ShapeScope scope, StepShape step, List<StepShape> out) {
    for (SemanticNode[] arm : arms) {
      Shape test = arm[0] == null ? TRUE : eval(arm[0], scope, step, false);
      if (test == FALSE) continue;
      if (test == TRUE) {
        take(arm[1], scope, step, out);
        return true;
      }
      List<StepShape> assumed = takeFromEach(arm[0], scope, List.of(step));
      if (!assumed.isEmpty()) take(arm[1], scope, assumed.size() == 1 ? assumed.getFirst() : step, out);
      step = narrowByGuard(arm[0], false, scope, step);
    }
    return false;
  }

  /** Returns null if the expression has changed. */
  private StepShape unchanged(SemanticNode node, ShapeScope scope, StepShape step) {
    Closure inner = expand(node, scope);
    if (inner != null) return unchanged(inner.body, inner.scope, step);
    if (!(node instanceof OpApplNode call)) return step;
    if (scope.meaningOf(call.getOperator()) instanceof Integer variable && step.to()[variable] == null) {
      return step.with(variable, true, step.from()[variable]);
    }
    if (!nameOf(call, scope).equals("$Tuple")) {
      Shape isSame = ShapeOperators.equal(eval(node, scope, step, true), eval(node, scope, step, false));
      return isSame == FALSE ? null : step;
    }
    for (int i = 0; i < call.getArgs().length && step != null; i++) step = unchanged(call.getArgs()[i], scope, step);
    return step;
  }

  /** Returns the number of the variable that an expression names, with or without a prime, or -1. */
  private static int variableOf(SemanticNode node, ShapeScope scope, boolean needsPrime) {
    Closure inner = expand(node, scope);
    if (inner != null) return variableOf(inner.body, inner.scope, needsPrime);
    if (!(node instanceof OpApplNode call)) return -1;
    if (needsPrime) return nameOf(call, scope).equals("'") ? variableOf(call.getArgs()[0], scope, false) : -1;
    return scope.meaningOf(call.getOperator()) instanceof Integer variable ? variable : -1;
  }

  /** Adds the step unless a guard is false. */
  private void assume(OpApplNode guard, ShapeScope scope, StepShape step, List<StepShape> out) {
    Shape truth = eval(guard, scope, step, false);
    if (truth != FALSE) add(truth == TRUE ? step : narrowByGuard(guard, true, scope, step), out);
  }

  /** Records what follows from the truth value of a guard, for the variables and symbols that it compares. */
  private StepShape narrowByGuard(SemanticNode guard, boolean holds, ShapeScope scope, StepShape step) {
    String name = guard instanceof OpApplNode call ? nameOf(call, scope) : "";
    ExprOrOpArgNode[] args = guard instanceof OpApplNode call ? call.getArgs() : null;
    return switch (name) {
      case "\\lnot" -> narrowByGuard(args[0], !holds, scope, step);
      case "=", "/=" -> name.equals("=") == holds ? narrowToEqual(args[0], args[1], scope, step) : step;
      case "<", "\\geq" -> narrowToOrder(args[0], args[1], name.equals("<") == holds, scope, step);
      case ">", "\\leq" -> narrowToOrder(args[1], args[0], name.equals(">") == holds, scope, step);
      case "Conf_Is" -> {
        Shape pattern = eval(args[1], scope, step, false);
        yield holds && pattern.isExact ? narrowByPattern(args[0], scope, step, pattern.toValue()) : step;
      }
      default -> narrow(guard, scope, false, step, Shape.of(holds));
    };
  }

  private StepShape narrowToEqual(SemanticNode first, SemanticNode second, ShapeScope scope, StepShape step) {
    Shape left = eval(first, scope, step, false),
      right = eval(second, scope, step, false);
    if (left.isExact) return right.isExact ? step : narrow(second, scope, false, step, left);
    if (right.isExact) return narrow(first, scope, false, step, right);
    return narrowToOrder(first, second, false, scope, narrowToOrder(second, first, false, scope, step));
  }

  /** The first number is less than the second if `isLess` is set, and otherwise it is not. */
  private StepShape narrowToOrder(
    SemanticNode first,
    SemanticNode second,
    boolean isLess,
    ShapeScope scope,
    StepShape step
  ) {
    SemanticNode lower = isLess ? first : second,
      higher = isLess ? second : first;
    int gap = isLess ? 1 : 0;
    if (!(eval(lower, scope, step, false) instanceof Range x && eval(higher, scope, step, false) instanceof Range y)) {
      return step;
    }
    if (x.low + gap > y.high) return step;
    if (y.high - gap < x.high) step = narrow(lower, scope, false, step, new Range(x.low, y.high - gap));
    return x.low + gap > y.low ? narrow(higher, scope, false, step, new Range(x.low + gap, y.high)) : step;
  }

  private StepShape narrowByPattern(SemanticNode node, ShapeScope scope, StepShape step, Value pattern) {
    return narrow(node, scope, false, step, ShapePatterns.narrow(eval(node, scope, step, false), pattern));
  }

  /** Records that an expression fits a shape, if it is a variable, a local value, or a part of one. */
  private StepShape narrow(SemanticNode node, ShapeScope scope, boolean isPrimed, StepShape step, Shape value) {
    Closure inner = expand(node, scope),
      named = localValueOf(node, scope);
    if (inner != null) step = narrow(inner.body, inner.scope, isPrimed, step, value);
    if (named != null && (!isPrimed || named.body == null)) return step.with(named, value);
    if (inner != null || !(node instanceof OpApplNode call)) return step;
    if (scope.meaningOf(call.getOperator()) instanceof Integer variable) return step.with(variable, isPrimed, value);
    String name = nameOf(call, scope);
    ExprOrOpArgNode[] args = call.getArgs();
    if (name.equals("'")) return narrow(args[0], scope, true, step, value);
    if (!name.equals("$FcnApply") && !name.equals("$RcdSelect")) return step;
    Shape key = eval(args[1], scope, step, isPrimed);
    if (!key.isExact || !(eval(args[0], scope, step, isPrimed) instanceof ShapeTable function)) return step;
    if (function.family != Shape.Family.FUNCTION || function.find(key) == null) return step;
    return narrow(args[0], scope, isPrimed, step, function.with(new Entry(key, value, true)));
  }
}
