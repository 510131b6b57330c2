package conformance.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Writes the replies to stdout, each after a mark that the spec cannot print. */
public final class Replies {

  private final String mark;

  public Replies(String mark) {
    this.mark = mark;
  }

  /** One call writes the whole line, so that it cannot be mixed with what the spec prints. */
  public void send(int id, String kind, Object value) {
    byte[] line = (mark + ":" + id + " " + kind + " " + Json.text(value) + "\n").getBytes(UTF_8);
    System.out.write(line, 0, line.length);
    System.out.flush();
  }
}
