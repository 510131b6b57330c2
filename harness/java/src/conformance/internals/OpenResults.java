package conformance.internals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.Value;

/**
 * Picks the results of the marked calls in one step, which no state remembers. ResultSearch repeats the step until it
 * has seen every combination. See "Open results" in docs/maintainers/search.md.
 */
public final class OpenResults {

  public enum Pass {
    /** Each call has the one result that is cheap to compute. */
    ONE,
    /** Evaluations that may belong to the same call have the same result. This yields witnesses. */
    SHARED,
    /** Evaluations that may belong to different calls have independent results. This yields refutations. */
    SEPARATE,
  }

  /** The position in the results of the calls that have the same origin, each in another branch of the step. */
  private static final class Digit {

    int index, size;
  }

  private static final String TIED =
    "the step may depend on whether several evaluations of this expression, " +
    "whose result is left open, have the same result";

  /** While this is set, a marked call has its plain definition, which fails if it has several results. */
  public boolean isSuspended;
  /** Whether the pass ONE has evaluated a call. */
  public boolean hasCalls;
  /** Why results may be missing from this step, or from the choices that states remember. Null if none are. */
  public Failure gap, lastingGap;
  /** Set if evaluations with different origins have shared a result. */
  public Failure tie;
  /** The latest call with several results, or null. */
  SemanticNode latest;
  Pass pass = Pass.ONE;
  /** The values of the marked constants, under the current choices. */
  final Map<SemanticNode, Value> constants = new HashMap<>();
  private final Map<Long, Digit> digits = new LinkedHashMap<>();
  /** For the hash of a call and its results, the origin of its first evaluation. */
  private final Map<Long, Long> origins = new HashMap<>();
  private long unknownOrigins;

  /** Starts a step, or repeats it with other remembered choices. */
  void reset() {
    hasCalls = false;
    gap = lastingGap = tie = null;
    constants.clear();
    begin(Pass.ONE);
  }

  /** Starts the first combination. */
  public void begin(Pass pass) {
    this.pass = pass;
    digits.clear();
    origins.clear();
    unknownOrigins = 0;
  }

  /** Moves on to the next combination. Returns false after the last one. */
  public boolean advance() {
    origins.clear();
    unknownOrigins = 0;
    List<Long> keys = new ArrayList<>(digits.keySet());
    for (int i = keys.size() - 1; i >= 0; i--) {
      Digit digit = digits.get(keys.get(i));
      if (++digit.index < digit.size) return true;
      digits.remove(keys.get(i));
    }
    return false;
  }

  /** Returns the failure of a step that has too many combinations. */
  public Failure tooMany() {
    String message = "the result of this expression is left open, and the step has too many combinations to try";
    return Failure.at(latest, new IllegalStateException(message));
  }

  /** Returns a hash that no other binding of the current combination has. */
  long unknownOrigin() {
    return ++unknownOrigins;
  }

  /** Returns a tie if an evaluation of the call with the same results has had another origin, and otherwise null. */
  Failure tieOf(SemanticNode call, long key, long origin) {
    origins.putIfAbsent(key, origin);
    return origins.get(key) == origin ? null : Failure.at(call, new IllegalStateException(TIED));
  }

  /** `key` is the same for all evaluations of a call, and `origin` differs between the calls on a path. */
  Value pick(SemanticNode call, List<Value> results, long key, long origin) {
    if (pass == Pass.SHARED) {
      Failure shared = tieOf(call, key, origin);
      if (shared != null) tie = shared;
      origin = origins.get(key);
    }
    digits.putIfAbsent(origin, new Digit());
    Digit digit = digits.get(origin);
    digit.size = Math.max(digit.size, results.size());
    return results.get(digit.index % results.size());
  }
}
