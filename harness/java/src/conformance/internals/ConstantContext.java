package conformance.internals;

import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.impl.Conf_Contexts;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.OpLambdaValue;
import tlc2.value.impl.OpValue;

/**
 * Removes from a context every value that an event may have chosen. In the result, an expression has either its original
 * value or none. The empty context would not do: a constant that an INSTANCE substitutes would get the cfg's value.
 */
final class ConstantContext extends Conf_Contexts {

  /** TLC reports a symbol as undefined if it is bound to something that is neither a value nor a definition. */
  private static final Object UNDEFINED = new Object();

  private ConstantContext() {}

  static Context of(Context context) {
    return new ConstantContext().copy(context);
  }

  /** Keeps the expressions of INSTANCE and LET. Parameters and bound symbols have no meaning outside a context. */
  @Override
  protected Object copyBinding(SymbolNode name, Object binding) {
    if (name instanceof FormalParamNode) return null;
    if (binding != null && binding.getClass() == LazyValue.class) return super.copyBinding(name, binding);
    // An OpLambdaValue has captured a context of its own.
    boolean isCode =
      binding instanceof OpDefNode || (binding instanceof OpValue && !(binding instanceof OpLambdaValue));
    return isCode ? binding : UNDEFINED;
  }
}
