package conformance.search;

import static conformance.protocol.Json.object;

import conformance.protocol.ValueTable;
import conformance.search.Evaluator.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes the furthest node of a running search. It is sent as progress, because a search that is killed has no
 * result. Nothing here evaluates the spec. furthestPoint.ts documents the fields.
 */
final class FurthestPoint {

  private static final int MOST_EVENTS = 20;
  /** A sample has this many of the earliest states, and about as many that are spread over the others. */
  private static final int SAMPLE = 25;

  private FurthestPoint() {}

  /** Returns how the path to a node differs from that to an earlier one, which may be null. Any thread may call this. */
  static Object pathChange(Node previous, Node latest, Run run) {
    List<Object> next = new ArrayList<>();
    int removed = 0;
    Node common = latest;
    for (Node from = previous; from != common; ) {
      if (from == null || (common != null && common.cut.events >= from.cut.events)) common = common.parent;
      else {
        removed += from.eventCount();
        from = from.parent;
      }
    }
    for (Event event : nextEvents(latest.cut, run)) next.add(event.id);
    return object("removed", removed, "added", latest.eventsSince(common), "next", next);
  }

  /** Returns some of the states before each next event. Only the thread of the search may read TLC's values. */
  static Map<String, Object> sample(Search search) {
    ValueTable table = ValueTable.limited();
    List<Object> blocked = new ArrayList<>();
    for (Event event : nextEvents(search.best.cut, search.run)) blocked.add(sampleBefore(event, search, table));
    return object("blocked", blocked, "values", table.entries);
  }

  private static List<Event> nextEvents(Cut cut, Run run) {
    List<Event> ready = cut.ready(run);
    ready.sort(Comparator.comparingInt(event -> event.id));
    return ready.subList(0, Math.min(MOST_EVENTS, ready.size()));
  }

  /** The heap may be nearly full, so the nodes are not collected in a list. */
  private static Object sampleBefore(Event event, Search search, ValueTable table) {
    Node latest = search.best.cut.nodes;
    int step = 0,
      count = 0;
    for (Node node = latest; node != null; node = node.sibling) step = Math.max(step, node.stepOf(event));
    for (Node node = latest; node != null; node = node.sibling) if (precedes(node, event, step)) count++;
    List<State> states = new ArrayList<>();
    int index = count;
    for (Node node = latest; node != null; node = node.sibling) {
      if (precedes(node, event, step) && (--index < SAMPLE || index % (count / SAMPLE) == 0)) states.add(node.state);
    }
    Collections.reverse(states);
    Set<Integer> indexes = new LinkedHashSet<>();
    for (State state : states) indexes.add(table.index(state.toStart()));
    Map<String, Object> blocked = object("event", event.id, "step", step, "count", count, "states", indexes);
    blocked.put("hasOmittedChoices", search.evaluator.hasOmittedChoices);
    return blocked;
  }

  /** The explanation itself takes the silent steps of an event's rules, and no others. */
  private static boolean precedes(Node node, Event event, int step) {
    if (node.stepOf(event) != step) return false;
    return node.silent == 0 || (node.ruleCounts == null && (event.stepFlags[step] & Event.DIRECT) == 0);
  }
}
