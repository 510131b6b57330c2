package util;

/**
 * A stub for the class of this name in older builds of TLC. The original only copies messages to Flight Recorder, which
 * takes the JVM 0.1 s to initialize even if recording is off.
 */
public final class TLAFlightRecorder {

  public static String message(String text) {
    return text;
  }

  public static void progress(
    boolean isLast,
    int depth,
    long states,
    long distinct,
    long queued,
    long rate,
    long distinctRate
  ) {}
}
