import java.io.File;
import java.io.IOException;
import tlc2.value.ValueInputStream;
import tlc2.value.ValueOutputStream;
import tlc2.value.impl.Value;

/** Overrides two operators of Conf_IntegerProbe.tla. */
public final class Conf_IntegerProbe {

  /** Returns a tuple as a function whose domain is an IntervalValue. No expression does that in every build. */
  public static Value Conf_OverInterval(Value tuple) {
    return tuple.toFcnRcd();
  }

  /** Writes a value to a file and reads it back, as TLC's queue of states does. */
  public static Value Conf_FromDisk(Value value) throws IOException {
    File file = File.createTempFile("probe", null);
    try {
      ValueOutputStream out = new ValueOutputStream(file);
      value.write(out);
      out.close();
      ValueInputStream in = new ValueInputStream(file);
      Value read = (Value) in.read();
      in.close();
      return read;
    } finally {
      file.delete();
    }
  }
}
