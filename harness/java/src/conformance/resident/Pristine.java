package conformance.resident;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import tla2sany.semantic.Context;
import tlc2.TLCGlobals;
import tlc2.util.BufferedRandomAccessFile;

/** The state of TLC and SANY before their first run. */
final class Pristine {

  private final Snapshot snapshot = new Snapshot();
  private final Names names = new Names();
  private final Field lastCheckpoint = Snapshot.field(TLCGlobals.class, "lastChkpt");
  private final Object bufferLock = Snapshot.field(BufferedRandomAccessFile.class, "mu").get(null);

  Pristine() throws IOException, ReflectiveOperationException {
    String[] classNames;
    // statefulClasses.ts derives this list from the class files of the jar.
    try (InputStream list = ClassLoader.getSystemResourceAsStream("stateful-classes.txt")) {
      classNames = new String(list.readAllBytes(), StandardCharsets.UTF_8).split("\n");
    }
    // SANY starts with this call, so its built-in names are interned in the usual order.
    Context.reInit();
    initialize(classNames, "tla2sany.");
    names.markParserNames();
    List<Class<?>> classes = initialize(classNames, "");
    names.hold();
    for (Class<?> type : classes) snapshot.addStaticFields(type);
  }

  private static List<Class<?>> initialize(String[] classNames, String prefix) throws ClassNotFoundException {
    List<Class<?>> classes = new ArrayList<>();
    for (String name : classNames) {
      try {
        if (name.startsWith(prefix)) classes.add(Class.forName(name));
      } catch (NoClassDefFoundError missingLibrary) {
        // No run can use this class either. For example, some builds include test classes without JUnit.
      }
    }
    return classes;
  }

  /**
   * Restores the state. The lock is needed because a finalizer may close a file of an earlier run at any time, which
   * returns the file's buffer to a static pool.
   */
  void restore() throws ReflectiveOperationException {
    synchronized (bufferLock) {
      snapshot.restore();
    }
    lastCheckpoint.setLong(null, System.currentTimeMillis());
    names.startRun();
    unregisterMonitors();
  }

  /** A run that ends early leaves its management beans registered, under names that the next run uses again. */
  private static void unregisterMonitors() {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    try {
      for (ObjectName name : server.queryNames(new ObjectName("tlc2*:*"), null)) server.unregisterMBean(name);
    } catch (JMException error) {
      throw new IllegalStateException(error);
    }
  }
}
