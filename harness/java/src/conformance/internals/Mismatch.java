package conformance.internals;

import conformance.internals.Equality.Type;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;

/**
 * Decides whether an action with open cells can still lead to a state that matches the log. Every result must hold
 * for all values of the open cells, and OPEN is always correct. See "Large choices" in docs/maintainers/search.md.
 *
 * A result is SETTLED, OPEN, or at least EXCLUDED. Among the latter, a larger number means more differences.
 */
final class Mismatch {

  /** The outcome does not depend on the open cells. */
  static final int SETTLED = 0;
  static final int OPEN = 1;
  /** No state that the action leads to matches. */
  static final int EXCLUDED = 2;
  /** A false guard counts for more than any number of differences, because it leaves no state to compare. */
  private static final int DISABLED = 1_000_000;
  /** The result if there is no alternative at all. */
  private static final int WORST = 100 * DISABLED;
  /** The number of combinations of the symbols of inner quantifiers that are tried one by one. */
  private static final int MOST_CASES = 64,
    FEW_CASES = 2;

  private final PickTool tool;
  private final LoggedState logged;
  /** Whether all differences are counted. Otherwise, the first one decides. */
  private final boolean countsAll;
  /** Whether the action has a further choice whose values were too many to try, or not known. */
  boolean hasOpenQuantifier;
  /** The values that some variables are assumed to have in the next state, or null. */
  private TLCState assumed;

  Mismatch(PickTool tool, LoggedState logged, boolean countsAll) {
    this.tool = tool;
    this.logged = logged;
    this.countsAll = countsAll;
  }

  int of(Formula action) {
    try {
      return ofAction(action, MOST_CASES);
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return OPEN;
    }
  }

  /**
   * Like `of`, but the formulas can read the variables that the action assigns, as in `x' = x + 1 /\ result = x'`.
   * Returns EXCLUDED if that is the result for all values that the action may assign, and otherwise OPEN.
   */
  int ofEachNextState(Formula action, TLCState from, TLCState to) {
    tool.isAssuming = true;
    try {
      for (TLCState next : new NextStates(tool, from, MOST_CASES).after(action, to)) {
        assumed = next;
        if (of(action.in(from, next)) < EXCLUDED) return OPEN;
      }
      return EXCLUDED;
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return OPEN;
    } finally {
      tool.isAssuming = false;
      assumed = null;
    }
  }

  /** Replaces calls by their bodies, and conditionals by the branches that are known to apply. */
  static Formula simplify(Formula formula, PickTool tool) {
    for (
      Formula next;
      (next = formula.isConditional() ? branchOf(formula, tool) : formula.finiteExpansion()) != null;

    ) {
      formula = next;
    }
    return formula;
  }

  /** Like TLC, this takes the first branch of a CASE whose test holds. */
  private static Formula branchOf(Formula conditional, PickTool tool) {
    for (Formula[] branch : conditional.branches()) {
      Value test = branch[0] == null ? BoolValue.ValTrue : tool.lazyValueOf(branch[0]);
      if (!(test instanceof BoolValue)) return null;
      if (((BoolValue) test).val) return branch[1];
    }
    return null;
  }

  private static int both(int left, int right) {
    return left < EXCLUDED || right < EXCLUDED ? Math.max(left, right) : Math.min(left + right, WORST);
  }

  private static int either(int left, int right) {
    return left < EXCLUDED && right < EXCLUDED ? Math.max(left, right) : Math.min(left, right);
  }

  private boolean isDecided(int result) {
    return result >= EXCLUDED && !countsAll;
  }

  private int ofAction(Formula action, int cases) {
    action = simplify(action, tool);
    int result = SETTLED;
    if (action.isConjunction()) {
      for (Formula conjunct : action.operands()) {
        if (!isDecided(result)) result = both(result, ofAction(conjunct, cases));
      }
      return result;
    }
    if (action.isDisjunction()) {
      result = WORST;
      for (Formula disjunct : action.operands()) if (result != OPEN) result = either(result, ofAction(disjunct, cases));
      return result;
    }
    if (action.isConditional()) {
      result = WORST;
      for (Formula[] branch : action.branches()) result = either(result, ofAction(branch[1], cases));
      return Math.max(OPEN, result);
    }
    if (action.is(Formula.EXISTS)) return ofExists(action, action.context, 0, cases);
    if (action.is("UNCHANGED")) return ofUnchanged(action.operand(0));
    int variable = action.is("=") ? assigneeOf(action.operand(0)) : -1;
    if (variable >= 0) return ofAssignment(variable, action.operand(1));
    return ofGuard(action, cases);
  }

