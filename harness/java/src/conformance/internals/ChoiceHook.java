package conformance.internals;

import conformance.internals.Choices.Mode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.module.TLC;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.OpRcdValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;
import util.UniqueString;

/**
 * Evaluates an expression that can expose TLC's order of names, or that the spec marks as open. The hook replaces the
 * operator of the expression's node, so TLC calls it like a Java override.
 */
final class ChoiceHook extends OpRcdValue {

  enum Kind {
    CHOOSE,
    SET_TO_SEQ,
    TO_STRING,
    /** SortSeq of SetToSeq. */
    SORT,
    /** A call that may choose the next element in a recursion over a set. */
    NEXT_ELEMENT,
    /** A fold that TLC evaluates in Java, where it does not use CHOOSE. */
    JAVA_FOLD,
    /** Has the arguments (one result, all results, name). Each call may have another result. */
    OPEN_RESULT,
    /** Has the arguments (set, name). The element is a function of the set. */
    OPEN_ELEMENT,
    /** The body of a constant definition that uses one of these two. */
    CONSTANT,
  }

  private static final long serialVersionUID = 1;
  private static final int MOST_CANDIDATES = 100_000;
  /** Inside a marked constant, this symbol is bound to the constant's node, or to itself if no choice is allowed. */
  private static final OpDefNode IN_CONSTANT = new OpDefNode(UniqueString.uniqueStringOf("Conf_InConstant"));

  final Kind kind;
  final transient OpApplNode original;
  private final transient ChoiceSites sites;
  private final transient Choices choices;
  /** The result of the FoldAnalysis, if it is the same for every call. */
  private Boolean isIrrelevant;

  private ChoiceHook(Kind kind, OpApplNode original, ChoiceSites sites) {
    this.kind = kind;
    this.original = original;
    this.sites = sites;
    choices = sites.choices;
  }

