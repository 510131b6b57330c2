package tlc2.value.impl;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tlc2.value.Values;
import util.Assert;

/** The filters for the ways in which TLC builds and updates functions. harness/tlc/patches/README.md describes the bugs. */
public final class Conf_FunctionFilters {

  private Conf_FunctionFilters() {}

  /** Whether a lazy function has EXCEPT clauses that are still to be applied. Some builds hide the field. */
  public static boolean hasExcepts(FcnLambdaValue function) {
    try {
      return Conf_Override.field(function, "excepts").get(function) != null;
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  static boolean bindsTuples(FcnParams parameters) {
    for (boolean isTuple : parameters.isTuples) if (isTuple) return true;
    return false;
  }

  /**
   * Lists the domain of a function with a parameter such as `<<a, b>>`. TLC would bind the names to the start of a longer
   * tuple, and would take the elements from the wrong set after parameters such as `x, y \in S`.
   */
  static ValueEnumeration listArguments(FcnParams parameters) {
    List<FormalParamNode[]> names = new ArrayList<>();
    List<Value> sets = new ArrayList<>();
    for (int group = 0; group < parameters.formals.length; group++) {
      FormalParamNode[] formals = parameters.formals[group];
      if (parameters.isTuples[group]) requireTuples(parameters.domains[group], formals.length);
      for (int index = 0; index < (parameters.isTuples[group] ? 1 : formals.length); index++) {
        names.add(new FormalParamNode[] { formals[index] });
        sets.add(parameters.domains[group]);
      }
    }
    return new FcnParams(
      names.toArray(new FormalParamNode[0][]),
      new boolean[sets.size()],
      sets.toArray(new Value[0])
    ).elements();
  }

  private static void requireTuples(Value set, int length) {
    // TLC reports a set that it cannot list.
    if (!(set instanceof Enumerable enumerable)) return;
    ValueEnumeration elements = enumerable.elements();
    for (Value element; (element = elements.nextElement()) != null; ) {
      Value tuple = element.toTuple();
      if (tuple == null || tuple.size() != length) {
        Assert.fail(
          "The parameter of a function is a tuple of " +
            length +
            " names, but its domain contains\n" +
            Values.ppr(element.toString())
        );
      }
    }
  }

  static boolean isOverInterval(FcnRcdValue function, ValueExcept clause) {
    return function.intv != null;
  }

  /** In a function over an interval, TLC would store the new value at the index of the key, and not at its position. */
  static Value updateListed(FcnRcdValue function, ValueExcept clause) {
    return new FcnRcdValue(function.getDomainAsValues(), function.values, true).takeExcept(clause);
  }
}
