package tlc2.tool.fp;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;

/** Up to TLC 1.7, every fingerprint set is a remote object, for which RMI would listen on all network interfaces. */
public final class Conf_NoPorts extends RMISocketFactory {

  /** Runs a TLC that has none of our patches, as the check of a witness does. */
  public static void main(String[] args) throws Exception {
    preventListening(null);
    tlc2.TLC.main(args);
  }

  /** The filter of getFPSet. The distributed mode has set its own factory by then. */
  static synchronized FPSetConfiguration preventListening(FPSetConfiguration configuration) throws IOException {
    if (getSocketFactory() == null) setSocketFactory(new Conf_NoPorts());
    return configuration;
  }

  /** RMI stops accepting connections on a closed socket, and reports no error. */
  @Override
  public ServerSocket createServerSocket(int port) throws IOException {
    ServerSocket socket = new ServerSocket();
    socket.close();
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return new Socket(host, port);
  }
}
