package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tla2sany.st.Location;
import tlc2.tool.IContextEnumerator;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.Value;

/** An expression of the unchanged spec, with everything that TLC needs to evaluate it. */
final class Formula {

  static final String NOT = "\\lnot",
    IMPLIES = "=>",
    EXISTS = "$BoundedExists",
    FORALL = "$BoundedForall";
  private static final List<String> STANDARD_MODULES = List.of("Naturals", "Sequences", "TLC");

  final SemanticNode node;
  final Context context;
  private final Definitions definitions;
  /** `to` is null if the next state is unknown. */
  private final TLCState from, to;

  /** The formula is the expression inside any LET, label and INSTANCE. */
  Formula(Definitions definitions, SemanticNode node, Context context, TLCState from, TLCState to) {
    while (true) {
      if (node instanceof LetInNode) {
        // Without a binding, the `@` in a definition would mean that of the EXCEPT in which the definition is used.
        for (OpDefNode definition : ((LetInNode) node).getLets()) {
          if (definitions.keepsValues && definition.getArity() == 0) {
            context = context.cons(definition, definitions.tool.getVal(definition.getBody(), context, true));
          }
        }
        node = ((LetInNode) node).getBody();
      } else if (node instanceof LabelNode) node = ((LabelNode) node).getBody();
      else if (node instanceof SubstInNode) {
        Context outer = context;
        for (Subst substitution : ((SubstInNode) node).getSubsts()) {
          context = context.cons(substitution.getOp(), definitions.tool.getVal(substitution.getExpr(), outer, false));
        }
        node = ((SubstInNode) node).getBody();
      } else break;
    }
    this.definitions = definitions;
    this.node = node;
    this.context = context;
    this.from = from;
    this.to = to;
  }

  Formula in(TLCState from, TLCState to) {
    return new Formula(definitions, node, context, from, to);
  }

  Formula part(SemanticNode part, Context context) {
    return new Formula(definitions, part, context, from, to);
  }

  Value value() {
    return (Value) definitions.tool.eval(node, context, orEmpty(from), orEmpty(to), 0);
  }

  /** Returns the value of a set, without listing the intervals from which it is built. */
  Value symbolicValue() {
    return definitions.symbolicTool().symbolicValueOf(node, context, orEmpty(from), orEmpty(to));
  }

  boolean holds() {
    return ((BoolValue) value()).val;
  }

  /** Returns the value of a parameter or a bound symbol. */
  Value valueOf(SymbolNode symbol) {
    Object binding = context.lookup(symbol);
    return binding instanceof LazyValue ? expressionOf((LazyValue) binding).value() : (Value) binding;
  }

  /** Returns the contexts of the body of a quantifier. */
  IContextEnumerator instances() {
    return definitions.tool.contexts(application(), context, orEmpty(from), orEmpty(to), 0);
  }

  /** Unlike SANY's level, this depends on the arguments that were passed for parameters. */
  int level() {
    int level = ((LevelNode) node).getLevel();
    for (SymbolNode parameter : ((LevelNode) node).getLevelParams()) {
      Object argument = context.lookup(parameter);
      if (argument instanceof LazyValue) level = Math.max(level, expressionOf((LazyValue) argument).level());
      if (argument instanceof OpDefNode) level = Math.max(level, ((OpDefNode) argument).getLevel());
    }
    return level;
  }

  boolean isOfStep() {
    return to != null;
  }

  /** Whether the known states determine the value. */
  boolean isEvaluable() {
    return level() <= (isOfStep() ? 2 : 1);
  }

  boolean isApplication() {
    return node instanceof OpApplNode;
  }

  OpApplNode application() {
    return (OpApplNode) node;
  }

  /** Returns SANY's name of the operator, or "" for a literal. */
  String operator() {
    return isApplication() ? application().getOperator().getName().toString() : "";
  }

  boolean is(String operator) {
    return operator().equals(operator);
  }

  /** Whether the formula applies an operator of a standard module, and not one of the same name. */
  boolean isStandard(String operator) {
    return (
      is(operator) &&
      callee() == null &&
      application().getOperator() instanceof OpDefNode &&
      STANDARD_MODULES.contains(((OpDefNode) application().getOperator()).getSource().getLocation().source())
    );
  }

