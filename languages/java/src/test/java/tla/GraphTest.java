package tla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GraphTest {
  /** Counts to 2. Jump has several outcomes, so the driver must read {@code Step.after}. */
  private static final String GRAPH =
      "{'format':'tla-graph','version':1,'name':'Counter','command':'npx graph',"
          + "'sources':[{'file':'./Counter.tla','sum':'e40c292c'},"
          + "{'file':'./Counter.cfg','sum':'e40c292c'}],"
          + "'actions':['Add','Jump'],'modelValues':[],'initial':['s0'],"
          + "'steps':{'A1':{'action':'Add','args':{'n':1}},'A2':{'action':'Add','args':{'n':2}},"
          + "'J':{'action':'Jump','args':{}}},"
          + "'states':{"
          + "'s0':{'values':{'count':0},'next':[['A1','s1'],['A2','s2'],['J','s1'],['J','s2']]},"
          + "'s1':{'values':{'count':1},'next':[['A1','s2']]},"
          + "'s2':{'values':{'count':2},'next':[],'outside':['A2']}}}";

  @TempDir Path dir;
  private Path graph;

  /** A driver that conforms to the graph. */
  private static class Counter extends CounterDriver {
    Counter() {
      super(2);
    }

    @Override
    public void perform(Tla.Step step) {
      if (!step.action().equals("Jump")) {
        super.perform(step);
      } else if (count == 0) {
        start(step.after().orElseThrow());
      } else {
        throw new Tla.Refused("has begun");
      }
    }
  }

  @BeforeEach
  void writeGraph() throws IOException {
    graph = dir.resolve("Counter.graph.json");
    Files.writeString(graph, GRAPH.replace('\'', '"'));
  }

  private String failureOf(Tla.Driver driver) {
    return assertThrows(AssertionError.class, () -> Tla.test(graph, driver)).getMessage();
  }

  @Test
  void acceptsACorrectImplementation() {
    Tla.test(graph, new Counter());
  }

  /** Runs a test whose driver calls System.exit. */
  public static void main(String[] args) {
    Tla.test(
        Path.of(args[0]),
        new Counter() {
          @Override
          public void perform(Tla.Step step) {
            System.exit(0);
          }
        });
  }

  @Test
  void reportsTheStepThatExitsTheProcess() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    Process test =
        new ProcessBuilder(java, "-cp", classes, "tla.GraphTest", graph.toString()).start();
    String stderr = new String(test.getErrorStream().readAllBytes());
    assertEquals(1, test.waitFor());
    assertTrue(stderr.matches("(?s).*System.exit was called\\s+path: (Add|Jump).*"), stderr);
  }

  @Test
  void findsWrongStates() {
    Tla.Driver driver =
        new Counter() {
          @Override
          public Map<String, ?> state() {
            return Map.of("count", Math.min(count, 1));
          }
        };
    assertEquals(
        "The implementation does not match the spec Counter\n\n"
            + "Add(n = 2) led to an unexpected state\n"
            + "  count: expected 2, actual 1\n"
            + "  path: Add(n = 2)\n"
            + "  (and similar failures)\n\n"
            + "Jump led to an unexpected state\n"
            + "  count: expected 2, actual 1\n"
            + "  path: Jump",
        failureOf(driver));
  }

  @Test
  void findsAcceptedDisabledActions() {
    class Unlimited extends Counter {
      @Override
      public void perform(Tla.Step step) {
        count = step.action().equals("Add") ? count + (int) step.args().get("n") : count;
        if (step.action().equals("Jump") && count == 0) {
          super.perform(step);
        }
      }
    }
    String failure = failureOf(new Unlimited());
    assertTrue(
        failure.contains(
            "Add(n = 2) was accepted, but is disabled in the spec\n"
                + "  count: expected 1, actual 3\n"
                + "  path: Add(n = 1) > Add(n = 2)"),
        failure);
    assertTrue(failure.contains("\nJump was accepted"), failure);
    Tla.Driver ignoring =
        new Unlimited() {
          @Override
          public Set<String> ignores() {
            return Set.of("Jump", "Add");
          }
        };
    // Ignored actions are tolerated only if they leave the state unchanged.
    failure = failureOf(ignoring);
    assertTrue(failure.contains("Add(n = 2) was accepted") && !failure.contains("Jump"), failure);
  }

  @Test
  void findsRejectionsThatChangeTheState() {
    Tla.Driver driver =
        new Counter() {
          @Override
          public void perform(Tla.Step step) {
            try {
              super.perform(step);
            } catch (Tla.Refused refused) {
              count = 0;
              throw refused;
            }
          }
        };
    String failure = failureOf(driver);
    assertTrue(failure.contains("was rejected, but changed the state\n  count: "), failure);
  }

  @Test
  void findsRejectedAndFailingSteps() {
    Tla.Driver driver =
        new Counter() {
          @Override
          public void perform(Tla.Step step) {
            if (count == 1) {
              throw new Tla.Refused("odd");
            }
            if (count == 2) {
              throw new IllegalStateException("even");
            }
            super.perform(step);
          }
        };
    AssertionError failure = assertThrows(AssertionError.class, () -> Tla.test(graph, driver));
    String text = failure.getMessage();
    assertTrue(text.contains("Add(n = 1) was rejected: odd\n  path: Add(n = 1) > Add"), text);
    assertTrue(text.contains("failed: java.lang.IllegalStateException: even"), text);
    assertEquals("even", failure.getCause().getMessage());
  }

  @Test
  void rejectsStaleGraphs() throws IOException {
    Path spec = dir.resolve("Counter.tla");
    Files.writeString(spec, "\ra");
    assertTrue(failureOf(new Counter()).startsWith("Counter.cfg is missing"));
    Files.writeString(dir.resolve("Counter.cfg"), "a");
    Tla.test(graph, new Counter());
    Files.writeString(spec, "b");
    String failure = failureOf(new Counter());
    assertTrue(failure.startsWith("Counter.tla has changed"), failure);
    assertTrue(failure.endsWith(dir + ":\nnpx graph"), failure);
  }

  /** A spec that keeps only the newest message. */
  private static final String NEWEST =
      "{'format':'tla-graph','version':1,'name':'Newest','command':'','sources':[],'initial':['s0'],'steps':{},"
          + "'chosen':{'R1':{'action':'Receive','args':{'m':1}},'R2':{'action':'Receive','args':{'m':2}}},"
          + "'states':{'s0':{'values':{'seen':0},'next':[['R1','s1'],['R2','s2']]},"
          + "'s1':{'values':{'seen':1},'next':[['R2','s2']],'forbidden':['R1']},"
          + "'s2':{'values':{'seen':2},'next':[],'forbidden':['R1']}}}";

  private static class Newest implements Tla.Driver {
    private final boolean acceptsStale;
    private int seen;

    Newest(boolean acceptsStale) {
      this.acceptsStale = acceptsStale;
    }

    @Override
    public void start(Map<String, Object> state) {
      seen = 0;
    }

    @Override
    public void perform(Tla.Step step) {
      int message = (int) step.args().get("m");
      if (message > seen || acceptsStale) {
        seen = message;
      }
    }

    @Override
    public Map<String, ?> state() {
      return Map.of("seen", seen);
    }
  }

  @Test
  void oldMessagesMayBeIgnored() throws IOException {
    Files.writeString(graph, NEWEST.replace('\'', '"'));
    Tla.test(graph, new Newest(false));
    String failure = failureOf(new Newest(true));
    assertTrue(failure.contains("Receive(m = 2) > Receive(m = 1)"), failure);
  }
}
