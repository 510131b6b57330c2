package conformance.protocol;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tlc2.module.TLC;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetOfFcnsValue;
import tlc2.value.impl.SetOfRcdsValue;
import tlc2.value.impl.SetOfTuplesValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/** Parses a value as TLC prints it. In this form, a set that was too large to list in an answer can come back. */
final class PrintedValue extends Input {

  private static final Pattern MODEL_VALUE = Pattern.compile("(?!(TRUE|FALSE)\\b)\\d*[A-Za-z_]"),
    RECORD_SET = Pattern.compile("\\[\\w+:"),
    RECORD = Pattern.compile("\\[[^ \\[{(<]+ \\|->"),
    END = Pattern.compile("\\z");

  private PrintedValue(String text) {
    super(text);
  }

  /** Refuses a text such as `SUBSET 1..9 \cup Nat`, of which only the start is a value. */
  static Value parse(String text) {
    PrintedValue input = new PrintedValue(text);
    Value value = input.value();
    if (!input.isAt(END)) throw unlistedSet(text);
    return value;
  }

  @Override
  public Value value() {
    if (skip("SUBSET ")) return new SubsetValue(value());
    if (skip("(")) return parenthesized();
    if (isAt(MODEL_VALUE)) return ModelValue.make(word());
    if (isAt(RECORD_SET) && skip("[")) {
      RecordValue fields = record(":");
      return new SetOfRcdsValue(fields.names, fields.values, false);
    }
    if (!isAt(RECORD) && skip("[")) {
      Value domain = value();
      skip("->");
      return new SetOfFcnsValue(domain, values("]")[0]);
    }
    Value value = skip("-") ? Conf_BigInt.of(new BigInteger(word()).negate()) : super.value();
    return skip("..") ? Conf_BigRange.of(Conf_BigInt.integerOf(value), new BigInteger(word())) : value;
  }

  /** Parses a product, a function, or the interval that TLC 1.8 parenthesizes in `SUBSET (1..20)`. */
  private Value parenthesized() {
    List<Value> factors = new ArrayList<>();
    Value function = null;
    for (; !skip(")"); skip(function == null ? "\\X" : "@@")) {
      Value value = value();
      if (skip(":>")) {
        Value pair = TLC.MakeFcn(value, value());
        function = function == null ? pair : TLC.CombineFcn(function, pair);
      } else factors.add(value);
    }
    if (function != null) return function;
    return factors.size() == 1 ? factors.get(0) : new SetOfTuplesValue(factors.toArray(new Value[0]));
  }
}
