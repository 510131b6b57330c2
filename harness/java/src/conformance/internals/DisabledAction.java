package conformance.internals;

import conformance.internals.FalseParts.Condition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.FormalParamNode;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;

/**
 * Finds out why an action has no step from a state with the arguments of an event. It descends from the spec's own Next
 * to each instance of the action, so every reason has a location in the spec.
 */
public final class DisabledAction {

  /** An occurrence of the action in Next. actionTargets.ts describes the fields. */
  public static final class Target {

    public Set<String> route, earlierEnds;
    public String body;
    public final List<Binding> bindings = new ArrayList<>();
    public final Map<String, Integer> positions = new LinkedHashMap<>();
  }

  /** A symbol, or a tuple of symbols, that a quantifier on the route binds. */
  public static final class Binding {

    public int number, position;
    public boolean mayBeLarge, isUsed;
    public Value[] loggedValues;
  }

  private static final int MAX_LISTED = 1_000;

  /** The domains that provide no argument, and the arguments of the instances that do not match the event. */
  public final Set<Object> domains = new LinkedHashSet<>(),
    otherInstances = new LinkedHashSet<>();
  /** Whether some instance is known to have the event's arguments, and whether all guards of some instance hold. */
  public boolean hasInstance, passesGuards;
  /** If this is set, reasons may be missing. */
  public Failure failure;

  private final Definitions definitions;
  private final Value event;
  private final SpecState state;
  private final FalseParts falseParts = new FalseParts();
  private final List<FalsePart> guards = new ArrayList<>();
  /** The current position in Next: the conjuncts around it, and the symbols that have been bound. */
  private final List<Condition> before = new ArrayList<>(),
    after = new ArrayList<>();
  private final List<FormalParamNode> symbols = new ArrayList<>();
  /** For a symbol of an earlier conjunct, a formula in which it has its value. */
  private final Map<FormalParamNode, Formula> scopes = new HashMap<>();
  /** The symbols that provide logged arguments, by position. A called operator may reuse their names. */
  private final Map<Integer, FormalParamNode> loggedSymbols = new HashMap<>();
  private Target target;

  /** `root` is the cfg's SPECIFICATION or NEXT. */
  public DisabledAction(Definitions definitions, String root, List<Target> targets, Value event, SpecState state) {
    this.definitions = definitions;
    this.event = event;
    this.state = state;
    try {
      Formula next = definitions.body(root);
      if (next.level() > 2) next = new SafetyConditions(definitions, root).steps.get(0).formula;
      for (Target occurrence : targets) {
        target = occurrence;
        loggedSymbols.clear();
        descend(next.in(state.tlc, null), 0);
      }
    } catch (RuntimeException | StackOverflowError error) {
      failure = Failure.of(error);
    }
  }

  public List<Object> guards(int limit) {
    return passesGuards ? List.of() : FalseParts.describe(guards, limit);
  }

  /** `bound` is the number of the target's bindings that enclose the formula. */
  private void descend(Formula formula, int bound) {
    int beforeSize = before.size(),
      afterSize = after.size(),
      symbolCount = symbols.size();
    if (formula.location().equals(target.body)) visitInstance(formula);
    else if (target.earlierEnds.contains(formula.location())) descendLaterConjunct(formula, bound);
    else if (formula.is(Formula.EXISTS)) bind(formula, 0, 0, formula.context, bound);
    else if (formula.isConjunction()) descendConjunction(formula.operands(), bound);
    else if (formula.isDisjunction()) {
      for (Formula disjunct : formula.operands()) if (isOnRoute(disjunct)) descend(disjunct, bound);
    } else if (formula.isConditional()) descendBranch(formula, bound);
    else if (formula.expansion() != null) {
      if (formula.callee() != null) symbols.addAll(Arrays.asList(formula.callee().getParams()));
      descend(formula.expansion(), bound);
    }
    before.subList(beforeSize, before.size()).clear();
    after.subList(0, after.size() - afterSize).clear();
    symbols.subList(symbolCount, symbols.size()).clear();
  }

  private void descendConjunction(List<Formula> conjuncts, int bound) {
    Formula inner = null;
    int later = 0;
    for (Formula conjunct : conjuncts) {
      if (inner != null) after.add(later++, new Condition(conjunct, true));
      else if (isOnRoute(conjunct)) inner = conjunct;
      else before.add(new Condition(conjunct, true));
    }
    if (inner != null) descend(inner, bound);
  }

  /** Continues with the next conjunct that has a quantifier of the target. */
  private void descendLaterConjunct(Formula end, int bound) {
    List<FormalParamNode> added = new ArrayList<>(symbols);
    added.removeAll(scopes.keySet());
    for (FormalParamNode symbol : added) scopes.put(symbol, end);
    before.add(new Condition(end, true));
    List<Condition> passed = new ArrayList<>();
    while (!after.isEmpty()) {
      Condition next = after.remove(0);
      passed.add(next);
      if (isOnRoute(next.formula)) {
        descend(next.formula, bound);
        break;
      }
      before.add(next);
    }
    after.addAll(0, passed);
    scopes.keySet().removeAll(added);
  }

  private void descendBranch(Formula conditional, int bound) {
    for (Formula[] branch : conditional.branches()) {
      if (branch[0] != null && isOnRoute(branch[0])) {
        descendConjunction(Arrays.asList(branch), bound);
        return;
      }
      boolean isTaken = isOnRoute(branch[1]);
      if (branch[0] != null) before.add(new Condition(branch[0], isTaken));
      if (!isTaken) continue;
      descend(branch[1], bound);
      return;
    }
  }

