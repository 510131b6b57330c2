package conformance.internals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The open choices that a state depends on, as a list that shares its tail with those of earlier states. */
public final class Choice {

  /** The first element of the tuple in which a final state passes its choices to the next segment. */
  private static final String TAG = "Conf_choices";

  /** The hashes of the set of candidates, and of the chosen one. */
  final long key, chosen;
  final Choice previous;
  /** A hash of the whole list that does not depend on its order. */
  public final long hash;
  /** Empty for a choice of an earlier segment. */
  private List<Value> candidates = List.of();
  private Value value;

  private Choice(long key, long chosen, Choice previous) {
    this.key = key;
    this.chosen = chosen;
    this.previous = previous;
    hash = Cells.mix(Cells.mix(key) + chosen) + (previous == null ? 0 : previous.hash);
  }

  Choice(long key, List<Value> candidates, int index, Choice previous) {
    this(key, Cells.hash(candidates.get(index)), previous);
    this.candidates = candidates;
    value = candidates.get(index);
  }

  /** Adds the mark of a state that has been reached in the mode FIXED_ORDER. */
  public static Choice withFixedOrder(Choice choices) {
    return hasFixedOrder(choices) ? choices : new Choice(0, 0, choices);
  }

  public static boolean hasFixedOrder(Choice choices) {
    while (choices != null && choices.key != 0) choices = choices.previous;
    return choices != null;
  }

  public Value toValue() {
    List<Value> parts = new ArrayList<>(List.of(new StringValue(TAG)));
    for (Choice choice = this; choice != null; choice = choice.previous) {
      parts.add(new StringValue(choice.key + " " + choice.chosen));
    }
    return new TupleValue(parts.toArray(new Value[0]));
  }

  /** Returns the choices among the values from an index on, or null. */
  public static Choice findIn(Value[] values, int from) {
    Choice choices = null;
    for (int i = from; i < values.length; i++) {
      Value[] parts = values[i] instanceof TupleValue ? ((TupleValue) values[i]).elems : new Value[0];
      if (parts.length == 0 || !TAG.equals(Cells.nameOf(parts[0]))) continue;
      for (int part = 1; part < parts.length; part++) {
        String[] hashes = Cells.nameOf(parts[part]).split(" ");
        choices = new Choice(Long.parseLong(hashes[0]), Long.parseLong(hashes[1]), choices);
      }
    }
    return choices;
  }

  /** Returns an order of names in which plain TLC makes the same choices, if there is such an order. */
  public Set<String> nameOrder() {
    Map<String, Set<String>> predecessors = new LinkedHashMap<>();
    for (Choice choice = this; choice != null; choice = choice.previous) {
      for (Value other : choice.candidates) {
        List<String> left = Cells.namesIn(choice.value),
          right = Cells.namesIn(other);
        int at = 0,
          common = Math.min(left.size(), right.size());
        while (at < common && left.get(at).equals(right.get(at))) at++;
        if (at == common) continue;
        predecessors.putIfAbsent(right.get(at), new LinkedHashSet<>());
        predecessors.get(right.get(at)).add(left.get(at));
      }
    }
    Set<String> order = new LinkedHashSet<>();
    for (String name : new ArrayList<>(predecessors.keySet())) append(name, predecessors, order);
    return order;
  }

  private static void append(String name, Map<String, Set<String>> predecessors, Set<String> order) {
    Set<String> earlier = predecessors.remove(name);
    if (earlier != null) {
      for (String other : earlier) append(other, predecessors, order);
    }
    order.add(name);
  }
}
