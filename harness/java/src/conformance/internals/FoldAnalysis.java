package conformance.internals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.util.Context;
import tlc2.value.impl.MethodValue;
import tlc2.value.impl.OpLambdaValue;

/**
 * Proves that a recursion over a set has the same value in whichever order CHOOSE takes the elements. It does if each
 * element updates the result of the others, or an accumulator, and any two of these updates commute.
 *
 * The analysis works on terms, in which definitions are inlined. A term is a list of an operator and its arguments.
 */
final class FoldAnalysis {

  /** A recursive operator or function. */
  static final class Recursion {

    final SymbolNode symbol;
    final List<FormalParamNode> parameters;
    final SemanticNode body;

    Recursion(SymbolNode symbol, List<FormalParamNode> parameters, SemanticNode body) {
      this.symbol = symbol;
      this.parameters = parameters;
      this.body = body;
    }
  }

  private static final List<?> ELEMENT = List.of("element"),
    RESULT = List.of("result");
  private static final List<?> EMPTY = List.of("$SetEnumerate");
  private static final Set<String> STANDARD_MODULES = Set.of("Naturals", "Integers", "FiniteSets", "Bags", "TLC");
  private static final Set<String> COMMUTATIVE = Set.of(
    "+",
    "*",
    "\\union",
    "\\intersect",
    "\\land",
    "\\lor",
    "\\oplus"
  );
  private static final Map<String, String> EXTREMA = Map.of(">", "max", "\\geq", "max", "<", "min", "\\leq", "min");
  /** The kind of the update that changes nothing, and so commutes with every other kind. */
  private static final String IDENTITY = "";
  private static final int MOST_INLINED = 200;

  private final ChoiceSites sites;
  private final Recursion recursion;
  /** The choice in question, its set, and its term before that is replaced by ELEMENT. */
  private OpApplNode site;
  private FormalParamNode set;
  private List<?> chosen;
  private int inlined;
  /** Whether the result depends on the operators that were passed as arguments. */
  boolean hasReadContext;

  /** `recursion` is null for a fold that TLC evaluates in Java. */
  FoldAnalysis(ChoiceSites sites, Recursion recursion) {
    this.sites = sites;
    this.recursion = recursion;
  }

  /** Whether `operator(element, result)` is a commutative update, even if elements are repeated. */
  boolean commutes(OpArgNode operator, Context context) {
    return kindOf(apply(operator.getOp(), List.of(List.of("value"), RESULT), Map.of(), context)) != null;
  }

  /** Whether `site` is `CHOOSE x \in set : TRUE`, and the value of the recursion does not depend on it. */
  boolean ignoresChoice(OpApplNode site, FormalParamNode set, Context context) {
    List<?> all = List.of(set),
      rest = List.of("\\", all, List.of("$SetEnumerate", ELEMENT));
    this.site = site;
    this.set = set;
    chosen = List.of("any", all);
    if (!termOf(site, Map.of(), context).equals(ELEMENT)) return false;
    List<?> body = termOf(recursion.body, Map.of(), context);
    if (!is(body, "$IfThenElse")) return false;
    List<?> test = part(body, 1);
    boolean isNegated = is(test, "/=");
    if (!isNegated && !is(test, "=")) return false;
    List<?> base = part(body, isNegated ? 3 : 2),
      step = part(body, isNegated ? 2 : 3);
    List<?> size = List.of("Cardinality", all);
    boolean endsEmpty = compares(test, all, EMPTY) || compares(test, size, List.of("0"));
    boolean endsWithOne =
      compares(test, rest, EMPTY) ||
      compares(test, size, List.of("1")) ||
      compares(test, all, List.of("$SetEnumerate", ELEMENT));
    List<Object> call = new ArrayList<>(List.of(recursion.symbol));
    for (FormalParamNode parameter : recursion.parameters) call.add(parameter == set ? rest : List.of(parameter));
    List<?> update = replace(step, call, RESULT);
    if (isCommutative(update)) return endsEmpty || (endsWithOne && isSymmetric(update, base));
    for (int i = 1; endsEmpty && i < call.size(); i++) {
      List<?> accumulated = call.get(i) == rest ? null : accumulated(step, call, i);
      if (accumulated != null && isCommutative(replace(accumulated, part(call, i), RESULT))) return true;
    }
    return false;
  }

  private boolean isCommutative(List<?> update) {
    return !mentions(update, set) && !mentions(update, recursion.symbol) && kindOf(update) != null;
  }

