package conformance.internals;

import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Equality in which values of different types are unequal. TLC's own equality fails for them, except that it equates a
 * sequence of characters with a string if the sequence is on the left. This one fails only for a set or function that
 * TLC cannot enumerate, if it is compared with another set or function, and for an unknown value.
 */
public final class Equality {

  public enum Type {
    NUMBER,
    BOOLEAN,
    STRING,
    MODEL_VALUE,
    SET,
    FUNCTION,
    OTHER,
  }

  /** Sets such as Nat and Seq(S) have the type OTHER, because no logged value equals them. */
  public static Type typeOf(Value value) {
    if (value instanceof IntValue || value instanceof Conf_BigInt) return Type.NUMBER;
    if (value instanceof StringValue) return Type.STRING;
    if (value instanceof ModelValue) return Type.MODEL_VALUE;
    if (
      value instanceof RecordValue ||
      value instanceof TupleValue ||
      value instanceof FcnRcdValue ||
      value instanceof FcnLambdaValue
    ) {
      return Type.FUNCTION;
    }
    if (value instanceof BoolValue) return Type.BOOLEAN;
    if (value instanceof UnknownValue) throw Choices.tooMany();
    return value instanceof Enumerable ? Type.SET : Type.OTHER;
  }

  public static boolean areEqual(Value left, Value right) {
    if (left == right) return true;
    Type type = typeOf(left);
    if (type != typeOf(right)) return false;
    if (type == Type.OTHER) return left.toString().equals(right.toString());
    if (type == Type.MODEL_VALUE) return ((ModelValue) left).val.equals(((ModelValue) right).val);
    if (type != Type.SET && type != Type.FUNCTION) return left.equals(right);
    if (left.size() != right.size()) return false;
    if (left instanceof TupleValue && right instanceof TupleValue) {
      return areEqual(((TupleValue) left).elems, ((TupleValue) right).elems);
    }
    if (left instanceof RecordValue && right instanceof RecordValue) {
      return haveEqualFields((RecordValue) left, (RecordValue) right);
    }
    Cells first = Cells.of(left),
      second = Cells.of(right);
    for (int i = 0, at = -1; i < first.keys.length; i++) {
      at = indexOf(first.keys[i], second.keys, at + 1);
      if (at < 0 || (type == Type.FUNCTION && !areEqual(first.values[i], second.values[at]))) return false;
    }
    return true;
  }

  /** Returns the elements of a function with the domain 1..n, and null for any other value. */
  public static Value[] elementsOfSequence(Value value) {
    if (value instanceof TupleValue) return ((TupleValue) value).elems;
    if (typeOf(value) != Type.FUNCTION) return null;
    Cells cells = Cells.of(value);
    for (int i = 0; i < cells.keys.length; i++) {
      if (!(cells.keys[i] instanceof IntValue) || ((IntValue) cells.keys[i]).val != i + 1) {
        return null;
      }
    }
    return cells.values;
  }

  /**
   * Returns the index of a value, or -1. The search begins at `start` and wraps around, so that it takes linear time to
   * find all elements of one sorted array in another.
   */
  static int indexOf(Value value, Value[] values, int start) {
    for (int i = start; i < start + values.length; i++) {
      if (areEqual(value, values[i % values.length])) {
        return i % values.length;
      }
    }
    return -1;
  }

  private static boolean areEqual(Value[] left, Value[] right) {
    for (int i = 0; i < left.length; i++) if (!areEqual(left[i], right[i])) return false;
    return true;
  }

  private static boolean haveEqualFields(RecordValue left, RecordValue right) {
    left.normalize();
    right.normalize();
    for (int i = 0; i < left.names.length; i++) if (!left.names[i].equals(right.names[i])) return false;
    return areEqual(left.values, right.values);
  }
}
