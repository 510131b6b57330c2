package conformance;

import conformance.internals.Failure;
import conformance.internals.SpecState;
import java.util.ArrayList;
import java.util.List;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Answers `instances`: the values that the constant arguments of each disjunct of Next can have (instances.ts). */
final class Instances {
  static Object answer(Model model, Input in) {
    int maxCount = in.number();
    ValueTable table = ValueTable.limited();
    SpecState anyState = model.spec.stateOf(new Value[model.spec.variableCount()], 0);
    List<Object> disjuncts = new ArrayList<>();
    for (int disjunct = 0; disjunct < model.actions.length; disjunct++) {
      Request.checkCancelled();
      try {
        List<SpecState> found = model.spec.successors("Conf_Instances" + disjunct, anyState, null, null);
        List<List<Integer>> instances = new ArrayList<>();
        for (SpecState instance : found.subList(0, Math.min(found.size(), maxCount)))
          instances.add(table.indexes(((TupleValue) instance.label()).elems));
        disjuncts.add(instances);
      } catch (Failure failure) {
        disjuncts.add(null);
      }
    }
    return Json.object("values", table.entries, "disjuncts", disjuncts);
  }
}