  /** Whether the last element contributes the same operand as the other elements do. */
  private static boolean isSymmetric(List<?> update, List<?> base) {
    List<?> operands = is(update, "$IfThenElse") ? part(update, 1) : update;
    return (
      (COMMUTATIVE.contains(operands.get(0)) || EXTREMA.containsKey(operands.get(0))) &&
      compares(operands, base, RESULT)
    );
  }

  /** Returns the new value of an accumulator, if each branch is `call` with only that argument changed. */
  private static List<?> accumulated(List<?> step, List<Object> call, int index) {
    if (is(step, "$IfThenElse")) {
      List<?> first = accumulated(part(step, 2), call, index),
        second = accumulated(part(step, 3), call, index);
      return first == null || second == null ? null : List.of(step.get(0), step.get(1), first, second);
    }
    if (step.size() != call.size()) return null;
    List<Object> others = new ArrayList<>(step);
    others.set(index, call.get(index));
    return others.equals(call) ? part(step, index) : null;
  }

  /** Returns how a term updates RESULT, or null. Two updates of the same kind, for different elements, commute. */
  private static String kindOf(List<?> update) {
    if (update.equals(RESULT)) return IDENTITY;
    if (is(update, "$IfThenElse")) {
      List<?> test = part(update, 1),
        first = part(update, 2),
        second = part(update, 3);
      if (!hasResult(test)) return common(kindOf(first), kindOf(second));
      if (!EXTREMA.containsKey(test.get(0)) || !compares(test, first, second)) return null;
      if (!(first.equals(RESULT) && !hasResult(second)) && !(second.equals(RESULT) && !hasResult(first))) return null;
      return EXTREMA.get(test.get(0)).equals("max") == first.equals(test.get(1)) ? "max" : "min";
    }
    if (update.size() != 3 || hasResult(part(update, 1)) == hasResult(part(update, 2))) return null;
    boolean isLeft = hasResult(part(update, 1));
    List<?> operand = part(update, isLeft ? 2 : 1);
    String kind = null;
    if (COMMUTATIVE.contains(update.get(0)) || (isLeft && is(update, "\\"))) kind = (String) update.get(0);
    else if (isLeft && is(update, "-")) kind = "+";
    else if (is(update, "@@") && is(operand, ":>") && operand.get(1).equals(ELEMENT)) kind = "entry";
    else if (isLeft && is(update, "$Except") && operand.get(1).equals(List.of("$Seq", ELEMENT))) kind = "entry";
    return common(kind, kindOf(part(update, isLeft ? 1 : 2)));
  }

  private static String common(String left, String right) {
    if (left == null || right == null) return null;
    return left.equals(IDENTITY) ? right : right.equals(IDENTITY) || right.equals(left) ? left : null;
  }

  private List<?> termOf(SemanticNode node, Map<SymbolNode, List<?>> bindings, Context context) {
    if (node instanceof LetInNode) return termOf(((LetInNode) node).getBody(), bindings, context);
    if (node instanceof SubstInNode && ((SubstInNode) node).getSubsts().length == 0) {
      return termOf(((SubstInNode) node).getBody(), bindings, context);
    }
    if (node instanceof NumeralNode) return List.of(node.toString());
    if (node instanceof StringNode) return List.of("\"" + ((StringNode) node).getRep());
    if (node instanceof OpArgNode) return opaque(((OpArgNode) node).getOp(), List.of(), bindings);
    if (!(node instanceof OpApplNode)) return opaque(node, List.of(), bindings);
    OpApplNode application = sites.originalOf((OpApplNode) node);
    List<List<?>> args = new ArrayList<>();
    if (application.getBdedQuantBounds() != null) {
      for (SemanticNode bound : application.getBdedQuantBounds()) {
        args.add(termOf(bound, bindings, context));
      }
    }
    // The condition of a CASE's OTHER is null.
    for (ExprOrOpArgNode arg : application.getArgs()) args.add(arg == null ? EMPTY : termOf(arg, bindings, context));
    List<?> term = apply(application.getOperator(), args, bindings, context);
    if (is(term, "$BoundedChoose") && term.get(2).equals(List.of("TRUE"))) term = List.of("any", term.get(1));
    if (is(term, "$BoundedChoose")) term = asExtremum(term, application);
    if (is(term, "$FcnApply") && recursion != null && term.get(1).equals(List.of(recursion.symbol))) {
      return List.of(recursion.symbol, term.get(2));
    }
    // Only a node with a hook is sure to yield the same element as the other such nodes.
    boolean isHooked = application != node || node == site;
    return isHooked && term.equals(chosen) && sites.recursionSetOf(application) == set ? ELEMENT : term;
  }

