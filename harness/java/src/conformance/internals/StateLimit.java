package conformance.internals;

/** Ends the quantifiers of an evaluation once it has found enough states. */
public final class StateLimit {

  private final int states;
  /** Whether a quantifier has ended early, so that any other state may be missing. */
  public boolean hasOmittedStates;

  public StateLimit(int states) {
    this.states = states;
  }

  /** Must be obeyed: if this returns true, the omission is recorded. */
  boolean omitsRest(int found) {
    hasOmittedStates |= found >= states;
    return found >= states;
  }
}
