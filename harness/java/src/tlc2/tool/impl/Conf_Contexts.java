package tlc2.tool.impl;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;

/**
 * Reads and copies TLC's contexts. A context is a list of bindings, with the newest first. It binds a parameter, or a
 * symbol that INSTANCE substitutes, to an unevaluated expression with a context of its own.
 */
public class Conf_Contexts {

  private static final Field NAME = fieldOf("name"),
    VALUE = fieldOf("value"),
    NEXT = fieldOf("next");

  private final Map<Context, Context> copies = new IdentityHashMap<>();

  /** Returns null for the empty context, and for the mark that ENABLED adds. */
  public static SymbolNode nameOf(Context context) {
    return (SymbolNode) read(NAME, context);
  }

  public static Object valueOf(Context context) {
    return read(VALUE, context);
  }

  /** Returns null for the empty context. */
  public static Context restOf(Context context) {
    return (Context) read(NEXT, context);
  }

  /** Whether a context binds an operator that may evaluate one of its arguments in the next state. */
  static boolean bindsPrimingOperator(Context context) {
    for (; context != null; context = restOf(context)) {
      if (valueOf(context) instanceof OpDefNode operator && primesAnyArgument(operator)) return true;
    }
    return false;
  }

  static boolean primesAnyArgument(OpDefNode operator) {
    for (int index = 0; index < operator.getArity(); index++) if (primesArgument(operator, index)) return true;
    return false;
  }

  /** An action cannot be primed, so SANY limits the level of every argument that may be. */
  static boolean primesArgument(OpDefNode operator, int index) {
    OpDefNode source = operator.getSource();
    // The parameters of an instance come first. Their levels are limited even if nothing is primed.
    int ownIndex = index - (operator.getArity() - source.getArity());
    return ownIndex < 0
      ? operator.getLevel() >= LevelConstants.ActionLevel
      : source.getMaxLevel(ownIndex) < LevelConstants.ActionLevel;
  }

  /** Whether an expression has at least a level. SANY's level takes every parameter for a constant. */
  static boolean hasLevel(LevelNode expression, Context context, int level) {
    return hasLevel(expression, context, level, null);
  }

  /** `visited` has the arguments that have been followed, and may be null. */
  private static boolean hasLevel(LevelNode expression, Context context, int level, Set<Object> visited) {
    if (expression.getLevel() >= level) return true;
    // Most arguments are a bare name, and iterating over SANY's hash set would cost a tenth of a model's time.
    if (
      expression instanceof OpApplNode use && use.getOperator() instanceof FormalParamNode name && name.getArity() == 0
    ) {
      return (
        context.lookup(name) instanceof LazyValue lazy && hasLevel((LevelNode) lazy.expr, lazy.con, level, visited)
      );
    }
    if (expression.getLevelParams().isEmpty()) return false;
    for (SymbolNode parameter : expression.getLevelParams()) {
      Object binding = context.lookup(parameter);
      LevelNode argument =
        binding instanceof LazyValue lazy
          ? (LevelNode) lazy.expr
          : binding instanceof OpDefNode operator
            ? operator
            : null;
      if (argument == null) continue;
      if (visited == null && !argument.getLevelParams().isEmpty()) visited = Collections.newSetFromMap(
        new IdentityHashMap<>()
      );
      if (visited != null && !visited.add(binding)) continue;
      if (hasLevel(argument, binding instanceof LazyValue lazy ? lazy.con : context, level, visited)) return true;
    }
    return false;
  }

  /** Returns a context with the same bindings and no marks. Contexts that share a part have copies that share it. */
  protected final Context copy(Context context) {
    List<Context> uncopied = new ArrayList<>();
    for (; context != Context.Empty && !copies.containsKey(context); context = restOf(context)) uncopied.add(context);
    Context result = copies.getOrDefault(context, Context.Empty);
    for (Context original : uncopied.reversed()) {
      Object binding = nameOf(original) == null ? null : copyBinding(nameOf(original), valueOf(original));
      if (binding != null) result = result.cons(nameOf(original), binding);
      copies.put(original, result);
    }
    return result;
  }

  /** Returns null to omit a binding. The copy of an expression does not remember its value. */
  protected Object copyBinding(SymbolNode name, Object binding) {
    if (binding == null || binding.getClass() != LazyValue.class) return binding;
    LazyValue original = (LazyValue) binding;
    return new LazyValue(original.expr, copy(original.con), false, CostModel.DO_NOT_RECORD);
  }

  private static Object read(Field field, Context context) {
    try {
      return field.get(context);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(error);
    }
  }

  private static Field fieldOf(String name) {
    try {
      Field field = Context.class.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException error) {
      throw new IllegalStateException("this build of TLC represents contexts in an unknown way", error);
    }
  }
}
