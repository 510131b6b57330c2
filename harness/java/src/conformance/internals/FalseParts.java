package conformance.internals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tla2sany.semantic.SubstInNode;
import tlc2.tool.IContextEnumerator;
import tlc2.util.Context;

/**
 * Finds the parts of a formula that make it false. As in TLC, a conjunction ends at its first false conjunct, since the
 * later ones may be undefined. If the next state is unknown, the conjuncts about it count as true.
 */
final class FalseParts {

  /** A formula, and the truth value that it must have. */
  static final class Condition {

    final Formula formula;
    final boolean required;

    Condition(Formula formula, boolean required) {
      this.formula = formula;
      this.required = required;
    }
  }

  /** A quantifier that is known to be false needs no more parts than this. */
  private static final int ENOUGH_PARTS = 1_000;

  private int remainingInstances = 100_000;

  /** Returns an empty list if the formula has the required value. */
  List<FalsePart> of(Formula formula, boolean required) {
    boolean isEvaluable = formula.isEvaluable();
    try {
      if (isEvaluable ? formula.holds() == required : !required) return List.of();
    } catch (RuntimeException error) {
      Failure.rethrowIfExhausted(error);
      List<FalsePart> parts = required ? ofFailing(formula) : List.of();
      if (parts.isEmpty()) throw error;
      return parts;
    }
    List<FalsePart> parts = split(formula, required, isEvaluable);
    return parts.isEmpty() && isEvaluable ? List.of(new FalsePart(formula, required)) : parts;
  }

  /** A failed Assert counts as a false guard, so a formula that cannot be evaluated as a whole is evaluated in parts. */
  private List<FalsePart> ofFailing(Formula formula) {
    if (formula.isStandard("Assert")) {
      return formula.operand(0).holds() ? List.of() : List.of(new FalsePart(formula, true));
    }
    if (formula.is(Formula.IMPLIES)) return formula.operand(0).holds() ? of(formula.operand(1), true) : List.of();
    Formula body = formula.finiteExpansion();
    return body == null ? split(formula, true, false) : calledBy(formula, of(body, true));
  }

  /** Returns the false parts of the first condition that has any. */
  List<FalsePart> ofFirst(List<Condition> conditions) {
    for (int i = 0; i < conditions.size(); i++) {
      List<FalsePart> parts = of(conditions.get(i).formula, conditions.get(i).required);
      if (parts.isEmpty()) continue;
      for (Condition held : conditions.subList(0, i)) after(held.required ? conjunctCount(held.formula) : 1, parts);
      return parts;
    }
    return List.of();
  }

  /** Ends the analysis if it takes too long. */
  void countInstance() {
    if (--remainingInstances < 0) throw new IllegalStateException("a quantifier has too many instances");
  }

  /** Describes a number of distinct parts, preferring those that follow the most conjuncts. */
  static List<Object> describe(List<FalsePart> parts, int limit) {
    Map<Integer, List<FalsePart>> byHeld = new TreeMap<>(Collections.reverseOrder());
    for (FalsePart part : parts) {
      byHeld.putIfAbsent(part.held, new ArrayList<>());
      byHeld.get(part.held).add(part);
    }
    Set<Object> described = new LinkedHashSet<>();
    for (List<FalsePart> group : byHeld.values()) {
      for (int i = 0; i < Math.min(group.size(), ENOUGH_PARTS) && described.size() < limit; i++) {
        described.add(group.get(i).describe());
      }
    }
    return new ArrayList<>(described);
  }

  private List<FalsePart> split(Formula formula, boolean required, boolean isEvaluable) {
    if (!required && formula.is(Formula.NOT)) return of(formula.operand(0), true);
    if (required ? formula.isConjunction() : formula.isDisjunction()) {
      List<Condition> conditions = new ArrayList<>();
      for (Formula operand : formula.operands()) conditions.add(new Condition(operand, required));
      return ofFirst(conditions);
    }
    if (formula.isDisjunction() && !isEvaluable) return ofDisjuncts(formula);
    if (formula.is(Formula.EXISTS) || (required && formula.is(Formula.FORALL))) {
      return ofInstances(formula, required, isEvaluable);
    }
    if (required && formula.isConditional()) return ofBranch(formula);
    Formula body = divisibleBody(formula, required);
    if (body != null) return calledBy(formula, of(body, required));
    body = isEvaluable ? stateDependentBody(formula) : null;
    return body == null ? List.of() : calledBy(formula, List.of(new FalsePart(body, required)));
  }

