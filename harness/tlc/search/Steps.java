package conformance;

import conformance.Evaluator.State;
import conformance.Evaluator.Successors;
import conformance.internals.Choices.Mode;
import conformance.internals.Observer;
import java.util.ArrayList;
import java.util.List;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Lists the steps that the search can take from given states. steps.ts describes the request and the answer. */
final class Steps {
  /** The number of formulas that may be evaluated for each successor that is asked for. */
  private static final long FORMULAS_PER_SUCCESSOR = 1_000;

  private final Batch batch;
  private final Evaluator evaluator;
  private final ValueTable table = new ValueTable();

  Steps(Batch batch) {
    this.batch = batch;
    evaluator = new Evaluator(batch, batch.model.properties, Mode.EXACT);
  }

  Object answer(Input in) {
    int limit = in.number();
    evaluator.observer = new Observer(batch.model.spec, limit, FORMULAS_PER_SUCCESSOR * limit);
    List<Successors> states = new ArrayList<>();
    for (int count = in.number(); count > 0; count--) states.add(evaluator.initial(0, new Value[] {in.value()}));
    List<Object> answers = new ArrayList<>();
    for (int count = in.number(); count > 0; count--) {
      Request.checkCancelled();
      int state = in.number(), kind = in.number();
      answers.add(write(state < 0 ? evaluator.initial(kind, new Value[0]) : stepsFrom(states.get(state), kind)));
    }
    return Json.object("answers", answers, "values", table.entries);
  }

  /** A given state may stand for several, if it does not say which open choices have been made. */
  private Successors stepsFrom(Successors sources, int kind) {
    Successors all = new Successors();
    all.failure = sources.failure;
    for (State source : sources.states) {
      Successors next = evaluator.step(source, kind < 0 ? Evaluator.SILENT : Evaluator.TAKE_LABELLED, Math.max(0, kind));
      all.addObstaclesOf(next);
      for (int i = 0; i < next.states.size(); i++) all.add(next.states.get(i), next, i);
    }
    return all;
  }

  private Object write(Successors successors) {
    List<Object> steps = new ArrayList<>();
    for (int i = 0; i < successors.states.size(); i++)
      steps.add(write(successors.labels == null ? null : successors.labels.get(i), successors.states.get(i).toStart(), -1));
    if (successors.rejected != null)
      for (Evaluator.Rejected step : successors.rejected)
        steps.add(write(step.state.label(), new TupleValue(step.state.values()), step.property.number));
    return Json.object("steps", steps, "isTruncated", successors.isTruncated, "failure",
        successors.failure == null ? null : batch.model.describe(successors.failure));
  }

  private Object write(Value label, Value state, int violated) {
    return List.of(label == null ? -1 : table.index(label), table.index(state), violated);
  }
}
