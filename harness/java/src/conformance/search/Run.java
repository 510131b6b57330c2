package conformance.search;

import conformance.protocol.Input;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import tlc2.value.impl.Value;

/** The events of a run and their happens-before relation. A single trace is a run with one process. */
final class Run {

  final List<Event> events = new ArrayList<>();
  /** The processes that must run to completion. */
  final List<List<Event>> processes = new ArrayList<>();
  /** The indeterminate operations that no other event waits for. Each may take effect once, or never. */
  final List<Event> detached = new ArrayList<>();
  /** The number of events in all processes. */
  int required;

  /** The index of the first event's constraint on the initial state. */
  int first;
  /** The states in which the run begins; none for the spec's initial states. */
  Value[] starts;
  /** Whether another segment of the run follows, which needs all states in which this segment can end. */
  boolean continues;
  /** Whether the reductions are on. */
  boolean reduces;
  /** Whether to search for an order that does not match, instead of one that does. */
  boolean everyOrder;
  /** Whether nothing happens after the last segment of the run. */
  boolean isComplete;
  /** The time until which no event follows the last segment of the run. */
  double endTime = Double.NEGATIVE_INFINITY;
  /** The obligations whose goal is false in the last state of every witness, by number. */
  int[] unreachableGoals;
  /** The obligations that a witness has to meet. Null while the search ignores them. */
  Obligations enforced;
  /** Ordering heuristics. Each has three keys for each event. */
  int[][] orderings;
  /** Null unless values may be merged. `whole` is this run, or the one of which it is a partition. */
  MergePlan mergePlan;
  Run whole = this;
  /** Set if this run is an abstraction that has been refuted. */
  Merging merging;

  /** To explain a refuted history instead: its longest linearization, the next operation, and whether to shrink it. */
  final List<Event> matched = new ArrayList<>();
  Event blocked;
  boolean shrinks;

  private Run(int processCount) {
    for (int i = 0; i < processCount; i++) processes.add(new ArrayList<>());
  }

  static Run read(Input in, Footprint[] footprints, boolean hasTimes) {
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
    for (int id = 0, count = in.number("events"); id < count; id++) {
      Event event = new Event(
        id,
        in.number(),
        in.numbers(),
        in.numbers(),
        SilentRules.read(in),
        in.number(),
        footprints[in.number()],
        in.number()
      );
      int process = in.number();
      List<Event> predecessors = new ArrayList<>();
      for (int other : in.numbers()) predecessors.add(run.events.get(other));
      run.add(event, process, predecessors);
      if (!hasTimes) continue;
      event.countsAsStep = in.flag();
      event.earliest = in.decimal();
      event.latest = in.decimal();
    }
    run.orderings = new int[in.number("orderings")][];
    for (int i = 0; i < run.orderings.length; i++) run.orderings[i] = in.numbers();
    for (int id : in.numbers("matched")) run.matched.add(run.events.get(id));
    if (!run.matched.isEmpty()) run.blocked = run.matched.remove(run.matched.size() - 1);
    run.shrinks = in.flag("shrinks");
    run.mergePlan = MergePlan.read(in);
    return run;
  }

  /** Returns the run of one process, without reductions. */
  static Run sequence(List<Event> events) {
    Run run = new Run(1);
    run.starts = new Value[0];
    run.orderings = new int[0][];
    for (Event event : events) run.add(event, 0, List.of());
    return run;
  }

  /**
   * Returns the run restricted to some of its events, with the same happens-before relation among them. The events
   * whose ids are not in `required` become indeterminate.
   */
  Run project(List<Event> part, BitSet required) {
    Run run = new Run(processes.size());
    run.first = first;
    run.starts = starts;
    run.reduces = reduces;
    run.orderings = orderings;
    for (Event event : part) {
      List<Event> predecessors = new ArrayList<>();
      for (List<Event> process : run.processes) {
        int count = process.size();
        while (count > 0 && !events.get(process.get(count - 1).id).happensBefore(event)) count--;
        if (count > 0) predecessors.add(process.get(count - 1));
      }
      run.add(event.copy(!required.get(event.id)), event.process, predecessors);
    }
    return run;
  }

  private void add(Event event, int process, List<Event> predecessors) {
    boolean isDetached = event.is(Event.DETACHED);
    List<Event> own = isDetached ? detached : processes.get(process);
    Event previous = isDetached || own.isEmpty() ? null : own.get(own.size() - 1);
    event.process = isDetached ? processes.size() + own.size() : process;
    event.position = isDetached ? 0 : own.size();
    event.clock = new int[processes.size()];
    if (previous != null) link(previous, event);
    List<Event> direct = new ArrayList<>();
    for (Event predecessor : predecessors) {
      if (predecessor.happensBefore(event)) continue;
      link(predecessor, event);
      direct.add(predecessor);
    }
    event.predecessors = direct.toArray(new Event[0]);
    own.add(event);
    events.add(event);
    if (!isDetached) required++;
  }

  private static void link(Event predecessor, Event event) {
    for (int i = 0; i < event.clock.length; i++) event.clock[i] = Math.max(event.clock[i], predecessor.clock[i]);
    event.clock[predecessor.process] = predecessor.position + 1;
    predecessor.successors.add(event);
  }

  List<Event> concurrentWith(Event event) {
    List<Event> concurrent = new ArrayList<>();
    for (int process = 0; process < processes.size(); process++) {
      List<Event> others = processes.get(process);
      for (int position = event.clock[process]; position < others.size() && process != event.process; position++) {
        if (event.happensBefore(others.get(position))) break;
        concurrent.add(others.get(position));
      }
    }
    for (Event other : detached) if (!event.happensBefore(other)) concurrent.add(other);
    return concurrent;
  }

  /** Whether the reductions that move an event within a witness apply. Such a move can break a deadline. */
  boolean mayMoveEvents() {
    return reduces && (enforced == null || !enforced.haveDeadline());
  }

  boolean hasOneOrder() {
    return processes.size() <= 1 && detached.isEmpty();
  }

  /** Returns the next event of a process, or null if the process has ended. */
  Event head(int process, int[] positions) {
    List<Event> own = processes.get(process);
    return positions[process] < own.size() ? own.get(positions[process]) : null;
  }
}
