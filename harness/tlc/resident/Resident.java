import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.invoke.MethodHandles;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ForkJoinWorkerThread;
import javax.management.MBeanServerFactory;
import tla2sany.xml.XMLExporter;
import tlc2.TLC;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import tlc2.tool.ModelChecker;
import util.FileUtil;
import util.SimpleFilenameToStream;
import util.ToolIO;

/**
 * Runs SANY and TLC, one run after the other, in one Java. README.md has the protocol and the reasons. No lambdas here:
 * the first one would cost a short run a tenth of its time.
 */
public final class Resident {
  /** Ends the output of a run. UTF-8 has no such byte. */
  private static final int END = 0xff;
  private static final String CHECKER = "tlc2.TLC";
  private static final int FLUSH_MILLISECONDS = 5;
  private static final int WIND_DOWN_MILLISECONDS = 200;
  /** Java would not give back a larger heap while it waits. */
  private static final long LARGE_HEAP = 1L << 30;
  /** A command that has not asked for TLC this long after SANY is still reading its traces. */
  private static final int IDLE_MILLISECONDS = 100;

  private static volatile int requests;

  private static final PrintStream OUT = stream(FileDescriptor.out);
  private static final PrintStream ERR = stream(FileDescriptor.err);

  /** Reads requests from stdin; or from the file that is named, to train the class archive. */
  public static void main(String[] args) throws Exception {
    System.setOut(OUT);
    System.setErr(ERR);
    Runtime.getRuntime().addShutdownHook(new Thread() {
      @Override
      public void run() {
        flush();
      }
    });
    spareFlightRecorder();
    spareMonitors();
    Pristine pristine = new Pristine();
    boolean isTraining = args.length > 0;
    InputStream in = new BufferedInputStream(isTraining ? new FileInputStream(args[0]) : System.in);
    for (List<String> request; (request = read(in)) != null; ) {
      requests += 1;
      Thread serving = new Serving(request, pristine, requests == 1);
      serving.start();
      // Otherwise this thread reads on, to notice when the process that started it is gone.
      if (isTraining) serving.join();
    }
    if (isTraining) System.exit(0);
    FileUtil.deleteDir(new File(System.getProperty("java.io.tmpdir")), true);
    Runtime.getRuntime().halt(1);
  }

  /** Java takes 0.1 s to prepare its flight recorder for TLC's first message, even if the recorder is off. */
  private static void spareFlightRecorder() throws IOException, ReflectiveOperationException {
    // TLC's jar comes first on the class path, and ours last.
    List<URL> classes = Collections.list(ClassLoader.getSystemResources("util/TLAFlightRecorder.class"));
    try (InputStream ours = classes.get(classes.size() - 1).openStream()) {
      MethodHandles.privateLookupIn(ToolIO.class, MethodHandles.lookup()).defineClass(ours.readAllBytes());
    }
  }

  /** TLC registers with Java's server for monitoring tools. An empty one will do: Java's own beans take 0.1 s to make. */
  private static void spareMonitors() {
    try {
      Field server = ManagementFactory.class.getDeclaredField("platformMBeanServer");
      server.setAccessible(true);
      server.set(null, MBeanServerFactory.newMBeanServer());
    } catch (ReflectiveOperationException | RuntimeException otherJava) {
      // It only saves time.
    }
  }

  /** Words that end with a zero byte, up to an empty one; null at the end of the input. */
  private static List<String> read(InputStream in) throws IOException {
    List<String> words = new ArrayList<>();
    ByteArrayOutputStream word = new ByteArrayOutputStream();
    for (int next; (next = in.read()) >= 0; ) {
      if (next != 0) {
        word.write(next);
        continue;
      }
      if (word.size() == 0) return words;
      words.add(word.toString(StandardCharsets.UTF_8));
      word.reset();
    }
    return null;
  }

  /** Looks after one run: passes on what it prints, and says how it ended. */
  private static final class Serving extends Thread {
    private final List<String> request;
    private final Pristine pristine;
    private final boolean isFirst;

    Serving(List<String> request, Pristine pristine, boolean isFirst) {
      this.request = request;
      this.pristine = pristine;
      this.isFirst = isFirst;
    }

