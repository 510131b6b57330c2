package conformance.internals;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.OpValue;
import tlc2.value.impl.Value;

/**
 * The meanings of the symbols at a place in the spec. A meaning is a Shape, a Closure, the number of a variable, a
 * ChoiceHook, or the name of an operator that TLC evaluates in Java, which is empty if it is not a standard one.
 */
final class ShapeScope {

  /** An argument, a definition, or a bound symbol, which has only a value. A module's definition has no scope. */
  static final class Closure {

    final SemanticNode body;
    /** Null for an argument that is no operator. */
    final OpDefNode definition;
    final ShapeScope scope;
    /** The value without a prime, if it reads no next state, and the current state for which it was computed. */
    Shape value;
    Shape[] state;

    Closure(SemanticNode body, OpDefNode definition, ShapeScope scope) {
      this.body = body;
      this.definition = definition;
      this.scope = scope;
    }

    Closure(Shape value) {
      this(null, null, null);
      this.value = value;
    }

    /** Whether it has one value in a step, unless it is primed. */
    boolean isLocalValue() {
      return body == null || (scope != null && (definition == null || definition.getArity() == 0));
    }
  }

  /** The meanings at the top level of the spec, after the overrides of the cfg. */
  private static final class Globals {

    final Spec spec;
    final ValueShapes values;
    final Map<SymbolNode, Object> meanings = new IdentityHashMap<>();

    Globals(Spec spec, ValueShapes values) {
      this.spec = spec;
      this.values = values;
    }
  }

  /** The symbol for `@`. */
  static final Object AT = new Object();
  /** The meaning of Conf_given, which changes with each step. */
  static final String GIVEN = "Conf_given";
  private static final Set<String> STANDARD_MODULES = Set.of(
    "Naturals",
    "Integers",
    "Sequences",
    "FiniteSets",
    "Bags",
    "TLC",
    "Conf_Lib"
  );
  /** These are overridden, but their definitions give the same value wherever TLC has one. */
  private static final Set<String> BAG_OPERATORS = Set.of("\\oplus", "\\ominus", "SetToBag");

  private final Globals globals;
  /** Both are null in the outermost scope. */
  final Object symbol;
  final ShapeScope outer;
  Object meaning;

  ShapeScope(Spec spec, ValueShapes values) {
    this(new Globals(spec, values), null, null, null);
  }

  private ShapeScope(Globals globals, Object symbol, Object meaning, ShapeScope outer) {
    this.globals = globals;
    this.symbol = symbol;
    this.meaning = meaning;
    this.outer = outer;
  }

  ShapeScope with(Object bound, Object itsMeaning) {
    return new ShapeScope(globals, bound, itsMeaning, this);
  }

  /** Returns null if the symbol is not bound inside a definition. */
  Object localMeaningOf(Object wanted) {
    for (ShapeScope scope = this; scope.outer != null; scope = scope.outer) {
      if (scope.symbol == wanted) return scope.meaning;
    }
    return null;
  }

  Object meaningOf(SymbolNode wanted) {
    Object found = wanted.getKind() == ASTConstants.BuiltInKind ? null : localMeaningOf(wanted);
    if (found == null) found = globals.meanings.get(wanted);
    if (found == null) globals.meanings.put(wanted, (found = lookUp(wanted)));
    return found;
  }

  private Object lookUp(SymbolNode wanted) {
    String name = wanted.getName().toString();
    if (wanted.getKind() == ASTConstants.BuiltInKind || name.equals(GIVEN)) return name;
    // These only add labels and marks for coverage to the same steps.
    if (name.equals("Conf_IsLabelled") || name.equals("Conf_HasCoverage")) return Shape.FALSE;
    Object found = globals.spec.tool.lookup(wanted, Context.Empty, false);
    if (found instanceof OpDefNode definition) return closureOf(definition, null);
    if (found instanceof ChoiceHook) return found;
    if (found instanceof OpValue && wanted instanceof OpDefNode definition) {
      OpDefNode source = definition.getSource();
      String module = source.getLocation().source(),
        own = source.getName().toString();
      if (module.equals("Bags") && BAG_OPERATORS.contains(own)) return closureOf(source, null);
      return STANDARD_MODULES.contains(module) ? own : "";
    }
    if (found instanceof OpValue || found instanceof LazyValue) return "";
    if (found instanceof Value value) return globals.values.of(value);
    if (!(found instanceof SymbolNode variable) || variable.getKind() != ASTConstants.VariableDeclKind) return "";
    int number = List.of(globals.spec.variables).indexOf(variable.getName());
    return number < 0 ? globals.spec.variables.length : number;
  }

  private static Object closureOf(OpDefNode definition, ShapeScope scope) {
    return definition.getBody() == null ? "" : new Closure(definition.getBody(), definition, scope);
  }

  /** Returns the scope of the innermost substitution, or else the outermost scope. */
  ShapeScope instance() {
    ShapeScope scope = this;
    while (scope.outer != null && !(scope.symbol instanceof OpDeclNode)) scope = scope.outer;
    return scope;
  }

  /** Returns the scope of the body of an operator that is called here. */
  ShapeScope enter(Closure callee, OpApplNode call) {
    // As in TLC, the definitions of an instance see its substitutions through their caller.
    ShapeScope scope = callee.scope == null ? instance() : callee.scope;
    for (int i = 0; i < call.getArgs().length; i++) {
      FormalParamNode parameter = callee.definition.getParams()[i];
      scope = scope.with(parameter, argument(call.getArgs()[i]));
    }
    return scope;
  }

  private Object argument(SemanticNode node) {
    if (!(node instanceof OpArgNode operator)) return new Closure(node, null, this);
    Object found = meaningOf(operator.getOp());
    // A LAMBDA is in no scope, but sees this one.
    return found instanceof Closure closure && closure.scope == null ? closureOf(closure.definition, this) : found;
  }

  /** Returns the expression inside a LET, a label or an instance, with its scope. Null for other nodes. */
  Closure inside(SemanticNode node) {
    if (node instanceof LabelNode label) return new Closure(label.getBody(), null, this);
    ShapeScope inner = this;
    if (node instanceof SubstInNode instance) {
      for (Subst substitution : instance.getSubsts()) {
        inner = inner.with(substitution.getOp(), argument(substitution.getExpr()));
      }
      return new Closure(instance.getBody(), null, inner);
    }
    if (!(node instanceof LetInNode let)) return null;
    for (OpDefNode definition : let.getLets()) inner = inner.with(definition, null);
    for (ShapeScope scope = inner; scope != this; scope = scope.outer) {
      scope.meaning = closureOf((OpDefNode) scope.symbol, inner);
    }
    return new Closure(let.getBody(), null, inner);
  }
}
