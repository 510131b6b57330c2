import java.util.List;
import java.util.Map;
import tla.Tla;

public class LockTest {
  public static void main(String[] args) throws Exception {
    for (String action : List.of("Wait", "Acquire")) {
      try {
        Tla.validate("Lock", trace -> {
          trace.step("Acquire", Map.of("c", "c1"));
          trace.step(action, Map.of("c", "c2"));
        });
        System.out.println("PASS: Test" + action);
      } catch (AssertionError error) {
        System.out.println("FAIL: Test" + action + "\n" + error.getMessage());
      }
    }
  }
}