  /** Binds the symbols from `index` on. A large set is not enumerated, and its symbol stays open. */
  private int ofExists(Formula exists, Context context, int index, int cases) {
    List<FormalParamNode> symbols = exists.symbols();
    if (index == symbols.size()) return ofAction(exists.part(exists.application().getArgs()[0], context), cases);
    Formula domain = exists.domainOf(symbols.get(index));
    Value[] elements = domain == null ? null : tool.elementsOf(domain, cases);
    Context open = context.cons(symbols.get(index), Pick.whole(null));
    if (elements == null) {
      hasOpenQuantifier = true;
      int result = ofExists(exists, open, index + 1, cases);
      return result == SETTLED ? OPEN : result;
    }
    if (elements.length > FEW_CASES && !countsAll && isExcludedAsWhole(exists, open, index + 1)) return EXCLUDED;
    int result = WORST;
    for (int i = 0; i < elements.length && result != OPEN; i++) {
      Context inner = context.cons(symbols.get(index), elements[i]);
      result = either(result, ofExists(exists, inner, index + 1, cases / elements.length));
    }
    return result;
  }

  /** One test that leaves all further symbols open often saves one for each of their values. */
  private boolean isExcludedAsWhole(Formula exists, Context context, int index) {
    boolean hadOpenQuantifier = hasOpenQuantifier;
    int result = ofExists(exists, context, index, 1);
    hasOpenQuantifier = hadOpenQuantifier;
    return result >= EXCLUDED;
  }

  private int ofUnchanged(Formula operand) {
    operand = simplify(operand, tool);
    int result = SETTLED;
    if (!operand.is("$Tuple")) return variableOf(operand) < 0 ? OPEN : ofAssignment(variableOf(operand), operand);
    for (Formula part : operand.operands()) result = both(result, ofUnchanged(part));
    return result;
  }

  private int ofAssignment(int variable, Formula expression) {
    Value pattern = logged.patternOf(variable);
    Value next = assumed == null ? null : (Value) assumed.lookup(logged.nameOf(variable));
    if (next != null) return logged.matches(variable, next) ? ofValue(expression, Patterns.of(next)) : EXCLUDED;
    if (pattern != null && !Patterns.isChange(pattern)) return ofValue(expression, pattern);
    // If the other variable depends on open cells, its own assignment is OPEN.
    if (pattern == null && variableOf(simplify(expression, tool)) >= 0) return SETTLED;
    Value value = valueOf(expression);
    if (value != null) return pattern == null || logged.matches(variable, value) ? SETTLED : EXCLUDED;
    Value implied = pattern == null ? null : logged.impliedPatternOf(variable);
    return implied == null ? OPEN : Math.max(OPEN, ofParts(simplify(expression, tool), implied));
  }

  /** Returns the number of the variable that the left side of an equation assigns, or -1. */
  private int assigneeOf(Formula left) {
    left = simplify(left, tool);
    if (!left.isOfStep()) return variableOf(left);
    return left.is("'") ? variableOf(simplify(left.operand(0), tool)) : -1;
  }

  /** All parts of a variable of the current state have been evaluated, and may be many. */
  private Value valueOf(Formula expression) {
    return expression.isOfStep() && variableOf(expression) >= 0
      ? tool.lazyValueOf(expression)
      : tool.valueOf(expression);
  }

  private int variableOf(Formula name) {
    boolean isDeclared =
      name.isApplication() &&
      name.application().getOperator() instanceof OpDeclNode &&
      name.context.lookup(name.application().getOperator()) == null;
    return isDeclared ? logged.numberOf(name.application().getOperator().getName()) : -1;
  }

  private int ofGuard(Formula guard, int cases) {
    Value value = tool.lazyValueOf(guard);
    if (value instanceof BoolValue) return ((BoolValue) value).val ? SETTLED : DISABLED;
    int result = OPEN;
    if (guard.is("Conf_Is")) {
      Value pattern = tool.lazyValueOf(guard.operand(1));
      if (pattern != null) result = ofValue(guard.operand(0), pattern);
    } else if (guard.is("=")) {
      // If both sides are known, TLC cannot compare them, and has to report that.
      Value left = tool.valueOf(guard.operand(0)),
        right = tool.valueOf(guard.operand(1));
      if (left == null && right != null) result = ofValue(guard.operand(0), Patterns.of(right));
      if (right == null && left != null) result = ofValue(guard.operand(1), Patterns.of(left));
    } else if (guard.is("\\in") && assumed != null) {
      Value[] elements = tool.elementsOf(guard.operand(1), cases);
      if (elements != null) result = WORST;
      for (int i = 0; elements != null && i < elements.length; i++) {
        result = either(result, ofValue(guard.operand(0), Patterns.of(elements[i])));
      }
    } else if (guard.is(Formula.FORALL) && guard.onlySymbol() != null) {
      for (Value element : SetBounds.of(guard.domains().get(0), tool).certain.values()) {
        if (result < EXCLUDED) result = ofAction(guard.bodyWith(element), cases);
      }
    }
    return result < EXCLUDED ? OPEN : DISABLED;
  }

