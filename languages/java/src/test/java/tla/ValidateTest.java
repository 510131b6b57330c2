package tla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the client against a fake host. The shared table of scenarios uses the real host. */
@DisabledOnOs(OS.WINDOWS)
class ValidateTest {
  /** The action in the trace selects the response. A test may catch the failure of a wrong step. */
  private static final String FAKE_HOST =
      """
      #!/bin/sh
      PATH=$HOST_PATH
      echo $$ >>hosts
      while read -r request; do
        file=${request#*'"file":"'}
        action=$(sed -n 's/.*"action":"\\([^"]*\\).*/\\1/p' "${file%%'"'*}")
        case $action in
          Pass) echo '{"passed":true,"warnings":"a warning"}' ;;
          Slow) touch busy; read -r _; echo '{"passed":true}' ;;
          Crash) echo 'out of order' >&2; exit 2 ;;
          *) echo '{"passed":false,"text":"'$action'","doubts":{"TRC077":{"passed":true}}}' ;;
        esac
      done
      """;

  @TempDir Path root;
  @TempDir Path traces;
  private Path module;

  @BeforeEach
  void installAboveTheModule() throws Exception {
    module = Files.createDirectories(root.resolve("libs/core"));
    Path bin = Files.createDirectories(root.resolve("node_modules/.bin"));
    Files.writeString(bin.resolve("tla-conformance"), FAKE_HOST).toFile().setExecutable(true);
  }

  @ParameterizedTest
  @CsvSource({
    "pass, 0, 1, 0, a warning",
    "parallel, 0, 1, 20, ''",
    "ownException, 0, 1, 1, Wrong",
    "exceptionBeforeTheFirstStep, 0, 0, 0, ''",
    "sameMethodTwice, 0, 1, 2, ValidateCases.validate (2)",
    "interruptedBefore, 0, 1, 1, ''",
    "interruptedDuring, 0, 2, 2, ''",
    "crash, 0, 2, 1, ''",
    "caughtCrash, 1, 1, 1, hides that its traces were not validated",
    "lateFirstStep, 1, 0, 0, has steps that were not validated",
    "unused, 0, 0, 0, ''",
    "unclosed, 1, 0, 1, never closed",
    "lateStep, 1, 1, 0, ValidateCases.lateStep recorded a step after",
    "lateResponse, 1, 1, 0, at tla.ValidateCases.lateResponse"
  })
  void endsAsExpected(String name, int status, int hosts, int keptTraces, String message)
      throws Exception {
    Path started = Files.createFile(module.resolve("hosts"));
    assertRun(name, status, message);
    assertEquals(hosts, Files.readAllLines(started).size());
    assertEquals(keptTraces, traces.toFile().list().length);
  }

  @Test
  void ignoresToolsInSharedDirectories() throws Exception {
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertRun("pass", 1, "neither in node_modules nor on the PATH");
  }

  @Test
  void ignoresToolsAboveTheRepository() throws Exception {
    Files.createDirectory(root.resolve("libs/.git"));
    assertRun("pass", 1, "neither in node_modules nor on the PATH");
  }

  private void assertRun(String name, int status, String message) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + traces,
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism=4",
            "--class-path=" + System.getProperty("java.class.path"),
            ValidateCases.class.getName(),
            name);
    command.environment().remove("TLA_CONFORMANCE");
    command.environment().put("HOST_PATH", command.environment().remove("PATH"));
    Process process = command.directory(module.toFile()).start();
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), "the JVM does not exit");
      String errors = new String(process.getErrorStream().readAllBytes());
      assertEquals(status, process.exitValue(), errors);
      assertTrue(errors.contains(message), errors);
      assertEquals(-1, process.getInputStream().read(), "Surefire reserves standard output");
    } finally {
      process.destroyForcibly();
    }
  }
}