  /** Only some builds of TLC have public methods that copy a node or change its operator. Returns the copy. */
  static OpApplNode install(OpApplNode node, Kind kind, ChoiceSites sites, int toolId)
    throws ReflectiveOperationException {
    OpApplNode original = new OpApplNode(node.getOperator());
    OpDefNode operator = new OpDefNode(UniqueString.uniqueStringOf("Conf_ChoiceHook"));
    operator.setToolObject(toolId, new ChoiceHook(kind, original, sites));
    for (Class<?> type = OpApplNode.class; type != Object.class; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) continue;
        field.setAccessible(true);
        field.set(original, field.get(node));
        if (field.getName().equals("operator")) field.set(node, operator);
      }
    }
    return original;
  }

  @Override
  public Value eval(
    Tool tool,
    ExprOrOpArgNode[] args,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    Call call = new Call(tool, context, from, to, control, costs);
    // `choose` counts its own doubts. An irrelevant fold is counted needlessly.
    if (kind != Kind.CHOOSE || !choices.areMade()) choices.doubts++;
    if (!choices.areMade()) return call.evaluate();
    if (kind == Kind.OPEN_RESULT || kind == Kind.OPEN_ELEMENT || kind == Kind.CONSTANT) {
      if (choices.results.isSuspended || context.lookup(IN_CONSTANT) == IN_CONSTANT) return call.evaluate();
      if (kind == Kind.CONSTANT) return constant(call, args[0]);
      return kind == Kind.OPEN_RESULT ? openResult(call, args) : openElement(call, args);
    }
    if (kind == Kind.CHOOSE || kind == Kind.NEXT_ELEMENT) {
      Cells set = isIrrelevant(context) ? Cells.of(call.valueOf(ChoiceSites.setOf(original), context)) : null;
      if (set != null && set.isSet && set.keys.length > 0) return set.keys[0];
      return kind == Kind.CHOOSE ? choose(call) : call.evaluate();
    }
    if (kind == Kind.TO_STRING) return print(call.valueOf(args[0], context));
    if (kind == Kind.SET_TO_SEQ) return toSequence(call, call.valueOf(args[0], context));
    if (kind == Kind.SORT) return sort(call, args);
    return isIrrelevant(context) ? call.evaluate() : fold(call, args);
  }

  /** Returns a value that may be cached, because the parts that TLC evaluates later cannot make choices either. */
  static Value plainValueOf(SemanticNode constant, Tool tool) {
    Context context = Context.Empty.cons(IN_CONSTANT, IN_CONSTANT);
    Value value = tool.eval(constant, context, TLCState.Empty, TLCState.Empty, 0, CostModel.DO_NOT_RECORD);
    value.deepNormalize();
    return value;
  }

  private Value constant(Call call, ExprOrOpArgNode body) {
    Value value = choices.results.constants.get(body);
    if (value != null) return value;
    value = call.valueOf(body, Context.Empty.cons(IN_CONSTANT, body));
    // This evaluates the lazy parts, so that all calls of the constant are seen together.
    value.fingerPrint(FP64.New());
    choices.results.constants.put(body, value);
    return value;
  }

  private Value openElement(Call call, ExprOrOpArgNode[] args) {
    Value[] elements = Cells.of(call.valueOf(args[0], call.context)).keys;
    if (elements.length < 2) return call.evaluate();
    choices.results.latest = sites.literals.get(Cells.nameOf(call.valueOf(args[1], call.context)));
    return choices.pick(List.of(elements), 1);
  }

  private Value openResult(Call call, ExprOrOpArgNode[] args) {
    OpenResults open = choices.results;
    SemanticNode constant = (SemanticNode) call.context.lookup(IN_CONSTANT);
    if (constant == null && open.pass == OpenResults.Pass.ONE) {
      open.hasCalls = true;
      return call.valueOf(args[0], call.context);
    }
    Value name = call.valueOf(args[2], call.context),
      all;
    SemanticNode literal = sites.literals.get(Cells.nameOf(name));
    List<Value> results;
    try {
      results = List.of(Cells.of((all = call.valueOf(args[1], call.context))).keys);
    } catch (RuntimeException error) {
      open.gap = Failure.at(literal, error);
      return call.valueOf(args[0], call.context);
    }
    if (results.size() == 1) return results.get(0);
    open.latest = literal;
    long purpose = Cells.hash(name) + (constant == null ? 0 : constant.getLocation().toString().hashCode());
    long key = Cells.mix(purpose) + Cells.hash(all),
      origin = new CallOrigin(sites).hashOf(call.context);
    if (constant == null) return open.pick(literal, results, key, origin);
    Failure tie = open.tieOf(literal, key, origin);
    if (tie != null) open.lastingGap = tie;
    return choices.pick(results, purpose);
  }

  /** Whether this is the choice of a fold whose value does not depend on the order. */
  private boolean isIrrelevant(Context context) {
    if (isIrrelevant != null) return isIrrelevant;
    FormalParamNode set = kind == Kind.JAVA_FOLD ? null : sites.recursionSetOf(original);
    FoldAnalysis analysis = new FoldAnalysis(sites, set == null ? null : sites.recursions.get(set));
    boolean isProved;
    if (set != null) {
      isProved = analysis.ignoresChoice(original, set, context);
    } else {
      isProved =
        kind == Kind.JAVA_FOLD &&
        ChoiceSites.nameOf(original).matches("Fold(Set|Function|FunctionOnSet)") &&
        original.getArgs()[0] instanceof OpArgNode &&
        analysis.commutes((OpArgNode) original.getArgs()[0], context);
    }
    if (!analysis.hasReadContext) isIrrelevant = isProved;
    return isProved;
  }

  private Value print(Value value) {
    if (choices.mode != Mode.ABSTRACT || !hasOpenOrderInside(value)) return TLC.ToString(reorder(value));
    return new UnknownValue(Cells.hash(value), choices);
  }

  private boolean hasOpenOrderInside(Value value) {
    Cells cells = Cells.of(value);
    for (int i = 0; cells != null && i < cells.keys.length; i++) {
      if (hasOpenOrderInside(cells.keys[i]) || (!cells.isSet && hasOpenOrderInside(cells.values[i]))) {
        return true;
      }
    }
    return sites.hasOpenOrder(cells);
  }

  private Value toSequence(Call call, Value argument) {
    Cells set = Cells.of(argument);
    if (!sites.hasOpenOrder(set)) return call.evaluate();
    boolean isUnknown = choices.mode == Mode.ABSTRACT;
    for (Value element : set.keys) isUnknown &= !(element instanceof ModelValue);
    if (!isUnknown) return new TupleValue(choices.permute(Arrays.asList(set.keys)).toArray(new Value[0]));
    Value[] elements = new Value[set.keys.length];
    long hash = Cells.hash(argument);
    for (int i = 0; i < elements.length; i++) elements[i] = new UnknownValue(hash + i + 1, choices);
    return new TupleValue(elements);
  }

  /** Sorting has only one result if the comparison puts each pair in the order of that result. */
  private Value sort(Call call, ExprOrOpArgNode[] args) {
    Cells set = Cells.of(call.valueOf(((OpApplNode) args[0]).getArgs()[0], call.context));
    if (!sites.hasOpenOrder(set)) return call.evaluate();
    Value comparison = call.valueOf(args[1], call.context);
    TupleValue sorted = (TupleValue) TLC.SortSeq(new TupleValue(set.keys), comparison);
    for (int i = 0; i < sorted.elems.length; i++) {
      for (int j = 0; j < i; j++) {
        Value pair = new TupleValue(sorted.elems[j], sorted.elems[i]);
        Value swapped = new TupleValue(sorted.elems[i], sorted.elems[j]);
        if (!pair.equals(TLC.SortSeq(pair, comparison)) || !pair.equals(TLC.SortSeq(swapped, comparison))) {
          return call.evaluate();
        }
      }
    }
    return sorted;
  }

  /** Evaluates the TLA+ definition of a fold in place of its Java code, if the order of the elements is open. */
  private Value fold(Call call, ExprOrOpArgNode[] args) {
    Context context = call.context;
    OpDefNode definition = ((OpDefNode) original.getOperator()).getSource();
    boolean isOpen = false;
    for (int i = 0; i < args.length; i++) {
      Value argument = call.valueOf(args[i], context);
      isOpen |= i > 1 && definition.getParams()[i].getArity() == 0 && sites.hasOpenOrder(Cells.of(argument));
      call.context = call.context.cons(definition.getParams()[i], argument);
    }
    return isOpen ? call.valueOf(definition.getBody(), call.context) : call.valueOf(original, context);
  }

  /** An expression with everything that is needed to evaluate it. */
  private final class Call {

    private final Tool tool;
    private final TLCState from, to;
    private final int control;
    private final CostModel costs;
    Context context;

    Call(Tool tool, Context context, TLCState from, TLCState to, int control, CostModel costs) {
      this.tool = tool;
      this.context = context;
      this.from = from;
      this.to = to;
      this.control = control;
      this.costs = costs;
    }

    Value valueOf(ExprOrOpArgNode node, Context scope) {
      return tool.eval(node, scope, from, to, control, costs);
    }

    Value evaluate() {
      return valueOf(original, context);
    }
  }

  private Value choose(Call call) {
    Value first = call.evaluate();
    if (!sites.hasLoggedName(first)) return first;
    choices.doubts++;
    Value domain = call.valueOf(original.getBdedQuantBounds()[0], call.context);
    domain.normalize();
    ValueEnumeration elements = ((Enumerable) domain).elements(Enumerable.Ordering.NORMALIZED);
    // TLC has already rejected the elements before the first candidate.
    for (Value element; (element = elements.nextElement()) != null && element.compareTo(first) != 0; ) continue;
    List<Value> candidates = new ArrayList<>(List.of(first));
    ExprOrOpArgNode condition = original.getArgs()[0];
    boolean isUnconditional =
      condition instanceof OpApplNode && ((OpApplNode) condition).getOperator().getName().equals("TRUE");
    boolean isEarly = Cells.nameOf(first) != null && sites.isReadBeforeEvents(Cells.nameOf(first));
    for (Value element; (element = elements.nextElement()) != null; ) {
      if (!isUnconditional && !isCandidate(element, call)) continue;
      // A name of the spec comes first, even if a logged name is also an identifier, which TLC has read earlier.
      if (isEarly && Cells.nameOf(element) != null && !sites.hasLoggedName(element)) return element;
      candidates.add(element);
      if (candidates.size() > MOST_CANDIDATES) throw Choices.tooMany();
    }
    return choices.pick(candidates, 0);
  }

  /** If the condition cannot be evaluated, the other candidates still yield witnesses, but no refutation. */
  private boolean isCandidate(Value element, Call call) {
    try {
      FormalParamNode[] symbols = original.getBdedQuantSymbolLists()[0];
      Value[] values = original.isBdedQuantATuple()[0]
        ? ((TupleValue) element.toTuple()).elems
        : new Value[] { element };
      Context scope = call.context;
      for (int i = 0; i < symbols.length; i++) scope = scope.cons(symbols[i], values[i]);
      return ((BoolValue) call.valueOf(original.getArgs()[0], scope)).val;
    } catch (RuntimeException error) {
      if (choices.mode == Mode.ABSTRACT) throw error;
      Failure.rethrowIfExhausted(error);
      choices.results.lastingGap = Failure.at(original, error);
      return false;
    }
  }

  /** Returns a copy of a value that is printed in one of the possible orders. */
  private Value reorder(Value value) {
    Cells cells = sites.hasLoggedName(value) ? Cells.of(value) : null;
    if (cells == null) return value;
    List<Value> keys = Arrays.asList(cells.keys),
      order = sites.hasOpenOrder(cells) ? choices.permute(keys) : keys;
    Cells copy = new Cells(cells.isSet, new Value[keys.size()], new Value[keys.size()]);
    for (int i = 0; i < keys.size(); i++) {
      copy.keys[i] = reorder(order.get(i));
      if (!cells.isSet) copy.values[i] = reorder(cells.values[keys.indexOf(order.get(i))]);
    }
    return copy.toValue(true);
  }
}
