package conformance.search;

import java.util.Arrays;

/**
 * Heuristics for the order in which the search tries the candidate next events. They affect the cost of the search,
 * never its result. The events may be copies in a projection of the run.
 *
 * <p>The urgent event is the candidate that comes first in the merged order. In a history, this is the operation that
 * returns next. Histories are merged in response order, so the ids of events serve as timestamps.
 */
final class Orderings {

  enum Heuristic {
    /** The order in which the events have been merged. */
    MERGED,

    /** A message is received as soon as it has been sent. */
    EARLY_RECEIPT,
    /** All processes run at the same speed. */
    SAME_SPEED,
    /** Each process runs as far as it can before another continues, starting with the last process. */
    ONE_PROCESS,

    /**
     * The urgent operation goes first, unless another operation's value is used strictly before the urgent operation's
     * value. In a register, an unused value is soon overwritten.
     */
    REGISTER,
    /**
     * A removal goes first as soon as it is enabled, however late it returns. An unused value either stays in the
     * queue, or an indeterminate operation removes it before the values that were added later.
     */
    QUEUE,
    /**
     * Another operation goes first if its value is used strictly after the urgent operation's value, and it cannot wait
     * until that value has been popped.
     */
    STACK,
    /** Values are added in the order in which they are first observed. */
    SET,
    /** A value only blocks others, so it is added as late as possible, unless its removal has been invoked. */
    PRIORITY_QUEUE,
  }

  /** In `Event.firstUse`: the operation introduces no value, or no other operation uses its value. */
  static final int NO_VALUE = -1,
    UNUSED = -2;
  /** The urgent key of a detached operation that is tried as soon as the urgent event is blocked. */
  static final int FALLBACK = Integer.MAX_VALUE;

  static final Orderings NONE = new Orderings(null, Heuristic.MERGED);

  /** The most promising heuristic comes first. */
  final Heuristic[] heuristics;
  private final Run run;
  /** Computed on demand by `beforeLaterUses`. */
  private int[] laterUses;

  private Orderings(Run run, Heuristic... heuristics) {
    this.run = run;
    this.heuristics = heuristics;
  }

  static Orderings of(Run run, boolean isHistory) {
    return isHistory
      ? new Orderings(
          run,
          Heuristic.REGISTER,
          Heuristic.QUEUE,
          Heuristic.STACK,
          Heuristic.SET,
          Heuristic.PRIORITY_QUEUE,
          Heuristic.MERGED
        )
      : new Orderings(run, Heuristic.MERGED, Heuristic.EARLY_RECEIPT, Heuristic.SAME_SPEED, Heuristic.ONE_PROCESS);
  }

  /** The search tries events with lower keys first. */
  int key(Heuristic heuristic, Event event) {
    int id = event.id,
      use = event.firstUse;
    return switch (heuristic) {
      case MERGED -> response(id);
      case EARLY_RECEIPT -> run.events.get(id).predecessors.length > 0 ? -1 - latestPredecessor(id) : id;
      case SAME_SPEED -> progressOf(run.events.get(id));
      case ONE_PROCESS -> -event.process;
      case REGISTER, SET -> response(use >= 0 ? use : id);
      case QUEUE -> use >= 0 ? response(use) : use == UNUSED ? last() : first(id);
      case STACK -> use >= 0 ? -invocation(use) : use == UNUSED ? -last() : first(id);
      case PRIORITY_QUEUE -> use >= 0 ? invocation(use) : use == UNUSED ? last() : first(id);
    };
  }

  /** The key that applies while an event is the urgent one. A detached operation never is, but may have `FALLBACK`. */
  int urgentKey(Heuristic heuristic, Event event) {
    int id = event.id,
      use = event.firstUse;
    int firstOrFallback = event.is(Event.DETACHED) ? FALLBACK : first(id);
    return switch (heuristic) {
      case REGISTER -> invocation(use >= 0 ? use : id);
      case QUEUE -> use >= 0 ? invocation(use) : use == UNUSED ? beforeLaterUses(id) : firstOrFallback;
      case STACK -> use >= 0 ? -response(use) : use == UNUSED ? -last() : firstOrFallback;
      case PRIORITY_QUEUE -> use == NO_VALUE ? firstOrFallback : response(id);
      default -> key(heuristic, event);
    };
  }

  /**
   * With `STACK`, an event is tried before the urgent event only if it returns by that event's horizon. An event with a
   * negative horizon may always be tried first.
   */
  int horizon(Event event) {
    return event.firstUse >= 0 ? latestPredecessor(event.firstUse) : event.firstUse == UNUSED ? last() : -1;
  }

  private int progressOf(Event event) {
    return event.is(Event.DETACHED)
      ? 0
      : (int) ((1_000_000L * event.position) / run.processes.get(event.process).size());
  }

  private static int response(int id) {
    return 2 * id;
  }

  private int invocation(int id) {
    return 2 * latestPredecessor(id) + 1;
  }

  private int last() {
    return run == null ? 0 : response(run.events.size());
  }

  /** Comes before all times and their negations. */
  private int first(int id) {
    return response(id) - 2 * last() - 1;
  }

  private int latestPredecessor(int id) {
    return run.events.get(id).latestPredecessor;
  }

  /** Returns the time just before the first use of any value that is introduced after an operation has returned. */
  private int beforeLaterUses(int id) {
    if (laterUses == null) {
      laterUses = new int[run.events.size()];
      Arrays.fill(laterUses, last());
      for (Event event : run.events) {
        int previous = event.firstUse < 0 ? -1 : latestPredecessor(event.id);
        if (previous >= 0) laterUses[previous] = Math.min(laterUses[previous], response(event.firstUse));
      }
      for (int i = laterUses.length - 2; i >= 0; i--) laterUses[i] = Math.min(laterUses[i], laterUses[i + 1]);
    }
    return laterUses[id] - 1;
  }
}
