package conformance.internals;

import tlc2.util.FP64;
import tlc2.value.impl.UserObj;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/**
 * Stands for any value that a choice may have. It can be stored and copied, but every other use is an evaluation error,
 * so an evaluation that succeeds is valid for each of these values. TLC compares a model value with anything, so the
 * value must not be a model value.
 */
final class UnknownValue extends UserValue {

  private static final long serialVersionUID = 1;
  private final long identity;

  /** Values with the same identity must be equal, whatever the choice. */
  UnknownValue(long identity, Choices choices) {
    super(
      new UserObj() {
        @Override
        public int compareTo(Value other) {
          throw Choices.tooMany();
        }

        @Override
        public boolean member(Value element) {
          throw Choices.tooMany();
        }

        /** Only TLC 1.8 asks this. */
        public boolean isEmpty() {
          throw Choices.tooMany();
        }

        @Override
        public boolean isFinite() {
          throw Choices.tooMany();
        }

        @Override
        public StringBuffer toString(StringBuffer text, int offset, boolean swallowsErrors) {
          if (choices.areMade()) throw Choices.tooMany();
          return text.append('?');
        }
      }
    );
    this.identity = identity;
  }

  @Override
  public long fingerPrint(long fingerprint) {
    return FP64.Extend(fingerprint, "?" + identity);
  }

  @Override
  public Value toFcnRcd() {
    throw Choices.tooMany();
  }
}
