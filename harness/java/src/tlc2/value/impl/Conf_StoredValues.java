package tlc2.value.impl;

import java.io.IOException;
import tlc2.value.IValueOutputStream;
import util.Assert;

/** The filters that keep a value the same while its state waits on disk. */
final class Conf_StoredValues {

  private Conf_StoredValues() {}

  static boolean isLazy(Value value, IValueOutputStream out) {
    return true;
  }

  /** #1487: TLC expects that the fingerprint has listed every lazy value. With a VIEW, it has not. */
  static void writeListed(Value value, IValueOutputStream out) throws IOException {
    (value instanceof FcnLambdaValue ? value.toFcnRcd() : value.toSetEnum()).write(out);
  }

  /** #1500: TLC stores only 16 bits of the number of a model value. */
  static IValueOutputStream requireShortIndex(ModelValue value, IValueOutputStream out) {
    if (value.index > Short.MAX_VALUE) Assert.fail("TLC can store at most 32,768 model values.");
    return out;
  }
}
