// CHECKSTYLE.SUPPRESS: PackageDeclaration
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tla.Tla;

/** Interprets a scenario of languages/testScenarios.json. */
final class Scenario {
  private Scenario() {}

  static List<Tla.Trace> run(String name, Tla.Validation validation) throws IOException {
    List<Tla.Trace> traces = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("scenarios", name + ".txt"))) {
      String[] words = line.split(" ");
      if (words[0].equals("trace")) {
        var options = Tla.trace("Chair").node(words[2].equals("-") ? null : words[2]);
        traces.add(
            words[1].equals("-")
                ? validation.record(options)
                : validation.record(options, "--project", words[1]));
      } else {
        traces.get(Integer.parseInt(words[1])).step(words[2], Map.of("n", words[3]));
      }
    }
    return traces;
  }
}
