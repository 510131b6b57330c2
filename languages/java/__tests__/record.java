import java.math.BigInteger;
import java.util.Map;
import tla.Tla;

/** Records a trace configured by environment variables, between two stdout lines. */
class Main {
  private static int number(String name, int otherwise) {
    String value = System.getenv(name);
    return value == null ? otherwise : Integer.parseInt(value);
  }

  public static void main(String[] args) {
    System.out.println("before");
    System.out.flush();
    Tla.Trace trace =
        Tla.trace("Lock")
            .maxBytes(number("MAX_BYTES", 100 << 20))
            .keep(number("KEEP", -1))
            .to(System.getenv("TLA_TRACE"));
    for (int step = 0; step < number("STEPS", 1); step++) {
      trace.step("Acquire", Map.of("c", "c".repeat(number("SIZE", 1))));
    }
    if (System.getenv("NUMBERS") != null) {
      for (String word : System.getenv("NUMBERS").split(" ")) {
        BigInteger value = new BigInteger(word);
        trace.step("Acquire", Map.of("c", value.bitLength() < 64 ? Long.valueOf(word) : value));
      }
    }
    if (System.getenv("CALLS") != null) {
      Tla.Call first = trace.begin("Acquire", Map.of("c", "a"));
      trace.begin().end("Acquire", Map.of("c", "b"));
      trace.step("Acquire", Map.of("c", "c"));
      first.end();
      trace.begin("Acquire", Map.of("c", "d")).hadNoEffect();
      trace.begin().end(null, null, () -> Map.of("holder", "a"));
      trace.begin("Acquire", Map.of("c", "f")).end(null, null, () -> Map.of("holder", "f"));
      trace.begin("Acquire", Map.of("c", "x")).end(null, Map.of("c", "g"));
      trace.begin("Acquire", Map.of("c", "e"));
    }
    if (System.getenv("INHERIT") != null) {
      String[] key = {"a"};
      Tla.Call read = trace.begin(null, Map.of("k", key, "v", 0));
      key[0] = "changed";
      read.end("Read", Map.of("v", 1));
      trace.begin("", Map.of("k", "b")).end("Read", null);
      trace.begin(null, Map.of("k", "c")).end(null, null, () -> Map.of("holder", "c"));
      trace.begin(null, Map.of("k", "d")).end();
      trace.begin(null, Map.of("k", "e")).hadNoEffect();
      trace.begin(null, Map.of("k", 0.5)).end("Read", Map.of("v", 2));
      trace.begin().end(null, Map.of("v", 3));
    }
    trace.close();
    System.out.println("after");
  }
}
