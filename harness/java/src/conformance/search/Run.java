package conformance.search;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.Value;

/** The events of a run and their happens-before relation. A single trace is a run with one process. */
final class Run {

  /** The lists that every move reads are declared as ArrayList, because the quick JIT compiler inlines no interface. */
  final ArrayList<Event> events = new ArrayList<>();
  /** The processes that must run to completion. */
  final ArrayList<ArrayList<Event>> processes = new ArrayList<>();
  /** The indeterminate operations that no other event waits for. Each may take effect once, or never. */
  final List<Event> detached = new ArrayList<>();
  /** The events that specify the initial state, and for each footprint of the others, the first that has it. */
  final List<Event> initial = new ArrayList<>();
  final Map<Footprint, Event> firstByFootprint = new LinkedHashMap<>();
  /** Whether some event has several steps, has silent rules, or has a step that names no action. */
  boolean hasComposed, hasRules, hasUnnamed;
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
  /** Null unless states are compared up to a permutation of names. */
  Symmetry symmetry;
  Orderings orderings = Orderings.NONE;
  /** Null unless values may be merged. `whole` is this run, or the one of which it is a partition. */
  MergePlan mergePlan;
  Run whole = this;
  /** Null until a search of the run looks ahead. */
  Approximation approximation;
  /** Set if this run is an abstraction that has been refuted. */
  Merging merging;

  /** To explain a refuted history instead: its longest linearization, the next operation, and whether to shrink it. */
  final List<Event> matched = new ArrayList<>();
  Event blocked;
  boolean shrinks;
  /** Whether the run is only one partition of that history, so that the properties do not apply to it. */
  boolean isPartition;

  Run(int processCount) {
    for (int i = 0; i < processCount; i++) processes.add(new ArrayList<>());
  }

  /** Returns the run of one process, without reductions. */
  static Run sequence(List<Event> events) {
    Run run = new Run(1);
    run.starts = new Value[0];
    for (Event event : events) run.add(event, 0, List.of());
    return run;
  }

  /**
   * Returns the run restricted to some of its events, with the same happens-before relation among them. The events
   * whose ids are not in `required` become indeterminate, unless that is null.
   */
  Run project(List<Event> part, BitSet required) {
    Run run = new Run(processes.size());
    run.first = first;
    run.starts = starts;
    run.reduces = reduces;
    run.orderings = orderings;
    List<Event> predecessors = new ArrayList<>();
    for (Event event : part) {
      listPredecessors(event, run, predecessors);
      run.add(event.copy(required != null && !required.get(event.id)), event.process, predecessors);
    }
    return run;
  }

  /** Lists the latest event of each process of a projection that happens before an event of this run. */
  private void listPredecessors(Event event, Run projection, List<Event> predecessors) {
    predecessors.clear();
    for (int process = 0; process < processes.size(); process++) {
      Event latest = latestBefore(event.clock[process], projection.processes.get(process));
      if (latest != null) predecessors.add(latest);
    }
  }

  /** Returns the last of some copies from one process whose original is before a position, or null. It is near the end. */
  private Event latestBefore(int position, ArrayList<Event> copies) {
    int low = copies.size() - 1,
      high = copies.size();
    for (int stride = 1; low >= 0 && events.get(copies.get(low).id).position >= position; stride *= 2) {
      high = low;
      low = Math.max(-1, low - stride);
    }
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (events.get(copies.get(middle).id).position < position) low = middle;
      else high = middle;
    }
    return low < 0 ? null : copies.get(low);
  }

  /** Appends an event. Of its predecessors, it keeps those that no other one implies. */
  void add(Event event, int process, List<Event> predecessors) {
    boolean isDetached = event.is(Event.DETACHED);
    List<Event> own = isDetached ? detached : processes.get(process);
    event.process = isDetached ? processes.size() + own.size() : process;
    event.position = isDetached ? 0 : own.size();
    event.clock = new int[processes.size()];
    event.predecessors = Event.NONE;
    if (event.position > 0) link(own.getLast(), event);
    if (!predecessors.isEmpty()) linkLatestFirst(predecessors.toArray(new Event[predecessors.size()]), event);
    own.add(event);
    events.add(event);
    if (!isDetached) required++;
    if (event.is(Event.INITIAL)) initial.add(event);
    else firstByFootprint.putIfAbsent(event.footprint, event);
    hasComposed |= event.kinds.length > 1;
    hasRules |= event.rules != null;
    for (int step = 0; step < event.kinds.length; step++) hasUnnamed |= event.isUnnamed(step);
  }

  /** Each round drops the candidates that the links so far imply, and links the latest of the others. */
  private static void linkLatestFirst(Event[] candidates, Event event) {
    for (int count = candidates.length, left; ; count = left) {
      Event latest = null;
      left = 0;
      for (int i = 0; i < count; i++) {
        Event other = candidates[i];
        if (other.position < event.clock[other.process]) continue;
        candidates[left++] = other;
        if (latest == null || other.id > latest.id) latest = other;
      }
      if (latest == null) return;
      link(latest, event);
      event.predecessors = append(event.predecessors, latest);
    }
  }

  private static void link(Event predecessor, Event event) {
    for (int i = 0; i < event.clock.length; i++) event.clock[i] = Math.max(event.clock[i], predecessor.clock[i]);
    event.clock[predecessor.process] = predecessor.position + 1;
    event.latestPredecessor = Math.max(event.latestPredecessor, predecessor.id);
    predecessor.successors = append(predecessor.successors, event);
  }

  private static Event[] append(Event[] events, Event last) {
    Event[] longer = new Event[events.length + 1];
    System.arraycopy(events, 0, longer, 0, events.length);
    longer[events.length] = last;
    return longer;
  }

  /** Returns the event with an id. In a projection, the ids rise but have gaps. */
  Event eventOf(int id) {
    int low = 0;
    for (int high = Math.min(id, events.size() - 1); low < high; ) {
      int middle = (low + high) >>> 1;
      if (events.get(middle).id < id) low = middle + 1;
      else high = middle;
    }
    return events.get(low);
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
    ArrayList<Event> own = processes.get(process);
    return positions[process] < own.size() ? own.get(positions[process]) : null;
  }
}
