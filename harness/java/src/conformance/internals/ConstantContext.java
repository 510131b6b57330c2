package conformance.internals;

import java.util.IdentityHashMap;
import java.util.Map;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.Conf_Override;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.OpLambdaValue;
import tlc2.value.impl.OpValue;

/**
 * Removes from a context every value that an event may have chosen. In the result, an expression has either its original
 * value or none. The empty context would not do: a constant that an INSTANCE substitutes would get the cfg's value.
 */
final class ConstantContext {

  /** TLC reports a symbol as undefined if it is bound to something that is neither a value nor a definition. */
  private static final Object UNDEFINED = new Object();

  private ConstantContext() {}

  static Context of(Context context) {
    return copy(context, new IdentityHashMap<>());
  }

  /** Keeps the expressions of INSTANCE and LET. Parameters and bound symbols have no meaning outside a context. */
  private static Context copy(Context context, Map<Context, Context> copies) {
    for (; context != null; context = (Context) read(context, "next")) {
      SymbolNode symbol = (SymbolNode) read(context, "name");
      if (symbol == null || symbol instanceof FormalParamNode) continue;
      if (!copies.containsKey(context)) {
        Context outer = copy((Context) read(context, "next"), copies);
        copies.put(context, outer.cons(symbol, copyBinding(context.lookup(symbol), copies)));
      }
      return copies.get(context);
    }
    return Context.Empty;
  }

  private static Object copyBinding(Object binding, Map<Context, Context> copies) {
    if (binding != null && binding.getClass() == LazyValue.class) {
      LazyValue original = (LazyValue) binding;
      return new LazyValue(original.expr, copy(original.con, copies), CostModel.DO_NOT_RECORD);
    }
    // An OpLambdaValue has captured a context of its own.
    boolean isCode =
      binding instanceof OpDefNode || (binding instanceof OpValue && !(binding instanceof OpLambdaValue));
    return isCode ? binding : UNDEFINED;
  }

  private static Object read(Context context, String field) {
    try {
      return Conf_Override.field(context, field).get(context);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
