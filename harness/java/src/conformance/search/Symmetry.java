package conformance.search;

import conformance.search.Evaluator.State;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Finds the nodes of a cut whose states differ only by a permutation of interchangeable names. "Interchangeable names"
 * in docs/maintainers/search.md has the argument.
 */
final class Symmetry {

  /** After this many comparisons, none of which has covered a node, only cuts of twice the size are examined. */
  private static final int FUTILE_COMPARISONS = 250;

  private final CanonicalForm form;
  /** The nodes that a cut must have. Zero once a node of the run has been covered. */
  private long minimum;
  private int comparisons;

  Symmetry(CanonicalForm form) {
    this.form = form;
    minimum = form.minimumNodes;
  }

  /** Returns whether the test holds for the nodes that have the cut of a node, and some state symmetric to its state. */
  boolean covers(Node node, Predicate<Node> isCoveredBy) {
    Cut cut = node.cut;
    if (cut.nodes == null || cut.nodeCount < minimum) return false;
    if (cut.orbits == null) {
      cut.orbits = new LongMap<>();
      for (Node other = cut.nodes; other != null; other = other.sibling) {
        if (other.twin == null) orbitOf(other).add(other.state);
      }
    }
    List<State> orbit = orbitOf(node);
    for (State state : orbit) {
      if (state == node.state || !isCoveredBy.test(cut.nodeWith(state))) continue;
      // The closure under silent steps, which a refutation needs, now holds only up to symmetry, also in small cuts.
      minimum = 0;
      return true;
    }
    if (!orbit.contains(node.state)) orbit.add(node.state);
    if (comparisons >= FUTILE_COMPARISONS) {
      minimum *= 2;
      comparisons = 0;
    }
    return false;
  }

  /** Returns the list of the known states of a node's cut that are symmetric to its state. */
  private List<State> orbitOf(Node node) {
    comparisons++;
    OptionalLong fingerprint = form.fingerprintOf(node.state);
    if (fingerprint.isEmpty()) return new ArrayList<>();
    List<State> orbit = node.cut.orbits.get(fingerprint.getAsLong());
    if (orbit == null) node.cut.orbits.put(fingerprint.getAsLong(), (orbit = new ArrayList<>(1)));
    return orbit;
  }
}
