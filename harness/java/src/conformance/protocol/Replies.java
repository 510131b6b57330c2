package conformance.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/** Writes the replies to stdout, each after a mark that the spec cannot print. */
public final class Replies {

  private static final int MOST_DEFERRED_BYTES = 8_192;

  private final String mark;
  private final ByteArrayOutputStream deferred = new ByteArrayOutputStream(2 * MOST_DEFERRED_BYTES);

  public Replies(String mark) {
    this.mark = mark;
  }

  public void send(int id, String kind, Object value) {
    send(id, kind, value, false);
  }

  /** With `mayWait`, a short reply is written together with the next one, which saves a system call on both sides. */
  void send(int id, String kind, Object value, boolean mayWait) {
    byte[] line = (mark + ":" + id + " " + kind + " " + Json.text(value) + "\n").getBytes(UTF_8);
    synchronized (deferred) {
      boolean isShort = line.length <= MOST_DEFERRED_BYTES;
      if (isShort) deferred.writeBytes(line);
      if (isShort && mayWait) return;
      write(deferred.toByteArray());
      deferred.reset();
      if (!isShort) write(line);
    }
  }

  /** One call writes whole lines, so that they cannot be mixed with what the spec prints. */
  private static void write(byte[] lines) {
    System.out.write(lines, 0, lines.length);
    System.out.flush();
  }
}
