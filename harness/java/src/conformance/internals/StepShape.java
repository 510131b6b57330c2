package conformance.internals;

import conformance.internals.ShapeScope.Closure;

/**
 * What the conjuncts so far say about a step. A next value is null until it is assigned, and the last variable is the
 * label of the step. The arrays are never changed.
 */
record StepShape(Shape[] from, Shape[] to, Narrowed narrowed) {
  /** The values that guards have given to bound symbols, arguments and the definitions of a LET, the latest first. */
  record Narrowed(Closure closure, Shape value, Narrowed earlier) {}

  StepShape with(int variable, boolean isPrimed, Shape value) {
    Shape[] changed = (isPrimed ? to : from).clone();
    changed[variable] = value;
    return isPrimed ? new StepShape(from, changed, narrowed) : new StepShape(changed, to, narrowed);
  }

  /** The copy of the current state keeps the values that closures remember apart from those of other branches. */
  StepShape with(Closure closure, Shape value) {
    return new StepShape(from.clone(), to, new Narrowed(closure, value, narrowed));
  }

  /** Returns null unless a guard has narrowed the closure. */
  Shape valueOf(Closure closure) {
    for (Narrowed fact = narrowed; fact != null; fact = fact.earlier) if (fact.closure == closure) return fact.value;
    return null;
  }
}
