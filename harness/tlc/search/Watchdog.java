package conformance;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import util.ToolIO;

/**
 * Enforces the time and memory limits, and prints progress and results. It runs in its own thread, because a single
 * evaluation may never return.
 */
final class Watchdog extends Thread {
  static final class OutOfTime extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Ends one of the searches that explain a verdict. The run continues. */
  static final class OverBudget extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final int INTERVAL_MILLISECONDS = 250;

  private final String mark;
  private final long deadline;
  /** The number of the run that is being searched, or -1. */
  private int run = -1;
  private volatile long moves;
  private volatile int matched;
  private volatile boolean isOutOfTime;
  private volatile boolean isOutOfMemory;
  private long lastMove = Long.MAX_VALUE;
  private long budgetEnd;

  Watchdog(String mark, long milliseconds) {
    this.mark = mark;
    deadline = System.nanoTime() + milliseconds * 1_000_000;
    setDaemon(true);
  }

  @Override
  public void run() {
    try {
      while (true) {
        Thread.sleep(INTERVAL_MILLISECONDS);
        isOutOfTime = System.nanoTime() - deadline > 0;
        isOutOfMemory = isHeapFull();
        printProgress();
      }
    } catch (InterruptedException finished) {
      // The batch is done.
    } catch (OutOfMemoryError full) {
      isOutOfMemory = true;
    }
  }

  synchronized void begin(int number) {
    run = number;
    moves = matched = 0;
    printProgress();
  }

  /** Counts a move, or throws if a limit has been reached. */
  void move(int matchedEvents) {
    matched = matchedEvents;
    if (isOutOfTime) throw new OutOfTime();
    if (isOutOfMemory) throw new OutOfMemoryError();
    moves++;
    if (lastMove < Long.MAX_VALUE && (moves > lastMove || System.nanoTime() - budgetEnd > 0)) throw new OverBudget();
  }

  void setBudget(long furtherMoves, long milliseconds) {
    lastMove = moves + furtherMoves;
    budgetEnd = System.nanoTime() + milliseconds * 1_000_000;
  }

  void clearBudget() {
    lastMove = Long.MAX_VALUE;
  }

  synchronized void end(Result result) {
    print(result.toJson(run, moves));
    run = -1;
  }

  private synchronized void printProgress() {
    if (run >= 0) print(Result.json("run", run, "matched", matched, "moves", moves));
  }

  /** Detects a nearly full heap early, because the JVM would collect garbage for minutes before it failed. */
  private static boolean isHeapFull() {
    Runtime runtime = Runtime.getRuntime();
    if (runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 2) return false;
    // Only the old generation supports a threshold.
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans())
      if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported() && pool.getCollectionUsage() != null)
        return pool.getCollectionUsage().getUsed() > 0.95 * pool.getUsage().getMax();
    return false;
  }

  /** Prints a value in the same format as `Conf_Print`. */
  private void print(String json) {
    String escaped = json.replace("\\", "\\\\").replace("\"", "\\\"");
    ToolIO.out.println("\"<<\\\"" + mark + "\\\", " + escaped + ">>\"");
  }
}
