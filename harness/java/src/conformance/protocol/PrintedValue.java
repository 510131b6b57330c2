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
    RECORD = Pattern.compile("\\[[^ \\[{(<]+ \\|->");

  PrintedValue(String text) {
    super(text);
  }

  @Override
  public Value value() {
    if (skip("SUBSET ")) return new SubsetValue(value());
    if (skip("(")) return productOrFunction();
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

  private Value productOrFunction() {
    List<Value> factors = new ArrayList<>();
    Value function = null;
    for (; !skip(")"); skip(function == null ? "\\X" : "@@")) {
      Value value = value();
      if (skip(":>")) {
        Value pair = TLC.MakeFcn(value, value());
        function = function == null ? pair : TLC.CombineFcn(function, pair);
      } else factors.add(value);
    }
    return function != null ? function : new SetOfTuplesValue(factors.toArray(new Value[0]));
  }
}
