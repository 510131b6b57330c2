package conformance.search;

import conformance.protocol.Input;

/** The silent steps that one event allows. Each rule is a kind of step, with its minimum and maximum number. */
final class SilentRules {

  private final int[] triples;

  private SilentRules(int[] triples) {
    this.triples = triples;
  }

  /** Returns null if the event has no rules. */
  static SilentRules read(Input in) {
    return of(in.numbers());
  }

  static SilentRules of(int[] triples) {
    return triples.length == 0 ? null : new SilentRules(triples);
  }

  int size() {
    return triples.length / 3;
  }

  int kind(int rule) {
    return triples[3 * rule] - 1;
  }

  private int minimum(int rule) {
    return triples[3 * rule + 1];
  }

  long mostSteps() {
    long sum = 0;
    for (int rule = 0; rule < size(); rule++) sum += triples[3 * rule + 2];
    return sum;
  }

  boolean allowsMore(int rule, int[] counts) {
    return counts[rule] < triples[3 * rule + 2];
  }

  boolean areSatisfied(int[] counts) {
    for (int rule = 0; rule < counts.length; rule++) if (counts[rule] < minimum(rule)) return false;
    return true;
  }

  /** Whether any further steps that are within the bounds after `counts` are also within them after `other`. */
  boolean cover(int[] other, int[] counts) {
    for (int rule = 0; rule < counts.length; rule++) {
      if (other[rule] > counts[rule] || other[rule] < Math.min(counts[rule], minimum(rule))) {
        return false;
      }
    }
    return true;
  }
}
