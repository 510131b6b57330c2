package conformance.internals;

import tlc2.tool.TLCState;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** A state of the spec, with what the step that led to it has recorded. Threads must not share an unread state. */
public final class SpecState {

  private static final Value NO_LABEL = new TupleValue(new Value[0]);

  final TLCState tlc;
  private final Spec spec;
  /** A state that probably has many of the same values. Null once the values have been read. */
  private SpecState similar;
  private Value[] values;
  private long[] fingerprints;

  SpecState(Spec spec, TLCState tlc, SpecState similar) {
    this.spec = spec;
    this.tlc = tlc;
    this.similar = similar;
  }

  /** Returns the values of the variables. Throws a Failure if one is missing, or is no valid value of a state. */
  public Value[] values() {
    if (values == null) read();
    return values;
  }

  public long[] fingerprints() {
    if (values == null) read();
    return fingerprints;
  }

  /** Returns the length of the behaviour up to this state, if the spec counts levels. */
  public int level() {
    return spec.countsLevels ? tlc.getLevel() : 0;
  }

  /** Returns the value that the step has assigned to Conf_label, or null. */
  public Value label() {
    Value label = (Value) tlc.lookup(spec.label);
    return label == NO_LABEL ? null : label;
  }

  /** Returns TLC's state with a value for Conf_label too, because RandomElement computes its fingerprint. */
  TLCState completed() {
    if (tlc.lookup(spec.label) == null) tlc.bind(spec.label, NO_LABEL);
    return tlc;
  }

  /** Computing a fingerprint also normalizes the value, which TLC relies on in the next step. */
  private void read() {
    Value[] found = new Value[spec.variables.length];
    fingerprints = new long[found.length];
    try {
      for (int i = 0; i < found.length; i++) {
        found[i] = (Value) tlc.lookup(spec.variables[i]);
        if (found[i] == null) {
          throw new IllegalStateException(
            "The state is not completely specified: the variable " + spec.variables[i] + " is not assigned"
          );
        }
        Value previous = similar == null ? null : similar.values()[i];
        long known = similar == null ? 0 : similar.fingerprints[i];
        if (found[i] != previous) tlc.bind(
          spec.variables[i],
          (found[i] = Fingerprints.sortedAfter(previous, found[i]))
        );
        fingerprints[i] = found[i] == previous ? known : Fingerprints.of(found[i], previous, known);
      }
    } catch (RuntimeException | StackOverflowError error) {
      throw Failure.of(error);
    }
    values = found;
    similar = null;
  }
}
