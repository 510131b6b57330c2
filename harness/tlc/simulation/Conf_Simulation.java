import conformance.SimulationServer;
import java.io.IOException;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/** Overrides the operator of Conf_Simulation.tla. Like the search, a simulation runs inside an ordinary TLC run. */
public final class Conf_Simulation {
  public static Value Conf_Serve(Value unused) throws IOException, InterruptedException {
    SimulationServer.run();
    return BoolValue.ValTrue;
  }
}
