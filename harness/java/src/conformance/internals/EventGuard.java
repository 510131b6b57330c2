package conformance.internals;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.Conf_Override;
import tlc2.value.impl.Conf_SideEffects;
import tlc2.value.impl.OpRcdValue;
import tlc2.value.impl.OpValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Marks the evaluation of an operator that an event names, during which Conf_SideEffects refuses all I/O. An instance
 * overrides either Conf_OfEvent, or one call of an I/O operator, which it exempts if its operands are constant.
 */
public final class EventGuard extends OpRcdValue {

  /** Ends the request. It is an Error, so that no code takes it for a failed evaluation and continues. */
  public static final class Refusal extends Error {

    /** The operator that the event names, and the I/O operator that it has called. */
    public final String name, operator;
    /** The index of the event among the distinct events of the request, or -1. */
    public int kind = -1;

    Refusal(String name, String operator) {
      this.name = name;
      this.operator = operator;
    }
  }

  /** The I/O operator, or null for Conf_OfEvent. */
  private final transient OpValue code;

  private EventGuard(OpValue code) {
    this.code = code;
  }

  public static void install(Spec spec) {
    if (!Conf_SideEffects.IS_GUARDED.containsValue(true)) return;
    spec.define("Conf_OfEvent", new EventGuard(null));
    Set<SemanticNode> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    for (ModuleNode module : spec.tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
      for (OpDefNode definition : module.getOpDefs()) overrideCalls(definition, spec.tool, visited);
    }
  }

  /** A call that this misses has no exemption, and is refused. */
  private static void overrideCalls(SemanticNode node, Tool tool, Set<SemanticNode> visited) {
    if (node == null || !visited.add(node)) return;
    if (node instanceof OpArgNode) overrideCalls(((OpArgNode) node).getOp(), tool, visited);
    SemanticNode[] children = node.getChildren();
    for (int i = 0; children != null && i < children.length; i++) overrideCalls(children[i], tool, visited);
    if (!(node instanceof OpApplNode) || ((OpApplNode) node).getArgs().length == 0) return;
    Object code = tool.lookup(((OpApplNode) node).getOperator(), Context.Empty, false);
    if (!Conf_SideEffects.IS_GUARDED.getOrDefault(code, false)) return;
    OpDefNode operator = new OpDefNode(UniqueString.uniqueStringOf("Conf_EventGuard"));
    operator.setToolObject(tool.getId(), new EventGuard((OpValue) code));
    try {
      Conf_Override.field(node, "operator").set(node, operator);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  /** The caller must call `leave` in a finally block, after it has evaluated the lazy parts of the result. */
  public static void enter() {
    Conf_SideEffects.refused = null;
    Conf_SideEffects.isInEvent = true;
  }

  public static void leave(String name) {
    Conf_SideEffects.isInEvent = false;
    if (Conf_SideEffects.refused != null) throw new Refusal(name, Conf_SideEffects.refused);
  }

  @Override
  public Value eval(Tool tool, ExprOrOpArgNode[] args, Context c, TLCState from, TLCState to, int flags, CostModel cm) {
    if (code == null) {
      enter();
      try {
        return tool.eval(args[1], c, from, to, flags, cm);
      } finally {
        leave(((StringNode) args[0]).getRep().toString());
      }
    }
    Context constant = Conf_SideEffects.isInEvent ? ConstantContext.of(c) : null;
    if (constant == null || !areConstant(args, constant, tool)) return code.eval(tool, args, c, from, to, flags, cm);
    Conf_SideEffects.isInEvent = false;
    try {
      // In this context and without a state, nothing that the event has logged can reach the call.
      return code.eval(tool, args, constant, TLCState.Empty, TLCState.Empty, 0, cm);
    } finally {
      Conf_SideEffects.isInEvent = true;
    }
  }

  private static boolean areConstant(ExprOrOpArgNode[] args, Context constant, Tool tool) {
    try {
      // Printing evaluates the lazy parts.
      for (ExprOrOpArgNode arg : args) tool.eval(arg, constant, TLCState.Empty, TLCState.Empty, 0).toString();
      return Conf_SideEffects.refused == null;
    } catch (RuntimeException error) {
      Failure.rethrowIfExhausted(error);
      return false;
    }
  }
}
