package conformance.search;

import conformance.internals.SlowChoice;
import conformance.internals.Spec;
import conformance.protocol.Json;
import conformance.protocol.Request;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Map;

/**
 * Enforces the limits of a search, and sends its progress and results. It runs in its own thread, because a single
 * evaluation may never return.
 */
final class Watchdog extends Thread {

  /** Ends one of the searches that explain a verdict. The run continues. */
  static final class OverBudget extends RuntimeException {

    private static final long serialVersionUID = 1;
  }

  private static final int INTERVAL_MILLISECONDS = 250;
  /** After a sample of states, the search runs for this many times as long as the sample took. */
  private static final int SAMPLE_PAUSE = 20;

  /** A search that keeps advancing is also sampled after this many intervals, for the advice in its progress. */
  private static final int SLOW_INTERVALS = 16;

  private final Request request;
  private final Spec spec;
  /** How often the run was inspected, how often it was then busy with a choice, and the latest such choice. */
  private int inspections, slowInspections;
  private SlowChoice slowChoice;
  /** The number of the run that is being searched, or -1. */
  private int run = -1;
  private volatile long moves;
  private long runStart;
  private Run searched;
  /** The node with the most matched events, and the latest one whose path was sent. */
  private volatile Node furthest;
  private Node sent;
  /** Asks the search for a sample. The pauses double while it stays at the same node. */
  volatile boolean wantsSample;
  private int intervalsAtNode, intervalsForSample;
  private boolean hasSlowSample;
  private long earliestSample = System.nanoTime();
  /** How often any search of the run, or of a part of it, has matched more than it had before. */
  private volatile long advances;
  private volatile boolean isOutOfMemory;
  private long lastMove = Long.MAX_VALUE;
  private long budgetEnd;

  Watchdog(Request request, Spec spec) {
    this.request = request;
    this.spec = spec;
    setDaemon(true);
  }

  @Override
  public void run() {
    // The measurement may date from an earlier request, whose data is now garbage.
    if (isHeapFull()) System.gc();
    try {
      while (true) {
        Thread.sleep(INTERVAL_MILLISECONDS);
        isOutOfMemory = isHeapFull();
        inspect();
        sendProgress(Map.of());
      }
    } catch (InterruptedException finished) {
      // The batch is done.
    } catch (OutOfMemoryError full) {
      isOutOfMemory = true;
    }
  }

  synchronized void begin(int number, Run next) {
    run = number;
    runStart = System.nanoTime();
    advances = moves = inspections = slowInspections = 0;
    searched = next;
    furthest = sent = null;
    wantsSample = hasSlowSample = false;
    sendProgress(Map.of());
  }

  void noteProgress() {
    advances++;
  }

  /** Counts a move, or throws if a limit has been reached. */
  void move(Node best) {
    furthest = best;
    if (request.isCancelled) throw new Request.Cancelled();
    if (isOutOfMemory) throw new OutOfMemoryError();
    moves++;
    if (lastMove < Long.MAX_VALUE && (moves > lastMove || hasPassed(budgetEnd))) throw new OverBudget();
  }

  /** Returns whether a value of System.nanoTime has passed. The answer then depends on the speed of the machine. */
  boolean hasPassed(long deadline) {
    if (System.nanoTime() - deadline <= 0) return false;
    request.sendLimited();
    return true;
  }

  void setBudget(long furtherMoves, long milliseconds) {
    lastMove = moves + furtherMoves;
    budgetEnd = System.nanoTime() + milliseconds * 1_000_000;
  }

  void clearBudget() {
    lastMove = Long.MAX_VALUE;
  }

  /** The next reply is the progress that `begin` sends, or the end of the request. */
  synchronized void end(Result result) {
    request.sendPart(result.toJson(run, moves, (System.nanoTime() - runStart) / 1_000_000_000), true);
    run = -1;
  }

  /** Sends the states at the furthest node, and the counts. The thread of the search calls this. */
  synchronized void sendSample(Search search, Multipliers multipliers) {
    long start = System.nanoTime();
    furthest = search.best;
    sendProgress(Map.of("counts", Json.object("states", multipliers.nodes, "multipliers", multipliers.toJson())));
    try {
      sendProgress(Map.of("sample", FurthestPoint.sample(search)));
    } catch (OutOfMemoryError | StackOverflowError | RuntimeException unwritable) {
      // The report does without the sample, which must not end a search that may still succeed.
    }
    wantsSample = false;
    hasSlowSample = inspections >= SLOW_INTERVALS;
    intervalsForSample = 2 * intervalsAtNode;
    earliestSample = start + SAMPLE_PAUSE * (System.nanoTime() - start);
  }

  private synchronized void inspect() {
    boolean isDue = furthest != null && furthest == sent && ++intervalsAtNode > intervalsForSample;
    wantsSample =
      (isDue || (inspections >= SLOW_INTERVALS && !hasSlowSample)) && System.nanoTime() - earliestSample > 0;
    SlowChoice current = spec.slowChoice();
    inspections++;
    if (current == null) return;
    slowInspections++;
    slowChoice = current;
  }

  private synchronized void sendProgress(Map<String, Object> details) {
    if (run < 0) return;
    Node node = furthest;
    int matched = node == null ? 0 : node.cut.events;
    Map<String, Object> progress = Json.object("run", run, "matched", matched, "moves", moves, "advances", advances);
    if (2 * slowInspections > inspections) progress.put("slowChoice", toJson(slowChoice));
    if (node != sent) {
      progress.put("path", FurthestPoint.pathChange(sent, node, searched));
      intervalsAtNode = 0;
      intervalsForSample = 1;
    }
    progress.putAll(details);
    request.sendProgress(progress);
    sent = node;
  }

  private static Object toJson(SlowChoice choice) {
    return Json.object(
      "symbol",
      choice.symbol,
      "at",
      choice.at,
      "size",
      choice.size,
      "isInitial",
      choice.isInitial,
      "isVariable",
      choice.isVariable,
      "openVariables",
      choice.openVariables
    );
  }

  /** Detects a nearly full heap early, because the JVM would collect garbage for minutes before it failed. */
  private static boolean isHeapFull() {
    Runtime runtime = Runtime.getRuntime();
    if (runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 2) return false;
    // Only the old generation supports a threshold.
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported() && pool.getCollectionUsage() != null) {
        return pool.getCollectionUsage().getUsed() > 0.95 * pool.getUsage().getMax();
      }
    }
    return false;
  }
}
