package conformance.internals;

import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_UnionParts;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;
import util.UniqueString;

/**
 * Evaluates `UNION {[s -> T] : s \in S}` and `\E s \in S : f \in [s -> T]` without enumerating S, because only
 * `s = DOMAIN f` can admit f. See "Unions of large sets" in harness/tlc/patches/README.md.
 */
public final class PartialFunctions implements Conf_UnionParts.Source {

  /** Stands for the bound symbol while a formula is analyzed. It is no value, so an evaluation that reads it fails. */
  private static final Object DOMAIN = new Object();
  /** The slot of a node's tool objects that marks other unions and quantifiers. TLC numbers its tools from 0. */
  private static final int OTHER_FORM = 7;

  private final Tool tool;
  private final FormalParamNode symbol;
  private final SemanticNode body;
  private final Context context;
  private final TLCState from, to;
  private final int control;
  private final Value domains;

  /** Like TLC's own lazy values, this copies the states, which the evaluation of an action goes on to change. */
  private PartialFunctions(Tool tool, Formula binder, TLCState from, TLCState to, int control) {
    this.tool = tool;
    symbol = binder.onlySymbol();
    body = binder.application().getArgs()[0];
    context = binder.context;
    this.from = from.copy();
    this.to = to == null ? null : to.copy();
    this.control = control;
    domains = valueOf(binder.application().getBdedQuantBounds()[0], context);
  }

  /** The guard of `evaluate`. All evaluations pass through it, so a node is analyzed only until it has another form. */
  public static boolean applies(
    Tool tool,
    OpApplNode node,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    UniqueString operator = node.getOperator().getName();
    if (operator != ToolGlobals.OP_union && operator != ToolGlobals.OP_be) return false;
    if (node.getToolObject(OTHER_FORM) != null) return false;
    Formula formula = formulaOf(tool, node, context);
    boolean isUnion = operator == ToolGlobals.OP_union;
    if (isUnion ? familyIn(formula) != null : subjectOf(formula) != null) {
      return isUnion || subjectValue(tool, formula, from, to, control) != null;
    }
    node.setToolObject(OTHER_FORM, Boolean.TRUE);
    return false;
  }

  public static Value evaluate(
    Tool tool,
    OpApplNode node,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    Formula formula = formulaOf(tool, node, context);
    if (!formula.is(Formula.EXISTS)) {
      return Conf_UnionParts.unionOf(new PartialFunctions(tool, familyIn(formula), from, to, control));
    }
    Value subject = subjectValue(tool, formula, from, to, control);
    Value[] results = new PartialFunctions(tool, formula, from, to, control).partsFor(subject);
    return results.length == 0 ? BoolValue.ValFalse : results[0];
  }

  @Override
  public double partCount() {
    return Sets.sizeOf(domains);
  }

  @Override
  public Value[] allParts() {
    ValueVec parts = new ValueVec();
    var elements = enumerableDomains().elements();
    for (Value domain; (domain = elements.nextElement()) != null; ) parts.addElement(bodyFor(domain));
    return parts.toArray();
  }

  /** Any other value than a function is in no part, but one part lets TLC report an error in its type. */
  @Override
  public Value[] partsFor(Value element) {
    Value domain;
    if (Equality.typeOf(element) == Equality.Type.FUNCTION) {
      domain = new SetEnumValue(Cells.of(element).keys.clone(), true);
      if (!Sets.contains(domains, domain)) domain = null;
    } else domain = Sets.isPowerSet(domains) ? SetEnumValue.EmptySet : enumerableDomains().elements().nextElement();
    return domain == null ? new Value[0] : new Value[] { bodyFor(domain) };
  }

  private Enumerable enumerableDomains() {
    if (domains instanceof Enumerable set) return set;
    throw Failure.of(new IllegalStateException("Attempted to enumerate " + domains + ", which is not enumerable."));
  }

  private Value bodyFor(Value domain) {
    return valueOf(body, context.cons(symbol, domain));
  }

  private Value valueOf(SemanticNode node, Context inner) {
    return tool.eval(node, inner, from, to, control, CostModel.DO_NOT_RECORD);
  }

  private static Formula formulaOf(Tool tool, OpApplNode node, Context context) {
    return new Formula(new Definitions(tool, false), node, context, null, null);
  }

  /** Returns the operand of a UNION if it is `{F : s \in S}`, where each element of F has the domain s. */
  private static Formula familyIn(Formula union) {
    Formula family = expanded(union.operand(0));
    return family.is("$SetOfAll") && family.onlySymbol() != null && hasDomain(markedBody(family)) ? family : null;
  }

  /** Returns f if the body of `\E s \in S` requires that the domain of f is s. */
  private static Formula subjectOf(Formula exists) {
    return exists.onlySymbol() == null ? null : subjectIn(markedBody(exists));
  }

  private static Formula subjectIn(Formula condition) {
    Formula formula = expanded(condition);
    if (formula.is("\\in")) return hasDomain(formula.operand(1)) ? formula.operand(0) : null;
    for (Formula conjunct : formula.isConjunction() ? formula.operands() : List.<Formula>of()) {
      Formula subject = subjectIn(conjunct);
      if (subject != null) return subject;
    }
    return null;
  }

  /** Returns null if the subject depends on the bound symbol, or cannot be evaluated without its guards. */
  private static Value subjectValue(Tool tool, Formula exists, TLCState from, TLCState to, int control) {
    Formula subject = subjectOf(exists);
    try {
      Value value = tool.eval(subject.node, subject.context, from, to, control, CostModel.DO_NOT_RECORD);
      return Equality.typeOf(value) == Equality.Type.FUNCTION ? value.toFcnRcd() : value;
    } catch (RuntimeException error) {
      Failure.rethrowIfOutOfMemory(error);
      return null;
    }
  }

  /** Whether a set is `[s -> T]` for the bound symbol s, or a part of that. */
  private static boolean hasDomain(Formula functions) {
    Formula set = expanded(functions);
    if (set.is("$SubsetOf")) return hasDomain(set.domains().get(0));
    if (set.is("\\")) return hasDomain(set.operand(0));
    if (!set.is("$SetOfFcns")) return false;
    Formula domain = expanded(set.operand(0));
    return domain.isApplication() && domain.context.lookup(domain.application().getOperator()) == DOMAIN;
  }

  private static Formula markedBody(Formula binder) {
    return binder.part(binder.application().getArgs()[0], binder.context.cons(binder.onlySymbol(), DOMAIN));
  }

  /** Replaces calls and parameters by what they stand for. */
  private static Formula expanded(Formula formula) {
    Formula inner = formula.finiteExpansion();
    return inner == null ? formula : expanded(inner);
  }
}
