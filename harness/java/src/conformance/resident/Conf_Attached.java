package conformance.resident;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import tlc2.TLC;

/** Runs TLC once, and exits as soon as the standard input ends, even if TLC is still loading the spec. */
public final class Conf_Attached extends Thread {

  private final InputStream source = takeStandardInput();
  private final RunInput input = RunInput.open();

  public static void main(String[] args) throws Exception {
    Conf_Attached reader = new Conf_Attached();
    reader.setDaemon(true);
    reader.start();
    TLC.main(args);
  }

  /**
   * Returns the requests, and points descriptor 0 to /dev/null, so that a spec cannot consume or await them through
   * /dev/stdin or a child process. Java cannot duplicate a descriptor, so `cat` keeps the original one.
   */
  private static InputStream takeStandardInput() {
    if (File.separatorChar != '/') return System.in;
    try {
      Process relay = new ProcessBuilder("cat").redirectInput(ProcessBuilder.Redirect.INHERIT).start();
      System.in.close();
      return relay.getInputStream();
    } catch (IOException noCat) {
      return System.in;
    }
  }

  @Override
  public void run() {
    byte[] buffer = new byte[1 << 16];
    try {
      for (int count; (count = source.read(buffer)) >= 0; ) input.add(Arrays.copyOf(buffer, count));
    } catch (IOException | OutOfMemoryError error) {
      // Requests have been lost, so the client must not wait for their answers.
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    RunInput.exitAtEnd();
  }
}