  /**
   * Returns the body of a call if it reads the state, which the arguments do not show, and otherwise null. The body is
   * reported as a whole, and not through an INSTANCE, because influence.ts looks up its location among the guards.
   */
  private static Formula stateDependentBody(Formula call) {
    if (call.callee() == null || call.callee().getBody() instanceof SubstInNode) return null;
    Formula body = call.finiteExpansion();
    return body != null && body.level() > 0 ? body : null;
  }

  private List<FalsePart> ofDisjuncts(Formula action) {
    List<FalsePart> all = new ArrayList<>();
    for (Formula disjunct : action.operands()) if (!all.addAll(of(disjunct, true))) return List.of();
    return all;
  }

  private List<FalsePart> ofInstances(Formula quantifier, boolean required, boolean isEvaluable) {
    for (Formula domain : quantifier.domains()) if (!domain.isEvaluable()) return List.of();
    boolean mayBeEnabled = !isEvaluable && quantifier.is(Formula.EXISTS);
    List<FalsePart> all = new ArrayList<>();
    IContextEnumerator instances = quantifier.instances();
    for (
      Context context;
      (mayBeEnabled || all.size() < ENOUGH_PARTS) && (context = instances.nextElement()) != null;

    ) {
      countInstance();
      boolean isFalse = all.addAll(of(quantifier.part(quantifier.application().getArgs()[0], context), required));
      if (mayBeEnabled && !isFalse) return List.of();
    }
    return all.isEmpty() && mayBeEnabled ? List.of(new FalsePart(quantifier, true)) : all;
  }

  /** Another branch might be true, so the tests that have selected a false branch are reasons too. */
  private List<FalsePart> ofBranch(Formula conditional) {
    boolean hasAlternative = false;
    for (Formula[] branch : conditional.branches()) {
      if (branch[0] != null && !branch[0].isEvaluable()) return List.of();
      hasAlternative |= !branch[1].is("FALSE");
    }
    if (!hasAlternative) return List.of();
    List<FalsePart> all = new ArrayList<>();
    int tests = 0;
    for (Formula[] branch : conditional.branches()) {
      boolean isTaken = branch[0] == null || branch[0].holds();
      int held = branch[0] == null ? tests : tests + 1;
      if (isTaken && !branch[1].is("FALSE") && !all.addAll(after(held, of(branch[1], true)))) return List.of();
      if (branch[0] != null) all.addAll(after(tests++, of(branch[0], !isTaken)));
      if (isTaken) break;
    }
    return all;
  }

  /** Returns the body of a named formula if that says more than the name, and otherwise null. */
  private static Formula divisibleBody(Formula formula, boolean required) {
    Formula body = formula.finiteExpansion();
    if (body == null || !formula.isEvaluable()) return body;
    Formula atom = body;
    while (atom.is(Formula.NOT)) atom = atom.operand(0);
    boolean isDivisible =
      body.isConjunction() ||
      body.is(Formula.EXISTS) ||
      body.is(Formula.FORALL) ||
      (!required && (body.isDisjunction() || body.is(Formula.NOT)));
    return isDivisible || FalsePart.COMPARISONS.contains(atom.operator()) ? body : null;
  }

  /** Returns the number of conjuncts that hold if the formula does. It measures how far an action gets. */
  private static int conjunctCount(Formula formula) {
    if (formula.is(Formula.EXISTS) || formula.is(Formula.FORALL)) return conjunctCount(formula.operand(0));
    List<Integer> counts = new ArrayList<>();
    if (formula.isConjunction() || (formula.isDisjunction() && !formula.isEvaluable())) {
      for (Formula operand : formula.operands()) counts.add(conjunctCount(operand));
    }
    if (formula.isConditional()) {
      for (Formula[] branch : formula.branches()) {
        if (!branch[1].is("FALSE")) counts.add(1 + conjunctCount(branch[1]));
      }
    }
    int sum = 0;
    for (int count : counts) sum += count;
    if (!counts.isEmpty()) return formula.isConjunction() ? sum : Collections.min(counts);
    Formula body = divisibleBody(formula, true);
    return body != null ? conjunctCount(body) : formula.isEvaluable() ? 1 : 0;
  }

  private static List<FalsePart> calledBy(Formula call, List<FalsePart> parts) {
    for (FalsePart part : parts) part.addCaller(call);
    return parts;
  }

  private static List<FalsePart> after(int conjuncts, List<FalsePart> parts) {
    for (FalsePart part : parts) part.held += conjuncts;
    return parts;
  }
}
