package conformance.graph;

import conformance.internals.SpecState;
import conformance.internals.Thresholds;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Model;
import conformance.protocol.Property;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** Answers `explore` and `expand`, and sends the state graph in the parts that graphPart.ts describes. */
public final class GraphWriter extends Exploration {

  /** A part is sent when it is large, or this old. */
  private static final long PART_NANOSECONDS = 1_000_000_000;

  private static final class Part {

    final long startTime = System.nanoTime();
    final ValueTable table = new ValueTable();
    /** Unlike the value of a variable, an argument may be infinite. */
    final ValueTable arguments = ValueTable.limited();
    final List<List<Integer>> found = new ArrayList<>();
    final Map<List<Integer>, Integer> steps = new LinkedHashMap<>();
    final List<List<Integer>> explored = new ArrayList<>();
    final List<List<Object>> violatingStates = new ArrayList<>();
    final List<List<Object>> violatingSteps = new ArrayList<>();
    int size;
  }

  private final Model model;
  private final Request request;
  private Part part = new Part();
  /** The steps and targets of the state that is being explored. */
  private List<Integer> edges = new ArrayList<>();
  /** The successors of that state, by their numbers. */
  private final Map<Integer, SpecState> successors = new LinkedHashMap<>();

  public GraphWriter(Model model, Request request) {
    super(model, edgeDefinitions(model), null);
    this.model = model;
    this.request = request;
  }

  private static List<String> edgeDefinitions(Model model) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < model.actions.length; i++) names.add("Conf_Edge" + i);
    return names;
  }

  /** Returns whether the graph is complete. */
  public Object answer(Input in) {
    limit(in.number("maxStates"), in.number("maxDepth"));
    try {
      boolean isComplete = run();
      send();
      return isComplete;
    } catch (RuntimeException error) {
      send();
      throw error;
    }
  }

  /** Sends the part of the graph in which only the given states are explored. */
  public Object expand(Input in) {
    List<SpecState> states = new ArrayList<>();
    for (int count = in.number("states"); count > 0; count--) {
      Value[] values = new Value[spec.variableCount()];
      for (int i = 0; i < values.length; i++) values[i] = in.value();
      states.add(spec.stateOf(values, 0));
    }
    exploreOnly(states, in.flag("usesInit") ? initialStates() : states.subList(0, 1));
    send();
    return true;
  }

  @Override
  void onStart() {
    Input in = request.in;
    if (in.flag("resumes")) resume(((StringValue) in.value("file")).val.toString(), in.number("explored"));
  }

  /** Reads the states of earlier parts, as `encodeFoundStates` writes them. */
  private void resume(String file, int exploredCount) {
    try (BufferedReader lines = Files.newBufferedReader(Paths.get(file))) {
      for (String line; (line = lines.readLine()) != null; ) {
        Request.checkCancelled();
        Input in = new Input(line);
        Map<Integer, Value> table = new HashMap<>();
        for (int count = in.number(); count > 0; count--) table.put(in.number(), in.value());
        for (int count = in.number(); count > 0; count--) {
          int depth = in.number();
          Value[] values = new Value[spec.variableCount()];
          for (int i = 0; i < values.length; i++) values[i] = table.get(in.number());
          restore(spec.stateOf(values, depth), depth, exploredCount);
        }
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  @Override
  void onFound(SpecState state, int depth) {
    List<Integer> always = model.violated(Property.STATE, null, state);
    List<Integer> initially = depth == 0 ? model.violated(Property.INITIAL, null, state) : List.of();
    if (always.size() + initially.size() > 0) part.violatingStates.add(List.of(part.found.size(), always, initially));
    List<Integer> row = part.table.indexes(state.values());
    row.add(0, depth);
    part.found.add(row);
    part.size += row.size();
    // Later, a part may only end between two explored states, because edges refer to its steps.
    if (depth == 0) sendIfDue();
  }

  @Override
  void onStep(int disjunct, Value[] args, SpecState successor, int target) {
    List<Integer> step = part.arguments.indexes(args);
    step.add(0, disjunct);
    part.steps.putIfAbsent(step, part.steps.size());
    edges.add(part.steps.get(step));
    edges.add(target);
    if (target != CUT) successors.put(target, successor);
  }

  @Override
  void onExplored(SpecState state, boolean isInside) {
    successors.forEach((target, successor) -> {
      List<Integer> violated = model.violated(Property.STEP, state, successor);
      if (!violated.isEmpty()) part.violatingSteps.add(List.of(part.explored.size(), target, violated));
    });
    successors.clear();
    part.explored.add(isInside ? edges : null);
    part.size += edges.size();
    edges = new ArrayList<>();
    sendIfDue();
  }

  private void sendIfDue() {
    int size = part.size + part.table.entries.size() + part.arguments.entries.size();
    if (size > Thresholds.graphPartSize || System.nanoTime() - part.startTime > PART_NANOSECONDS) send();
  }

  private void send() {
    request.sendPart(
      Json.object(
        "values",
        part.table.entries,
        "found",
        part.found,
        "arguments",
        part.arguments.entries,
        "steps",
        part.steps.keySet(),
        "explored",
        part.explored,
        "violatingStates",
        part.violatingStates,
        "violatingSteps",
        part.violatingSteps
      )
    );
    part = new Part();
  }
}
