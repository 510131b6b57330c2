package tlc2.value.impl;

import tlc2.tool.EvalControl;
import tlc2.tool.TLCStateFun;
import tlc2.value.IValue;

/** The filters that patches.ts adds to TLC's classes of values. harness/tlc/patches/README.md describes the bugs. */
final class Conf_ValueFilters {

  /** #1145: applies the pending EXCEPT clauses of a lazy function to the sequence that it was converted to. */
  static Value applyExcepts(FcnLambdaValue function, Value sequence) {
    if (sequence == null || function.excepts == null) return sequence;
    Value[] elements = new Value[sequence.size()];
    for (int index = 0; index < elements.length; index++) elements[index] = function.select(IntValue.gen(index + 1));
    return new TupleValue(elements);
  }

  /** #1302: applying an EXCEPT clause advances a cursor in it, and lazy functions share their clauses. */
  static ValueExcept[] copyExcepts(FcnRcdValue function, ValueExcept[] shared) {
    ValueExcept[] copies = shared.clone();
    int index = 0;
    for (ValueExcept clause : shared) copies[index++] = new ValueExcept(clause, clause.idx);
    return copies;
  }

  /** #726: sorting a copy must not reorder the domain of the original, whose values would stay in place. */
  static IValue copyDomain(FcnRcdValue original, IValue copy) {
    if (original.domain == null || copy.isNormalized()) return copy;
    return new FcnRcdValue(original.domain.clone(), ((FcnRcdValue) copy).values, false);
  }

  /**
   * #725: restores the flags that a Java operator such as SelectSeq drops when it calls its operator argument. Only
   * ENABLED uses a TLCStateFun: as the next state, or as the current state inside a primed expression.
   */
  static int keepEnabledScope(OpLambdaValue operator, Value[] arguments, int flags) {
    if (operator.state instanceof TLCStateFun) return EvalControl.setPrimed(EvalControl.setEnabled(flags));
    return operator.pstate instanceof TLCStateFun ? EvalControl.setEnabled(flags) : flags;
  }
}
