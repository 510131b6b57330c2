package conformance.graph;

import conformance.internals.Failure;
import conformance.internals.Sampler;
import conformance.internals.Sampling;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Model;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import java.util.ArrayList;
import java.util.List;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Answers `instances`: the values that the constant arguments of each disjunct of Next can have (instances.ts). */
public final class Instances {

  public static Object answer(Model model, Input in) {
    int maxCount = in.number("maxCount");
    ValueTable table = ValueTable.limited();
    SpecState anyState = model.spec.stateOf(new Value[model.spec.variableCount()], 0);
    // The sampler only detects the sets that are too large to list.
    Sampler sampler = new Sampler(model.spec, model.plan);
    Sampling sampling = new Sampling(0, 0, Sampling.LARGE, List.of(), true);
    List<Object> disjuncts = new ArrayList<>();
    for (int disjunct = 0; disjunct < model.actions.length; disjunct++) {
      Request.checkCancelled();
      try {
        Sampler.Evaluation evaluation = sampler.successors("Conf_Instances" + disjunct, anyState, sampling);
        List<SpecState> found = evaluation.states;
        List<List<Integer>> instances = new ArrayList<>();
        for (SpecState instance : found.subList(0, Math.min(found.size(), maxCount))) {
          instances.add(table.indexes(((TupleValue) instance.label()).elems));
        }
        disjuncts.add(evaluation.choices.isEmpty() ? instances : null);
      } catch (Failure failure) {
        disjuncts.add(null);
      }
    }
    return Json.object("values", table.entries, "disjuncts", disjuncts);
  }
}