  /** Rewrites `CHOOSE x \in {a, b} : \A y \in {a, b} : x >= y` and the like as `IF a >= b THEN a ELSE b`. */
  private static List<?> asExtremum(List<?> term, OpApplNode choice) {
    List<?> pair = part(term, 1),
      all = part(term, 2);
    if (!is(pair, "$SetEnumerate") || pair.size() != 3 || !is(all, "$BoundedForall") || !all.get(1).equals(pair)) {
      return term;
    }
    FormalParamNode[][] bound =
      choice.getArgs()[0] instanceof OpApplNode ? ((OpApplNode) choice.getArgs()[0]).getBdedQuantSymbolLists() : null;
    List<?> test = part(all, 2),
      x = List.of(choice.getBdedQuantSymbolLists()[0][0]);
    if (bound == null || !(is(test, "\\geq") || is(test, "\\leq")) || !compares(test, x, List.of(bound[0][0]))) {
      return term;
    }
    int first = test.get(1).equals(x) ? 1 : 2;
    return List.of("$IfThenElse", List.of(test.get(0), pair.get(1), pair.get(2)), pair.get(first), pair.get(3 - first));
  }

  private List<?> apply(SymbolNode symbol, List<List<?>> args, Map<SymbolNode, List<?>> bindings, Context context) {
    if (recursion != null && symbol == recursion.symbol) return term(symbol, args);
    if (bindings.containsKey(symbol) && args.isEmpty()) return bindings.get(symbol);
    if (symbol instanceof FormalParamNode && !args.isEmpty() && !bindings.containsKey(symbol)) {
      hasReadContext = true;
      Object operator = context.lookup(symbol);
      if (operator instanceof OpLambdaValue) {
        return apply(((OpLambdaValue) operator).opDef, args, bindings, ((OpLambdaValue) operator).con);
      }
      if (operator instanceof OpDefNode) return apply((OpDefNode) operator, args, bindings, context);
      String method = operator instanceof MethodValue ? operator.toString() : "";
      if (method.matches(".* tlc2\\.module\\.(Naturals|Integers)\\.(Plus|Times)\\(.*")) {
        return term(method.contains("Plus") ? "+" : "*", args);
      }
    }
    if (!(symbol instanceof OpDefNode)) return opaque(symbol, args, bindings);
    OpDefNode definition = (OpDefNode) symbol;
    if (sites.isReplaced(definition)) return opaque(symbol, args, bindings);
    OpDefNode source = definition.getSource();
    if (definition.getBody() == null || STANDARD_MODULES.contains(ChoiceSites.moduleOf(source.getBody()))) {
      return term(source.getName().toString(), args);
    }
    if (source.getInRecursive() || sites.isOverridden(source) || ++inlined > MOST_INLINED) {
      return opaque(symbol, args, bindings);
    }
    Map<SymbolNode, List<?>> inner = new HashMap<>(bindings);
    for (int i = 0; i < args.size(); i++) inner.put(definition.getParams()[i], args.get(i));
    return termOf(definition.getBody(), inner, context);
  }

  /** Returns the term of something that is not inlined. It lists what the definition uses, as further arguments. */
  private List<?> opaque(SemanticNode node, List<List<?>> args, Map<SymbolNode, List<?>> bindings) {
    List<List<?>> inputs = new ArrayList<>(args);
    for (SemanticNode used : sites.usedBy(node)) {
      if (bindings.containsKey(used)) inputs.add(bindings.get(used));
      else if (used != node && recursion != null && recursion.parameters.contains(used)) inputs.add(List.of(used));
    }
    return term(node, inputs);
  }

  private static List<?> term(Object operator, List<? extends List<?>> args) {
    List<Object> term = new ArrayList<>(args);
    term.add(0, operator);
    return term;
  }

  private static List<?> replace(List<?> term, List<?> old, List<?> replacement) {
    if (term.equals(old)) return replacement;
    List<List<?>> args = new ArrayList<>();
    for (int i = 1; i < term.size(); i++) args.add(replace(part(term, i), old, replacement));
    return term(term.get(0), args);
  }

  private static boolean mentions(List<?> term, Object operator) {
    for (int i = 1; i < term.size(); i++) if (mentions(part(term, i), operator)) return true;
    return is(term, operator);
  }

  private static boolean hasResult(List<?> term) {
    return mentions(term, RESULT.get(0));
  }

  /** Whether a binary term has these two arguments, in either order. */
  private static boolean compares(List<?> term, List<?> left, List<?> right) {
    List<?> args = term.subList(1, term.size());
    return args.equals(List.of(left, right)) || args.equals(List.of(right, left));
  }

  private static boolean is(List<?> term, Object operator) {
    return term.get(0).equals(operator);
  }

  private static List<?> part(List<?> term, int index) {
    return (List<?>) term.get(index);
  }
}
