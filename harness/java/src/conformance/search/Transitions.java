package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.Value;

/** Lists every way in which traces match, as transitions between numbered states. See semantics.ts. */
public final class Transitions {

  /** Thrown if the transitions of a trace cannot all be listed. */
  private static final class Incomplete extends Exception {

    private static final long serialVersionUID = 1;
  }

  private final Batch batch;
  private final Evaluator evaluator;

  public Transitions(Batch batch) {
    this.batch = batch;
    evaluator = new Evaluator(batch, batch.model.properties, Mode.EXACT);
  }

  /** Sends a part for each trace, which is null if the list would be incomplete. */
  public boolean answer(Request request) {
    Input in = request.in;
    for (int trace = 1, count = in.number("traces"); trace <= count; trace++) {
      int from = in.number("from"),
        limit = in.number("limit");
      int[] allowsSilent = in.numbers("allowsSilent");
      int[][] events = new int[in.number("events")][];
      for (int i = 0; i < events.length; i++) events[i] = in.numbers();
      try {
        request.sendPart(list(evaluator.initial(trace, new Value[0]), events, allowsSilent, from, limit));
      } catch (Incomplete incomplete) {
        request.sendPart(null);
      }
    }
    return true;
  }

  /** The limit applies both to the events before `from`, and to the listed ones. */
  private Map<String, Object> list(Successors initial, int[][] events, int[] allowsSilent, int from, int limit)
    throws Incomplete {
    Set<State> states = new LinkedHashSet<>(statesOf(initial));
    List<Integer> first = idsOf(states);
    List<Object> relations = new ArrayList<>();
    int size = states.size();
    for (int event = 0; event < events.length; event++) {
      Set<State> reached = new LinkedHashSet<>();
      List<Object> relation = new ArrayList<>();
      for (State state : states) {
        Request.checkCancelled();
        if (allowsSilent[event] != 0 && hasSilentStep(state)) throw new Incomplete();
        Collection<State> successors = successors(state, events[event]);
        if (!successors.isEmpty() && event >= from) relation.add(List.of(state.id, idsOf(successors)));
        reached.addAll(successors);
        size += successors.size();
        if (size + reached.size() >= limit) throw new Incomplete();
      }
      // A conforming trace may match only in another order than that of its lines.
      if (reached.isEmpty()) throw new Incomplete();
      states = reached;
      size = (event + 1 == from ? 0 : size) + states.size();
      if (event + 1 == from) first = idsOf(states);
      if (event >= from) relations.add(relation);
    }
    return Json.object("initial", first, "steps", relations);
  }

  private Collection<State> successors(State from, int[] kinds) throws Incomplete {
    Collection<State> states = List.of(from);
    for (int kind : kinds) {
      Set<State> next = new LinkedHashSet<>();
      for (State state : states) next.addAll(statesOf(evaluator.step(state, Evaluator.TAKE, kind)));
      states = next;
    }
    return states;
  }

  private boolean hasSilentStep(State from) throws Incomplete {
    if (batch.maxSilent == 0) return false;
    for (State state : statesOf(evaluator.allSilent(from))) if (state != from) return true;
    return false;
  }

  private static List<State> statesOf(Successors successors) throws Incomplete {
    if (successors.failure != null) throw new Incomplete();
    return successors.states;
  }

  private static List<Integer> idsOf(Collection<State> states) {
    List<Integer> ids = new ArrayList<>();
    for (State state : states) ids.add(state.id);
    return ids;
  }
}
