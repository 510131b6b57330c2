package conformance.search;

import conformance.internals.Shape;
import conformance.internals.ShapeStates;
import conformance.internals.ShapeSteps;
import conformance.search.Evaluator.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Matches a run breadth-first on shapes, of which it keeps a bounded number for each cut. Every path from one of the
 * start states stays inside these shapes, so none matches more events than the sweep.
 */
final class Sweep {

  /** The most events that can be repeated, except from the start. */
  static final int KEPT_LEVELS = 256;

  private final Approximation approximation;
  private final Run run;
  private final Batch batch;
  private final ShapeStates states;
  /** Computes the first level with the current precision. */
  private final Supplier<Map<Cut, List<Shape[]>>> start;
  /** The states of each cut, at the start and for the latest numbers of events. The last level has `matched` events. */
  private final List<Map<Cut, List<Shape[]>>> levels = new ArrayList<>();
  /** The precision of the approximation when the sweep began. */
  private int precision = -1;
  int matched;
  /** Whether no path matches more than `matched` events. */
  boolean hasEnded;

  private Sweep(Approximation approximation, int width, Supplier<Map<Cut, List<Shape[]>>> start) {
    this.approximation = approximation;
    run = approximation.run;
    batch = approximation.batch;
    states = new ShapeStates(width);
    this.start = start;
  }

  static Sweep from(Cut cut, List<State> states, int width, Approximation approximation) {
    return new Sweep(approximation, width, () -> {
      List<Shape[]> shapes = new ArrayList<>();
      for (State state : states) shapes.add(approximation.steps.shapesOf(state.values));
      return Map.of(cut, shapes);
    });
  }

  /** Returns a sweep that repeats the latest events of this one with another width. */
  Sweep repeat(int events, int width) {
    Map<Cut, List<Shape[]>> level = levels.get(Math.max(0, levels.size() - 1 - events));
    return new Sweep(approximation, width, () -> level);
  }

  /** Goes on until it has matched `target` events, has ended, or has used up its work. Returns the work. */
  long advance(int target, long mostWork, Search search) {
    long before = ShapeSteps.work();
    while (!hasEnded && !isAt(target) && ShapeSteps.work() - before < mostWork) {
      if (precision == approximation.precision()) matchNext(search);
      else begin();
    }
    return ShapeSteps.work() - before;
  }

  /** Whether it has matched a number of events with the current precision. */
  boolean isAt(int target) {
    return matched >= target && precision == approximation.precision();
  }

  private void begin() {
    precision = approximation.precision();
    levels.clear();
    levels.add(start.get());
    matched = levels.getFirst().keySet().iterator().next().events;
  }

  private void matchNext(Search search) {
    Map<Cut, List<Shape[]>> next = new LinkedHashMap<>();
    for (Map.Entry<Cut, List<Shape[]>> at : levels.getLast().entrySet()) {
      List<Shape[]> before = levels.size() == 1 ? states.reduce(at.getValue()) : at.getValue();
      // The previous segment may have postponed silent steps, even if the first event allows none.
      if (matched == 0 && run.starts.length > 0) before = afterSilentSteps(before);
      for (Event event : at.getKey().ready(run)) {
        batch.watch(search);
        List<Shape[]> after = after(event, before);
        if (after.isEmpty()) continue;
        Cut cut = new Cut(at.getKey().positions.clone());
        cut.positions[event.process]++;
        cut.events = matched + 1;
        next.computeIfAbsent(cut, unused -> new ArrayList<>()).addAll(after);
      }
    }
    if ((hasEnded = next.isEmpty())) return;
    next.replaceAll((cut, after) -> states.reduce(after));
    levels.add(next);
    if (levels.size() > KEPT_LEVELS + 2) levels.remove(1);
    matched++;
  }

  /** This ignores the minimum of a silent rule, and allows any rule to take the steps of the others. */
  private List<Shape[]> after(Event event, List<Shape[]> before) {
    List<Shape[]> current = before;
    for (int step = 0; step < event.kinds.length && !current.isEmpty(); step++) {
      if (step > 0) current = states.reduce(current);
      if (step == 1 && event.rules != null) {
        current = states.closure(current, some -> byRules(event.rules, some), event.rules.mostSteps());
      } else if ((event.stepFlags[step] & Event.DIRECT) == 0) current = afterSilentSteps(current);
      current = approximation.take(event, step, current);
    }
    if (!event.is(Event.INDETERMINATE)) return current;
    List<Shape[]> either = new ArrayList<>(current);
    either.addAll(afterSilentSteps(before));
    return either;
  }

  private List<Shape[]> byRules(SilentRules rules, List<Shape[]> before) {
    List<Shape[]> after = new ArrayList<>();
    for (int rule = 0; rule < rules.size(); rule++) {
      after.addAll(approximation.take(Evaluator.TAKE, rules.kind(rule), before));
    }
    return after;
  }

  /** The default bound is no part of the claim, so the sweep allows any number of steps instead. */
  private List<Shape[]> afterSilentSteps(List<Shape[]> before) {
    if (!batch.hasSilent) return before;
    long most = batch.isBoundGiven ? Math.max(batch.maxSilent, batch.maxRelevantSilent) : Long.MAX_VALUE;
    return states.closure(before, some -> approximation.take(Evaluator.SILENT, -1, some), most);
  }
}
