package tla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TraceTest {
  @TempDir Path dir;
  private Path file;

  private static final Logger LOGGER = Logger.getLogger("tla");

  private final List<String> warnings = new ArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord warning) {
          warnings.add(warning.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void prepare() {
    file = dir.resolve("new/run.ndjson");
    LOGGER.setUseParentHandlers(false);
    LOGGER.addHandler(handler);
  }

  @AfterEach
  void removeHandler() {
    LOGGER.removeHandler(handler);
  }

  private List<String> lines() throws IOException {
    return Files.readAllLines(file);
  }

  @Test
  void recordsSteps() throws IOException {
    try (Tla.Trace trace =
        Tla.trace("Queue").purpose("shows").constants(Map.of("N", 3)).to(file.toString())) {
      assertEquals("", trace.step("Put", Map.of("item", "a"), () -> Map.of("items", List.of("a"))));
      trace.step("Take", null);
      trace.step("Log", Map.of(), () -> Map.of("log", Tla.at("n1", Map.entry("#size", 2))));
    }
    assertEquals(
        List.of(
            "{\"format\":\"tla-trace\",\"version\":1,\"spec\":\"Queue\",\"constants\":{\"N\":3},"
                + "\"purpose\":\"shows\",\"producer\":"
                + "{\"name\":\"tla-conformance/record\",\"details\":{\"start\":1},"
                + ("\"driver\":\"process " + ProcessHandle.current().pid() + "\"}}"),
            "{\"seq\":1,\"action\":\"Put\",\"args\":{\"item\":\"a\"},\"state\":{\"items\":[\"a\"]}}",
            "{\"seq\":2,\"action\":\"Take\",\"args\":{},\"state\":{}}",
            "{\"seq\":3,\"action\":\"Log\",\"args\":{},"
                + "\"state\":{\"log\":{\"#at\":[[\"n1\",{\"#size\":2}]]}}}"),
        lines());
  }

  @Test
  void keepsMessageIdsUniqueAcrossRestarts() throws IOException {
    for (String id : List.of("n1.1", "n1.1~2", "n1.1~3")) {
      // Never closed, as in a program that is killed.
      Tla.Trace trace = Tla.trace("Queue").node("n1").keep(1).to(file.toString());
      assertEquals(id, trace.step("Put", Map.of(), Map::of, "n2.7"));
      assertEquals(
          "{\"seq\":1,\"node\":\"n1\",\"nodeSeq\":1,\"action\":\"Put\",\"args\":{},\"state\":{},"
              + ("\"received\":\"n2.7\",\"sent\":[\"" + id + "\"]}"),
          lines().get(1));
    }
    assertTrue(Files.readString(dir.resolve("new/run.ndjson.1")).contains("n1.1~2"));
    assertFalse(Files.exists(dir.resolve("new/run.ndjson.2")));
  }

  @Test
  void writesGapsForInvalidSteps() throws IOException {
    Supplier<Map<String, ?>> broken =
        () -> {
          throw new IllegalStateException("no state");
        };
    try (Tla.Trace trace = Tla.trace("Queue").to(file.toString())) {
      trace.step("Put", Map.of("item", 0.5));
      trace.step("Take", Map.of(), broken);
      trace.step(null, null);
      trace.step("Take", Map.of());
    }
    List<String> lines = lines();
    assertEquals(
        "{\"seq\":1,\"gap\":\"Put: item is 0.5: TLA+ has integers only\"}", lines.get(1));
    assertEquals(
        "{\"seq\":2,\"gap\":\"Take: java.lang.IllegalStateException: no state\"}", lines.get(2));
    assertTrue(lines.get(3).startsWith("{\"seq\":3,\"gap\":"));
    assertTrue(lines.get(4).startsWith("{\"seq\":4,\"action\":\"Take\""));
    assertEquals(1, warnings.size());
  }

  @Test
  void numbersStepsOfSeveralThreads() throws Exception {
    try (Tla.Trace trace = Tla.trace("Queue").to(file.toString())) {
      List<Thread> threads = new ArrayList<>();
      for (int count = 0; count < 4; count++) {
        Thread thread =
            new Thread(
                () -> {
                  for (int step = 0; step < 5000; step++) {
                    trace.step("Put", Map.of("item", step));
                  }
                });
        threads.add(thread);
        thread.start();
      }
      for (Thread thread : threads) {
        thread.join();
      }
    }
    List<String> lines = lines();
    assertEquals(20_001, lines.size());
    for (int seq = 1; seq < lines.size(); seq++) {
      assertTrue(lines.get(seq).startsWith("{\"seq\":" + seq + ",\"action\":\"Put\""));
    }
  }

  private static String withoutTimes(String line) {
    return line.replaceAll("\\d{13}\\.\\d{3}(?=[,}])", "time");
  }

  @Test
  void recordsOperationResults() throws IOException {
    Tla.Trace trace = Tla.trace("Queue").node("n1").to(file.toString());
    Tla.Call put = trace.begin("Put", Map.of("item", 1));
    put.end("Full", Map.of(), () -> Map.of("size", 3));
    put.end();
    put.hadNoEffect();
    trace.begin().end();
    trace.begin().hadNoEffect();
    trace.begin().end("Look", Map.of());
    trace.begin("Take", Map.of()).hadNoEffect();
    put = trace.begin("Put", Map.of("item", 0.5));
    put.hadNoEffect();
    trace.begin("Take", Map.of()).end("Take", Map.of(), () -> fail("no state"));
    put = trace.begin("Take", Map.of());
    trace.close();
    put.end();
    String begin = "\"node\":\"n1\",\"action\":";
    assertEquals(
        List.of(
            begin + "\"Put\",\"args\":{\"item\":1},\"began\":time,\"id\":\"call 1\"}",
            begin
                + "\"Full\",\"args\":{},\"state\":{\"size\":3},\"began\":time,"
                + "\"id\":\"call 1\",\"ended\":time}",
            begin + "\"Look\",\"args\":{},\"began\":time,\"ended\":time}",
            begin + "\"Take\",\"args\":{},\"began\":time,\"id\":\"call 4\"}",
            "\"node\":\"n1\",\"began\":time,\"id\":\"call 4\",\"ended\":time}",
            "\"gap\":\"Put: item is 0.5: TLA+ has integers only\"}",
            begin + "\"Take\",\"args\":{},\"began\":time,\"id\":\"call 7\"}",
            "\"gap\":\"Take: org.opentest4j.AssertionFailedError: no state\"}",
            begin + "\"Take\",\"args\":{},\"began\":time,\"id\":\"call 9\"}"),
        lines().stream()
            .skip(1)
            .map(line -> withoutTimes(line.substring(line.indexOf(',') + 1)))
            .collect(Collectors.toList()));
    assertEquals(1, warnings.size());
  }

  @Test
  void ordersConcurrentOperations() throws Exception {
    try (Tla.Trace trace = Tla.trace("Queue").to(file.toString())) {
      List<Thread> threads = new ArrayList<>();
      for (int count = 0; count < 4; count++) {
        Thread thread =
            new Thread(
                () -> {
                  for (int call = 0; call < 2000; call++) {
                    trace.begin("Take", Map.of()).end();
                  }
                });
        threads.add(thread);
        thread.start();
      }
      for (Thread thread : threads) {
        thread.join();
      }
    }
    List<String> lines = lines();
    assertEquals(16_001, lines.size());
    Pattern times =
        Pattern.compile(
            "\\{\"seq\":(\\d+),.*\"began\":([\\d.]+),\"id\":\"[^\"]+\"(,\"ended\":([\\d.]+))?}");
    Set<String> open = new HashSet<>();
    BigDecimal latest = BigDecimal.ZERO;
    for (int seq = 1; seq < lines.size(); seq++) {
      Matcher found = times.matcher(lines.get(seq));
      assertTrue(found.matches(), lines.get(seq));
      assertEquals(seq, Integer.parseInt(found.group(1)));
      boolean isEnd = found.group(4) != null;
      assertTrue(isEnd ? open.remove(found.group(2)) : open.add(found.group(2)));
      BigDecimal time = new BigDecimal(found.group(isEnd ? 4 : 2));
      assertTrue(time.compareTo(latest) > 0, lines.get(seq));
      latest = time;
    }
    assertEquals(Set.of(), open);
  }

  /** A child process that records a step and halts during an operation. */
  public static void main(String[] args) {
    Tla.Trace trace = Tla.trace("Queue").to(args[0]);
    trace.step("Take", Map.of());
    trace.begin("Take", Map.of());
    Runtime.getRuntime().halt(1);
  }

  private void runOther() throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    new ProcessBuilder(java, "-cp", classes, TraceTest.class.getName(), file.toString())
        .start()
        .waitFor();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void writesAGapIfAnotherProcessOwnsTheFile() throws IOException, InterruptedException {
    runOther();
    assertEquals(3, lines().size());
    try (Tla.Trace trace = Tla.trace("Queue").to(file.toString())) {
      trace.step("Put", Map.of());
      runOther();
      trace.step("Put", Map.of());
    }
    assertEquals(4, lines().size());
    assertTrue(lines().get(2).contains("\"gap\":\"process "));
    assertTrue(lines().get(3).startsWith("{\"seq\":2,"));
    assertFalse(Files.exists(dir.resolve("new/run.ndjson.2")));
  }

  @Test
  void doesNothingWithoutFile() throws IOException {
    Files.createFile(dir.resolve("file"));
    // The last two cannot be opened: one has a file as its parent, and one is a directory.
    for (String name : new String[] {null, "", dir + "/file/run.ndjson", dir.toString()}) {
      try (Tla.Trace trace = Tla.trace("Queue").node("n1").to(name)) {
        assertEquals("", trace.step("Put", Map.of(), () -> fail("was called")));
        Tla.Call call = trace.begin("Put", Map.of());
        call.end("Put", Map.of(), () -> fail("was called"));
        call.hadNoEffect();
        trace.flush();
      }
    }
  }

  @Test
  void writesTheFinalGapOnAnInterruptedThread() throws IOException {
    Tla.Trace trace = Tla.trace("Queue").maxBytes(1000).to(file.toString());
    Thread.currentThread().interrupt();
    for (int count = 0; count < 100; count++) {
      trace.step("Put", Map.of());
    }
    assertTrue(Thread.interrupted());
    List<String> lines = Files.readAllLines(file);
    assertTrue(lines.get(lines.size() - 1).contains("has reached its limit"));
  }

  @Test
  void formatsNumbersIndependentlyOfLocale() throws IOException {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
    try {
      Tla.trace("Queue").to(file.toString()).close();
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
    assertTrue(Files.readString(file).contains("\"start\":1}"));
  }

  @Test
  void recordsNothingWithoutASpec() {
    Tla.trace(null).to(file.toString()).step("Put", Map.of());
    assertFalse(Files.exists(file));
    assertEquals(1, warnings.size());
  }
}
