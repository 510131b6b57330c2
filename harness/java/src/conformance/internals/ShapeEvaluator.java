package conformance.internals;

import static conformance.internals.Shape.ANY;
import static conformance.internals.Shape.FALSE;
import static conformance.internals.Shape.TRUE;
import static conformance.internals.Shape.not;
import static conformance.internals.ShapeLattice.join;

import conformance.internals.Shape.Family;
import conformance.internals.Shape.Range;
import conformance.internals.ShapeScope.Closure;
import conformance.internals.ShapeTable.Builder;
import conformance.internals.ShapeTable.Entry;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tlc2.value.impl.StringValue;

/**
 * Evaluates expressions on shapes. If a step fits `step`, and TLC can evaluate an expression, its value fits
 * the result, whatever the open choices are.
 */
final class ShapeEvaluator {

  /** Ends a step that is too expensive. */
  static final class TooMuchWork extends RuntimeException {

    private static final long serialVersionUID = 1;

    TooMuchWork() {
      super(null, null, false, false);
    }
  }

  /** One combination of the entries over which the symbols of a quantifier range. */
  record Instance(ShapeScope scope, List<Shape> keys, boolean isCertain) {
    Shape key() {
      return keys.size() == 1 ? keys.getFirst() : ShapeTable.tuple(keys);
    }
  }

  /** `size` bounds the number of combinations of values. */
  record Instances(List<Instance> all, Range size) {}

  private static final int MOST_DEPTH = 400;
  /** Below this many unknown conditions, a recursion is cut off, because it may never see its end. */
  private static final int MOST_UNKNOWN_CONDITIONS = 2;

  StepShape step;
  Shape given;
  /** The variables that any evaluation has read. */
  final boolean[] isRead;
  long workLimit;
  private final ExactExpressions exact;
  private final Map<SemanticNode, Shape> literals = new IdentityHashMap<>();
  private long nextReads;
  private int depth, unknownConditions;

  ShapeEvaluator(Spec spec, Choices choices) {
    isRead = new boolean[spec.variableCount() + 1];
    exact = new ExactExpressions(spec, choices, this);
  }

  void begin(Shape event, long mostWork) {
    given = event;
    workLimit = Shape.work + mostWork;
    depth = unknownConditions = 0;
  }

  void countWork() {
    if (++Shape.work > workLimit) throw new TooMuchWork();
  }

  Shape[] state(boolean isPrimed) {
    if (isPrimed) nextReads++;
    return isPrimed ? step.to() : step.from();
  }

  Shape eval(SemanticNode node, ShapeScope scope, boolean isPrimed) {
    countWork();
    if (node instanceof OpApplNode call) {
      Object meaning = scope.meaningOf(call.getOperator());
      if (meaning instanceof String name) return builtIn(name, call, scope, isPrimed);
      if (meaning instanceof Shape shape) return call.getArgs().length == 0 ? shape : ANY;
      if (meaning instanceof Closure callee) return callOf(callee, call, scope, isPrimed);
      if (meaning instanceof ChoiceHook hook) return hooked(hook, call, scope, isPrimed);
      isRead[(Integer) meaning] = true;
      Shape value = state(isPrimed)[(Integer) meaning];
      return value == null ? ANY : value;
    }
    if (node instanceof NumeralNode numeral) {
      return numeral.useVal() ? Range.of(numeral.val()) : Range.of(numeral.bigVal(), numeral.bigVal());
    }
    if (node instanceof StringNode text) {
      return literals.computeIfAbsent(node, unused -> new Shape.Atom(new StringValue(text.getRep())));
    }
    if (node instanceof AtNode) return scope.localMeaningOf(ShapeScope.AT) instanceof Shape old ? old : ANY;
    Closure inner = scope.inside(node);
    return inner == null ? ANY : eval(inner.body, inner.scope, isPrimed);
  }

  private Shape callOf(Closure callee, OpApplNode call, ShapeScope scope, boolean isPrimed) {
    boolean isRecursive = callee.definition != null && callee.definition.getInRecursive();
    if (depth >= MOST_DEPTH || (isRecursive && unknownConditions > MOST_UNKNOWN_CONDITIONS)) return ANY;
    depth++;
    Shape value = callee.isLocalValue()
      ? valueOf(callee, isPrimed)
      : eval(callee.body, scope.enter(callee, call), isPrimed);
    depth--;
    return value;
  }

