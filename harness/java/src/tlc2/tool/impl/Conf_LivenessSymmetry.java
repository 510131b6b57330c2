package tlc2.tool.impl;

import tlc2.output.EC;
import tlc2.output.MP;
import tlc2.value.IMVPerm;

/** With SYMMETRY, TLC both misses and invents violations of liveness. These filters then turn the reduction off. */
public final class Conf_LivenessSymmetry {

  public static boolean checksLiveness(Tool tool) {
    return !tool.livenessIsTrue();
  }

  public static IMVPerm[] noPermutations(Tool tool) {
    return null;
  }

  /** TLC asks once, to decide whether to warn about the combination. */
  public static boolean reportIgnored(Tool tool, boolean hasSymmetry) {
    if (!hasSymmetry || !checksLiveness(tool)) return hasSymmetry;
    MP.printWarning(EC.GENERAL, "SYMMETRY is ignored, because it is unsound with liveness properties.");
    return false;
  }
}