  boolean isConjunction() {
    return is("$ConjList") || is("\\land");
  }

  boolean isDisjunction() {
    return is("$DisjList") || is("\\lor");
  }

  boolean isConditional() {
    return is("$IfThenElse") || is("$Case");
  }

  Formula operand(int index) {
    return part(application().getArgs()[index], context);
  }

  List<Formula> operands() {
    List<Formula> operands = new ArrayList<>();
    for (int i = 0; isApplication() && i < application().getArgs().length; i++) operands.add(operand(i));
    return operands;
  }

  /** Returns the sets over which the bound symbols range. */
  List<Formula> domains() {
    List<Formula> domains = new ArrayList<>();
    ExprNode[] bounds = isApplication() ? application().getBdedQuantBounds() : null;
    for (int i = 0; bounds != null && i < bounds.length; i++) domains.add(part(bounds[i], context));
    return domains;
  }

  /** Returns the bound symbols, including those in tuples. */
  List<FormalParamNode> symbols() {
    List<FormalParamNode> symbols = new ArrayList<>();
    for (FormalParamNode[] group : application().getBdedQuantSymbolLists()) symbols.addAll(List.of(group));
    return symbols;
  }

  /** Returns the set over which a bound symbol ranges, or null if the symbol is part of a tuple. */
  Formula domainOf(FormalParamNode symbol) {
    FormalParamNode[][] groups = application().getBdedQuantSymbolLists();
    for (int i = 0; i < groups.length; i++) {
      if (List.of(groups[i]).contains(symbol) && !application().isBdedQuantATuple()[i]) {
        return domains().get(i);
      }
    }
    return null;
  }

  /** Returns the bound symbol if there is just one, and null otherwise. */
  FormalParamNode onlySymbol() {
    FormalParamNode[][] groups = application().getBdedQuantSymbolLists();
    return groups.length == 1 && groups[0].length == 1 && !application().isBdedQuantATuple()[0] ? groups[0][0] : null;
  }

  /** Returns the body for a value of the only bound symbol. */
  Formula bodyWith(Value value) {
    return part(application().getArgs()[0], context.cons(onlySymbol(), value));
  }

  /** Returns the test and the body of each branch of an IF or CASE. The test of ELSE and OTHER is null. */
  List<Formula[]> branches() {
    if (is("$IfThenElse")) return List.of(new Formula[] { operand(0), operand(1) }, new Formula[] { null, operand(2) });
    List<Formula[]> branches = new ArrayList<>();
    for (Formula arm : operands()) {
      branches.add(new Formula[] { arm.application().getArgs()[0] == null ? null : arm.operand(0), arm.operand(1) });
    }
    return branches;
  }

  /** Returns the definition that the formula applies, or null. */
  OpDefNode callee() {
    Object meaning = meaning();
    return meaning instanceof OpDefNode && ((OpDefNode) meaning).getBody() != null ? (OpDefNode) meaning : null;
  }

  /** Returns the body of the user's operator that the formula applies, or the argument of a parameter, or null. */
  Formula expansion() {
    if (meaning() instanceof LazyValue) return expressionOf((LazyValue) meaning());
    OpDefNode callee = callee();
    if (callee == null) return null;
    Context inner = definitions.tool.getOpContext(callee, application().getArgs(), context, definitions.keepsValues);
    Formula body = part(callee.getBody(), inner);
    return body.hasSource() ? body : null;
  }

  /** Like `expansion`, but repeating it terminates. */
  Formula finiteExpansion() {
    return callee() != null && callee().getInRecursive() ? null : expansion();
  }

  boolean hasSource() {
    return definitions.modules == null || definitions.modules.contains(node.getLocation().source());
  }

  /** Identifies the source range in requests and answers. */
  String location() {
    Location at = node.getLocation();
    return at.source() + "-" + at.beginLine() + "-" + at.beginColumn() + "-" + at.endLine() + "-" + at.endColumn();
  }

  private Object meaning() {
    return isApplication() ? definitions.tool.lookup(application().getOperator(), context, false) : null;
  }

  private Formula expressionOf(LazyValue argument) {
    return part(argument.expr, argument.con);
  }

  private static TLCState orEmpty(TLCState state) {
    return state == null ? TLCState.Empty : state;
  }
}