    @Override
    public void run() {
      try {
        Run run = new Run(request, false);
        synchronized (pristine) {
          finish(run);
          if (run.hasCrashed || Runtime.getRuntime().totalMemory() > LARGE_HEAP || !run.windDown(WIND_DOWN_MILLISECONDS))
            System.exit(run.status);
        }
        OUT.write(END);
        ERR.write(END);
        ERR.println(run.status);
        flush();
        if (isFirst && !request.get(1).equals(CHECKER)) warmUp();
      } catch (ReflectiveOperationException | InterruptedException | Error error) {
        error.printStackTrace();
        System.exit(1);
      }
    }

    /** TLC's first run takes 0.25 s longer than the others. So we make it while the command is still reading. */
    private void warmUp() throws ReflectiveOperationException, InterruptedException {
      String spec = System.getProperty("training");
      if (spec == null) return;
      Thread.sleep(IDLE_MILLISECONDS);
      String scratch = System.getProperty("java.io.tmpdir");
      String states = new File(scratch, "training").getPath();
      Run run = new Run(List.of(scratch, CHECKER, "-tool", "-deadlock", "-metadir", states, spec), true);
      synchronized (pristine) {
        if (requests > 1) return;
        finish(run);
        // An exit would end a request that waits, so a slow machine gets more time.
        if (run.hasCrashed || !run.windDown(50 * WIND_DOWN_MILLISECONDS)) System.exit(1);
      }
    }

    private void finish(Run run) throws ReflectiveOperationException, InterruptedException {
      pristine.restore();
      run.start();
      while (run.isAlive()) {
        run.join(FLUSH_MILLISECONDS);
        flush();
      }
    }
  }

  /** A folder, TLC or the exporter, and its arguments. A thread of its own has no thread-local values of an earlier run. */
  private static final class Run extends Thread {
    private final List<String> request;
    private final boolean isSilent;
    private final ThreadGroup threads = getThreadGroup();
    int status = 1;
    boolean hasCrashed = true;

    Run(List<String> request, boolean isSilent) {
      super(new ThreadGroup("run"), "main");
      this.request = request;
      this.isSilent = isSilent;
    }

    @Override
    public void run() {
      ToolIO.setUserDir(request.get(0));
      if (isSilent) ToolIO.out = ToolIO.err = new PrintStream(OutputStream.nullOutputStream());
      String[] args = request.subList(2, request.size()).toArray(new String[0]);
      try {
        status = request.get(1).equals(CHECKER) ? check(args) : export(args);
      } catch (Exception error) {
        error.printStackTrace();
      }
      System.setOut(OUT);
      hasCrashed = false;
    }

    private static int export(String[] args) throws Exception {
      // The exporter hides what SANY prints, by a trick that works only before ToolIO is loaded. We keep the warnings.
      ToolIO.out = new PrintStream(OutputStream.nullOutputStream()) {
        @Override
        public void println(String line) {
          if (line != null && line.startsWith("!! WARNING")) ERR.println(line);
        }
      };
      XMLExporter.main(args);
      return 0;
    }

    /** TLC's own main would end this Java. */
    private static int check(String[] args) {
      TLC tlc = new TLC();
      if (!tlc.handleParameters(args)) return 1;
      tlc.setResolver(new SimpleFilenameToStream());
      return EC.ExitStatus.errorConstantToExitStatus(tlc.process());
    }

    /** Ends the threads that TLC leaves behind. False if one goes on: it might print into the next run. */
    boolean windDown(int milliseconds) throws InterruptedException {
      if (TLCGlobals.mainChecker instanceof ModelChecker)
        ((ModelChecker) TLCGlobals.mainChecker).theStateQueue.finishAll();
      Thread[] left = new Thread[threads.activeCount() + 8];
      for (int index = threads.enumerate(left) - 1; index >= 0; index--) {
        // Idle threads of pools, which Java ends itself.
        if (left[index].getName().startsWith("pool-") || left[index] instanceof ForkJoinWorkerThread) continue;
        left[index].join(milliseconds);
        if (left[index].isAlive()) return false;
      }
      return true;
    }
  }

  private static void flush() {
    OUT.flush();
    ERR.flush();
  }

  private static PrintStream stream(FileDescriptor file) {
    return new PrintStream(new BufferedOutputStream(new FileOutputStream(file), 1 << 16), false, StandardCharsets.UTF_8);
  }
}
