package conformance.search;

import java.util.ArrayList;
import java.util.PriorityQueue;

/** The open nodes of a search, by priority. Most new nodes come before all others, and need no place in the heap. */
final class NodeQueue {

  /** Each of these nodes comes before the previous one. */
  private final ArrayList<Node> stack = new ArrayList<>();
  private PriorityQueue<Node> heap = new PriorityQueue<>();

  boolean isEmpty() {
    return stack.isEmpty() && heap.isEmpty();
  }

  void add(Node node) {
    if (stack.isEmpty() || node.priority > stack.getLast().priority) stack.add(node);
    else heap.add(node);
  }

  /** Returns null if there is no node. */
  Node poll() {
    boolean isInHeap = stack.isEmpty() || (!heap.isEmpty() && heap.peek().priority > stack.getLast().priority);
    return isInHeap ? heap.poll() : stack.removeLast();
  }

  /** Removes the nodes that have matched fewer events, and returns whether there were any. */
  boolean removeBefore(int events) {
    ArrayList<Node> all = new ArrayList<>(stack);
    all.addAll(heap);
    stack.clear();
    heap = new PriorityQueue<>();
    for (Node node : all) if (node.cut.events >= events) add(node);
    return stack.size() + heap.size() < all.size();
  }
}
