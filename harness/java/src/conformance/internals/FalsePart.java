package conformance.internals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SymbolNode;

/** A formula that does not have the required truth value, and the values that show why. */
final class FalsePart {

  static final Set<String> COMPARISONS = Set.of(
    "=",
    "/=",
    "#",
    "\\in",
    "\\notin",
    "<",
    ">",
    "\\leq",
    "\\geq",
    "\\subseteq"
  );
  /** The operators whose applications are shown without their operands. */
  private static final Set<String> ATOMIC = Set.of(
    "$IfThenElse",
    "$Case",
    "$Except",
    "$RcdConstructor",
    "$SetOfRcds",
    "ENABLED"
  );
  private static final int MAX_TERMS = 8;

  private final Formula formula;
  private final boolean required;
  /** The number of conjuncts that held before this one. */
  int held;
  /** The locations of the calls that lead to the formula, outermost first. */
  private final List<String> calls = new ArrayList<>();
  private boolean isDomain;

  FalsePart(Formula formula, boolean required) {
    this.formula = formula;
    this.required = required;
  }

  /** Describes a set that lacks an argument. Its value is shown, so the variables behind it are not needed. */
  static Map<String, Object> describeDomain(Formula set) {
    FalsePart part = new FalsePart(set, true);
    part.isDomain = true;
    return part.describe();
  }

  /** Adds a formula around the known calls, if it applies an operator. A parameter only stands for its argument. */
  void addCaller(Formula caller) {
    boolean isCall = caller.callee() != null || caller.application().getOperator() instanceof OpDefNode;
    if (isCall && caller.hasSource() && caller.expansion() != null) calls.add(0, caller.location());
  }

  /** Returns the fields of an `EncodedPart` (readFindings.ts). */
  Map<String, Object> describe() {
    Map<String, Object> part = new LinkedHashMap<>();
    part.put("at", formula.location());
    part.put("isNegated", !required);
    part.put("isStepLevel", formula.isOfStep());
    part.put("held", held);
    part.put("calls", calls);
    Map<String, String> args = new LinkedHashMap<>(),
      values = new LinkedHashMap<>();
    for (SymbolNode symbol : boundSymbols(formula)) put(args, symbol.getName().toString(), formula, symbol);
    for (Formula term : shownTerms()) put(values, term.location(), term, null);
    part.put("args", args);
    part.put("values", values);
    part.put("comparison", comparison(formula, !required));
    return part;
  }

  /** Omits a value that TLC cannot compute, such as an argument that the formula has not needed. */
  private static void put(Map<String, String> texts, String key, Formula term, SymbolNode symbol) {
    try {
      texts.put(key, (symbol == null ? term.value() : term.valueOf(symbol)).toString());
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
    }
  }

  /** Returns the parameters and bound symbols that a term uses, outermost first. */
  private static List<SymbolNode> boundSymbols(Formula term) {
    Map<Integer, SymbolNode> symbols = new TreeMap<>();
    for (SymbolNode symbol : ((LevelNode) term.node).getAllParams()) {
      if (symbol instanceof FormalParamNode && symbol.getArity() == 0 && term.context.lookup(symbol) != null) {
        symbols.put(symbol.getUid(), symbol);
      }
    }
    return new ArrayList<>(symbols.values());
  }

  /** Returns the operands of comparisons, and then their parts that are not constant, outermost first. */
  private List<Formula> shownTerms() {
    List<Formula> terms = new ArrayList<>(),
      operands = new ArrayList<>(),
      shown = new ArrayList<>();
    addTerms(formula, !required, terms, operands);
    for (int i = 0; i < terms.size() && shown.size() < MAX_TERMS; i++) {
      Formula term = terms.get(i);
      if (isInformative(term, operands.contains(term))) shown.add(term);
      terms.addAll(innerTerms(term));
    }
    Formula atom = formula;
    while (atom.is(Formula.NOT)) atom = atom.operand(0);
    if (shown.isEmpty() && (atom != formula || !required) && isInformative(atom, false)) shown.add(atom);
    return shown;
  }

  private static boolean isInformative(Formula term, boolean isOperand) {
    return (
      term.isApplication() && term.isEvaluable() && (isOperand || term.level() > 0 || !boundSymbols(term).isEmpty())
    );
  }

