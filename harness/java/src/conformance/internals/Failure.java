package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.FingerprintException;

/** Thrown if TLC fails to evaluate an expression or action. */
public final class Failure extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** The lines by which TLC reports an OutOfMemoryError in a Java operator, such as Append. It drops the cause. */
  private static final List<String> MEMORY_MESSAGES = List.of(
    "following error:\nJava heap space",
    "following error:\nGC overhead limit exceeded",
    "following error:\nRequested array size exceeds VM limit",
    "following error:\nRequired array length",
    "following error:\nMetaspace",
    "following error:\nunable to create native thread",
    "following error:\njava.lang.OutOfMemoryError",
    "\nCaused by: java.lang.OutOfMemoryError"
  );
  private static final List<String> STACK_MESSAGES = List.of(
    "following error:\njava.lang.StackOverflowError",
    "\nCaused by: java.lang.StackOverflowError"
  );

  /** Whether the stack of a thread has overflowed since `takeOverflow` was last called. */
  private static final ThreadLocal<Boolean> HAS_OVERFLOWED = new ThreadLocal<>();

  /** The evaluation that failed, or null if it cannot be repeated. */
  final transient Spec.Query query;
  /** The state in which it failed, or null. */
  private transient SpecState state;
  /** The expression to blame, if it is known without repeating the evaluation. */
  private transient SemanticNode blamed;
  /** The nested expressions in which it failed, if they are known and a repetition would not find them. */
  transient String locations;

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

  static Failure at(SemanticNode blamed, Throwable error) {
    Failure failure = of(error);
    failure.blamed = blamed;
    return failure;
  }

  static Failure of(Throwable error, Spec.Query query) {
    if (error instanceof Failure) return (Failure) error;
    rethrowIfOutOfMemory(error);
    return new Failure(error.getMessage() == null ? rootOf(error) : error, query);
  }

  /**
   * Code that ignores an error of TLC must call this, or its answer would depend on the size of the heap. An overflow
   * of the stack is only noted, because a report can do without the value.
   */
  public static void rethrowIfOutOfMemory(Throwable error) {
    if (isOutOfMemory(error)) throw new OutOfMemoryError(rootOf(error).getMessage());
    if (isOverflow(error)) HAS_OVERFLOWED.set(true);
  }

  /** Code that takes an error of TLC for FALSE must call this, because a larger stack might yield TRUE. */
  static void rethrowIfExhausted(Throwable error) {
    rethrowIfOutOfMemory(error);
    if (isOverflow(error)) throw new StackOverflowError();
  }

  /** Returns whether this thread's stack has overflowed since the last call. The depth varies between runs. */
  public static boolean takeOverflow() {
    boolean hasOverflowed = HAS_OVERFLOWED.get() != null;
    HAS_OVERFLOWED.remove();
    return hasOverflowed;
  }

  public static boolean isOutOfMemory(Throwable error) {
    return isCausedBy(error, OutOfMemoryError.class, MEMORY_MESSAGES);
  }

  private static boolean isOverflow(Throwable error) {
    return isCausedBy(error, StackOverflowError.class, STACK_MESSAGES);
  }

  /** TLC wraps the errors of the JVM in its own exceptions. */
  private static boolean isCausedBy(Throwable error, Class<? extends Error> type, List<String> messages) {
    Throwable root = rootOf(error);
    if (type.isInstance(root)) return true;
    String message = String.valueOf(root.getMessage());
    for (String text : messages) if (message.contains(text)) return true;
    return false;
  }

  /** Operations on values, such as a comparison, can fail outside an evaluation. */
  public static boolean isFromTlc(Throwable error) {
    String name = error.getClass().getName();
    return name.startsWith("tlc2.") || name.startsWith("util.") || error instanceof StackOverflowError;
  }

  private static Throwable rootOf(Throwable error) {
    Throwable cause =
      error instanceof FingerprintException ? ((FingerprintException) error).getRootCause() : error.getCause();
    return cause == null ? error : rootOf(cause);
  }

  /** Returns the location of the blamed expression, or null. */
  public String location() {
    return blamed == null ? locations : blamed.getLocation().toString();
  }

  /** Whether the evaluation has computed states, as opposed to a value. */
  public boolean isInStep() {
    return query != null && query.isAction;
  }

  public String description() {
    Throwable cause = getCause();
    return cause instanceof Error || cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Returns the symbol of a choice that can neither be listed nor derived from the trace, or null. */
  public String undeterminedSymbol() {
    return Quantifiers.unlistedSymbol(description());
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
