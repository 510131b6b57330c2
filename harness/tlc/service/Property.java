package conformance;

/** A property of the cfg, or a part of one (properties.ts). */
final class Property {
  static final int INITIAL = 0, STATE = 1, STEP = 2, MONITOR = 3;

  final int number;
  final int kind;
  /** The indexes of the variables on which the property depends. */
  final int[] variables;
  final String definition;

  Property(int number, Input in) {
    this.number = number;
    kind = in.number();
    variables = in.numbers();
    definition = "Conf_Property" + number;
  }
}
