package conformance.search;

import conformance.internals.Choices.Mode;
import conformance.internals.Observer;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedList;
import java.util.List;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Searches breadth-first for the shortest behaviour that satisfies the properties and ends in one of some states.
 * shorterPath.ts describes the request and the answer.
 */
public final class ShortestPath {

  /** The limits of one evaluation. An action that reaches them is not tried again. */
  private static final int MOST_SUCCESSORS = 10_000,
    MOST_FORMULAS = 1_000_000;

  private static final class Node {

    final Node parent;
    /** The index of the action that leads here from the parent. */
    final int action;
    final State state;

    Node(Node parent, int action, State state) {
      this.parent = parent;
      this.action = action;
      this.state = state;
    }
  }

  private final Evaluator evaluator;
  /** The fingerprints of the variables in each target. */
  private final List<long[]> targets = new ArrayList<>();
  private final BitSet visited = new BitSet(),
    largeActions = new BitSet();
  private Node found;
  /** Whether every behaviour within the maximum length has been tried so far. */
  private boolean isComplete = true;

  public ShortestPath(Batch batch) {
    evaluator = new Evaluator(batch, batch.model.properties, Mode.EXACT);
    evaluator.observer = new Observer(batch.model.spec, MOST_SUCCESSORS, MOST_FORMULAS);
  }

  public Object answer(Input in) {
    int maxLength = in.number("maxLength"),
      budget = in.number("budget");
    int[] kinds = in.numbers("kinds");
    for (int count = in.number("targets"); count > 0; count--) {
      targets.add(evaluator.batch.model.spec.stateOf(((TupleValue) in.value()).elems, 0).fingerprints());
    }
    List<Node> level = new ArrayList<>();
    visit(null, -1, evaluator.initial(1, new Value[0]), level);
    for (int length = 0; length < maxLength && !level.isEmpty(); length++) {
      List<Node> next = new ArrayList<>();
      for (Node node : level) {
        if (found != null || evaluator.size() > budget) return write(false);
        Request.checkCancelled();
        for (int action = 0; action < kinds.length; action++) {
          if (!largeActions.get(action)) {
            visit(node, action, evaluator.step(node.state, Evaluator.TAKE, kinds[action]), next);
          }
        }
      }
      level = next;
    }
    return write(isComplete);
  }

  private void visit(Node parent, int action, Successors successors, List<Node> level) {
    isComplete &= successors.failure == null && !successors.isTruncated;
    if (successors.isTruncated) {
      largeActions.set(action);
      return;
    }
    for (State state : successors.states) {
      if (visited.get(state.id)) continue;
      visited.set(state.id);
      Node node = new Node(parent, action, state);
      level.add(node);
      for (long[] target : targets) {
        if (found == null && Arrays.equals(target, state.source.fingerprints())) found = node;
      }
    }
  }

  private Object write(boolean isExhausted) {
    ValueTable table = ValueTable.limited();
    LinkedList<Object> steps = new LinkedList<>();
    for (Node node = found; node != null && node.parent != null; node = node.parent) {
      steps.addFirst(List.of(node.action, table.indexes(node.state.source.values())));
    }
    return Json.object("steps", found == null ? null : steps, "isExhausted", isExhausted, "values", table.entries);
  }
}
