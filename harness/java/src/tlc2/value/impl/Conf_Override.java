package tlc2.value.impl;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.TLCState;
import tlc2.tool.impl.SpecProcessor;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;

/**
 * The Java code that TLC calls in place of a definition. Subclasses change that code by replacing its method handle.
 * The value that holds the handle stays the same, so the change applies wherever the operator is used or passed.
 */
public abstract class Conf_Override {

  static final String HANDLE = "mh";

  final Tool tool;
  final OpDefNode definition;

  Conf_Override(SpecProcessor processor, OpDefNode definition) throws ReflectiveOperationException {
    tool = (Tool) field(processor, "opDefEvaluator").get(processor);
    this.definition = definition;
  }

  /** Returns a method of this object. */
  final MethodHandle handle(String name, MethodType type) throws ReflectiveOperationException {
    return MethodHandles.lookup().findVirtual(getClass(), name, type).bindTo(this);
  }

  final Value evaluateDefinition(Value[] operands) {
    Context context = Context.Empty;
    for (int i = 0; i < operands.length; i++) context = context.cons(definition.getParams()[i], operands[i]);
    return (Value) tool.eval(definition.getBody(), context, TLCState.Empty, TLCState.Empty, 0);
  }

  /** Returns a field of any visibility, which a superclass may declare. */
  public static Field field(Object object, String name) throws NoSuchFieldException {
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!field.getName().equals(name)) continue;
        field.setAccessible(true);
        return field;
      }
    }
    throw new NoSuchFieldException(name);
  }
}
