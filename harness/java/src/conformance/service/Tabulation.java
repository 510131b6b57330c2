package conformance.service;

import conformance.internals.Failure;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import java.util.ArrayList;
import java.util.List;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Evaluates a definition at many points, each of which is a state and a value of `Conf_given`. */
final class Tabulation {

  /** The index for a point at which the definition has no value. The method `evaluate` tells why. */
  private static final int UNDEFINED = -1;

  static Object answer(Spec spec, Input in) {
    String definition = in.word("definition");
    ValueTable table = new ValueTable();
    List<Integer> indexes = new ArrayList<>();
    for (int count = in.number("points"); count > 0; count--) {
      Request.checkCancelled();
      SpecState state = spec.stateOf(((TupleValue) in.value()).elems, 0);
      Value given = in.value();
      try {
        indexes.add(table.index(spec.value(definition, state, null, given)));
      } catch (RuntimeException error) {
        Failure.rethrowIfOutOfMemory(error);
        if (!(error instanceof Failure) && !Failure.isFromTlc(error)) throw error;
        indexes.add(UNDEFINED);
      }
    }
    return Json.object("indexes", indexes, "values", table.entries);
  }
}
