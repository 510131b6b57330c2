package conformance.distributed;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.Remote;
import java.rmi.server.RMISocketFactory;
import java.rmi.server.UnicastRemoteObject;
import java.util.Arrays;
import tlc2.tool.TLCState;
import tlc2.tool.distributed.TLCServer;
import tlc2.tool.distributed.TLCWorkerRMI;
import tlc2.tool.distributed.selector.BlockSelectorFactory;
import tlc2.tool.distributed.selector.IBlockSelector;

/**
 * Starts the server or a worker of TLC's distributed mode, with fixes for which TLC has no options.
 * harness/tlc/distributed/README.md explains why they are needed.
 */
public final class Distributed extends BlockSelectorFactory implements InvocationHandler, Runnable {

  private static Remote exportedSet;

  private IBlockSelector selector;
  /** Set in the server thread of a worker that has failed. */
  private final ThreadLocal<Boolean> hasFailed = new ThreadLocal<>();

  /** Runs the main class in the first argument with the remaining arguments. */
  public static void main(String[] args) throws Exception {
    ProcessHandle.current().parent().get().onExit().thenRun(new Distributed());
    RMISocketFactory.setSocketFactory(new Sockets());
    Method main = Class.forName(args[0]).getMethod("main", String[].class);
    main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
    // An exported object would keep the JVM alive.
    if (exportedSet != null) UnicastRemoteObject.unexportObject(exportedSet, true);
  }

  /** Halts the JVM when the parent process has exited. */
  @Override
  public void run() {
    Runtime.getRuntime().halt(1);
  }

  /** Called by TLC when its server starts, through the property tlc2.tool.distributed.selector.factory. */
  @Override
  protected IBlockSelector getSelector(TLCServer server) {
    exportFingerprintSet(server.fpSetManager);
    selector = super.getSelector(server);
    Class<?>[] type = { IBlockSelector.class };
    return (IBlockSelector) Proxy.newProxyInstance(Distributed.class.getClassLoader(), type, this);
  }

  /** Workers call the server's fingerprint set remotely, but since February 2026 TLC no longer exports it. */
  private static void exportFingerprintSet(Object manager) {
    try {
      Field field = manager.getClass().getDeclaredField("fpSet");
      field.setAccessible(true);
      Remote set = (Remote) field.get(manager);
      if (set instanceof UnicastRemoteObject) return;
      UnicastRemoteObject.exportObject(set, 0);
      exportedSet = set;
    } catch (ReflectiveOperationException | IOException otherBuild) {
      // If the workers then cannot reach the set, they report that.
    }
  }

  /**
   * Intercepts the selection of the next block of states for a worker, to work around two problems. First, TLC treats
   * every state on a worker as an initial state, and would print only the last step of a counterexample. Second, after
   * a failure TLC sends smaller blocks to the same worker, which omits the states that it found earlier. Such a worker
   * is dismissed, so that the other workers get its states.
   */
  @Override
  public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
    if (method.getName().equals("setMaxTXSize")) hasFailed.set(true);
    Object result = method.invoke(selector, args);
    if (!(result instanceof TLCState[])) return result;
    // The return type of this method differs between TLC versions, so it has to be called by reflection.
    Method setLevel = TLCState.class.getMethod("setPredecessor", TLCState.class);
    for (TLCState state : (TLCState[]) result) setLevel.invoke(state, state);
    if (hasFailed.get() != null) dismiss((TLCWorkerRMI) args[1]);
    return result;
  }

  private static void dismiss(TLCWorkerRMI worker) {
    try {
      worker.exit();
    } catch (IOException gone) {
      // The worker has already exited.
    }
  }

  /** Binds server sockets to the advertised address. By default, RMI listens on all network interfaces. */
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
