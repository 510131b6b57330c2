package conformance.protocol;

import conformance.internals.Failure;

/** A request that is waiting or being answered. */
public final class Request {

  /** Thrown to end a request that the client has cancelled. */
  public static final class Cancelled extends RuntimeException {

    private static final long serialVersionUID = 1;
  }

  private static final ThreadLocal<Request> CURRENT = new ThreadLocal<>();

  public final int id;
  public final String method;
  /** The fields. */
  public final Input in;
  public volatile boolean isCancelled;
  public int sentParts;
  private final Replies replies;
  private boolean isLimited;

  public Request(Replies replies, int id, String method, Input in) {
    this.replies = replies;
    this.id = id;
    this.method = method;
    this.in = in;
  }

  /** Every loop calls this between evaluations. The client kills a JVM that does not react. */
  public static void checkCancelled() {
    if (CURRENT.get().isCancelled) throw new Cancelled();
  }

  /** Makes this the request that the current thread answers. */
  public void begin() {
    CURRENT.set(this);
    Failure.takeOverflow();
  }

  /** Sends a part of the answer, which stays valid even if the request is never finished. */
  public void sendPart(Object part) {
    sendPart(part, false);
  }

  /** `isFollowed` promises another reply before the spec is evaluated again, for which the part may then wait. */
  public void sendPart(Object part, boolean isFollowed) {
    if (Failure.takeOverflow()) sendLimited();
    replies.send(id, "part", part, isFollowed);
    sentParts++;
  }

  public void sendAnswer(Object answer) {
    if (Failure.takeOverflow()) sendLimited();
    replies.send(id, "answer", answer);
  }

  /**
   * Tells the client to cache neither the answer nor a verdict that rests on it, because the clock, the heap or the
   * stack has cut some work short. A run that has ended at a limit says so itself.
   */
  public void sendLimited() {
    if (!isLimited) replies.send(id, "limited", true);
    isLimited = true;
  }

  public void sendProgress(Object progress) {
    replies.send(id, "progress", progress);
  }
}
