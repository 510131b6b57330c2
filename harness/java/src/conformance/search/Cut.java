package conformance.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The number of matched events in each process. Cuts are interned, so equal cuts of a search are the same object. */
final class Cut {

  /** A list that shares its tail with those of earlier cuts. */
  static final class Link {

    final Event event;
    final Link next;

    Link(Event event, Link next) {
      this.event = event;
      this.next = next;
    }
  }

  /** The most nodes of a cut among which a state is looked up without a table. */
  private static final int MOST_LISTED = 8;

  /** Null once the search has forgotten the cut. */
  int[] positions;
  /** The numbers of matched events, and of their steps. */
  int events;
  int steps;
  /** The detached operations that have been invoked, most recent first. */
  Link invoked;
  /** The invoked detached operations that introduced a value which occurs in an unmatched event. */
  Link observed;
  /** The events to try here, and the persistent sets, once they have been computed. */
  Event[] candidates;
  List<boolean[]> persistentSets;
  /** The ticks that nodes with this cut have taken beyond the bound on silent steps, without a reading to follow. */
  int spareTicks;
  /** The most recent node with this cut. `Node.sibling` links to the other nodes. */
  Node nodes;
  /** The most recent node with each state, by the id of the state. Null while there are few nodes. */
  private LongMap<Node> byState;
  int nodeCount;
  /** The states of the nodes by their canonical fingerprint. Null until `Symmetry` needs them. */
  LongMap<List<Evaluator.State>> orbits;

  Cut(int[] positions) {
    this.positions = positions;
  }

  static Cut first(Run run) {
    Cut cut = new Cut(new int[run.processes.size()]);
    cut.invoke(run.detached.toArray(Event.NONE));
    return cut;
  }

  /** Initializes a cut when it is reached for the first time. */
  void follow(Cut previous, Event matched) {
    events = previous.events + 1;
    steps = previous.steps + matched.kinds.length;
    invoked = previous.invoked;
    for (Link link = previous.observed; link != null; link = link.next) {
      if (link.event.firstUse != matched.id) {
        observed = new Link(link.event, observed);
      }
    }
    invoke(matched.successors);
  }

  private void invoke(Event[] some) {
    for (Event event : some) {
      if (!event.is(Event.DETACHED) || !event.isReady(positions)) continue;
      invoked = new Link(event, invoked);
      if (event.firstUse >= 0) observed = new Link(event, observed);
    }
  }

  /** Returns the most recent node with a state, or null. `Node.twin` links to the others. */
  Node nodeWith(Evaluator.State state) {
    if (byState != null) return byState.get(state.id);
    Node node = nodes;
    while (node != null && node.state != state) node = node.sibling;
    return node;
  }

  void add(Node node) {
    node.sibling = nodes;
    nodes = node;
    nodeCount++;
    if (byState != null) {
      byState.put(node.state.id, node);
      return;
    }
    if (nodeCount <= MOST_LISTED) return;
    byState = new LongMap<>();
    for (Node other = nodes; other != null; other = other.sibling) {
      if (byState.get(other.state.id) == null) byState.put(other.state.id, other);
    }
  }

  /** Keeps only what a path through the cut needs in order to list its events. */
  void forget() {
    while (nodes != null) nodes = nodes.forget();
    positions = null;
    byState = null;
    orbits = null;
    candidates = null;
    persistentSets = null;
    observed = null;
  }

  boolean contains(Event event) {
    return !event.is(Event.DETACHED) && event.position < positions[event.process];
  }

  /** Returns the next event of each process, if all events that happen before that event have been matched. */
  List<Event> ready(Run run) {
    ArrayList<Event> ready = new ArrayList<>();
    for (int process = 0; process < positions.length; process++) {
      Event head = run.head(process, positions);
      if (head != null && head.isReady(positions)) ready.add(head);
    }
    return ready;
  }

  @Override
  public boolean equals(Object other) {
    return Arrays.equals(positions, ((Cut) other).positions);
  }

  /** The cuts of a single trace have consecutive codes, so a table of them is filled in the order of its memory. */
  @Override
  public int hashCode() {
    int hash = 0;
    for (int position : positions) hash = hash * 0x9E3779B1 + position;
    return hash;
  }
}
