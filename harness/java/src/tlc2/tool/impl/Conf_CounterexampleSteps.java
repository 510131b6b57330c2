package tlc2.tool.impl;

import tlc2.output.EC;
import tlc2.output.MP;
import tlc2.tool.Action;
import tlc2.tool.INextStateFunctor;
import tlc2.tool.TLCState;
import tlc2.tool.TLCStateInfo;

/**
 * #810: to print a step of a counterexample, TLC first computes all successors under each action, although the search
 * stopped at the violation. If a later successor cannot be computed, this repeats the search up to the step.
 */
public final class Conf_CounterexampleSteps implements INextStateFunctor {

  private static final ThreadLocal<Boolean> IS_IN_ORIGINAL = new ThreadLocal<>();

  /** Null if only the fingerprint is known. */
  private final TLCState wanted;
  private final long fingerprint;
  private TLCState found;
  private Action action;

  private Conf_CounterexampleSteps(TLCState wanted, long fingerprint) {
    this.wanted = wanted;
    this.fingerprint = fingerprint;
  }

  public static boolean isOutsideOriginal(Tool tool, TLCState to, TLCState from) {
    return IS_IN_ORIGINAL.get() == null;
  }

  public static boolean isOutsideOriginal(Tool tool, long fingerprint, TLCState from) {
    return IS_IN_ORIGINAL.get() == null;
  }

  public static TLCStateInfo findStep(Tool tool, TLCState to, TLCState from) throws ReflectiveOperationException {
    return new Conf_CounterexampleSteps(to, 0).find(tool, from);
  }

  public static TLCStateInfo findStep(Tool tool, long fingerprint, TLCState from) throws ReflectiveOperationException {
    return new Conf_CounterexampleSteps(null, fingerprint).find(tool, from);
  }

  private TLCStateInfo find(Tool tool, TLCState from) throws ReflectiveOperationException {
    IS_IN_ORIGINAL.set(true);
    try {
      TLCStateInfo step = wanted == null ? tool.getState(fingerprint, from) : tool.getState(wanted, from);
      // TLC may end the counterexample here without a message.
      if (step == null && wanted != null) MP.printError(EC.TLC_FAILED_TO_RECOVER_NEXT);
      return step;
    } catch (RuntimeException | StackOverflowError error) {
      try {
        tool.getNextStates(this, from);
      } catch (RuntimeException stopped) {
        // `addElement` ends the enumeration in this way.
      }
      if (found != null) return describeStep(from);
      MP.printError(EC.GENERAL, error);
      throw error;
    } finally {
      IS_IN_ORIGINAL.remove();
    }
  }

  @Override
  public Object addElement(TLCState from, Action action, TLCState to) {
    if (!isWanted(to)) return this;
    found = to;
    this.action = action;
    throw new IllegalStateException("the step has been found");
  }

  @Override
  public Object addElement(TLCState initialState) {
    throw new UnsupportedOperationException();
  }

  private boolean isWanted(TLCState state) {
    try {
      return wanted == null ? state.fingerPrint() == fingerprint : wanted.equals(state);
    } catch (RuntimeException incomparable) {
      return false;
    }
  }

  /** The builds differ in the types of these members. */
  private TLCStateInfo describeStep(TLCState from) throws ReflectiveOperationException {
    TLCState.class.getMethod("setPredecessor", TLCState.class).invoke(found, from);
    try {
      return TLCStateInfo.class.getConstructor(TLCState.class, Action.class).newInstance(found, action);
    } catch (NoSuchMethodException olderBuild) {
      return TLCStateInfo.class.getConstructor(TLCState.class, Object.class).newInstance(found, action.getLocation());
    }
  }
}
