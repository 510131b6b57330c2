package conformance.search;

import conformance.search.Evaluator.State;
import conformance.search.Evaluator.Successors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import tlc2.util.FP64;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The last step of a path, or its first state. */
final class PathStep {

  final PathStep parent;
  final State state;
  /** The kind of an event that has this step among its successors, or Steps.SILENT. */
  final int kind;
  /** The index of the step of the trace from which this one derives, or -1. */
  final int origin;
  /** The action and its arguments, or null. */
  final Value label;

  PathStep(State first) {
    this(null, first, 0, -1, null);
  }

  PathStep(PathStep parent, State state, int kind, int origin, Value label) {
    this.parent = parent;
    this.state = state;
    this.kind = kind;
    this.origin = origin;
    this.label = label;
  }

  /** Returns the first state and all steps. */
  List<PathStep> path() {
    List<PathStep> path = new ArrayList<>();
    for (PathStep step = this; step != null; step = step.parent) path.add(step);
    Collections.reverse(path);
    return path;
  }

  /** Returns the steps with the same action and arguments after another step. */
  List<PathStep> repeatAfter(PathStep other) {
    Successors successors = other.successors(kind);
    List<PathStep> steps = new ArrayList<>(1);
    for (int i = 0; i < successors.states.size(); i++) {
      if (fingerprintOf(successors.labels.get(i)) != fingerprintOf(label)) continue;
      steps.add(new PathStep(other, successors.states.get(i), kind, origin, label));
    }
    return steps;
  }

  Successors successors(int nextKind) {
    Evaluator evaluator = state.evaluator;
    return nextKind == Steps.SILENT
      ? evaluator.allSilent(state)
      : evaluator.step(state, Evaluator.TAKE_LABELLED, nextKind);
  }

  /** Only the action and its arguments count, because an event does not log the picks that follow them. */
  private static long fingerprintOf(Value label) {
    if (!(label instanceof TupleValue tuple) || tuple.elems.length < 2) return 0;
    return tuple.elems[1].fingerPrint(tuple.elems[0].fingerPrint(FP64.New()));
  }
}
