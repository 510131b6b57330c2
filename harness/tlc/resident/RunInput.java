import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The standard input of one run in a resident JVM. It has no end, because the JVM exits with its own input. */
final class RunInput extends InputStream {
  private final BlockingQueue<byte[]> chunks = new LinkedBlockingQueue<>();
  private ByteArrayInputStream current = new ByteArrayInputStream(new byte[0]);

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
