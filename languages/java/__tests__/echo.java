// A driver that echoes each value it receives as its state, and records it.
import java.math.BigInteger;
import java.util.Map;
import tla.Tla;

class Main implements Tla.Driver {
  private static final Tla.Trace TRACE = Tla.trace("Echo").to(System.getenv("TLA_TRACE"));
  private Object v;

  public void start(Map<String, Object> state) { v = state.get("v"); }

  public void perform(Tla.Step step) {
    v = step.args().get("v");
    if (step.action().equals("Signed")) v = Tla.as(Long.class, v);
    if (step.action().equals("Large")) v = Tla.as(BigInteger.class, v);
    TRACE.step(step.action(), step.args(), () -> Map.of("v", v));
  }

  public Map<String, ?> state() { return Map.of("v", v); }

  public static void main(String[] args) {
    Tla.drive(new Main());
    TRACE.close();
  }
}
