package tla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** The programs that {@link ValidateTest} runs, each in its own JVM. */
final class ValidateCases {
  private ValidateCases() {}

  public static void main(String[] args) throws Exception {
    ValidateCases.class.getDeclaredMethod(args[0]).invoke(null);
  }

  private static void validate(String action) {
    Tla.validate("Spec", trace -> trace.step(action, null));
  }

  private static String failureOf(String action) {
    AssertionError failure = assertThrows(AssertionError.class, () -> validate(action));
    // A test runner reports the failure in the same way.
    assertTrue(failure.toString().endsWith(failure.getMessage()));
    return failure.getMessage();
  }

  static void pass() {
    validate("Pass");
  }

  static void parallel() {
    IntStream.range(0, 20).parallel().forEach(i -> assertEquals("No" + i, failureOf("No" + i)));
  }

  static void ownException() {
    IOException expected = new IOException();
    Tla.TestBody<Tla.Trace> body =
        trace -> {
          trace.step("Wrong", null);
          throw expected;
        };
    var failure = assertThrows(AssertionError.class, () -> Tla.validate("Spec", body));
    assertSame(expected, failure.getSuppressed()[0]);
  }

  static void exceptionBeforeTheFirstStep() {
    Tla.TestBody<Tla.Trace> body = trace -> Files.size(Path.of("missing"));
    assertThrows(IOException.class, () -> Tla.validate("Spec", body));
  }

  static void sameMethodTwice() {
    failureOf("Wrong");
    failureOf("Wrong");
  }

  static void interruptedBefore() {
    Thread.currentThread().interrupt();
    assertEquals("Wrong", failureOf("Wrong"));
    assertTrue(Thread.interrupted());
  }

  static void interruptedDuring() throws Exception {
    var test = new FutureTask<>(() -> failureOf("Slow") + " " + Thread.interrupted());
    Thread thread = new Thread(test);
    thread.start();
    while (!Files.exists(Path.of("busy"))) {
      Thread.sleep(10);
    }
    thread.interrupt();
    assertEquals("Wrong", failureOf("Wrong"));
    assertEquals("tla: the validation was interrupted true", test.get());
  }

  static void crash() {
    String message = failureOf("Crash");
    assertTrue(message.contains("out of order") && message.contains("older than"), message);
    pass();
  }

  static void caughtCrash() {
    assertThrows(AssertionError.class, () -> validate("Crash"));
  }

  static void lateFirstStep() {
    Tla.Trace[] kept = new Tla.Trace[1];
    Tla.TestBody<Tla.Trace> body =
        trace -> {
          kept[0] = trace;
          throw new IOException();
        };
    assertThrows(IOException.class, () -> Tla.validate("Spec", body));
    kept[0].step("Pass", null);
  }

  /** JUnit also initializes the fields of a disabled test. */
  static void unused() {
    Tla.startValidation().record(Tla.trace("Spec"));
  }

  static void unclosed() {
    Tla.startValidation().record(Tla.trace("Spec")).step("Pass", null);
  }

  static void lateStep() {
    Tla.Validation validation = Tla.startValidation();
    Tla.Trace trace = validation.record(Tla.trace("Spec"));
    trace.step("Pass", null);
    validation.close();
    trace.step("Pass", null);
  }

  static void lateResponse() {
    Tla.Validation validation = Tla.startValidation();
    Tla.Call call = validation.record(Tla.trace("Spec")).begin("Pass", Map.of());
    validation.close();
    call.end();
  }
}
