package conformance.internals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;
import util.UniqueString;

/** What an event says about the state that an evaluation has to find. Other states may be omitted. */
public final class LoggedState {

  private final UniqueString[] variables;
  /** The pattern of each variable, or null if it is not logged. */
  private final Value[] patterns;
  /** The state before the step, or null for an initial state. */
  private final SpecState before;
  /** Values that the step is said to have chosen, in any order. They may be wrong or incomplete. */
  final List<Value> picks = new ArrayList<>();
  /** If this is set, the evaluation needs only some of the matching states. */
  public StateLimit limit;
  /** Those of earlier evaluations for similar events, or null. */
  public NarrowingCosts costs;
  /** The results of `impliedPatternOf`, by variable. */
  private Map<Integer, Value> implied;

  /** `picks` is a tuple of the patterns of complete values, or null. */
  public LoggedState(Spec spec, Value[] patterns, SpecState before, Value picks) {
    variables = spec.variables;
    this.patterns = patterns;
    this.before = before;
    if (picks != null) {
      for (Value pick : Patterns.itemsOf(picks)) this.picks.add(Patterns.valueOf(pick));
    }
  }

  int numberOf(UniqueString name) {
    for (int i = 0; i < variables.length; i++) if (variables[i].equals(name)) return i;
    return -1;
  }

  Value patternOf(int variable) {
    Value pattern = patterns[variable];
    return pattern != null && before == null && Patterns.isChange(pattern) ? null : pattern;
  }

  /** For a variable that is logged as a change, returns a pattern that its next value must match, or null. */
  Value impliedPatternOf(int variable) {
    if (implied == null) implied = new HashMap<>();
    if (!implied.containsKey(variable)) {
      // This remains if TLC cannot compare the elements of a set.
      implied.put(variable, null);
      implied.put(variable, Changes.impliedPattern(patterns[variable], before.values()[variable]));
    }
    return implied.get(variable);
  }

  public boolean isEmpty() {
    for (int i = 0; i < patterns.length; i++) if (patternOf(i) != null) return false;
    return true;
  }

  /** Whether at most one state matches. */
  public boolean isComplete() {
    for (Value pattern : patterns) if (pattern == null || Patterns.valueOf(pattern) == null) return false;
    return true;
  }

  /** Returns the variables of which the event could log more. */
  List<String> openVariables() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < patterns.length; i++) {
      if (patternOf(i) == null || !Patterns.isWhole(patternOf(i))) names.add(variables[i].toString());
    }
    return names;
  }

  UniqueString nameOf(int variable) {
    return variables[variable];
  }

  boolean matches(int variable, Value value) {
    Value pattern = patternOf(variable);
    return pattern == null || Patterns.matches(value, before == null ? null : before.values()[variable], pattern);
  }

  public boolean matches(SpecState state) {
    try {
      return matches(state.tlc);
    } catch (RuntimeException error) {
      // TLC cannot compare values of different types.
      Failure.rethrowIfExhausted(error);
      return false;
    }
  }

  boolean matches(TLCState state) {
    for (int i = 0; i < variables.length; i++) {
      Value value = (Value) state.lookup(variables[i]);
      if (value == null || !matches(i, value)) return false;
    }
    return true;
  }
}