  /** The closure must be a local value. */
  Shape valueOf(Closure closure, boolean isPrimed) {
    Shape narrowed = isPrimed && closure.body != null ? null : step.valueOf(closure);
    if (narrowed != null) return narrowed;
    if (closure.body == null || (closure.state == step.from() && !isPrimed)) return closure.value;
    long reads = nextReads;
    Shape value = eval(closure.body, closure.scope, isPrimed);
    if (!isPrimed && reads == nextReads) {
      closure.value = value;
      closure.state = step.from();
    }
    return value;
  }

  private Shape builtIn(String name, OpApplNode call, ShapeScope scope, boolean isPrimed) {
    ExprOrOpArgNode[] args = call.getArgs();
    return switch (name) {
      case ShapeScope.GIVEN -> given;
      case "'" -> eval(args[0], scope, true);
      case "UNCHANGED" -> isUnchanged(args[0], scope);
      case "$SquareAct" -> isUnchanged(args[1], scope) != FALSE ? ANY : eval(args[0], scope, false);
      case "$ConjList", "\\land" -> connect(args, FALSE, false, scope, isPrimed);
      case "$DisjList", "\\lor" -> connect(args, TRUE, false, scope, isPrimed);
      case "=>" -> connect(args, TRUE, true, scope, isPrimed);
      case "$BoundedExists" -> quantify(call, TRUE, scope, isPrimed);
      case "$BoundedForall" -> quantify(call, FALSE, scope, isPrimed);
      case "$BoundedChoose" -> choose(call, call, scope, isPrimed);
      case "$IfThenElse", "$Case" -> select(armsOf(call), scope, isPrimed);
      case "$SubsetOf", "$SetOfAll", "$FcnConstructor", "$NonRecursiveFcnSpec" -> comprehend(
        name,
        call,
        scope,
        isPrimed
      );
      case "$RcdConstructor" -> record(args, scope, isPrimed);
      case "$FcnApply" -> application(call, scope, isPrimed);
      case "$Except" -> except(args, scope, isPrimed);
      case "ENABLED", "\\cdot", "$AngleAct", "Print", "PrintT", "Assert" -> ANY;
      default -> strict(name, call, scope, isPrimed);
    };
  }

  private Shape isUnchanged(SemanticNode node, ShapeScope scope) {
    return ShapeOperators.equal(eval(node, scope, true), eval(node, scope, false));
  }

  /** An operand with the `decisive` value decides the result. */
  private Shape connect(SemanticNode[] args, Shape decisive, boolean negatesFirst, ShapeScope scope, boolean isPrimed) {
    Shape result = not(decisive);
    int outer = unknownConditions;
    for (int i = 0; i < args.length && result != decisive; i++) {
      Shape truth = eval(args[i], scope, isPrimed);
      if (i == 0 && negatesFirst) truth = not(truth);
      if (truth == not(decisive)) continue;
      result = truth == decisive ? decisive : ANY;
      unknownConditions = outer + 1;
    }
    unknownConditions = outer;
    return result;
  }

  private Shape quantify(OpApplNode call, Shape decisive, ShapeScope scope, boolean isPrimed) {
    Shape result = not(decisive);
    for (Instance instance : instancesOf(call, scope, isPrimed).all) {
      Shape truth = eval(call.getArgs()[0], instance.scope, isPrimed);
      if (truth == decisive && instance.isCertain) return decisive;
      if (truth != not(decisive)) result = ANY;
    }
    return result;
  }

  private Shape hooked(ChoiceHook hook, OpApplNode call, ShapeScope scope, boolean isPrimed) {
    if (hook.kind == ChoiceHook.Kind.CHOOSE) return choose(hook.original, call, scope, isPrimed);
    // TLC prints `1..3` and `{1, 2, 3}` differently, but they have one shape.
    boolean printsTable =
      hook.kind == ChoiceHook.Kind.TO_STRING && eval(call.getArgs()[0], scope, isPrimed) instanceof ShapeTable;
    return printsTable ? ANY : exact.eval(call, scope, isPrimed);
  }