  /** Compares an expression with a pattern that describes no change. */
  private int ofValue(Formula expression, Value pattern) {
    Value value = tool.valueOf(expression);
    if (value == null) return Math.max(OPEN, ofParts(simplify(expression, tool), pattern));
    if (Patterns.matches(value, pattern)) return SETTLED;
    return countsAll ? Math.max(EXCLUDED, ofParts(simplify(expression, tool), pattern)) : EXCLUDED;
  }

  private int ofParts(Formula expression, Value pattern) {
    Value whole = Patterns.valueOf(pattern);
    if (whole != null && isProbedCell(expression, whole)) return EXCLUDED;
    List<Value> interpretations = whole == null ? Patterns.interpretationsOf(pattern) : null;
    if (interpretations != null) {
      int result = WORST;
      for (Value value : interpretations) result = either(result, ofParts(expression, Patterns.of(value)));
      return result;
    }
    if (expression.isConditional()) {
      int result = WORST;
      for (Formula[] branch : expression.branches()) result = either(result, ofValue(branch[1], pattern));
      return result;
    }
    if (whole instanceof IntValue || whole instanceof Conf_BigInt) return ofSum(expression, whole);
    if (whole != null && Equality.typeOf(whole) == Type.SET) return ofSet(expression, Cells.of(whole).keys);
    Cells entries = Patterns.entriesOf(pattern);
    if (entries == null) return OPEN;
    if (expression.is("$Except")) {
      List<Formula> operands = expression.operands();
      return ofUpdates(operands.subList(1, operands.size()), 0, valueOf(operands.get(0)), entries);
    }
    int result = OPEN;
    for (int i = 0; i < entries.keys.length && !isDecided(result); i++) {
      result = both(result, ofEntry(expression, entries.keys[i], entries.values[i]));
    }
    return result;
  }

  /** Returns whether the expression is the probed cell, and notes the value that the cell is assumed not to have. */
  private boolean isProbedCell(Formula expression, Value value) {
    boolean isEntry = expression.is("$FcnApply") || expression.is("$RcdSelect");
    Pick pick = tool.pickOf(isEntry ? expression.operand(0) : expression);
    if (pick == null || pick.kind != (isEntry ? Pick.Kind.FUNCTION : Pick.Kind.WHOLE)) return false;
    Value key = isEntry ? tool.valueOf(expression.operand(1)) : null;
    return (!isEntry || key != null) && isProbed(pick, isEntry ? Equality.indexOf(key, pick.keys, 0) : 0, value);
  }

  private static boolean isProbed(Pick pick, int cell, Value value) {
    if (cell < 0 || cell != pick.probed || value == null) return false;
    pick.compared.put(SetBounds.keyOf(value), value);
    return true;
  }

  /** Solves a sum or a difference for the operand that is not known. */
  private int ofSum(Formula expression, Value whole) {
    if (!expression.isStandard("+") && !expression.isStandard("-")) return OPEN;
    for (int side = 0; side < 2; side++) {
      BigInteger known = Conf_BigInt.integerOf(tool.lazyValueOf(expression.operand(side)));
      if (known == null) continue;
      BigInteger total = Conf_BigInt.integerOf(whole);
      BigInteger other = expression.is("+")
        ? total.subtract(known)
        : side == 0
          ? known.subtract(total)
          : total.add(known);
      return ofValue(expression.operand(1 - side), Patterns.of(Conf_BigInt.of(other)));
    }
    return OPEN;
  }

  private int ofSet(Formula set, Value[] elements) {
    int differences = SetBounds.of(set, tool).differencesFrom(elements);
    return differences > 0 ? EXCLUDED * differences : ofSubset(set, elements);
  }

  /** Each item that a set lists must equal one of the given elements. */
  private int ofSubset(Formula set, Value[] elements) {
    int result = OPEN;
    if (!set.is("\\union") && !set.is("$SetEnumerate")) return result;
    for (Formula operand : set.operands()) {
      if (set.is("\\union")) result = both(result, ofSubset(simplify(operand, tool), elements));
      else if (tool.valueOf(operand) == null) {
        Formula item = simplify(operand, tool);
        int closest = WORST;
        for (int i = 0; i < elements.length && closest >= EXCLUDED; i++) {
          closest = Math.min(closest, ofParts(item, Patterns.of(elements[i])));
        }
        result = both(result, closest);
      }
    }
    return result;
  }

