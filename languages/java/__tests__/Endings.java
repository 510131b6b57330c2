// CHECKSTYLE.SUPPRESS: PackageDeclaration
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;
import tla.Tla;

/** The ways to end a test. Each records the scenario that the variable SCENARIO names. */
class Endings {
  private Tla.Validation closedInTeardown;

  private static Tla.Trace record(Tla.Validation validation) throws IOException {
    return Scenario.run(System.getenv("SCENARIO"), validation).get(0);
  }

  private static void validateAfter(Executable ending) {
    Tla.validate(validation -> {
      record(validation);
      ending.execute();
    });
  }

  private static void throwException() throws IOException {
    throw new IOException("the body failed");
  }

  private static void hang() throws InterruptedException {
    Thread.sleep(600_000);
  }

  @AfterEach
  void tearDown() {
    if (closedInTeardown != null) {
      closedInTeardown.close();
    }
  }

  @Test
  @Tag("failure")
  void failure() {
    validateAfter(() -> fail("the body failed"));
  }

  @Test
  @Tag("exception")
  void exception() {
    validateAfter(Endings::throwException);
  }

  @Test
  @Tag("expected_exception")
  void expectedException() {
    assertThrows(IOException.class, () -> validateAfter(Endings::throwException));
  }

  @Test
  @Tag("expected_assertion_error")
  void expectedAssertionError() {
    assertThrows(AssertionError.class, () -> validateAfter(() -> fail("expected")));
  }

  @Test
  @Tag("expected_exception_suppresses_close")
  void expectedExceptionSuppressesClose() {
    assertThrows(
        IOException.class,
        () -> {
          try (var validation = Tla.startValidation()) {
            record(validation);
            throwException();
          }
        });
  }

  @Test
  @Tag("skip")
  void skip() {
    validateAfter(() -> assumeTrue(false));
  }

  @Test
  @Tag("skip_before_teardown")
  void skipBeforeTeardown() throws Exception {
    closedInTeardown = Tla.startValidation();
    record(closedInTeardown);
    assumeTrue(false);
  }

  @Test
  @Tag("interrupt")
  void interrupt() {
    Executable ending =
        () -> {
          Thread.currentThread().interrupt();
          hang();
        };
    assertThrows(InterruptedException.class, () -> validateAfter(ending));
  }

  @Test
  @Tag("timeout")
  @Timeout(3)
  void timeout() {
    validateAfter(Endings::hang);
  }

  @Test
  @Tag("exit")
  void exit() {
    validateAfter(() -> System.exit(0));
  }

  @Test
  @Tag("abandoned_thread")
  void abandonedThread() throws Exception {
    var recorded = new CountDownLatch(1);
    Executable ending =
        () -> {
          recorded.countDown();
          hang();
        };
    new Thread(() -> validateAfter(ending)).start();
    recorded.await();
  }

  @Test
  @Tag("never_closed")
  void neverClosed() throws Exception {
    record(Tla.startValidation());
  }

  @Test
  @Tag("step_after_close")
  void stepAfterClose() {
    Tla.validate(validation -> {
      Tla.Trace trace = record(validation);
      trace.close();
      trace.step("Claim", null);
    });
  }

  @Test
  @Tag("step_after_the_end")
  void stepAfterTheEnd() throws Exception {
    Tla.Trace trace;
    try (var validation = Tla.startValidation()) {
      trace = record(validation);
    }
    trace.step("Claim", null);
  }

  @Test
  @Tag("step_after_expected_exception")
  void stepAfterExpectedException() {
    var trace = new AtomicReference<Tla.Trace>();
    Tla.TestBody<Tla.Validation> body =
        validation -> {
          trace.set(record(validation));
          throwException();
        };
    assertThrows(IOException.class, () -> Tla.validate(body));
    trace.get().step("Claim", null);
  }

  @Test
  @Tag("unread_future")
  void unreadFuture() throws Exception {
    var executor = Executors.newSingleThreadExecutor();
    executor.submit(() -> Tla.validate(Endings::record));
    executor.shutdown();
    executor.awaitTermination(5, TimeUnit.MINUTES);
  }

  @Test
  @Tag("unread_completable_future")
  void unreadCompletableFuture() throws Exception {
    CompletableFuture.runAsync(() -> Tla.validate(Endings::record)).exceptionally(e -> null).get();
  }

  @Test
  @Tag("read_future")
  void readFuture() throws Exception {
    CompletableFuture.runAsync(() -> Tla.validate(Endings::record)).get();
  }

  @Test
  @Tag("uncaught_in_thread")
  void uncaughtInThread() throws Exception {
    Thread thread = new Thread(() -> Tla.validate(Endings::record));
    thread.start();
    thread.join();
  }

  @Test
  @Tag("skip_suppresses_close")
  void skipSuppressesClose() throws Exception {
    try (var validation = Tla.startValidation()) {
      record(validation);
      assumeTrue(false);
    } catch (TestAbortedException skip) {
      // Surefire writes this stack trace to its report.
      skip.printStackTrace();
      throw skip;
    }
  }

  @Test
  @Tag("exit_during_close")
  void exitDuringClose() throws Exception {
    var validation = Tla.startValidation();
    record(validation);
    Thread thread = new Thread(validation::close);
    thread.start();
    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
  }

  /** Runs code in a shutdown hook, after the client's own hook has finished. */
  private static void atExit(Executable code) {
    Executable delayed =
        () -> {
          Thread.sleep(4000);
          code.execute();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(() -> assertDoesNotThrow(delayed)));
  }

  @Test
  @Tag("step_in_shutdown_hook")
  void stepInShutdownHook() throws Exception {
    try (var validation = Tla.startValidation()) {
      Tla.Trace trace = record(validation);
      atExit(() -> trace.step("Leave", null));
    }
  }

  @Test
  @Tag("validation_in_shutdown_hook")
  void validationInShutdownHook() throws Exception {
    atExit(() -> Tla.validate(Endings::record));
  }

  @Test
  @Tag("background_steps")
  void backgroundSteps() throws Exception {
    Tla.validate(validation -> {
      record(validation);
      Tla.Trace first = validation.record(Tla.trace("Chair").node("n1"));
      // Closing these takes time, in which the last node must not record without the first.
      for (int i = 0; i < 200; i++) {
        validation.record(Tla.trace("Chair").node("idle" + i));
      }
      Tla.Trace last = validation.record(Tla.trace("Chair").node("n2"));
      var started = new CountDownLatch(100);
      Runnable system =
          () -> {
            while (true) {
              first.step("Claim", Map.of("n", "n1"));
              last.step("Leave", Map.of("n", "n1"));
              started.countDown();
            }
          };
      new Thread(system).start();
      started.await();
      assumeTrue(false);
    });
  }
}