  /** `call` is the node in the spec, which may have a hook in place of the CHOOSE. */
  private Shape choose(OpApplNode choice, OpApplNode call, ShapeScope scope, boolean isPrimed) {
    Shape candidates = null;
    Instances instances = instancesOf(choice, scope, isPrimed);
    for (Instance instance : instances.all) {
      if (eval(choice.getArgs()[0], instance.scope, isPrimed) != FALSE) candidates = join(candidates, instance.key());
    }
    if (candidates == null) return ANY;
    Shape chosen = candidates.isExact || !instances.size.isExact ? ANY : exact.eval(call, scope, isPrimed);
    return chosen.isExact ? chosen : candidates;
  }

  /** Returns the condition and the result of each arm of an IF or a CASE. The condition of the last may be null. */
  static List<SemanticNode[]> armsOf(OpApplNode call) {
    ExprOrOpArgNode[] args = call.getArgs();
    if (call.getOperator().getName().equals("$IfThenElse")) {
      return List.of(new SemanticNode[] { args[0], args[1] }, new SemanticNode[] { null, args[2] });
    }
    List<SemanticNode[]> arms = new ArrayList<>(args.length);
    for (ExprOrOpArgNode arm : args) arms.add(((OpApplNode) arm).getArgs());
    return arms;
  }

  /** TLC takes the first arm whose condition holds. */
  private Shape select(List<SemanticNode[]> arms, ShapeScope scope, boolean isPrimed) {
    Shape result = null;
    int outer = unknownConditions;
    for (SemanticNode[] arm : arms) {
      Shape test = arm[0] == null ? TRUE : eval(arm[0], scope, isPrimed);
      if (test == FALSE) continue;
      if (test != TRUE) unknownConditions = outer + 1;
      result = join(result, eval(arm[1], scope, isPrimed));
      if (test == TRUE) break;
    }
    unknownConditions = outer;
    return result == null ? ANY : result;
  }

  private Shape comprehend(String name, OpApplNode call, ShapeScope scope, boolean isPrimed) {
    Instances instances = instancesOf(call, scope, isPrimed);
    Builder images = new Builder();
    List<Entry> entries = new ArrayList<>();
    for (Instance instance : instances.all) {
      Shape value = eval(call.getArgs()[0], instance.scope, isPrimed);
      if (name.equals("$SetOfAll")) images.add(new Entry(value, null, instance.isCertain));
      else if (!name.equals("$SubsetOf")) entries.add(new Entry(instance.key(), value, instance.isCertain));
      else if (value != FALSE) entries.add(new Entry(instance.key(), null, instance.isCertain && value == TRUE));
    }
    Range fewer = new Range(0, instances.size.high);
    if (name.equals("$SetOfAll")) return images.build(Family.SET, fewer);
    if (name.equals("$SubsetOf")) return new ShapeTable(Family.SET, entries, fewer);
    return new ShapeTable(Family.FUNCTION, entries, instances.size);
  }

  Instances instancesOf(OpApplNode call, ShapeScope scope, boolean isPrimed) {
    List<Instance> instances = List.of(new Instance(scope, List.of(), true));
    Range size = Range.of(1);
    FormalParamNode[][] groups = call.getBdedQuantSymbolLists();
    for (int group = 0; group < groups.length; group++) {
      ShapeTable set = ShapeTable.setIn(eval(call.getBdedQuantBounds()[group], scope, isPrimed));
      boolean isTuple = call.isBdedQuantATuple()[group];
      for (int i = 0; i < (isTuple ? 1 : groups[group].length); i++) {
        boolean isTooLarge =
          instances.size() > 1 && (long) instances.size() * set.entries.length > ValueShapes.LISTABLE_SIZE;
        List<Instance> extended = new ArrayList<>();
        for (Instance instance : instances) {
          for (Entry entry : (isTooLarge ? ShapeTable.ANY_SET : set).entries) {
            extended.add(extend(instance, entry, groups[group], isTuple ? -1 : i));
          }
        }
        instances = extended;
        size = size.times(set.size);
      }
    }
    return new Instances(instances, size);
  }

