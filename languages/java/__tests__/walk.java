import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import tla.Tla;

/** Implements Tanks.tla. ODD selects one of the scenarios in walks.json. */
class Main implements Tla.Driver {
  private static final String ODD = System.getenv().getOrDefault("ODD", "");

  Map<String, Integer> level;
  String last;

  @Override
  public Set<String> chooses() {
    return Set.of("does not declare its choice", "leaks from the requested tank").contains(ODD) ? Set.of() : Set.of("Leak");
  }

  @Override
  public void start(Map<String, Object> state) {
    level = new HashMap<>(Map.of("a", 0, "b", 0));
    last = "none";
  }

  @Override
  public void perform(Tla.Step step) {
    String tank = (String) step.args().get("t");
    switch (step.action()) {
      case "Fill":
        fill(tank, level.get(tank) + (int) step.args().get("by"));
        break;
      case "Spill":
        set(level.get(tank) == 2, tank, 1, "spill");
        break;
      default:
        if (tank == null || !ODD.equals("leaks from the requested tank")) {
          tank = level.get("a") > 0 ? "a" : "b";
        }
        set(level.get(tank) > 0, tank, level.get(tank) - 1, "leak");
    }
  }

  private void fill(String tank, int wanted) {
    int now = wanted;
    if (wanted == 2 && tank.equals("b")) {
      switch (ODD) {
        case "throws":
          throw new IllegalStateException("no such pump");
        case "exits":
          Runtime.getRuntime().halt(3);
          break;
        case "exits with status 0":
          System.exit(0);
          break;
        case "aborts":
        case "segfaults":
          // Like a crash in native code, SIGKILL runs no shutdown hook.
          try {
            new ProcessBuilder("sh", "-c", "kill -KILL $PPID").start().waitFor();
          } catch (Exception failure) {
            throw new IllegalStateException(failure);
          }
          break;
        case "overflows its stack":
          fill(tank, wanted);
          break;
        case "hangs":
          // Ignore interrupts, like a thread that is waiting for a lock.
          while (true) {
            LockSupport.park();
          }
        case "deviates":
        case "deviates and loads":
          throw new Tla.Deviates("the second tank is never full");
        case "reaches a wrong state":
          now = 1;
          break;
        default:
      }
    }
    if (wanted > 2 && level.get(tank) == 2 && ODD.startsWith("spills")) {
      boolean isTooMuch = tank.equals("b") && ODD.equals("spills too much");
      set(true, tank, isTooMuch ? 0 : 1, "spill");
      throw new Tla.Instead("Spill", Map.of("t", tank));
    }
    if (wanted > 2 && ODD.equals("deviates at a disabled action")) {
      throw new Tla.Deviates("it overflows");
    }
    boolean canTakeMore = tank.equals("b") && ODD.equals("accepts a disabled action");
    set(wanted <= 2 || canTakeMore, tank, now, "fill");
    if (ODD.equals("reports a stale deviation")) {
      throw new Tla.Deviates("it was slow");
    }
    if (ODD.equals("reports the requested step as instead")) {
      throw new Tla.Instead("Fill", null);
    }
    if (ODD.equals("rejects a step but executes it") && tank.equals("b")) {
      throw new Tla.Refused("no");
    }
  }

  private void set(boolean can, String tank, int now, String how) {
    if (!can) {
      throw new Tla.Refused("");
    }
    level.put(tank, now);
    last = how;
  }

  @Override
  public Map<String, ?> state() {
    if (ODD.equals("hides its choice")) {
      return Map.of("last", last);
    }
    return ODD.equals("reports a partial state")
        ? Map.of("level", Tla.at("b", level.get("b")))
        : Map.of("level", level, "last", last);
  }

  static class Loading extends Main implements Tla.LoadingDriver {
    @Override
    public void load(Map<String, Object> state) {
      level = new HashMap<>();
      ((Map<?, ?>) state.get("level")).forEach((tank, now) -> level.put((String) tank, (int) now));
      last = (String) state.get("last");
    }
  }

  public static void main(String[] args) {
    Main tanks = ODD.equals("deviates and loads") ? new Loading() : new Main();
    if (args.length > 0) {
      Tla.test(Path.of(args[0]), tanks);
      System.out.println("conforms");
    } else {
      Tla.drive(tanks);
    }
  }
}
