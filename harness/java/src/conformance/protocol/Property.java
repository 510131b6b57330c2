package conformance.protocol;

/** A property of the cfg, or a part of one (properties.ts). */
public final class Property {

  public static final int INITIAL = 0,
    STATE = 1,
    STEP = 2,
    MONITOR = 3;

  public final int number;
  public final int kind;
  /** The indexes of the variables on which the property depends. */
  public final int[] variables;
  public final String definition;

  Property(int number, Input in) {
    this.number = number;
    kind = in.number("kind");
    variables = in.numbers("variables");
    definition = "Conf_Property" + number;
  }
}
