package conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import tlc2.value.impl.IntValue;
import util.FileUtil;
import util.ToolIO;

/**
 * Answers the requests of generator.ts over a loopback connection, one per line, until the connection is closed. A
 * response depends only on its request, so the threads may answer in any order.
 */
public final class SimulationServer {
  // The JVM ends when the connection is closed. If the client was killed, nobody else removes the JVM's directory.
  static {
    String scratch = System.getProperty("tlaconformance.scratch");
    if (scratch != null)
      Runtime.getRuntime().addShutdownHook(new Thread(() -> FileUtil.deleteDir(new File(scratch), true)));
  }

  private final Socket socket;
  private final StateSpace space;

  private SimulationServer(Socket socket, StateSpace space) {
    this.socket = socket;
    this.space = space;
  }

  public static void run() throws IOException, InterruptedException {
    Input in = new Input(Files.readString(Path.of(ToolIO.getUserDir(), "Conf_Simulation.txt")));
    int port = in.number();
    String token = in.word();
    int threads = in.number();
    StateSpace space = new StateSpace(in);
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setTcpNoDelay(true);
      SimulationServer server = new SimulationServer(socket, space);
      server.send(token);
      new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
          .lines()
          .forEach(request -> pool.execute(() -> server.answer(new Input(request))));
    } finally {
      pool.shutdownNow();
      pool.awaitTermination(1, TimeUnit.MINUTES);
    }
    // TLC then model-checks the generated module, which now has no initial state.
    space.module.define("Conf_given", IntValue.gen(0));
  }

  private void answer(Input request) {
    int id = request.number();
    try {
      BehaviourWriter writer = new BehaviourWriter(space, request);
      Behaviour behaviour =
          request.word().equals("walk") ? new SwarmWalk(space, request).run() : new PathFollower(space, request).run();
      send(id + " " + writer.write(behaviour));
    } catch (SearchModule.Failure failure) {
      send(id + " " + Result.json("failure", space.describe(failure)));
    } catch (RuntimeException | Error error) {
      send(id + " " + Result.json("failure", space.describe(new SearchModule.Failure(error, null))));
    }
  }

  private synchronized void send(String line) {
    try {
      socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
    } catch (IOException closed) {
      // The client needs no more responses.
    }
  }
}