  /** A function must have the key, with an image that matches the pattern. */
  private int ofEntry(Formula function, Value key, Value pattern) {
    Pick pick = tool.pickOf(function);
    if (pick != null && pick.kind == Pick.Kind.FUNCTION) {
      int cell = Equality.indexOf(key, pick.keys, 0);
      if (cell < 0 || isProbed(pick, cell, Patterns.valueOf(pattern))) return EXCLUDED;
      return pick.cells[cell] == null || Patterns.matches(pick.cells[cell], pattern) ? OPEN : EXCLUDED;
    }
    if (function.is("$RcdConstructor")) {
      for (Formula field : function.operands()) {
        if (Equality.areEqual(key, field.operand(0).value())) return ofValue(field.operand(1), pattern);
      }
      return EXCLUDED;
    }
    if (function.is("$Tuple")) {
      int index = key instanceof IntValue ? ((IntValue) key).val : 0;
      return index < 1 || index > function.operands().size() ? EXCLUDED : ofValue(function.operand(index - 1), pattern);
    }
    if (function.is("$FcnConstructor") && function.onlySymbol() != null) {
      Value[] domain = tool.elementsOf(function.domains().get(0), Pick.MOST_CELLS);
      if (domain == null) return OPEN;
      return Equality.indexOf(key, domain, 0) < 0 ? EXCLUDED : ofValue(function.bodyWith(key), pattern);
    }
    if (function.isStandard("@@")) {
      Formula first = simplify(function.operand(0), tool);
      Value firstKey = first.isStandard(":>") ? tool.valueOf(first.operand(0)) : null;
      if (firstKey != null && Equality.areEqual(key, firstKey)) return ofValue(first.operand(1), pattern);
    }
    if (function.isStandard("Append")) {
      Value prefix = tool.valueOf(function.operand(0));
      if (prefix != null && key instanceof IntValue && ((IntValue) key).val == prefix.size() + 1) {
        return ofValue(function.operand(1), pattern);
      }
    }
    return OPEN;
  }

  /**
   * Compares the result of some updates of an EXCEPT with the entries of a pattern. `old` is the function that the first
   * `depth` keys of their paths lead to, or null if it is not known.
   */
  private int ofUpdates(List<Formula> updates, int depth, Value old, Cells entries) {
    if (old == null || entries == null || Equality.typeOf(old) != Type.FUNCTION) return OPEN;
    Cells cells = Cells.of(old);
    Value[] keys = new Value[updates.size()];
    for (int i = 0; i < keys.length; i++) keys[i] = tool.valueOf(pathOf(updates.get(i)).get(depth));
    int result = OPEN;
    for (int entry = 0, at = -1; entry < entries.keys.length && !isDecided(result); entry++) {
      Value key = entries.keys[entry],
        pattern = entries.values[entry];
      at = Equality.indexOf(key, cells.keys, at + 1);
      if (at < 0) continue;
      Value image = cells.values[at];
      List<Formula> certain = new ArrayList<>(),
        possible = new ArrayList<>();
      for (int i = 0; i < keys.length; i++) {
        if (keys[i] == null) possible.add(updates.get(i));
        else if (Equality.areEqual(key, keys[i])) certain.add(updates.get(i));
      }
      if (certain.isEmpty() && !Patterns.matches(image, pattern)) result = both(result, ofAnyKey(possible, depth, key));
      else if (!certain.isEmpty() && possible.isEmpty()) result = both(result, ofImage(certain, depth, image, pattern));
    }
    return result;
  }

  /** An entry that has to change needs an update with its key. */
  private int ofAnyKey(List<Formula> updates, int depth, Value key) {
    int result = EXCLUDED;
    for (Formula update : updates) result = either(result, ofValue(pathOf(update).get(depth), Patterns.of(key)));
    return result;
  }

  /** Compares an image with its pattern, given all updates that change it. */
  private int ofImage(List<Formula> updates, int depth, Value old, Value pattern) {
    for (Formula update : updates) {
      if (pathOf(update).size() > depth + 1) continue;
      if (updates.size() > 1) return OPEN;
      Context withOld = update.context.cons(ToolGlobals.EXCEPT_AT, old);
      return ofValue(update.part(update.application().getArgs()[1], withOld), pattern);
    }
    return ofUpdates(updates, depth + 1, old, Patterns.entriesOf(pattern));
  }

  private static List<Formula> pathOf(Formula update) {
    return update.operand(0).operands();
  }
}
