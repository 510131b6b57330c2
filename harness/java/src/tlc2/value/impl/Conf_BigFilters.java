package tlc2.value.impl;

import java.math.BigInteger;
import tla2sany.parser.SimpleCharStream;
import tla2sany.parser.SyntaxTreeNode;
import tla2sany.parser.TLAplusParserTokenManager;
import tla2sany.parser.Token;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.impl.ModelConfig;
import tlc2.value.IValue;

/** The filters that introduce large integers to TLC's classes. harness/tlc/integers/README.md justifies each. */
public final class Conf_BigFilters {

  /** A numeral with at most this many decimal digits fits in 32 bits. */
  private static final int SMALL_DIGITS = 9;

  public static boolean isLarge(IntValue small, Object other) {
    return other instanceof Conf_BigInt;
  }

  public static int compare(IntValue small, Object large) {
    return -((Conf_BigInt) large).value.signum();
  }

  public static boolean areEqual(IntValue small, Object large) {
    return false;
  }

  public static boolean isLarge(IntervalValue range, Value element) {
    return element instanceof Conf_BigInt;
  }

  public static boolean contains(IntervalValue range, Value large) {
    return false;
  }

  public static boolean wrapsAround(IntervalValue range) {
    return range.high == Integer.MAX_VALUE;
  }

  public static ValueEnumeration elements(IntervalValue range) {
    return new Conf_BigRange(BigInteger.valueOf(range.low), BigInteger.valueOf(range.high)).elements();
  }

  public static boolean isLarge(TupleValue tuple, Value key) {
    return key instanceof Conf_BigInt;
  }

  public static Value select(TupleValue tuple, Value large) {
    return null;
  }

  public static boolean isLarge(FcnRcdValue function, Value key) {
    return key instanceof Conf_BigInt && function.intv != null;
  }

  public static Value select(FcnRcdValue function, Value large) {
    return null;
  }

  public static boolean isLarge(TupleValue tuple, Value key, int flags) {
    return key instanceof Conf_BigInt;
  }

  public static Value apply(TupleValue tuple, Value large, int flags) {
    throw Conf_BigInt.error("Attempted to access index " + large + " of tuple\n" + tuple + "\nwhich is out of bounds.");
  }

  /** Whether a function over an interval meets a function of the same size, and either has a key that is far from 0. */
  public static boolean needsListedKeys(FcnRcdValue function, Object other) {
    if (other instanceof TupleValue) {
      return ((TupleValue) other).elems.length == function.values.length && hasFarKey(function);
    }
    if (!(other instanceof FcnRcdValue || other instanceof FcnLambdaValue)) return false;
    FcnRcdValue second = (FcnRcdValue) ((Value) other).toFcnRcd();
    return (
      (function.intv != null || second.intv != null) &&
      function.values.length == second.values.length &&
      (hasFarKey(function) || hasFarKey(second))
    );
  }

  public static int compare(FcnRcdValue function, Object other) {
    return withListedKeys(function).compareTo(withListedKeys(other));
  }

  public static boolean areEqual(FcnRcdValue function, Object other) {
    return withListedKeys(function).equals(withListedKeys(other));
  }

  private static boolean hasFarKey(FcnRcdValue function) {
    if (function.intv != null) return isFar(function.intv.low) || isFar(function.intv.high);
    for (Value key : function.domain) {
      if (key instanceof IntValue ? isFar(((IntValue) key).val) : key instanceof Conf_BigInt) return true;
    }
    return false;
  }

  /** The difference of two other keys cannot overflow. */
  private static boolean isFar(int key) {
    return key >= 1 << 30 || key < -(1 << 30);
  }

  private static FcnRcdValue withListedKeys(Object value) {
    FcnRcdValue function = (FcnRcdValue) ((Value) value).toFcnRcd();
    return function.intv == null ? function : new FcnRcdValue(function.getDomainAsValues(), function.values, true);
  }

  public static boolean hasLargeKey(SetOfTuplesValue product, Value element) {
    Value function = element instanceof FcnLambdaValue ? element.toFcnRcd() : element;
    if (!(function instanceof FcnRcdValue) || ((FcnRcdValue) function).intv != null) return false;
    for (Value key : ((FcnRcdValue) function).domain) if (key instanceof Conf_BigInt) return true;
    return false;
  }

  public static boolean contains(SetOfTuplesValue product, Value function) {
    return false;
  }

  public static IValue restore(IValue read) {
    return Conf_BigInt.restore((TupleValue) read);
  }

  /** Returns a binary, octal or hexadecimal numeral outside 32 bits in decimal, and any other text as it is. */
  public static String inDecimal(SyntaxTreeNode node, String text) {
    if (text.length() <= SMALL_DIGITS || text.charAt(0) != '\\') return text;
    if (!text.matches("\\\\([bB][01]+|[oO][0-7]+|[hH]\\p{XDigit}+)")) return text;
    char base = Character.toLowerCase(text.charAt(1));
    BigInteger number = new BigInteger(text.substring(2), base == 'b' ? 2 : base == 'o' ? 8 : 16);
    return number.bitLength() < Integer.SIZE ? text : number.toString();
  }

  /** TLC refuses a numeral that has a large value. It now stores 0 for it, which `numeralValue` replaces. */
  public static BigInteger hideLargeValue(NumeralNode numeral, BigInteger large) {
    return null;
  }

  public static Object numeralValue(SemanticNode node, int tool, Object value) {
    boolean isLarge = node instanceof NumeralNode && value instanceof IntValue && !((NumeralNode) node).useVal();
    return isLarge ? Conf_BigInt.of(new BigInteger(node.toString())) : value;
  }

  public static boolean isLongNumeral(
    ModelConfig cfg,
    Token token,
    SimpleCharStream in,
    TLAplusParserTokenManager lexer
  ) {
    return token.image != null && token.image.length() > SMALL_DIGITS && token.image.matches("[0-9]+");
  }

  public static Value parse(ModelConfig cfg, Token token, SimpleCharStream in, TLAplusParserTokenManager lexer) {
    return Conf_BigInt.of(new BigInteger(token.image));
  }

  // TLC 1.8 also passes the text that it has read so far.
  public static boolean isLongNumeral(
    ModelConfig cfg,
    Token token,
    SimpleCharStream in,
    TLAplusParserTokenManager lexer,
    StringBuffer read
  ) {
    return isLongNumeral(cfg, token, in, lexer);
  }

  public static Value parse(
    ModelConfig cfg,
    Token token,
    SimpleCharStream in,
    TLAplusParserTokenManager lexer,
    StringBuffer read
  ) {
    return parse(cfg, token, in, lexer);
  }
}
