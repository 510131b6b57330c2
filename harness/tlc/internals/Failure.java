package conformance.internals;

import java.util.ArrayList;
import java.util.List;

/** Thrown if TLC fails to evaluate an expression or action. */
public final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The evaluation that failed, or null if it cannot be repeated. */
  final transient Spec.Query query;
  /** The state in which it failed, or null. */
  private transient SpecState state;

  private Failure(Throwable cause, Spec.Query query) {
    super(null, cause, false, false);
    this.query = query;
    state = query == null ? null : query.from;
  }

  /** Blames a state, for a failure that has occurred after an evaluation. */
  public Failure inState(SpecState state) {
    this.state = state;
    return this;
  }

  /** Converts an error, or throws it if the JVM is out of memory. */
  public static Failure of(Throwable error) {
    return of(error, null);
  }

  static Failure of(Throwable error, Spec.Query query) {
    if (error instanceof Failure) return (Failure) error;
    if (isOutOfMemory(error)) throw (OutOfMemoryError) rootOf(error);
    return new Failure(error.getMessage() == null ? rootOf(error) : error, query);
  }

  /** TLC wraps the errors of the JVM in its own exceptions. */
  public static boolean isOutOfMemory(Throwable error) {
    return rootOf(error) instanceof OutOfMemoryError;
  }

  /** Operations on values, such as a comparison, can fail outside an evaluation. */
  public static boolean isFromTlc(Throwable error) {
    String name = error.getClass().getName();
    return name.startsWith("tlc2.") || name.startsWith("util.") || error instanceof StackOverflowError;
  }

  private static Throwable rootOf(Throwable error) {
    return error.getCause() == null ? error : rootOf(error.getCause());
  }

  public String description() {
    Throwable cause = getCause();
    return cause instanceof Error || cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Returns the values of the state in which the evaluation failed. The list is empty if there is no such state. */
  public List<String> stateTexts() {
    return query == null || query.from == null ? List.of() : textsOf(query.from.values());
  }

  /** An error shows values as TLC prints them. */
  public static List<String> textsOf(Object[] values) {
    List<String> texts = new ArrayList<>();
    for (Object value : values) texts.add(value.toString());
    return texts;
  }
}
