import conformance.internals.Domain;
import conformance.internals.Equality;
import conformance.internals.Equality.Type;
import conformance.internals.Patterns;
import tlc2.value.impl.BoolValue;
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
    return Domain.valuesOf(argument);
  }

  public static Value Conf_IsFunction(Value value) {
    return bool(Equality.typeOf(value) == Type.FUNCTION);
  }

  public static Value Conf_IsLarge(Value set) {
    return bool(Domain.isLarge(set));
  }

  public static Value Conf_Members(Value set, Value values) {
    return Domain.members(set, values);
  }

  public static Value Conf_Matching(Value set, Value argument) {
    return Domain.matching(set, argument);
  }

  public static Value Conf_OneElement(Value set) {
    return Domain.oneElement(set);
  }

  public static Value Conf_Representatives(Value set) {
    return Domain.representatives(set);
  }

  private static Value bool(boolean value) {
    return value ? BoolValue.ValTrue : BoolValue.ValFalse;
  }
}
