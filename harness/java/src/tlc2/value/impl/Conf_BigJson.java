package tlc2.value.impl;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/** The filter for the module Json, which keeps only the low 32 bits of a number. An element is one of Gson's or Jackson's. */
public final class Conf_BigJson {

  private static final BigDecimal LEAST = BigDecimal.valueOf(Integer.MIN_VALUE),
    GREATEST = BigDecimal.valueOf(Integer.MAX_VALUE);
  private static final Pattern SCALAR = Pattern.compile("\\.(JsonPrimitive|(Long|BigInteger|Decimal|Double)Node)$");

  public static boolean isLarge(Object element) {
    if (isDouble(element) && element.toString().contains("Infinity")) return true;
    String text = SCALAR.matcher(element.getClass().getName()).find() ? element.toString() : "\"";
    if (text.charAt(0) != '-' && !Character.isDigit(text.charAt(0))) return false;
    BigDecimal number = new BigDecimal(text);
    return number.compareTo(LEAST) < 0 || number.compareTo(GREATEST) > 0;
  }

  public static Value parse(Object element) {
    if (isDouble(element)) {
      throw Conf_BigInt.error(
        "The JSON number " + element + " may be rounded. Write it without a fraction or an exponent."
      );
    }
    BigDecimal number = new BigDecimal(element.toString()).stripTrailingZeros();
    if (number.scale() > 0) throw Conf_BigInt.error("The JSON number " + element + " is not an integer.");
    // Expanding a huge exponent would take long.
    if (number.scale() < -Conf_BigInt.MAX_BITS) throw Conf_BigInt.beyondLimit();
    return Conf_BigInt.of(number.toBigIntegerExact());
  }

  private static boolean isDouble(Object element) {
    return element.getClass().getName().endsWith(".DoubleNode");
  }
}
