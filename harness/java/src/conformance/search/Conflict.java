package conformance.search;

import conformance.search.Search.Status;
import conformance.search.Subhistories.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the operations that a blocked operation conflicts with. Deleting an operation can create a contradiction, for
 * example if a read has seen it. Operations are therefore made optional instead, which only adds linearizations.
 * docs/maintainers/search.md has the details.
 */
final class Conflict {

  private static final int MOST_OPERATIONS = 8,
    MOST_UNDECIDED = 3;
  /** The number of operations before a window whose order is searched again. */
  private static final int MARGIN = 20;
  private static final long MOVES_PER_SEARCH = 100_000,
    MILLISECONDS_PER_SEARCH = 1_000,
    MILLISECONDS = 4_000;

  final Subhistories histories;
  final Event blocked;
  /** The operations of the history, or of one partition. */
  final BitSet present;
  /** No linearization has all of these operations, whichever of the others it has. */
  final BitSet required = new BitSet();
  /** The conflicting operations, each with a linearization of all other required operations. */
  final Map<Event, List<Node>> witnesses = new LinkedHashMap<>();

  private final Watchdog watchdog;
  /** The linearization that ends before the blocked operation, and the part of it that searches take as given. */
  private final List<Node> path;
  private List<Node> prefix;
  /** A factor for the budgets. */
  private final int effort;
  /** Whether a search without a given prefix has refuted the operations that are now required. */
  private boolean isProven;
  private int undecided;
  private long deadline;

  private Conflict(Subhistories histories, BitSet present, List<Node> path) {
    this.histories = histories;
    this.present = present;
    this.path = path;
    blocked = histories.run.blocked;
    effort = histories.run.shrinks ? 10 : 1;
    watchdog = histories.evaluator.batch.watchdog;
  }

  /** Returns the conflict among the given operations, or null if none could be established. */
  static Conflict find(Subhistories histories, List<Event> operations) {
    BitSet present = Subhistories.idsOf(operations);
    List<Event> order = new ArrayList<>();
    for (Event event : histories.run.matched) if (present.get(event.id)) order.add(event);
    histories.evaluator.batch.watchdog.clearBudget();
    Outcome matched = histories.follow(order);
    if (matched.status != Status.WITNESS) return null;
    Conflict conflict = new Conflict(histories, present, matched.path);
    return conflict.minimize(MARGIN) || conflict.minimize(order.size()) ? conflict : null;
  }

  /** Makes ever larger windows of the latest operations optional. Returns whether the required ones still conflict. */
  private boolean minimize(int margin) {
    required.set(blocked.id);
    for (Node node : path) if (!node.event.is(Event.INDETERMINATE)) required.set(node.event.id);
    witnesses.clear();
    witnesses.put(blocked, path);
    undecided = 0;
    isProven = false;
    deadline = System.nanoTime() + effort * MILLISECONDS * 1_000_000;
    // After the first conflicting operation, one more window has to pass without a new one.
    for (int size = 4, known = 1; mayContinue(); size *= 2) {
      int from = Math.max(0, path.size() - size);
      prefix = path.subList(0, Math.max(0, firstConcurrent(from) - margin));
      makeOptional(candidatesFrom(from));
      if (from == 0 || (known > 1 && known == witnesses.size())) break;
      known = witnesses.size();
    }
    // A given prefix excludes linearizations, so only a search without one proves the conflict.
    watchdog.clearBudget();
    return isProven || histories.search(present, required, List.of()).status == Status.EXHAUSTED;
  }

  private boolean mayContinue() {
    return witnesses.size() < MOST_OPERATIONS && undecided < MOST_UNDECIDED && !watchdog.hasPassed(deadline);
  }

  /** Returns the first position on the path that may come after position `from` or after the blocked operation. */
  private int firstConcurrent(int from) {
    for (int position = 0; position < from; position++) {
      Event event = histories.eventOf(path.get(position));
      boolean isEarlier = event.happensBefore(blocked) && event.happensBefore(histories.eventOf(path.get(from)));
      if (!isEarlier && !event.is(Event.DETACHED)) return position;
    }
    return from;
  }

  /**
   * Returns the required operations of a window that may affect the conflict, or observe one that does. The latest come
   * first, so that the conflict keeps a write instead of a read that has seen the write.
   */
  private List<Event> candidatesFrom(int from) {
    List<Event> relevant = new ArrayList<>(witnesses.keySet()),
      candidates = new ArrayList<>();
    for (Node node : path.subList(from, path.size())) {
      Event event = histories.eventOf(node);
      if (!event.is(Event.READ_ONLY) && !interferes(event, relevant)) continue;
      if (!event.is(Event.READ_ONLY)) relevant.add(event);
      if (required.get(event.id) && !event.is(Event.INITIAL) && !witnesses.containsKey(event)) candidates.add(event);
    }
    Collections.reverse(candidates);
    return candidates;
  }

  /** Silent steps and properties can connect operations whose footprints are disjoint. */
  boolean interferes(Event event, Iterable<Event> others) {
    for (Event other : others) if (event.footprint.conflictsWith(other.footprint)) return true;
    return histories.evaluator.batch.hasSilent || !histories.evaluator.properties.isEmpty();
  }

  /** Makes as many of the operations optional as the conflict allows, by bisection. */
  private void makeOptional(List<Event> operations) {
    if (operations.isEmpty() || !mayContinue()) return;
    BitSet ids = Subhistories.idsOf(operations);
    required.andNot(ids);
    watchdog.setBudget(effort * MOVES_PER_SEARCH, effort * MILLISECONDS_PER_SEARCH);
    Outcome outcome = histories.search(present, required, prefix);
    if (outcome.status == Status.EXHAUSTED) {
      isProven = prefix.isEmpty();
      return;
    }
    required.or(ids);
    if (outcome.status == Status.OPEN) undecided++;
    if (operations.size() > 1) {
      makeOptional(operations.subList(0, operations.size() / 2));
      makeOptional(operations.subList(operations.size() / 2, operations.size()));
    } else if (outcome.status == Status.WITNESS) witnesses.put(operations.get(0), outcome.path);
  }

  /** Returns the required operations that were not shown to be part of the conflict, nor to be irrelevant to it. */
  List<Event> assumed() {
    List<Event> assumed = new ArrayList<>();
    for (Event event : histories.eventsOf(required)) {
      if (!witnesses.containsKey(event) && !event.is(Event.INITIAL)) assumed.add(event);
    }
    return assumed;
  }
}
