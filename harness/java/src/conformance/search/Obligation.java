package conformance.search;

import conformance.internals.Spec;
import conformance.protocol.Input;
import conformance.search.Evaluator.State;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;

/** A liveness condition with a trigger and a goal. obligations.ts explains the fields. */
final class Obligation {

  final int number;
  final boolean isRecurring;
  final boolean isPersistent;
  final boolean isMemoryless;
  /** Whether the deadline counts events instead of milliseconds. */
  final boolean countsSteps;
  /** Infinite if there is none. */
  final double deadline;
  /** The indexes of the variables on which the trigger and the goal depend. */
  final int[] variables;

  Obligation(int number, Input in) {
    this.number = number;
    isRecurring = in.flag("isRecurring");
    isPersistent = in.flag("isPersistent");
    isMemoryless = in.flag("isMemoryless");
    countsSteps = in.flag("countsSteps");
    deadline = in.decimal("deadline");
    variables = in.numbers("variables");
  }

  boolean hasDeadline() {
    return deadline < Double.POSITIVE_INFINITY;
  }

  ValueVec triggeredIn(State state, Spec spec) {
    return ((SetEnumValue) spec.value("Conf_Triggered" + number, state.source, null, null).toSetEnum()).elems;
  }

  boolean isMetIn(State state, Value instance, Spec spec) {
    return ((BoolValue) spec.value("Conf_Goal" + number, state.source, null, instance)).val;
  }

  boolean canDistinguish(State left, State right) {
    for (int variable : variables) if (left.fingerprints[variable] != right.fingerprints[variable]) return true;
    return false;
  }
}
