package conformance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.module.TLC;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Parses the output of searchInput.ts: numbers, and values in the subset of TLA+ that moduleText.ts prints. SANY is not
 * used, because it needs about a millisecond for each record literal, far more than the search needs for an event.
 */
final class Input {
  private final String text;
  private int at;
  /** The values of TRUE and FALSE, of model values and of long strings, by their names. */
  private final Map<String, Value> named = new HashMap<>();

  Input(String text) {
    this.text = text;
    named.put("TRUE", BoolValue.ValTrue);
    named.put("FALSE", BoolValue.ValFalse);
  }

  Input(String text, RecordValue names) {
    this(text);
    for (int i = 0; i < names.names.length; i++) named.put(names.names[i].toString(), names.values[i]);
  }

  int number() {
    return Integer.parseInt(word());
  }

  /** Reads a floating-point number, which is written in quotes. */
  double decimal() {
    skip("\"");
    int start = at;
    at = text.indexOf('"', start) + 1;
    return Double.parseDouble(text.substring(start, at - 1));
  }

  boolean flag() {
    return number() != 0;
  }

  /** Reads a count, followed by that many numbers. */
  int[] numbers() {
    int[] numbers = new int[number()];
    for (int i = 0; i < numbers.length; i++) numbers[i] = number();
    return numbers;
  }

  UniqueString[] names() {
    UniqueString[] names = new UniqueString[number()];
    for (int i = 0; i < names.length; i++) names[i] = UniqueString.uniqueStringOf(word());
    return names;
  }

  String word() {
    skipSpace();
    int start = at;
    for (char c; at < text.length() && (Character.isLetterOrDigit((c = text.charAt(at))) || c == '_' || c == '-');

    )
      at++;
    if (start == at) throw new IllegalStateException("the input of the search has no word at offset " + at);
    return text.substring(start, at);
  }

  Value value() {
    if (skip("<<")) return new TupleValue(values(">>"));
    if (skip("{")) return new SetEnumValue(values("}"), false);
    if (skip("[")) return record();
    if (skip("\"")) return string();
    String word = word();
    if (Character.isDigit(word.charAt(0))) return IntValue.gen(Integer.parseInt(word));
    if (named.containsKey(word)) return named.get(word);
    Value[] operands = skip("(") ? values(")") : null;
    if (word.equals("Conf_Below")) return IntValue.gen(-1 - ((IntValue) operands[0]).val);
    if (word.equals("Conf_Text")) return TLC.ToString(operands[0]);
    if (word.equals("Conf_Model")) return ModelValue.make(((StringValue) operands[0]).val.toString());
    if (word.equals("Conf_Pair")) return TLC.MakeFcn(operands[0], operands[1]);
    if (word.equals("Conf_Merge")) return TLC.CombineFcn(operands[0], operands[1]);
    throw new IllegalStateException("the input of the search has the unknown name " + word);
  }

  private Value[] values(String end) {
    List<Value> values = new ArrayList<>();
    for (; !skip(end); skip(",")) values.add(value());
    return values.toArray(new Value[0]);
  }

  private Value record() {
    List<UniqueString> names = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (; !skip("]"); skip(",")) {
      names.add(UniqueString.uniqueStringOf(word()));
      skip("|->");
      values.add(value());
    }
    return new RecordValue(names.toArray(new UniqueString[0]), values.toArray(new Value[0]), false);
  }

  private Value string() {
    StringBuilder content = new StringBuilder();
    for (char c; (c = text.charAt(at++)) != '"';)
      content.append(c == '\\' ? "\"\\\t\n\f\r".charAt("\"\\tnfr".indexOf(text.charAt(at++))) : c);
    return new StringValue(content.toString());
  }

  private boolean skip(String token) {
    skipSpace();
    boolean isThere = text.startsWith(token, at);
    if (isThere) at += token.length();
    return isThere;
  }

  private void skipSpace() {
    while (at < text.length() && text.charAt(at) <= ' ') at++;
  }
}
