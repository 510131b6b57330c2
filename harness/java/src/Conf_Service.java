import conformance.resident.RunInput;
import conformance.service.Server;
import java.io.IOException;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/**
 * Overrides the operator of Conf_Service.tla. The service therefore runs inside an ordinary TLC run, so that each
 * version of TLC parses the spec, applies the cfg and loads the user's libraries in its own way.
 */
public final class Conf_Service {

  public static Value Conf_Serve(Value mark) throws IOException, InterruptedException {
    new Server(mark.toString().replace("\"", "")).run(RunInput.requests());
    return BoolValue.ValTrue;
  }
}
