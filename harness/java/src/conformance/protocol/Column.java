package conformance.protocol;

/** A packed list of integers, which is read in order from the text of its request. column.ts describes the format. */
public final class Column {

  private static final int DIGIT_BITS = 5,
    HAS_MORE = 32,
    FIRST_DIGIT = 48;

  private final String text;
  private final int end;
  private int at;
  private int previous;

  Column(String text, int start, int end) {
    this.text = text;
    this.at = start;
    this.end = end;
  }

  public int next() {
    int bits = 0;
    for (int shift = 0, digit = HAS_MORE; digit >= HAS_MORE; shift += DIGIT_BITS) {
      if (at == end) throw new IllegalArgumentException("a column of the request is too short");
      digit = text.charAt(at++) - FIRST_DIGIT;
      bits |= (digit & (HAS_MORE - 1)) << shift;
    }
    return (previous += (bits >>> 1) ^ -(bits & 1));
  }

  public int[] next(int count) {
    int[] items = new int[count];
    for (int i = 0; i < count; i++) items[i] = next();
    return items;
  }
}
