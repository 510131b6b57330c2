package conformance.protocol;

import conformance.internals.Failure;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tlc2.module.TLC;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Parses a request, which consists of the fields `name=content` that `encodeFields` (fields.ts) writes. They must be
 * read in the order in which they were written. A method that takes a name reads the start of that field. The other
 * methods continue within the field, for example with the rows of a table.
 *
 * Values are in the subset of TLA+ that values.ts prints. SANY is not used, because it needs about a millisecond for
 * each record literal, far more than the search needs for an event.
 */
public class Input {

  /** The empty sequence. TLC considers <<>> equal to "", whereas a function with an empty domain only equals <<>>. */
  private static final Value EMPTY = new FcnRcdValue(new Value[0], new Value[0], true);

  private final String text;
  private int at;

  public Input(String text) {
    this.text = text;
  }

  /** Moves to the content of the next field, which must have this name. */
  public Input field(String name) {
    skipSpace();
    if (!text.startsWith(name, at) || !text.startsWith("=", at + name.length())) throw unexpected("the field " + name);
    at += name.length() + 1;
    return this;
  }

  /** Also reads the length of a list, whose items follow. */
  public int number(String name) {
    return field(name).number();
  }

  public double decimal(String name) {
    return field(name).decimal();
  }

  public boolean flag(String name) {
    return field(name).flag();
  }

  public int[] numbers(String name) {
    return field(name).numbers();
  }

  public Column column(String name) {
    int length = number(name),
      start = at + 1;
    if (start + length > text.length()) throw unexpected("a column of " + length + " bytes");
    at = start + length;
    return new Column(text, start, at);
  }

  public String word(String name) {
    return field(name).word();
  }

  public List<String> words(String name) {
    return field(name).words();
  }

  public Value value(String name) {
    return field(name).value();
  }

  /** Fails if a field has not been read. */
  public void end() {
    skipSpace();
    if (at < text.length()) throw unexpected("the end of the request");
  }

  /** For an answer that ends early, and so does not need the remaining fields. */
  public void skipRest() {
    at = text.length();
  }

  private IllegalArgumentException unexpected(String expected) {
    int end = at;
    while (end < text.length() && isWordCharacter(text.charAt(end))) end++;
    String found = "`" + text.substring(at, Math.min(at + 40, text.length())) + "`";
    if (at == text.length()) found = "the end of the request";
    else if (text.startsWith("=", end)) found = "the field " + text.substring(at, end);
    return new IllegalArgumentException("expected " + expected + ", but found " + found);
  }

  public int number() {
    return Integer.parseInt(word());
  }

  /** Reads a floating-point number, which is written in quotes. */
  public double decimal() {
    skip("\"");
    int start = at;
    at = text.indexOf('"', start) + 1;
    return Double.parseDouble(text.substring(start, at - 1));
  }

  public boolean flag() {
    return number() != 0;
  }

  /** Reads a count, followed by that many numbers. */
  public int[] numbers() {
    int[] numbers = new int[number()];
    for (int i = 0; i < numbers.length; i++) numbers[i] = number();
    return numbers;
  }

  private List<String> words() {
    List<String> words = new ArrayList<>();
    for (int count = number(); count > 0; count--) words.add(word());
    return words;
  }

  public String word() {
    skipSpace();
    int start = at;
    while (at < text.length() && isWordCharacter(text.charAt(at))) at++;
    if (start == at || text.startsWith("=", at)) {
      at = start;
      throw unexpected("a number, a word or a value");
    }
    return text.substring(start, at);
  }

  public Value value() {
    if (skip("<<")) return new TupleValue(values(">>"));
    if (skip("{")) return new SetEnumValue(values("}"), false);
    if (skip("[")) return record("|->");
    if (skip("\"")) return new StringValue(string());
    if (skip("@\"")) return modelValue(string());
    String word = word();
    if (Character.isDigit(word.charAt(0))) {
      return word.length() < 10 ? IntValue.gen(Integer.parseInt(word)) : Conf_BigInt.of(new BigInteger(word));
    }
    if (word.equals("TRUE")) return BoolValue.ValTrue;
    if (word.equals("FALSE")) return BoolValue.ValFalse;
    if (word.equals("Conf_Empty")) return EMPTY;
    Value[] operands = skip("(") ? values(")") : null;
    if (word.equals("Conf_Below")) return Conf_BigInt.of(Conf_BigInt.integerOf(operands[0]).not());
    if (word.equals("Conf_Printed")) return PrintedValue.parse(((StringValue) operands[0]).val.toString());
    if (word.equals("Conf_Pair")) return TLC.MakeFcn(operands[0], operands[1]);
    if (word.equals("Conf_Merge")) return TLC.CombineFcn(operands[0], operands[1]);
    throw new IllegalStateException("the request has the unknown name " + word);
  }

  Value[] values(String end) {
    List<Value> values = new ArrayList<>();
    for (; !skip(end); skip(",")) values.add(value());
    return values.toArray(new Value[0]);
  }

  /** In an answer, a set that is too large to list looks like a model value. It must not come back as one. */
  private static Value modelValue(String name) {
    if (name.indexOf(' ') < 0 && name.indexOf('.') < 0) return ModelValue.make(name);
    throw unlistedSet(name);
  }

  static Failure unlistedSet(String text) {
    return Failure.of(new IllegalStateException("The state contains a set that is too large to list: " + text));
  }

  RecordValue record(String separator) {
    List<UniqueString> names = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (; !skip("]"); skip(",")) {
      names.add(UniqueString.uniqueStringOf(word()));
      skip(separator);
      values.add(value());
    }
    return new RecordValue(names.toArray(new UniqueString[0]), values.toArray(new Value[0]), false);
  }

  private String string() {
    StringBuilder content = new StringBuilder();
    for (char c; (c = text.charAt(at++)) != '"'; ) {
      content.append(c == '\\' ? "\"\\\t\n\f\r\0".charAt("\"\\tnfr0".indexOf(text.charAt(at++))) : c);
    }
    return content.toString();
  }

  private static boolean isWordCharacter(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '-';
  }

  boolean isAt(Pattern pattern) {
    skipSpace();
    return pattern.matcher(text).region(at, text.length()).lookingAt();
  }

  boolean skip(String token) {
    skipSpace();
    boolean isThere = text.startsWith(token, at);
    if (isThere) at += token.length();
    return isThere;
  }

  private void skipSpace() {
    while (at < text.length() && text.charAt(at) <= ' ') at++;
  }
}
