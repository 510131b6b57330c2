import conformance.internals.Equality;
import conformance.internals.Equality.Type;
import conformance.internals.Patterns;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/** Overrides the operators of Conf_Lib.tla that look at values of any type. */
public final class Conf_Lib {
  public static Value Conf_Is(Value value, Value pattern) {
    return bool(Patterns.matches(value, pattern));
  }

  public static Value Conf_Became(Value value, Value old, Value pattern) {
    return bool(Patterns.matches(value, old, pattern));
  }

  public static Value Conf_Values(Value argument) {
    Value[] parts = Patterns.itemsOf(argument);
    if (parts.length == 2) return parts[1];
    Value value = parts.length == 0 ? null : Patterns.valueOf(parts[0]);
    return new SetEnumValue(value == null ? new Value[0] : new Value[] {value}, false);
  }

  public static Value Conf_Alike(Value left, Value right) {
    return bool(Equality.areEqual(left, right));
  }

  public static Value Conf_IsSet(Value value) {
    return bool(Equality.typeOf(value) == Type.SET);
  }

  public static Value Conf_IsSequence(Value value) {
    return bool(Equality.elementsOfSequence(value) != null);
  }

  public static Value Conf_IsFunction(Value value) {
    return bool(Equality.typeOf(value) == Type.FUNCTION);
  }

  public static Value Conf_IsString(Value value) {
    return bool(Equality.typeOf(value) == Type.STRING);
  }

  public static Value Conf_IsNumber(Value value) {
    return bool(Equality.typeOf(value) == Type.NUMBER);
  }

  private static Value bool(boolean value) {
    return value ? BoolValue.ValTrue : BoolValue.ValFalse;
  }
}
