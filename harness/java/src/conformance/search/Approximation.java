package conformance.search;

import conformance.internals.Shape;
import conformance.internals.ShapeSteps;
import conformance.internals.Thresholds;
import conformance.protocol.Property;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The steps of a run on shapes, and the sweeps from its start. All searches with the same initial states share them. */
final class Approximation {

  /** If the narrowest sweep does not end, its latest events are repeated with more precision. The cheapest are first. */
  private record Repetition(int events, int width) {}

  private static final List<Repetition> REPETITIONS = List.of(
    new Repetition(32, 8),
    new Repetition(32, 64),
    new Repetition(Sweep.KEPT_LEVELS, 8),
    new Repetition(Sweep.KEPT_LEVELS, 64),
    new Repetition(Integer.MAX_VALUE, 8),
    new Repetition(Integer.MAX_VALUE, 64)
  );

  /**
   * The budgets, in operations on shapes. The narrowest sweep is made only once, and gets about as much time as the idle
   * moves of the search. The wider ones get a tenth of its usual budget.
   */
  private static final long WORK_PER_MOVE = 2_000,
    WIDER_WORK_PER_MOVE = 200,
    REDUCED_WORK_PER_MOVE = 20;
  /** In units of `sweepWork`: the first budget, and what a narrowest sweep may need beyond one unit for each event. */
  private static final long FIRST_UNITS = 2,
    SPARE_UNITS = 50;

  final Run run;
  final Batch batch;
  final ShapeSteps steps;
  private final Successors initial;
  /** The properties that the sweeps apply, by number. A property that never rules out a step would only cost time. */
  final Set<Integer> properties = new TreeSet<>();
  /** The work that is left for the narrowest sweep, and for the wider ones. */
  private long credit = FIRST_UNITS * Thresholds.sweepWork,
    widerCredit = credit;
  private long narrowestWork;
  private final Evaluator evaluator;
  private final LongMap<Shape> events = new LongMap<>();
  private final Sweep narrowest;
  /** The repetition that is in progress, or null, and the number of those that have begun for the current target. */
  private Sweep wider;
  private int repetitions;
  /** No path matches more events. */
  private int ceiling = Integer.MAX_VALUE;

  private Approximation(Search search) {
    run = search.run;
    evaluator = search.evaluator;
    batch = evaluator.batch;
    initial = search.initial;
    steps = new ShapeSteps(batch.model.spec, batch.choices);
    narrowest = Sweep.from(Cut.first(run), initial.states, 1, this);
  }

  static Approximation of(Search search) {
    Run run = search.run;
    boolean isKnown = run.approximation != null && run.approximation.initial == search.initial;
    return isKnown ? run.approximation : (run.approximation = new Approximation(search));
  }

  /** Grows when a sweep would be more precise if it began again. */
  int precision() {
    return steps.trackReadVariables() + properties.size();
  }

  /**
   * Reduces a budget if the sweeps of this run are unusually costly, so that they do not starve the exact search. A sweep
   * gives a bound only once it has ended, so a budget decides when a bound is known, and never its value.
   */
  long workPerMove(long usual, int events) {
    return narrowestWork < (SPARE_UNITS + events) * Thresholds.sweepWork ? usual : REDUCED_WORK_PER_MOVE;
  }

  /** Returns the most events that any path can match, or `target` if that is not known to be fewer. */
  int mostEvents(int target, long idleMoves, boolean isLastChance, Search search) {
    widerCredit += idleMoves * WIDER_WORK_PER_MOVE;
    if (ceiling >= target && !narrowest.isAt(target)) {
      credit += idleMoves * (isLastChance ? WORK_PER_MOVE : workPerMove(WORK_PER_MOVE, target));
      long work = narrowest.advance(target, credit, search);
      credit -= work;
      narrowestWork += work;
      if (narrowest.hasEnded) ceiling = Math.min(ceiling, narrowest.matched);
      wider = null;
      repetitions = 0;
    }
    // A search that is behind another one has a target that a real path has reached.
    while (ceiling >= target && narrowest.matched == target && widerCredit > 0) {
      if (wider == null && repetitions == REPETITIONS.size()) break;
      if (wider == null) wider = narrowest.repeat(
        REPETITIONS.get(repetitions).events,
        REPETITIONS.get(repetitions++).width
      );
      widerCredit -= wider.advance(target, widerCredit, search);
      if (wider.hasEnded) ceiling = Math.min(ceiling, wider.matched);
      if (wider.hasEnded || wider.isAt(target)) wider = null;
    }
    return Math.min(ceiling, target);
  }

  /** Takes one step of an event. An optional step may also leave the state as it is. */
  List<Shape[]> take(Event event, int step, List<Shape[]> states) {
    int flags = event.stepFlags[step];
    List<Shape[]> next = new ArrayList<>();
    if ((flags & Event.LEFT_OUT) == 0) next.addAll(take(Evaluator.TAKE, event.kinds[step], states));
    if ((flags & (Event.LEFT_OUT | Event.OPTIONAL | Event.OPTIONAL_AFTER_SILENT)) != 0) {
      next.addAll(take(Evaluator.STUTTER, event.kinds[step], states));
    }
    return next;
  }

  /** `kind` is -1 for the silent steps. */
  List<Shape[]> take(int action, int kind, List<Shape[]> states) {
    Shape event = kind < 0 ? Shape.ANY : events.get(kind);
    if (event == null) events.put(kind, (event = steps.shapeOf(batch.events.valueOf(kind))));
    List<Shape[]> successors = new ArrayList<>();
    for (Shape[] from : states) {
      for (Shape[] to : steps.successors(Evaluator.ACTIONS[action], from, event)) {
        if (mayHaveProperties(from, to)) successors.add(to);
      }
    }
    return successors;
  }

  private boolean mayHaveProperties(Shape[] from, Shape[] to) {
    for (int number : properties) {
      Property property = evaluator.properties.get(number);
      if (property.kind == Property.STATE && !steps.mayHold(property.definition, to, null)) return false;
      if (property.kind == Property.STEP && !steps.mayHold(property.definition, from, to)) return false;
    }
    return true;
  }
}
