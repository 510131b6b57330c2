package conformance.internals;

import conformance.internals.FalseParts.Condition;
import java.util.ArrayList;
import java.util.List;
import tlc2.tool.IContextEnumerator;
import tlc2.util.Context;
import tlc2.value.impl.Value;

/** The conjuncts []P and [][A]_v of an invariant, a property or a specification. They explain, and decide nothing. */
public final class SafetyConditions {

  private static final int MAX_PARTS = 20;

  private final List<Condition> states = new ArrayList<>();
  final List<Condition> steps = new ArrayList<>();
  private final List<Formula> subscripts = new ArrayList<>();

  public SafetyConditions(Definitions definitions, String name) {
    try {
      Formula body = definitions.body(name);
      add(body, true, body.level() <= 1);
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
    }
  }

  /** Describes the false parts of a predicate about a step. */
  public static List<Object> falsePartsOf(
    Definitions definitions,
    String predicate,
    Value[] operands,
    SpecState from,
    SpecState to
  ) {
    List<FalsePart> parts = new ArrayList<>();
    addFalseParts(new Condition(definitions.body(predicate, operands), true), null, from, to, parts);
    return FalseParts.describe(parts, 10 * MAX_PARTS);
  }

  /** Describes the parts that are false in the next state and, if `includesSteps` is set, those false of the step. */
  public List<Object> falseParts(SpecState from, SpecState to, boolean includesSteps) {
    List<FalsePart> parts = new ArrayList<>();
    for (Condition condition : states) addFalseParts(condition, null, to, null, parts);
    for (int i = 0; includesSteps && i < steps.size(); i++) {
      addFalseParts(steps.get(i), subscripts.get(i), from, to, parts);
    }
    return FalseParts.describe(parts, MAX_PARTS);
  }

  /** A condition that TLC cannot evaluate has no parts. */
  private static void addFalseParts(
    Condition condition,
    Formula subscript,
    SpecState from,
    SpecState to,
    List<FalsePart> parts
  ) {
    try {
      Formula formula = condition.formula.in(from.tlc, to == null ? null : to.tlc);
      if (subscript == null || !subscript.in(from.tlc, null).value().equals(subscript.in(to.tlc, null).value())) {
        parts.addAll(new FalseParts().of(formula, condition.required));
      }
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
    }
  }

  private void add(Formula formula, boolean required, boolean isAlways) {
    if (formula.level() <= 1) {
      if (isAlways) states.add(new Condition(formula, required));
    } else if (formula.is(required ? "$SquareAct" : "$AngleAct")) {
      steps.add(new Condition(formula.operand(0), required));
      subscripts.add(formula.operand(1));
    } else if (formula.is(required ? "[]" : "<>")) {
      add(formula.operand(0), required, true);
    } else if (formula.is(Formula.NOT)) {
      add(formula.operand(0), !required, isAlways);
    } else if (formula.is("$Nop")) {
      add(formula.operand(0), required, isAlways);
    } else if (formula.is(required ? Formula.FORALL : Formula.EXISTS)) {
      addInstances(formula, required, isAlways);
    } else if (formula.isConjunction() || formula.isDisjunction() || formula.is(Formula.IMPLIES)) {
      addOperands(formula, required, isAlways);
    } else if (formula.finiteExpansion() != null) {
      add(formula.finiteExpansion(), required, isAlways);
    }
  }

  private void addInstances(Formula quantifier, boolean required, boolean isAlways) {
    for (Formula domain : quantifier.domains()) if (domain.level() > 0 || !domain.value().isFinite()) return;
    IContextEnumerator instances = quantifier.instances();
    for (Context context; (context = instances.nextElement()) != null; ) {
      add(quantifier.part(quantifier.application().getArgs()[0], context), required, isAlways);
    }
  }

  /** A disjunct is required if the others are constant and false. */
  private void addOperands(Formula junction, boolean required, boolean isAlways) {
    boolean needsAll = junction.isConjunction() == required;
    List<Condition> open = new ArrayList<>();
    List<Formula> operands = junction.operands();
    for (Formula operand : operands) {
      boolean value = required != (junction.is(Formula.IMPLIES) && operand == operands.get(0));
      if (needsAll || operand.level() > 0) open.add(new Condition(operand, value));
      else if (operand.holds() == value) return;
    }
    if (needsAll || open.size() == 1) {
      for (Condition condition : open) {
        add(condition.formula, condition.required, isAlways);
      }
    }
  }
}
