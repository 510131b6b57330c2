package conformance.search;

import conformance.protocol.Json;
import conformance.protocol.Request;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.Value;

/**
 * Explains a refutation by value merging. The real search may not have come near the fault, and cannot exhaust the
 * orders around it, so the conflict is taken from the sample of the kept values. mergedRefutation.ts documents the
 * fields.
 */
final class MergedConflict {

  private static final int MOVES = 5_000,
    MOST_OPERATIONS = 8;

  private final Merging merging;
  private final Merging.Attempt attempt;
  private final Run whole;
  private final Watchdog watchdog;
  /** The conflicting operations, starting with the blocked one, and their description. */
  private List<Event> operations;
  private Map<String, Object> anomaly;

  private MergedConflict(Merging merging) {
    this.merging = merging;
    attempt = merging.refutation;
    whole = merging.whole;
    watchdog = merging.real.batch.watchdog;
  }

  /** `shown` is the real search whose path is reported. */
  static Map<String, Object> describe(Merging merging, Search shown) {
    MergedConflict conflict = new MergedConflict(merging);
    conflict.blameDeadEnd();
    try {
      conflict.refine();
    } catch (Request.Cancelled | OutOfMemoryError | Watchdog.OverBudget limit) {
      // The refutation remains valid.
      merging.real.batch.request.sendLimited();
    } finally {
      conflict.watchdog.clearBudget();
    }
    List<Value> values = new ArrayList<>();
    for (int atom : conflict.attempt.kept) values.add(merging.renaming.valueOf(atom));
    Event blocked = conflict.operations.get(0);
    return Json.object(
      "event",
      blocked.id,
      "isReached",
      isBlockedAtEnd(blocked, shown),
      "values",
      values,
      "anomaly",
      conflict.anomaly
    );
  }

  /** Blames an operation at the dead end of the abstraction, together with the others that have its kept values. */
  private void blameDeadEnd() {
    Event blocked = firstBlocked(attempt.search);
    for (Event event : attempt.search.best.cut.ready(attempt.search.run)) {
      if (!event.is(Event.INDETERMINATE) && hasKeptAtom(event) && !hasKeptAtom(blocked)) blocked = event;
    }
    operations = new ArrayList<>(List.of(whole.events.get(blocked.id)));
    for (Event event : merging.events) {
      if (event.id != blocked.id && hasKeptAtom(event) && !operations.get(0).happensBefore(event)) {
        operations.add(event);
      }
    }
    if (operations.size() > MOST_OPERATIONS) operations = operations.subList(0, 1);
    anomaly = Json.object(
      "conflict",
      Anomaly.ids(operations),
      "assumed",
      countOthers(),
      "enablers",
      Map.of(),
      "obstacles",
      List.of(),
      "writers",
      List.of(),
      "concurrent",
      List.of(),
      "kept",
      Anomaly.ids(merging.events)
    );
  }

  private boolean hasKeptAtom(Event event) {
    for (int atom : attempt.kept) if (merging.suspects.atomsOf(event).get(atom)) return true;
    return false;
  }

  /** Every assignment leaves a description that is true, because a limit may end this method at any search. */
  private void refine() {
    boolean isOriginal = attempt.sample != null && hasOnlyKeptAtoms(attempt.sample.run.events);
    Conflict conflict = attempt.sample == null ? null : findConflict(attempt.sample, isOriginal);
    watchdog.clearBudget();
    // Deleting the other operations may have created a conflict that the abstraction does not have.
    if (conflict != null && isMatched(conflict.witnesses.keySet())) conflict = null;
    if (conflict != null) adopt(conflict, isOriginal);
    BitSet ids = Subhistories.idsOf(operations),
      present = withWriters(ids);
    if (isRefuted(present, ids)) anomaly.put("assumed", 0);
    if (conflict != null && isOriginal) {
      anomaly.put("kept", Anomaly.ids(new Shrinker(conflict, List.of()).shrink()));
    } else if (isRefuted(present, present)) {
      anomaly.put("kept", Anomaly.ids(new Subhistories(whole, merging.real).eventsOf(present)));
    }
  }

  private void adopt(Conflict conflict, boolean isOriginal) {
    Map<String, Object> described = Anomaly.describe(conflict);
    operations = new ArrayList<>();
    for (Event event : conflict.witnesses.keySet()) operations.add(whole.events.get(event.id));
    // The reason for an obstacle is evaluated for the original operation, in a state that must have original values.
    if (!isOriginal) described.put("obstacles", List.of());
    described.putAll(Json.object("assumed", countOthers(), "writers", List.of(), "kept", anomaly.get("kept")));
    anomaly = described;
  }

  /** Whether the sample is just as contradictory with its original values. */
  private boolean hasOnlyKeptAtoms(List<Event> events) {
    for (Event event : events) {
      Renaming.Mentions mentions = merging.renaming.mentionsOf(event);
      BitSet others = (BitSet) mentions.listed.clone();
      for (int atom : attempt.kept) others.clear(atom);
      if (!others.isEmpty() || merging.suspects.needsOther(event, attempt.kept)) return false;
    }
    return true;
  }

  private Conflict findConflict(Search sample, boolean isOriginal) {
    BitSet required = new BitSet();
    List<Event> all = new ArrayList<>(whole.events);
    for (Event event : sample.run.events) {
      if (!event.is(Event.INDETERMINATE)) required.set(event.id);
      if (!isOriginal) all.set(event.id, merging.renaming.rename(whole.events.get(event.id), attempt.kept, true));
    }
    Run run = whole.project(all, required);
    run.orderings = Orderings.NONE;
    if (!isOriginal) run.starts = sample.run.starts;
    for (Event event : sample.order()) run.matched.add(run.events.get(event.id));
    run.blocked = run.events.get(firstBlocked(sample).id);
    Subhistories histories = new Subhistories(run, isOriginal ? merging.real.withoutProperties() : merging.evaluator);
    return Conflict.find(histories, histories.eventsOf(Subhistories.idsOf(sample.run.events)));
  }

  private boolean isMatched(Iterable<Event> events) {
    for (Event event : events) if (!attempt.search.best.cut.contains(whole.events.get(event.id))) return false;
    return true;
  }

  /** Adds the writing operations that may precede one of the given operations. */
  private BitSet withWriters(BitSet ids) {
    BitSet present = (BitSet) ids.clone();
    for (Event event : merging.events) {
      for (Event operation : operations) {
        if ((!event.is(Event.READ_ONLY) || event.is(Event.INITIAL)) && !operation.happensBefore(event)) {
          present.set(event.id);
        }
      }
    }
    return present;
  }

  private boolean isRefuted(BitSet present, BitSet required) {
    Search search = merging.search(present, required, attempt.kept, false);
    search.advance(MOVES);
    return Merging.isRefuted(search);
  }

  private int countOthers() {
    int count = 0;
    for (Event event : merging.events) {
      if (!event.is(Event.INDETERMINATE) && !event.is(Event.INITIAL) && !operations.contains(event)) count++;
    }
    return count;
  }

  /** An indeterminate operation can be skipped, so none is ready at a dead end. */
  private static Event firstBlocked(Search search) {
    return Candidates.inMergedOrder(search.best.cut.ready(search.run))[0];
  }

  private static boolean isBlockedAtEnd(Event event, Search shown) {
    if (!shown.best.cut.ready(shown.run).contains(event)) return false;
    for (Node node = shown.best.cut.nodes; node != null; node = node.sibling) {
      if (!node.isInsideEvent() && !shown.outcomes(node, event).isEmpty()) {
        return false;
      }
    }
    return true;
  }
}
