package conformance.resident;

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
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.management.MBeanServerFactory;
import tla2sany.SANY;
import tla2sany.xml.XMLExporter;
import tlc2.TLC;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import tlc2.tool.ModelChecker;
import util.FileUtil;
import util.SimpleFilenameToStream;
import util.ToolIO;

/**
 * Runs SANY and TLC repeatedly in one JVM. harness/tlc/resident/README.md describes the protocol and the rationale.
 * This class avoids lambdas, because bootstrapping the first one would add 10% to a short run.
 */
public final class Resident {

  /** The byte that ends the output of a run. It never occurs in UTF-8. */
  private static final int END = 0xff;
  private static final String CHECKER = "tlc2.TLC",
    PARSER = "tla2sany.SANY";
  /** The first word of a request whose second word is for the RunInput of the current run. */
  private static final String INPUT = "\1";
  private static final int FLUSH_MILLISECONDS = 5;
  private static final int WIND_DOWN_MILLISECONDS = 200;
  /** The JVM exits once its heap exceeds this size, because it would not release the memory while it is idle. */
  private static final long LARGE_HEAP = 1L << 30;

  /**
   * The directory that this JVM owns and deletes, or null in a training run. This is not java.io.tmpdir, because
   * a launcher may point that to a directory of the user.
   */
  private static final String SCRATCH = System.getProperty("tlaconformance.scratch");

  private static final PrintStream OUT = stream(FileDescriptor.out);
  private static final PrintStream ERR = stream(FileDescriptor.err);

  /** Reads requests from stdin, or from the file in the first argument for a training run or a self-test. */
  public static void main(String[] args) throws Exception {
    System.setOut(OUT);
    System.setErr(ERR);
    Runtime.getRuntime().addShutdownHook(
      new Thread() {
        @Override
        public void run() {
          flush();
        }
      }
    );
    spareMonitors();
    spareCharsets();
    Pristine pristine = new Pristine();
    boolean isTraining = args.length > 0;
    InputStream in = new BufferedInputStream(isTraining ? new FileInputStream(args[0]) : System.in);
    RunInput input = new RunInput();
    for (List<String> request; (request = read(in)) != null; ) {
      if (request.get(0).equals(INPUT)) {
        input.add(request.get(1).getBytes(StandardCharsets.UTF_8));
        continue;
      }
      input = RunInput.open();
      Thread serving = new Serving(request, pristine);
      serving.start();
      // Outside training, this thread keeps reading so that it notices when the parent process is gone.
      if (isTraining) serving.join();
    }
    if (isTraining) {
      loadOwnClasses();
      System.exit(0);
    }
    RunInput.exitAtEnd();
  }

  /** Installs an empty MBean server for TLC to register with, because creating the JVM's own MBeans takes 0.1 s. */
  private static void spareMonitors() {
    try {
      Field server = ManagementFactory.class.getDeclaredField("platformMBeanServer");
      server.setAccessible(true);
      server.set(null, MBeanServerFactory.newMBeanServer());
    } catch (ReflectiveOperationException | RuntimeException otherJava) {
      // This is only an optimization, so other JVMs can do without it.
    }
  }

  /** Gives the XML serializer an empty table of encodings, or it would load every charset. It still finds UTF-8. */
  private static void spareCharsets() {
    String table = ClassLoader.getSystemResource("xml-encodings.properties").toString();
    System.setProperty("com.sun.org.apache.xalan.internal.serialize.encodings", table);
  }

