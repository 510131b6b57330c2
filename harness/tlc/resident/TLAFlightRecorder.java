package util;

/** Replaces TLC's class of this name in a resident. That one only copies messages to Java's flight recorder. */
public final class TLAFlightRecorder {
  public static String message(String text) {
    return text;
  }

  public static void progress(boolean isLast, int depth, long states, long distinct, long queued, long rate, long distinctRate) {}
}
