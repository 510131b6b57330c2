package conformance.resident;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import util.FileUtil;

/** The requests for one TLC run. The stream has no end, because the JVM exits with its own input. */
public final class RunInput extends InputStream {

  private static volatile RunInput latest;

  private final BlockingQueue<byte[]> chunks = new LinkedBlockingQueue<>();
  private ByteArrayInputStream current = new ByteArrayInputStream(new byte[0]);

  /** Starts the input of a run. System.in is empty, because TLC evaluates constants before it starts the service. */
  static RunInput open() {
    System.setIn(InputStream.nullInputStream());
    return (latest = new RunInput());
  }

  /** Returns the requests of the current run. The command in command.txt runs plain TLC, with the requests on stdin. */
  public static InputStream requests() {
    InputStream requests = latest == null ? System.in : latest;
    System.setIn(InputStream.nullInputStream());
    return requests;
  }

  /** Usually the client was killed, so nobody else can end an evaluation or remove the JVM's directory. */
  static void exitAtEnd() {
    System.err.println("Java's standard input has ended. If java is a script, it must pass its input on to the JVM.");
    System.err.flush();
    FileUtil.deleteDir(new File(System.getProperty("tlaconformance.scratch")), true);
    Runtime.getRuntime().halt(1);
  }

  void add(byte[] chunk) {
    chunks.add(chunk);
  }

  @Override
  public int read() throws InterruptedIOException {
    return awaitData().read();
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws InterruptedIOException {
    return length == 0 ? 0 : awaitData().read(buffer, offset, length);
  }

  private ByteArrayInputStream awaitData() throws InterruptedIOException {
    try {
      while (current.available() == 0) current = new ByteArrayInputStream(chunks.take());
      return current;
    } catch (InterruptedException interrupted) {
      throw new InterruptedIOException();
    }
  }
}
