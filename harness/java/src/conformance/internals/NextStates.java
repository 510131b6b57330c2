package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Finds the values that an action assigns, as far as they do not depend on open cells. The result is a list of partial
 * states, and every step of the action agrees with one of them. Adding no value to a state is always correct.
 */
final class NextStates {

  private final PickTool tool;
  private final TLCState from;
  /** A formula that would lead to more states than this adds no values. */
  private final int most;
  /** The number of further values of bound symbols that may be tried. */
  private int remainingCases;

  NextStates(PickTool tool, TLCState from, int most) {
    this.tool = tool;
    this.from = from;
    this.most = remainingCases = most;
  }

  /** `to` has the values that are known so far, and is not changed. */
  List<TLCState> after(Formula action, TLCState to) {
    action = Mismatch.simplify(action.in(from, to), tool);
    if (action.isConjunction()) return afterAll(action.operands(), false, to);
    if (action.isDisjunction()) return afterAny(action.operands(), to);
    if (action.is("UNCHANGED")) return afterUnchanged(action.operand(0), to);
    List<Formula> bodies = new ArrayList<>();
    if (action.isConditional()) {
      for (Formula[] branch : action.branches()) bodies.add(branch[1]);
    } else if (action.is(Formula.EXISTS)) {
      for (Context context : contextsOf(action)) bodies.add(action.part(action.application().getArgs()[0], context));
    } else return afterAtom(action, to);
    return afterAny(bodies, to);
  }

  private List<TLCState> afterAll(List<Formula> parts, boolean areUnchanged, TLCState to) {
    List<TLCState> states = List.of(to);
    for (Formula part : parts) {
      List<TLCState> extended = new ArrayList<>();
      for (int i = 0; i < states.size() && extended.size() <= most; i++) {
        extended.addAll(areUnchanged ? afterUnchanged(part, states.get(i)) : after(part, states.get(i)));
      }
      if (extended.size() <= most) states = extended;
    }
    return states;
  }

  private List<TLCState> afterAny(List<Formula> alternatives, TLCState to) {
    List<TLCState> states = new ArrayList<>();
    for (Formula alternative : alternatives) {
      // States are compared by identity, which merges the alternatives that assign nothing.
      for (TLCState state : after(alternative, to)) if (state != to || !contains(states, to)) states.add(state);
      if (states.size() > most) return List.of(to);
    }
    return states;
  }

  private static boolean contains(List<TLCState> states, TLCState state) {
    for (TLCState other : states) if (other == state) return true;
    return false;
  }

  /** A symbol with too many values stays open. */
  private List<Context> contextsOf(Formula exists) {
    List<Context> contexts = List.of(exists.context);
    for (FormalParamNode symbol : exists.symbols()) {
      Formula domain = exists.domainOf(symbol);
      Object[] values = domain == null ? null : tool.elementsOf(domain, remainingCases / Math.max(1, contexts.size()));
      if (values == null) values = new Object[] { Pick.whole(null) };
      List<Context> extended = new ArrayList<>();
      for (Context context : contexts) for (Object value : values) extended.add(context.cons(symbol, value));
      contexts = extended;
    }
    remainingCases = Math.max(0, remainingCases - contexts.size());
    return contexts;
  }

  private List<TLCState> afterUnchanged(Formula operand, TLCState to) {
    operand = Mismatch.simplify(operand, tool);
    if (operand.is("$Tuple")) return afterAll(operand.operands(), true, to);
    UniqueString variable = unassigned(tool.getVar(operand.node, operand.context, false, tool.getId()), to);
    return List.of(variable == null ? to : to.copy().bind(variable, from.lookup(variable)));
  }

  private List<TLCState> afterAtom(Formula atom, TLCState to) {
    boolean mayAssign = atom.is("=") || atom.is("\\in");
    UniqueString variable = mayAssign
      ? unassigned(tool.getPrimedVar(atom.application().getArgs()[0], atom.context, false), to)
      : null;
    if (variable == null) {
      Value value = tool.lazyValueOf(atom);
      return value instanceof BoolValue && !((BoolValue) value).val ? List.of() : List.of(to);
    }
    Value[] values = atom.is("=")
      ? new Value[] { tool.valueOf(atom.operand(1)) }
      : tool.elementsOf(atom.operand(1), most);
    if (values == null || (values.length == 1 && values[0] == null)) return List.of(to);
    List<TLCState> states = new ArrayList<>();
    for (Value value : values) states.add(to.copy().bind(variable, value));
    return states;
  }

  private static UniqueString unassigned(SymbolNode symbol, TLCState to) {
    boolean isVariable = symbol != null && symbol.getName().getVarLoc() >= 0;
    return isVariable && to.lookup(symbol.getName()) == null ? symbol.getName() : null;
  }
}