  /** Adds the classes of the evaluator to a class archive, although a training run does not use them. */
  private static void loadOwnClasses() throws Exception {
    File jar = new File(Resident.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (ZipFile classes = new ZipFile(jar)) {
      for (ZipEntry entry : Collections.list(classes.entries())) {
        if (!entry.getName().startsWith("conformance/")) continue;
        try {
          Class.forName(
            entry.getName().replace(".class", "").replace('/', '.'),
            false,
            Resident.class.getClassLoader()
          );
        } catch (LinkageError otherBuild) {
          // No run can use this class either.
        }
      }
    }
  }

  /** Reads a request: NUL-terminated words, followed by an empty word. Returns null at the end of the input. */
  private static List<String> read(InputStream in) throws IOException {
    List<String> words = new ArrayList<>();
    ByteArrayOutputStream word = new ByteArrayOutputStream();
    byte[] block = new byte[8192];
    for (int count; ; ) {
      // The bytes after the end of the word are given back.
      in.mark(block.length);
      if ((count = in.read(block)) < 0) break;
      int length = 0;
      while (length < count && block[length] != 0) length++;
      word.write(block, 0, length);
      if (length == count) continue;
      in.reset();
      in.skip(length + 1);
      if (word.size() == 0) return words;
      words.add(word.toString(StandardCharsets.UTF_8));
      word.reset();
    }
    return null;
  }

  /** Supervises one run, forwarding its output and reporting its exit status. */
  private static final class Serving extends Thread {

    private final List<String> request;
    private final Pristine pristine;

    Serving(List<String> request, Pristine pristine) {
      this.request = request;
      this.pristine = pristine;
    }

    @Override
    public void run() {
      try {
        Run run = new Run(request);
        synchronized (pristine) {
          finish(run);
          if (run.hasCrashed || Runtime.getRuntime().totalMemory() > LARGE_HEAP || !run.windDown()) {
            System.exit(run.status);
          }
          removeDirectories();
        }
        OUT.write(END);
        ERR.write(END);
        ERR.println(run.status);
        flush();
      } catch (ReflectiveOperationException | InterruptedException | Error error) {
        error.printStackTrace();
        System.exit(1);
      }
    }

    /** Removes what runs have left in this JVM's directory. A file that is still open on Windows is tried again later. */
    private static void removeDirectories() {
      File[] files = SCRATCH == null ? null : new File(SCRATCH).listFiles();
      if (files != null) {
        for (File file : files) if (file.isDirectory()) FileUtil.deleteDir(file, true);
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

  /**
   * One run of TLC, SANY or the XML exporter. The request has the working directory, the main class and its arguments.
   * Each run has its own thread, so that it does not see the thread-local values of an earlier run.
   */
  private static final class Run extends Thread {

    private final List<String> request;
    private final ThreadGroup threads = getThreadGroup();
    int status = 1;
    boolean hasCrashed = true;

    Run(List<String> request) {
      super(new ThreadGroup("run"), "main");
      this.request = request;
    }

    @Override
    public void run() {
      ToolIO.setUserDir(request.get(0));
      String[] args = request.subList(2, request.size()).toArray(new String[0]);
      try {
        String program = request.get(1);
        status = program.equals(CHECKER) ? check(args) : program.equals(PARSER) ? parse(args) : export(args);
      } catch (Exception error) {
        error.printStackTrace();
      }
      System.setOut(OUT);
      hasCrashed = false;
    }

    private static int export(String[] args) throws Exception {
      try {
        // In builds that have this method, the main method exits the JVM.
        return (Integer) XMLExporter.class.getMethod("run", String[].class).invoke(null, (Object) args);
      } catch (NoSuchMethodException olderBuild) {
        // The exporter suppresses SANY's output in a way that only works before ToolIO is loaded.
        ToolIO.out = new PrintStream(OutputStream.nullOutputStream());
        XMLExporter.main(args);
        // The exporter leaves the module open until it is collected, and Windows cannot delete an open file.
        if (File.separatorChar == '\\') System.gc();
        return 0;
      }
    }

    /** SANY exits the JVM if the module has an error. Its other entry points differ between builds. */
    private static int parse(String[] args) {
      SANY.main(args);
      return 0;
    }

    /** Runs TLC without its main method, which would exit the JVM. */
    private static int check(String[] args) {
      TLC tlc = new TLC();
      if (!tlc.handleParameters(args)) return 1;
      tlc.setResolver(new SimpleFilenameToStream());
      return EC.ExitStatus.errorConstantToExitStatus(tlc.process());
    }

    /**
     * Stops the threads that TLC leaves behind. Returns false if one keeps running, because it might then write to the
     * output of the next run.
     */
    boolean windDown() throws InterruptedException {
      if (TLCGlobals.mainChecker instanceof ModelChecker) {
        ((ModelChecker) TLCGlobals.mainChecker).theStateQueue.finishAll();
      }
      Thread[] left = new Thread[threads.activeCount() + 8];
      for (int index = threads.enumerate(left) - 1; index >= 0; index--) {
        // Skip idle pool threads, which the JVM terminates by itself.
        if (left[index].getName().startsWith("pool-") || left[index] instanceof ForkJoinWorkerThread) continue;
        left[index].join(WIND_DOWN_MILLISECONDS);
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
    return new PrintStream(
      new BufferedOutputStream(new FileOutputStream(file), 1 << 16),
      false,
      StandardCharsets.UTF_8
    );
  }
}
