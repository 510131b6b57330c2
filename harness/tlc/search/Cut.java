package conformance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** How many events of each process have been matched. Equal cuts of a search are one object. */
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

  final int[] positions;
  int id;
  /** The numbers of matched events, and of their steps. */
  int events;
  int steps;
  /** The detached operations that have been invoked, the latest first. */
  Link invoked;
  /** Those of them that introduced a value which an unmatched event has. */
  Link observed;
  /** The events to try here, and the persistent sets, once they have been computed. */
  Event[] candidates;
  List<boolean[]> persistentSets;
  /** The latest node with this cut; `Node.sibling` leads to the others. */
  Search.Node nodes;

  Cut(int[] positions) {
    this.positions = positions;
  }

  static Cut first(Run run) {
    Cut cut = new Cut(new int[run.processes.size()]);
    cut.invoke(run.detached);
    return cut;
  }

  /** Completes a cut that is reached for the first time. */
  void follow(Cut previous, Event matched) {
    events = previous.events + 1;
    steps = previous.steps + matched.kinds.length;
    invoked = previous.invoked;
    for (Link link = previous.observed; link != null; link = link.next)
      if (link.event.firstUse != matched.id) observed = new Link(link.event, observed);
    invoke(matched.successors);
  }

  private void invoke(List<Event> some) {
    for (Event event : some) {
      if (!event.is(Event.DETACHED) || !event.isReady(positions)) continue;
      invoked = new Link(event, invoked);
      if (event.firstUse >= 0) observed = new Link(event, observed);
    }
  }

  /** The next events of the processes, if all that happens before them has been matched. */
  List<Event> ready(Run run) {
    List<Event> ready = new ArrayList<>();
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

  @Override
  public int hashCode() {
    int hash = 0;
    for (int position : positions) hash = (hash + position) * 0x9E3779B1;
    return hash;
  }
}
