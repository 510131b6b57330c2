package conformance;

/** A request that is waiting or being answered. */
final class Request implements Runnable {
  /** Thrown to end a request that the client has cancelled. */
  static final class Cancelled extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final ThreadLocal<Request> CURRENT = new ThreadLocal<>();

  final int id;
  final String method;
  /** The arguments. */
  final Input in;
  volatile boolean isCancelled;
  private final Server server;
  private boolean isLimited;

  Request(Server server, int id, String method, Input in) {
    this.server = server;
    this.id = id;
    this.method = method;
    this.in = in;
  }

  /** Every loop calls this between evaluations. The client kills a JVM that does not react. */
  static void checkCancelled() {
    if (CURRENT.get().isCancelled) throw new Cancelled();
  }

  @Override
  public void run() {
    CURRENT.set(this);
    server.answer(this);
  }

  /** Sends a part of the answer, which stays valid even if the request is never finished. */
  void sendPart(Object part) {
    server.reply(id, "part", part);
  }

  /** Tells the client not to cache the answer, because the clock or the size of the heap has cut some work short. */
  void sendLimited() {
    if (!isLimited) server.reply(id, "limited", true);
    isLimited = true;
  }

  void sendProgress(Object progress) {
    server.reply(id, "progress", progress);
  }
}
