import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import tla.Tla;

/** Runs the transition table in TABLE, whose lines are FROM ACTION TO N ACCEPTED. */
class Main implements Tla.Driver {
  private final Map<String, String[]> table = new HashMap<>();
  private String at;
  private int n;

  @Override
  public void start(Map<String, Object> state) {
    at = "0";
    n = 0;
  }

  @Override
  public void perform(Tla.Step step) {
    String[] row = table.get(at + " " + step.action());
    at = row[2];
    n = Integer.parseInt(row[3]);
    if (row[4].equals("0")) {
      throw new Tla.Refused("no");
    }
  }

  @Override
  public Map<String, ?> state() {
    return Map.of("n", n);
  }

  public static void main(String[] args) {
    Main machine = new Main();
    for (String line : System.getenv("TABLE").split("\n")) {
      String[] row = line.split(" ");
      machine.table.put(row[0] + " " + row[1], row);
    }
    Tla.test(Path.of(args[0]), machine);
  }
}
