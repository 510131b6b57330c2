package tlc2.value.impl;

import tlc2.util.FP64;

/** #1076: TLC keeps only the low byte of each character in the fingerprint of a string, so different states may count as one. */
public final class Conf_WideStrings {

  /** No fingerprint of a value starts with this byte. */
  private static final byte MARK = (byte) 0xFF;

  private Conf_WideStrings() {}

  public static boolean always(long fingerprint, String text) {
    return true;
  }

  /** The high bytes follow the low ones, unless they are all zero. */
  public static long extend(long fingerprint, String text) {
    int bits = 0;
    for (int index = 0; index < text.length(); index++) {
      char character = text.charAt(index);
      fingerprint = FP64.Extend(fingerprint, character);
      bits |= character;
    }
    if (bits <= 0xFF) return fingerprint;
    fingerprint = FP64.Extend(fingerprint, MARK);
    for (int index = 0; index < text.length(); index++) fingerprint = FP64.Extend(
      fingerprint,
      (byte) (text.charAt(index) >> 8)
    );
    return fingerprint;
  }
}
