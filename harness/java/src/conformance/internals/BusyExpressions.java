package conformance.internals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.st.Location;
import tlc2.tool.impl.ToolCopy;

/** Finds out where the evaluations spend their time, by watching them for a moment from another thread. */
public final class BusyExpressions {

  /** An expression that has been seen. */
  private static final class Sighting implements Comparable<Sighting> {

    private final OpApplNode node;
    private final int depth;
    /** The number of samples with the expression. Nearly all count as all. */
    private int count;

    Sighting(OpApplNode node, int depth) {
      this.node = node;
      this.depth = depth;
    }

    @Override
    public int compareTo(Sighting other) {
      return count != other.count ? other.count - count : other.depth - depth;
    }
  }

  private static final int SAMPLES = 30,
    INTERVAL_MILLISECONDS = 3;

  private BusyExpressions() {}

  /**
   * Returns source ranges: the innermost expression that takes nearly all of the time is first, then others by share.
   * Also returns the index of one of the definitions if that takes nearly all of the time, or else -1.
   */
  public static Map<String, Object> sample(List<String> definitions) throws InterruptedException {
    Map<OpApplNode, Sighting> sightings = new IdentityHashMap<>();
    int busySamples = 0;
    for (int sample = 0; sample < SAMPLES; sample++) {
      Set<OpApplNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
      for (OpApplNode[] stack : ToolCopy.busyExpressions()) {
        for (int depth = 0; depth < stack.length; depth++) {
          OpApplNode node = stack[depth];
          if (node == null || node.getLocation() == null || !seen.add(node)) continue;
          sightings.putIfAbsent(node, new Sighting(node, depth));
          sightings.get(node).count++;
        }
      }
      if (!seen.isEmpty()) busySamples++;
      Thread.sleep(INTERVAL_MILLISECONDS);
    }
    int slowest = -1;
    for (int index = 0; index < definitions.size(); index++) {
      Sighting sighting = sightings.get(Spec.definitionOf(definitions.get(index)).getBody());
      if (sighting != null && sighting.count >= 0.9 * SAMPLES) slowest = index;
    }
    List<Sighting> ranked = new ArrayList<>(sightings.values());
    for (Sighting sighting : ranked) if (sighting.count >= 0.9 * busySamples) sighting.count = SAMPLES;
    Collections.sort(ranked);
    List<Object> ranges = new ArrayList<>();
    for (Sighting sighting : ranked) ranges.add(rangeOf(sighting.node));
    return Map.of("ranges", ranges, "definition", slowest);
  }

  /** Returns the fields of a `SourceRange` (messages.ts). */
  static Map<String, Object> rangeOf(SemanticNode node) {
    Location at = node.getLocation();
    return Map.of(
      "module",
      at.source(),
      "line",
      at.beginLine(),
      "column",
      at.beginColumn(),
      "endLine",
      at.endLine(),
      "endColumn",
      at.endColumn()
    );
  }
}
