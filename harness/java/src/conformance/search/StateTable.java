package conformance.search;

import conformance.search.Evaluator.State;
import java.lang.ref.WeakReference;

/** The states of an evaluator, by their fingerprint. It finds every state to which anything else still refers. */
final class StateTable {

  private LongMap<State> recent = new LongMap<>();
  private LongMap<WeakReference<State>> released = new LongMap<>();
  /** The size of `released` after its entries without a state were last removed. */
  private int sweptSize;

  int size() {
    return recent.size() + released.size();
  }

  State get(long fingerprint) {
    State state = recent.get(fingerprint);
    WeakReference<State> reference = state == null ? released.get(fingerprint) : null;
    return reference == null ? state : reference.get();
  }

  void add(State state) {
    recent.put(state.fingerprint, state);
  }

  void remove(State state) {
    recent.remove(state.fingerprint);
  }

  /** Lets the garbage collector free the states so far, once nothing else refers to them. */
  void release() {
    if (released.size() > 2 * sweptSize) {
      LongMap<WeakReference<State>> alive = new LongMap<>();
      for (WeakReference<State> reference : released.values()) {
        State state = reference.get();
        if (state != null) alive.put(state.fingerprint, reference);
      }
      released = alive;
      sweptSize = alive.size();
    }
    for (State state : recent.values()) released.put(state.fingerprint, new WeakReference<>(state));
    recent = new LongMap<>();
  }
}
