// Implements Stock.tla, with a lock unless LOCK=no. If RUNS is set, records that many runs of three
// threads. Otherwise acts as a driver.
import java.util.Map;
import tla.Tla;

class Main implements Tla.Driver {
  private static final boolean IS_LOCKED = !"no".equals(System.getenv("LOCK"));
  private int parcels;
  private int taken;

  private boolean changeAlone(String action) {
    boolean brings = action.equals("Bring");
    int before = parcels;
    if (before == (brings ? 3 : 0)) return false;
    parcels = before + (brings ? 1 : -1);
    if (!brings) taken += 1;
    return true;
  }

  private boolean change(String action) {
    if (!IS_LOCKED) return changeAlone(action);
    synchronized (this) { return changeAlone(action); }
  }

  public void start(Map<String, Object> state) { parcels = taken = 0; }

  public void perform(Tla.Step step) {
    if (!change(step.action())) throw new Tla.Refused("full, or empty");
  }

  public Map<String, ?> state() { return Map.of("parcels", parcels, "taken", taken); }

  private void work(Tla.Trace trace, int run, int thread) {
    for (int turn = 0; turn < 20; turn++) {
      String action = (thread + turn / (1 + run % 4)) % 2 == 0 ? "Bring" : "Take";
      Tla.Call call = trace.begin(action, Map.of());
      boolean isDone = change(action);
      Thread.yield();
      if (isDone) call.end();
      else call.hadNoEffect();
    }
  }

  private void record(int run) throws InterruptedException {
    Tla.Trace trace = Tla.trace("Stock").to(run + ".ndjson");
    Thread[] threads = new Thread[3];
    java.util.Arrays.setAll(threads, number -> new Thread(() -> work(trace, run, number)));
    for (Thread thread : threads) thread.start();
    for (Thread thread : threads) thread.join();
    trace.close();
  }

  public static void main(String[] args) throws InterruptedException {
    String runs = System.getenv("RUNS");
    if (runs == null) Tla.drive(new Main());
    else for (int run = 0; run < Integer.parseInt(runs); run++) new Main().record(run);
  }
}
