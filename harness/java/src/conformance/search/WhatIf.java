package conformance.search;

import static conformance.protocol.Json.object;

import conformance.internals.Choice;
import conformance.internals.Definitions;
import conformance.internals.Failure;
import conformance.internals.ForcedConditions;
import conformance.internals.ForcedConditions.Assumption;
import conformance.internals.ForcedConditions.Forced;
import conformance.internals.Observer;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Searches for silent steps after which an unmatched event would match, if they were possible. It sends a part for each
 * query, and whatIf.ts describes both.
 */
public final class WhatIf {

  /** The limits of one evaluation, and the evaluations of one query. */
  private static final int MAX_SUCCESSORS = 100,
    MAX_FORMULAS = 20_000,
    MAX_EVALUATIONS = 2_000;
  private static final int MAX_ASSUMPTIONS = 2,
    MAX_STEPS = 10,
    MAX_PATHS = 20,
    MAX_INSTANCES = 100;

  /** A state after some steps, of which the last has the forced conditions. A given state has no parent. */
  private record Path(Path parent, SpecState state, Choice choices, List<Forced> forced, int length) {}

  /** The steps of one kind that extend a path under some assumptions. The cheapest trial comes first. */
  private record Trial(
    Path path,
    int kind,
    List<Assumption> assumptions,
    int cost,
    int number
  ) implements Comparable<Trial> {
    @Override
    public int compareTo(Trial other) {
      return cost != other.cost ? cost - other.cost : number - other.number;
    }
  }

  private final Batch batch;
  private final Steps steps;
  private final ForcedConditions forcing;
  private final Observer plain;
  private final List<Path> starts = new ArrayList<>();
  private final int[] silentKinds, eventKinds;
  private final int openKind;
  private final ValueTable table = ValueTable.limited();
  private final PriorityQueue<Trial> queue = new PriorityQueue<>();
  private final Set<Object> visited = new HashSet<>();
  private int evaluations, trials;

  public static boolean answer(Batch batch, Request request) {
    Definitions definitions = new Definitions(batch.model.spec, request.in.words("modules"));
    ForcedConditions forcing = new ForcedConditions(batch.model.spec, definitions, MAX_SUCCESSORS, MAX_FORMULAS);
    for (int count = request.in.number("queries"); count > 0; count--) {
      request.sendPart(new WhatIf(batch, forcing, request.in).answerQuery());
    }
    return true;
  }

  private WhatIf(Batch batch, ForcedConditions forcing, Input in) {
    this.batch = batch;
    this.forcing = forcing;
    steps = new Steps(batch, Steps.readMode(in), MAX_SUCCESSORS, 0, new int[0]);
    plain = steps.evaluator.observer;
    for (State state : Steps.statesOf(steps.readStates(in))) {
      starts.add(new Path(null, state.source, state.choices, List.of(), 0));
    }
    silentKinds = in.numbers("silentKinds");
    eventKinds = in.numbers("eventKinds");
    openKind = in.number("openKind");
  }

  private Object answerQuery() {
    boolean isEnabled = false;
    for (Path start : starts) isEnabled = isEnabled || matches(start, 0);
    List<Object> paths = isEnabled ? List.of() : matchingPaths(),
      instances = isEnabled || !paths.isEmpty() ? List.of() : instances();
    return object("paths", paths, "instances", instances, "values", table.entries);
  }

  /** Returns the cheapest paths after which the event matches. A step costs 1, and an assumption more. */
  private List<Object> matchingPaths() {
    List<Object> paths = new ArrayList<>();
    for (Path start : starts) visited.add(keyOf(start.state, List.of()));
    for (Path start : starts) extend(start, List.of(), 1);
    int lowestCost = Integer.MAX_VALUE;
    while (!queue.isEmpty() && queue.peek().cost <= lowestCost && evaluations < MAX_EVALUATIONS) {
      Trial trial = queue.poll();
      for (Path path : attempt(trial)) {
        if (evaluations >= MAX_EVALUATIONS || paths.size() >= MAX_PATHS) return paths;
        if (matches(path, 0)) {
          paths.add(write(path));
          lowestCost = trial.cost;
        } else if (path.length < MAX_STEPS) extend(path, trial.assumptions, trial.cost + 1);
      }
    }
    return paths;
  }

