package conformance.search;

import conformance.search.Evaluator.State;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** A node of the search: the matched events, and the state of the spec after them. */
final class Node implements Comparable<Node> {

  Cut cut;
  /** Null once the search has forgotten the node. */
  State state;
  /** The detached operations that have taken effect, by process. */
  BitSet used;
  /**
   * The event of the latest step, and how many of its steps are done. Null after a silent step between two events.
   */
  Event event;
  int done;
  /** The silent steps since the latest step of an event. */
  int silent;
  /** Those of them that count toward the bound, which the ticks of a logged clock do not. */
  int counted;
  /** Whether the node has taken such a tick. */
  boolean hasTicked;
  /** Whether no silent step may come next, because of the optional steps that have just been skipped. */
  boolean isDirect;
  /** If the rules of the event apply here, the number of steps that each rule has taken. Null otherwise. */
  int[] ruleCounts;

  /** The triggered instances of obligations, sorted. Null if they have not been computed. */
  List<Obligations.Instance> instances;
  /** For a root: the given state in which it starts, or null for an initial state of the spec. */
  Value start;

  Node parent;
  /** How the node was reached: by this silent step, or without any effect of an indeterminate `event`. */
  Value label;
  boolean isSkipped;
  /** How often the silent step was taken in a row. The states in between have no nodes. */
  int times = 1;
  /** Whether the silent step has brought a clock closer to a reading. */
  boolean approaches;
  /** Whether each of the latest silent steps has reduced the `SilentDistance`. */
  boolean isOnTheWay;
  /** Set if the node only stands for a part of a path that the search has forgotten: the result of `eventsSince`. */
  int[] forgotten;

  /** The previous node with the same cut, and with the same cut and state. */
  Node sibling;
  Node twin;

  /** The moves that are left: `moves` from `cursor` on, and then those of the later stages. */
  Event[] moves;
  int cursor;
  int stage;
  /** Whether the move at `cursor` has been made for its first successors. */
  boolean hasTakenFirstSteps;
  boolean isStuck = true;
  /** Whether a read-only event is the node's only move. */
  boolean isDecided;
  /** The persistent set to which the moves are restricted, or null. */
  boolean[] processes;
  /** How many events of the guide the path has followed; -1 once it has left the guide. */
  int guided;
  /** The accumulated penalties of the unlikely moves since this path last became the furthest one. */
  int debt;
  long priority;
  /** Null until the search looks ahead. */
  Lookahead.Prospect prospect;

  /** For `Multipliers`: what the node counts for, the weight of all candidates, and the event of its first child. */
  Multipliers.Counter multiplier;
  float weight;
  Event firstTaken;

  /** Drops the state and the links to other nodes of the cut. Returns the previous node of the cut. */
  Node forget() {
    Node previous = sibling;
    state = null;
    sibling = twin = null;
    moves = null;
    processes = null;
    return previous;
  }

  /** Replaces the nodes before this one, back to the root or the previous replacement, by a single node. */
  void forgetPath() {
    Node summary = new Node();
    summary.cut = parent.cut;
    summary.parent = parent;
    while (summary.parent.parent != null && summary.parent.forgotten == null) summary.parent = summary.parent.parent;
    summary.forgotten = parent.eventsSince(summary.parent);
    parent = summary;
  }

  /**
   * Returns the ids of the events on the path from an ancestor, or from the root for null. An indeterminate operation
   * that had no effect is written as `~id`.
   */
  int[] eventsSince(Node ancestor) {
    int[] ids = new int[16];
    int count = 0;
    for (Node node = this; node != ancestor; node = node.parent) {
      int more = node.eventCount();
      if (count + more > ids.length) ids = Arrays.copyOf(ids, 2 * (count + more));
      if (node.forgotten != null) while (more > 0) ids[count++] = node.forgotten[--more];
      else if (more > 0) ids[count++] = node.isSkipped ? ~node.event.id : node.event.id;
    }
    int[] inOrder = new int[count];
    for (int i = 0; i < count; i++) inOrder[i] = ids[count - 1 - i];
    return inOrder;
  }

  /** Returns the id in an item of `eventsSince`. */
  static int idOf(int item) {
    return item < 0 ? ~item : item;
  }

  /** Returns the number of events that the path gains with this node. */
  int eventCount() {
    return forgotten != null ? forgotten.length : endsEvent() ? 1 : 0;
  }

  boolean endsEvent() {
    return label == null && event != null && !isInsideEvent();
  }

  /** The occurrence number of the action in `label`. */
  int silentAction() {
    return ((IntValue) ((TupleValue) label).elems[0]).val;
  }

  boolean isInsideEvent() {
    return event != null && done < event.kinds.length;
  }

  /** Returns the next step of an event, or -1 if the node is in the middle of another event. */
  int stepOf(Event other) {
    return !isInsideEvent() ? 0 : event == other ? done : -1;
  }

  /** Returns the events of which a step may come next. */
  List<Event> nextEvents(Run run) {
    if (isInsideEvent()) return List.of(event);
    List<Event> events = cut.ready(run);
    for (Cut.Link link = cut.invoked; link != null; link = link.next) {
      if (!used.get(link.event.process)) events.add(link.event);
    }
    return events;
  }

  int depth() {
    return cut.steps + (isInsideEvent() && !event.is(Event.DETACHED) ? done : 0);
  }

  @Override
  public int compareTo(Node other) {
    return Long.compare(other.priority, priority);
  }
}
