package conformance.protocol;

import conformance.internals.Failure;
import conformance.service.Server;

/** A request that is waiting or being answered. */
public final class Request implements Runnable {
  /** Thrown to end a request that the client has cancelled. */
  public static final class Cancelled extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final ThreadLocal<Request> CURRENT = new ThreadLocal<>();

  public final int id;
  public final String method;
  /** The arguments. */
  public final Input in;
  public volatile boolean isCancelled;
  private final Server server;
  private boolean isLimited;

  public Request(Server server, int id, String method, Input in) {
    this.server = server;
    this.id = id;
    this.method = method;
    this.in = in;
  }

  /** Every loop calls this between evaluations. The client kills a JVM that does not react. */
  public static void checkCancelled() {
    if (CURRENT.get().isCancelled) throw new Cancelled();
  }

  @Override
  public void run() {
    CURRENT.set(this);
    Failure.takeOverflow();
    server.answer(this);
  }

  /** Sends a part of the answer, which stays valid even if the request is never finished. */
  public void sendPart(Object part) {
    if (Failure.takeOverflow()) sendLimited();
    server.reply(id, "part", part);
  }

  public void sendAnswer(Object answer) {
    if (Failure.takeOverflow()) sendLimited();
    server.reply(id, "answer", answer);
  }

  /**
   * Tells the client to cache neither the answer nor a verdict that rests on it, because the clock, the heap or the
   * stack has cut some work short. A run that has ended at a limit says so itself.
   */
  public void sendLimited() {
    if (!isLimited) server.reply(id, "limited", true);
    isLimited = true;
  }

  public void sendProgress(Object progress) {
    server.reply(id, "progress", progress);
  }
}
