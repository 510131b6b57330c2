package conformance.search;

import conformance.protocol.Column;
import conformance.protocol.Input;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.Value;

/** Reads the runs of a request one at a time. Their events share the columns that searchInput.ts writes. */
final class RunReader {

  /** The flags of the steps of a plain event, which has one step without flags and no silent rules. */
  private static final int[] PLAIN = { 0 };

  private final Input in;
  private final Footprint[] footprints;
  private final Column eventFlags, processNumbers, stepCounts, ruleCounts, predecessorCounts;
  private final Column kinds, stepFlags, rules, predecessors, footprintNumbers, firstUses;
  /** The shape of a plain event is its kind. The other shapes are numbered after the kinds. */
  private final int kindCount;
  private final Map<String, Integer> shapes = new HashMap<>();
  /** Null if no names are interchangeable. */
  private final CanonicalForm canonicalForm;

  RunReader(Batch batch) {
    in = batch.request.in;
    footprints = batch.readSettings();
    kindCount = batch.events.size();
    eventFlags = in.column("eventFlags");
    processNumbers = in.column("processNumbers");
    stepCounts = in.column("stepCounts");
    ruleCounts = in.column("ruleCounts");
    predecessorCounts = in.column("predecessorCounts");
    kinds = in.column("kinds");
    stepFlags = in.column("stepFlags");
    rules = in.column("rules");
    predecessors = in.column("predecessors");
    footprintNumbers = in.column("footprintNumbers");
    firstUses = in.column("firstUses");
    canonicalForm = in.flag("isSymmetric") ? new CanonicalForm(in) : null;
  }

  Run read() {
    Run run = new Run(in.number("processes"));
    run.first = in.number("first");
    run.continues = in.flag("continues");
    run.reduces = in.flag("reduces");
    run.everyOrder = in.flag("everyOrder");
    run.isComplete = in.flag("isComplete");
    run.endTime = in.decimal("endTime");
    run.unreachableGoals = in.numbers("unreachableGoals");
    run.starts = new Value[in.number("starts")];
    for (int i = 0; i < run.starts.length; i++) run.starts[i] = in.value();
    boolean hasFootprints = in.flag("hasFootprints"),
      isHistory = in.flag("isHistory");
    List<Event> earlier = new ArrayList<>();
    for (int id = 0, count = in.number("events"); id < count; id++) {
      Footprint footprint = hasFootprints ? footprints[footprintNumbers.next()] : Footprint.NONE;
      earlier.clear();
      for (int left = predecessorCounts.next(); left > 0; left--) earlier.add(run.events.get(predecessors.next()));
      run.add(
        readEvent(id, footprint, isHistory ? firstUses.next() : Orderings.NO_VALUE),
        processNumbers.next(),
        earlier
      );
    }
    for (int id = 0, count = in.number("times"); id < count; id++) run.events.get(id).readTimes(in);
    if (!run.hasOneOrder()) run.orderings = Orderings.of(run, isHistory);
    for (int id : in.numbers("matched")) run.matched.add(run.events.get(id));
    if (!run.matched.isEmpty()) run.blocked = run.matched.removeLast();
    run.shrinks = in.flag("shrinks");
    run.isPartition = in.flag("isPartition");
    run.mergePlan = MergePlan.read(in);
    if (canonicalForm != null && run.reduces && !run.continues) run.symmetry = new Symmetry(canonicalForm);
    return run;
  }

  private Event readEvent(int id, Footprint footprint, int firstUse) {
    int[] ownKinds = kinds.next(stepCounts.next()),
      ownFlags = stepFlags.next(ownKinds.length);
    if (ownKinds.length == 1 && ownFlags[0] == 0) ownFlags = PLAIN;
    int[] triples = rules.next(3 * ruleCounts.next());
    int shape = ownKinds[0];
    if (ownFlags != PLAIN) {
      String steps = Arrays.toString(ownKinds).concat(Arrays.toString(ownFlags)).concat(Arrays.toString(triples));
      shapes.putIfAbsent(steps, kindCount + shapes.size());
      shape = shapes.get(steps);
    }
    return new Event(id, eventFlags.next(), ownKinds, ownFlags, SilentRules.of(triples), shape, footprint, firstUse);
  }
}
