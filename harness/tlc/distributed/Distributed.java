import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;
import java.util.Arrays;
import tlc2.tool.TLCState;
import tlc2.tool.distributed.TLCServer;
import tlc2.tool.distributed.TLCWorkerRMI;
import tlc2.tool.distributed.selector.BlockSelectorFactory;
import tlc2.tool.distributed.selector.IBlockSelector;

/**
 * Starts the server or a worker of TLC's distributed mode, with what TLC has no options for. README.md says
 * why.
 */
public final class Distributed extends BlockSelectorFactory implements InvocationHandler, Runnable {
  private IBlockSelector selector;
  /** Set in the thread of a worker that has failed. */
  private final ThreadLocal<Boolean> hasFailed = new ThreadLocal<>();

  /** The first argument is the class to start, the others are its own. */
  public static void main(String[] args) throws Exception {
    ProcessHandle.current().parent().get().onExit().thenRun(new Distributed());
    RMISocketFactory.setSocketFactory(new Sockets());
    Method main = Class.forName(args[0]).getMethod("main", String[].class);
    main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
  }

  /** Whoever started this process was killed. */
  @Override
  public void run() {
    Runtime.getRuntime().halt(1);
  }

  /** TLC asks for this when its server starts (the property tlc2.tool.distributed.selector.factory). */
  @Override
  protected IBlockSelector getSelector(TLCServer server) {
    selector = super.getSelector(server);
    Class<?>[] type = {IBlockSelector.class};
    return (IBlockSelector) Proxy.newProxyInstance(Distributed.class.getClassLoader(), type, this);
  }

  /**
   * TLC asks for the next states for a worker here. It takes every state of a worker for an initial one, and would show
   * only the last step of a counterexample. After a failure it sends smaller blocks to the same worker, which leaves out
   * what it had found before: such a worker has to go, and the others get its states.
   */
  @Override
  public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
    if (method.getName().equals("setMaxTXSize")) hasFailed.set(true);
    Object result = method.invoke(selector, args);
    if (!(result instanceof TLCState[])) return result;
    // It returns nothing in some versions and the state in others, so that a compiled call fits only one of them.
    Method setLevel = TLCState.class.getMethod("setPredecessor", TLCState.class);
    for (TLCState state : (TLCState[]) result) setLevel.invoke(state, state);
    if (hasFailed.get() != null) dismiss((TLCWorkerRMI) args[1]);
    return result;
  }

  private static void dismiss(TLCWorkerRMI worker) {
    try {
      worker.exit();
    } catch (IOException gone) {
      // It has ended itself.
    }
  }

  /** Java would listen on all network interfaces, whatever name it tells others. */
  private static final class Sockets extends RMISocketFactory {
    @Override
    public ServerSocket createServerSocket(int port) throws IOException {
      return new ServerSocket(port, 0, InetAddress.getByName(System.getProperty("java.rmi.server.hostname")));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
      return new Socket(host, port);
    }
  }
}
