package tlc2.tool.liveness;

/**
 * #1523: TLC scans the buckets of a table that holds a strongly connected component, and looks up successors in the
 * same table. A lookup enlarges a table that is three quarters full, and the scan then misses nodes.
 */
final class Conf_ComponentLookup {

  static boolean always(TableauNodePtrTable table, long state, int tableauNode) {
    return true;
  }

  /** Returns the bucket of a node, or -1, without changing the table. */
  static int findBucket(TableauNodePtrTable table, long state, int tableauNode) {
    int buckets = table.getSize();
    int hash = (int) state & Integer.MAX_VALUE;
    for (long probes = 0; probes < buckets; probes++) {
      int bucket = (int) ((hash + probes) % buckets);
      int[] nodes = table.getNodesByLoc(bucket);
      if (nodes == null) break;
      if (TableauNodePtrTable.getKey(nodes) == state) return table.getIdx(nodes, tableauNode) == -1 ? -1 : bucket;
    }
    return -1;
  }
}