  /** Binds one of the symbols to an entry, or all of them to its items if `index` is -1. */
  private static Instance extend(Instance instance, Entry entry, FormalParamNode[] symbols, int index) {
    ShapeScope scope = index < 0 ? instance.scope : instance.scope.with(symbols[index], new Closure(entry.key()));
    for (int i = 0; index < 0 && i < symbols.length; i++) {
      scope = scope.with(symbols[i], new Closure(ShapeOperators.imageOf(entry.key(), Range.of(i + 1))));
    }
    List<Shape> keys = new ArrayList<>(instance.keys.size() + 1);
    keys.addAll(instance.keys);
    keys.add(entry.key());
    return new Instance(scope, keys, instance.isCertain && entry.isCertain());
  }

  private Shape record(SemanticNode[] fields, ShapeScope scope, boolean isPrimed) {
    List<Entry> entries = new ArrayList<>(fields.length);
    for (SemanticNode field : fields) {
      ExprOrOpArgNode[] pair = ((OpApplNode) field).getArgs();
      entries.add(new Entry(eval(pair[0], scope, isPrimed), eval(pair[1], scope, isPrimed), true));
    }
    return new ShapeTable(Family.FUNCTION, entries, ShapeTable.ANY_SIZE);
  }

  private Shape application(OpApplNode call, ShapeScope scope, boolean isPrimed) {
    ExprOrOpArgNode[] args = call.getArgs();
    if (
      args[0] instanceof OpApplNode name &&
      scope.meaningOf(name.getOperator()) instanceof Closure closure &&
      closure.body instanceof OpApplNode body &&
      body.getOperator().getName().equals("$RecursiveFcnSpec")
    ) {
      return exact.eval(call, scope, isPrimed);
    }
    Shape function = eval(args[0], scope, isPrimed);
    if (
      function instanceof ShapeSequence sequence &&
      args[1] instanceof OpApplNode index &&
      scope.meaningOf(index.getOperator()).equals("Len") &&
      areSame(args[0], index.getArgs()[0])
    ) {
      return sequence.last;
    }
    return ShapeOperators.imageOf(function, eval(args[1], scope, isPrimed));
  }

  /** Whether two expressions in one scope are the same variable or parameter, or the same part of one. */
  private static boolean areSame(SemanticNode left, SemanticNode right) {
    if (left instanceof StringNode a && right instanceof StringNode b) return a.getRep().equals(b.getRep());
    if (!(left instanceof OpApplNode a && right instanceof OpApplNode b) || a.getOperator() != b.getOperator()) {
      return false;
    }
    if (a.getArgs().length == 0) return b.getArgs().length == 0;
    boolean isPart = List.of("$FcnApply", "$RcdSelect").contains(a.getOperator().getName().toString());
    return isPart && areSame(a.getArgs()[0], b.getArgs()[0]) && areSame(a.getArgs()[1], b.getArgs()[1]);
  }

  private Shape except(SemanticNode[] args, ShapeScope scope, boolean isPrimed) {
    Shape function = eval(args[0], scope, isPrimed);
    for (int i = 1; i < args.length; i++) {
      ExprOrOpArgNode[] clause = ((OpApplNode) args[i]).getArgs();
      List<Shape> path = new ArrayList<>();
      for (SemanticNode key : ((OpApplNode) clause[0]).getArgs()) path.add(eval(key, scope, isPrimed));
      function = ShapeOperators.except(function, path, old ->
        eval(clause[1], scope.with(ShapeScope.AT, old), isPrimed)
      );
    }
    return function;
  }

  /** An operator without a rule is left to TLC, if its operands may be known. */
  private Shape strict(String name, OpApplNode call, ShapeScope scope, boolean isPrimed) {
    ExprNode[] bounds = call.getBdedQuantBounds();
    boolean hasBinder = (bounds != null && bounds.length > 0) || call.getUnbdedQuantSymbols() != null;
    if (hasBinder || name.equals("$SetOfRcds")) return exact.eval(call, scope, isPrimed);
    List<Shape> operands = new ArrayList<>(call.getArgs().length);
    boolean areKnown = true;
    for (SemanticNode arg : call.getArgs()) {
      if (arg instanceof OpArgNode) return exact.eval(call, scope, isPrimed);
      operands.add(eval(arg, scope, isPrimed));
      areKnown &= operands.getLast().isExact || operands.getLast() instanceof Shape.LargeSet;
    }
    Shape result = ShapeOperators.apply(name, operands);
    return result != null ? result : areKnown ? exact.eval(call, scope, isPrimed) : ANY;
  }
}
