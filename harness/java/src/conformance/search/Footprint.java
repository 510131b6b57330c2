package conformance.search;

import conformance.protocol.Input;

/** The parts of the state that an event reads and writes, as computed by footprint.ts. */
final class Footprint {

  /** For the events of a run whose search uses no footprints. */
  static final Footprint NONE = new Footprint();

  private static final int READ = 0;

  /** Each access is a variable, a mode, and then pairs of a path and a value that identify the accessed part. */
  private final int[][] accesses;
  /** For each pair of modes, whether the order of two accesses to the same part can matter. */
  private final int[][] modeConflicts;

  private Footprint() {
    accesses = modeConflicts = new int[0][];
  }

  Footprint(Input in, int[][] modeConflicts) {
    this.modeConflicts = modeConflicts;
    accesses = new int[in.number()][];
    for (int i = 0; i < accesses.length; i++) accesses[i] = in.numbers();
  }

  /** The same relation as `footprintsConflict` in footprint.ts. */
  boolean conflictsWith(Footprint other) {
    for (int[] left : accesses) {
      for (int[] right : other.accesses) {
        if (left[0] == right[0] && modeConflicts[left[1]][right[1]] != 0 && !areDisjoint(left, right)) return true;
      }
    }
    return false;
  }

  /** Whether this may change a cell that the other accesses. `variables` restricts the cells, unless it is null. */
  boolean writesPartOf(Footprint other, boolean[] variables) {
    for (int[] left : accesses) {
      if (left[1] != READ && (variables == null || variables[left[0]])) {
        for (int[] right : other.accesses) {
          if (left[0] == right[0] && !areDisjoint(left, right)) return true;
        }
      }
    }
    return false;
  }

  private static boolean areDisjoint(int[] left, int[] right) {
    for (int i = 2; i < left.length; i += 2) {
      for (int j = 2; j < right.length; j += 2) {
        if (left[i] == right[j] && left[i + 1] != right[j + 1]) {
          return true;
        }
      }
    }
    return false;
  }

  boolean writesAny(boolean[] variables) {
    for (int[] access : accesses) if (access[1] != READ && variables[access[0]]) return true;
    return false;
  }
}