  /** The route omits the inside of an operator that wraps the action, or whose quantifiers provide its arguments. */
  private boolean isOnRoute(Formula formula) {
    if (formula.location().equals(target.body) || target.route.contains(formula.location())) return true;
    if (formula.isConjunction() || formula.is(Formula.EXISTS)) {
      for (Formula operand : formula.operands()) {
        if (isOnRoute(operand)) return true;
      }
    }
    return (
      formula.isApplication() &&
      formula.application().getOperator() instanceof FormalParamNode &&
      formula.expansion() != null &&
      isOnRoute(formula.expansion())
    );
  }

  /** Binds one symbol of a group of a quantifier, or the whole group if it is a tuple. */
  private void bind(Formula quantifier, int group, int index, Context context, int bound) {
    FormalParamNode[][] groups = quantifier.application().getBdedQuantSymbolLists();
    if (group == groups.length) descend(quantifier.part(quantifier.application().getArgs()[0], context), bound);
    else if (index == groups[group].length) bind(quantifier, group + 1, 0, context, bound);
    else {
      boolean isTuple = quantifier.application().isBdedQuantATuple()[group];
      List<FormalParamNode> pattern = isTuple ? Arrays.asList(groups[group]) : List.of(groups[group][index]);
      symbols.addAll(pattern);
      loggedSymbols.put(target.bindings.get(bound).position, pattern.get(0));
      for (Value element : elements(quantifier.domains().get(group), pattern.get(0), target.bindings.get(bound))) {
        Context inner = context;
        for (int i = 0; element != null && i < pattern.size(); i++) {
          inner = inner.cons(pattern.get(i), isTuple ? ((TupleValue) element.toTuple()).elems[i] : element);
        }
        bind(quantifier, group, index + pattern.size(), inner, bound + 1);
      }
      symbols.subList(symbols.size() - pattern.size(), symbols.size()).clear();
    }
  }

  /** Returns the elements of a domain that match the event. Null stands for any element, if the symbol is unused. */
  private List<Value> elements(Formula set, FormalParamNode symbol, Binding binding) {
    List<Value> elements = new ArrayList<>();
    try {
      Value domain = binding.mayBeLarge ? set.symbolicValue() : null;
      boolean isLarge = domain != null && Domain.isLarge(domain),
        isEmpty = !isLarge;
      if (isLarge && !binding.isUsed) elements.add(null);
      else if (isLarge && binding.loggedValues.length > 0) {
        for (Value value : binding.loggedValues) if (Sets.contains(domain, value)) elements.add(value);
      } else if (isLarge && Double.isInfinite(Sets.sizeOf(domain))) {
        throw new IllegalStateException(Quantifiers.unlistedMessage(symbol, set.node));
      } else {
        ValueEnumeration all = ((Enumerable) (isLarge ? domain : set.value())).elements();
        for (Value element; (element = all.nextElement()) != null; isEmpty = false) {
          falseParts.countInstance();
          if (isArgument(element, binding.position)) elements.add(element);
        }
      }
      if (elements.isEmpty() && domains.size() < MAX_LISTED) {
        Map<String, Object> description = FalsePart.describeDomain(set);
        description.put("binding", binding.number);
        description.put("isEmpty", isEmpty);
        // TLC prints only the bounds of an interval.
        description.put("set", isLarge && !(domain instanceof IntervalValue) ? null : set.value().toString());
        domains.add(description);
      }
    } catch (RuntimeException error) {
      Failure.rethrowIfOutOfMemory(error);
      // A domain may only be defined where the conjuncts before it hold.
      if (!guards.addAll(falseParts.ofFirst(before))) failure = Failure.of(error);
    }
    return elements;
  }

  private void visitInstance(Formula body) {
    falseParts.countInstance();
    if (passesGuards || isOtherInstance(body)) return;
    List<Condition> conditions = new ArrayList<>(before);
    conditions.add(new Condition(body, true));
    conditions.addAll(after);
    try {
      passesGuards = !guards.addAll(falseParts.ofFirst(conditions));
    } catch (RuntimeException | StackOverflowError error) {
      failure = Failure.of(error);
    }
  }

  private boolean isOtherInstance(Formula body) {
    Map<String, FormalParamNode> innermost = new LinkedHashMap<>();
    for (FormalParamNode symbol : symbols) innermost.put(symbol.getName().toString(), symbol);
    Map<String, Object> args = new LinkedHashMap<>();
    boolean isOther = false;
    for (Map.Entry<String, Integer> parameter : target.positions.entrySet()) {
      try {
        FormalParamNode symbol = loggedSymbols.getOrDefault(parameter.getValue(), innermost.get(parameter.getKey()));
        Value value = scopes.getOrDefault(symbol, body).valueOf(symbol);
        args.put(parameter.getKey(), value.toString());
        isOther |= !isArgument(value, parameter.getValue());
      } catch (RuntimeException undefined) {
        // An argument such as Head(queue) may only be defined where the guards hold.
        Failure.rethrowIfOutOfMemory(undefined);
      }
    }
    if (isOther && otherInstances.size() < MAX_LISTED) otherInstances.add(args);
    hasInstance |= !isOther && args.size() == target.positions.size();
    return isOther;
  }

  /** Position 0 means that the event does not log the value. */
  private boolean isArgument(Value value, int position) {
    if (position == 0) return true;
    Value[] operands = { value, event, IntValue.gen(position) };
    Value matches = definitions.apply("Conf_IsArgument", operands, state, null);
    return matches != null && ((BoolValue) matches).val;
  }
}