  /** Adds the terms that decide a formula's truth value. `implied` is null unless the reader already knows that value. */
  private void addTerms(Formula formula, Boolean implied, List<Formula> terms, List<Formula> operands) {
    if (formula.is(Formula.NOT)) {
      addTerms(formula.operand(0), implied == null ? null : !implied, terms, operands);
    } else if (formula.isStandard("Assert")) {
      addTerms(formula.operand(0), implied, terms, operands);
    } else if (implied != null && (implied ? formula.isConjunction() : formula.isDisjunction())) {
      for (Formula operand : formula.operands()) addTerms(operand, implied, terms, operands);
    } else if (Boolean.FALSE.equals(implied) && formula.is(Formula.IMPLIES)) {
      addTerms(formula.operand(0), true, terms, operands);
      addTerms(formula.operand(1), false, terms, operands);
    } else if (
      formula.isConjunction() || formula.isDisjunction() || formula.is(Formula.IMPLIES) || formula.isConditional()
    ) {
      for (Formula operand : decidingOperands(formula)) addTerms(operand, null, terms, operands);
    } else {
      boolean hasOperands = COMPARISONS.contains(formula.operator()) || !formula.domains().isEmpty();
      List<Formula> added = formula.domains().isEmpty() ? formula.operands() : formula.domains();
      if (hasOperands) operands.addAll(added);
      terms.addAll(hasOperands ? added : implied == null ? List.of(formula) : innerTerms(formula));
      if (!isDomain) terms.addAll(HiddenVariables.of(formula));
    }
  }

  /** Returns the operand that ends the evaluation of a connective, or else all operands that are evaluated. */
  private static List<Formula> decidingOperands(Formula formula) {
    List<Formula> evaluated = new ArrayList<>();
    try {
      if (formula.isConditional()) {
        for (Formula[] branch : formula.branches()) {
          if (branch[0] != null) evaluated.add(branch[0]);
          if (branch[0] != null && !branch[0].holds()) continue;
          evaluated.add(branch[1]);
          break;
        }
        return evaluated;
      }
      for (Formula operand : formula.operands()) {
        evaluated.add(operand);
        boolean decisive = formula.is(Formula.IMPLIES) ? evaluated.size() > 1 : formula.isDisjunction();
        if (operand.holds() == decisive) return List.of(operand);
      }
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
    }
    return evaluated;
  }

  /** A function may be large, so only its selected entry is shown. The user's operators may ignore their arguments. */
  private static List<Formula> innerTerms(Formula term) {
    List<Formula> inner = new ArrayList<>();
    if (!term.isApplication() || !term.domains().isEmpty() || ATOMIC.contains(term.operator())) return inner;
    boolean isSelection = term.is("$FcnApply") || term.is("$RcdSelect");
    boolean isStrict = term.application().getOperator() instanceof OpDefNode && term.expansion() == null;
    List<Formula> operands = term.operands();
    for (Formula operand : operands) {
      boolean isSymbol = operand.isApplication() && operand.application().getArgs().length == 0;
      if (isSelection && operand == operands.get(0) ? !isSymbol : isStrict || isSymbol) inner.add(operand);
    }
    return inner;
  }

  /**
   * Returns the last equation or inclusion that is false if the formula has the given truth value, or null. It consists
   * of the operand that may come from the log, the other operand, and their required relation.
   */
  private static List<String> comparison(Formula formula, boolean truth) {
    if (formula.is(Formula.NOT)) return comparison(formula.operand(0), !truth);
    if (!truth && (formula.is(Formula.IMPLIES) || formula.isDisjunction())) {
      return comparison(formula.operand(formula.operands().size() - 1), false);
    }
    if (!(truth ? Set.of("/=", "#") : Set.of("=", "\\subseteq")).contains(formula.operator())) return null;
    Formula left = formula.operand(0),
      right = formula.operand(1);
    boolean isSwapped =
      ((LevelNode) left.node).getLevel() > 0 &&
      ((LevelNode) right.node).getLevel() == 0 &&
      !boundSymbols(right).isEmpty();
    String relation = !formula.is("\\subseteq") ? "equal" : isSwapped ? "superset" : "subset";
    return List.of((isSwapped ? right : left).location(), (isSwapped ? left : right).location(), relation);
  }
}