  private void extend(Path path, List<Assumption> assumptions, int cost) {
    for (int kind : silentKinds) queue.add(new Trial(path, kind, assumptions, cost, trials++));
  }

  /** Returns the new paths of a trial. Only a first step adds assumptions, and it must make use of all of them. */
  private List<Path> attempt(Trial trial) {
    Path from = trial.path;
    forcing.assumptions = trial.assumptions;
    forcing.ignoresGuards = false;
    List<SpecState> states = successors(from, trial.kind, forcing);
    boolean isFirst = from.parent == null;
    if (isFirst && trial.assumptions.size() < MAX_ASSUMPTIONS) {
      for (Assumption added : forcing.alternatives) {
        List<Assumption> assumptions = new ArrayList<>(trial.assumptions);
        assumptions.add(added);
        if (!visited.add(List.of(starts.indexOf(from), trial.kind, Set.copyOf(assumptions)))) continue;
        // A constant condition often only tells one message from another.
        queue.add(new Trial(from, trial.kind, assumptions, trial.cost + (added.isConstant() ? 4 : 3), trials++));
      }
    }
    List<Path> paths = new ArrayList<>();
    for (int i = 0; i < Math.min(states.size(), forcing.forcedBySuccessor.size()); i++) {
      List<Forced> forced = forcing.forcedBySuccessor.get(i);
      if (
        (isFirst && forced.size() < trial.assumptions.size()) || !visited.add(keyOf(states.get(i), trial.assumptions))
      ) {
        continue;
      }
      paths.add(new Path(from, states.get(i), from.choices, forced, from.length + 1));
    }
    return paths;
  }

  private static Object keyOf(SpecState state, List<Assumption> assumptions) {
    return List.of(Arrays.toString(state.fingerprints()), Set.copyOf(assumptions));
  }

  private boolean matches(Path path, int step) {
    if (step == eventKinds.length) return true;
    for (SpecState state : successors(path, eventKinds[step], plain)) {
      if (matches(new Path(path, state, path.choices, List.of(), 0), step + 1)) return true;
    }
    return false;
  }

  private Object write(Path last) {
    List<Object> written = new ArrayList<>();
    batch.choices.begin(last.choices, steps.evaluator);
    try {
      for (Path path = last; path.parent != null; path = path.parent) {
        written.addFirst(object("label", labelOf(path.state), "parts", ForcedConditions.describe(path.forced)));
      }
    } finally {
      batch.choices.end();
    }
    return written;
  }

  /** Lists silent steps, each with the instances that it adds to the event's action. All guards are ignored. */
  private List<Object> instances() {
    List<Object> instances = new ArrayList<>();
    Set<Integer> labels = new HashSet<>();
    forcing.assumptions = List.of();
    forcing.ignoresGuards = true;
    for (Path start : openKind < 0 ? List.<Path>of() : starts) {
      Set<Integer> before = eventLabels(start);
      for (int kind : silentKinds) {
        for (SpecState state : successors(start, kind, forcing)) {
          if (labels.size() >= MAX_INSTANCES || !labels.add(labelOf(state))) continue;
          Set<Integer> added = eventLabels(new Path(start, state, start.choices, List.of(), 1));
          added.removeAll(before);
          if (!added.isEmpty()) instances.add(object("label", labelOf(state), "added", added));
        }
      }
    }
    return instances;
  }

  private Set<Integer> eventLabels(Path path) {
    Set<Integer> labels = new LinkedHashSet<>();
    for (SpecState state : successors(path, openKind, forcing)) labels.add(labelOf(state));
    return labels;
  }

  private int labelOf(SpecState state) {
    return state.label() == null ? -1 : table.index(state.label());
  }

  /** Properties are not checked. A state that the spec cannot reach may make any expression undefined. */
  private List<SpecState> successors(Path path, int kind, Observer observer) {
    Request.checkCancelled();
    evaluations++;
    batch.setLabelled(true);
    batch.choices.begin(path.choices, steps.evaluator);
    try {
      String action = Evaluator.ACTIONS[Evaluator.TAKE_LABELLED];
      List<SpecState> states = batch.events.successors(
        action,
        path.state,
        batch.events.valueOf(kind),
        observer,
        true,
        null
      );
      for (SpecState state : states) state.values();
      return states;
    } catch (Failure undefined) {
      return List.of();
    } finally {
      batch.choices.end();
    }
  }
}
