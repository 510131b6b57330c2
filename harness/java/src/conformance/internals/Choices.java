package conformance.internals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Makes the open choices of an evaluation, which are those among logged names. The caller repeats the evaluation until
 * it has seen every combination. docs/maintainers/search.md explains why.
 */
public final class Choices {

  /** A choice that has been made in the current evaluation. */
  private static final class Pick {

    final List<Value> candidates;
    int index;

    Pick(List<Value> candidates) {
      this.candidates = candidates;
    }
  }

  /** How a search treats open choices. */
  public enum Mode {
    /** Takes TLC's own choice. Only a witness is meaningful, unless there was no choice. */
    FIRST,
    /** Tries every choice, and keeps it consistent along a behaviour. */
    EXACT,
    /** Like EXACT, but SetToSeq and ToString have one order, the same in every TLC run. It cannot refute. */
    FIXED_ORDER,
    /** Tries every choice again in each step. Only a refutation is meaningful. */
    RELAXED,
    /** Like RELAXED, but the results of SetToSeq and ToString are unknown values. */
    ABSTRACT,
  }

  /** The mode of a search, and whether any of its evaluations has omitted choices. */
  public static class Policy {

    public final Mode mode;
    public boolean hasOmittedChoices;

    public Policy(Mode mode) {
      this.mode = mode;
    }
  }

  /** The choices of the current evaluation, by the hash of their candidates. Null between evaluations. */
  private Map<Long, Pick> picks;
  private Choice earlier;
  private Policy policy;
  Mode mode;
  public final OpenResults results = new OpenResults();
  /** The names among which the mode FIRST has chosen, in TLC's order. */
  public final Map<Integer, String> orderedNames = new TreeMap<>();
  /** The size of the largest set that the current evaluation has put in order. */
  public int largestOrder;
  /** The hashes of strings, by TLC's numbers for them. */
  private long[] stringHashes = new long[0];
  /** Whether any evaluation has had several outcomes. */
  public boolean haveMattered;
  /** Grows whenever a result may have depended on the order of logged names. */
  public long doubts;

  public static RuntimeException tooMany() {
    return new IllegalStateException(
      "The result depends on the order of logged strings, which TLA+ leaves " +
        "unspecified, and there are too many orders to try. Replace CHOOSE or SetToSeq by \\E, or make the choice " +
        "unique"
    );
  }

  /** Returns the failure of an evaluation that has had too many combinations. */
  public Failure overflow() {
    return results.latest == null ? Failure.of(tooMany()) : results.tooMany();
  }

  /** Forgets what the evaluations of earlier requests have found. */
  public void reset() {
    orderedNames.clear();
    haveMattered = false;
  }

  /** Starts the first combination, for a state that the given choices have led to. */
  public void begin(Choice earlier, Policy policy) {
    this.policy = policy;
    mode = policy.mode;
    this.earlier = earlier;
    largestOrder = 0;
    picks = new LinkedHashMap<>();
    results.latest = null;
    results.reset();
  }

  /** Moves on to the next combination. Returns false after the last one. */
  public boolean advance() {
    results.reset();
    List<Long> keys = new ArrayList<>(picks.keySet());
    for (int i = keys.size() - 1; i >= 0; i--) {
      Pick pick = picks.get(keys.get(i));
      if (++pick.index < pick.candidates.size()) return (haveMattered = true);
      picks.remove(keys.get(i));
    }
    return false;
  }

  /** Returns whether the latest combination had any choice. */
  public boolean end() {
    boolean hadChoice = !picks.isEmpty();
    picks = null;
    return hadChoice;
  }

  boolean areMade() {
    return picks != null;
  }

  /** Returns the earlier choices, together with those of the current combination. */
  public Choice all() {
    Choice all = earlier;
    for (Map.Entry<Long, Pick> entry : picks.entrySet()) {
      all = new Choice(entry.getKey(), entry.getValue().candidates, entry.getValue().index, all);
    }
    return all;
  }

  /** Returns one of the candidates. Like CHOOSE, it always returns the same element of the same set and purpose. */
  Value pick(List<Value> candidates, long purpose) {
    if (candidates.size() == 1) return candidates.get(0);
    long key = purpose;
    for (Value candidate : candidates) key += hashOf(candidate);
    for (Choice choice = earlier; choice != null; choice = choice.previous) {
      if (choice.key == key) {
        for (Value candidate : candidates) if (hashOf(candidate) == choice.chosen) return candidate;
      }
    }
    if (mode == Mode.FIRST) return omit(candidates).get(0);
    if (mode == Mode.FIXED_ORDER && purpose != 0) {
      Value least = candidates.get(0);
      for (Value candidate : candidates) least = hashOf(candidate) < hashOf(least) ? candidate : least;
      return least;
    }
    if (!picks.containsKey(key)) picks.put(key, new Pick(candidates));
    Pick pick = picks.get(key);
    return pick.candidates.get(pick.index);
  }

  /** Returns the elements in one of their orders, which is independent of the choices from other sets. */
  List<Value> permute(List<Value> elements) {
    largestOrder = Math.max(largestOrder, elements.size());
    if (mode == Mode.FIRST && earlier == null) return omit(elements);
    long purpose = 0;
    for (Value element : elements) purpose += Cells.mix(hashOf(element));
    List<Value> rest = new ArrayList<>(elements),
      order = new ArrayList<>();
    while (!rest.isEmpty()) {
      Value next = pick(List.copyOf(rest), purpose);
      order.add(next);
      rest.remove(next);
    }
    return order;
  }

  private List<Value> omit(List<Value> candidates) {
    policy.hasOmittedChoices = true;
    for (Value candidate : candidates) {
      for (String name : Cells.namesIn(candidate)) orderedNames.put(UniqueString.uniqueStringOf(name).getTok(), name);
    }
    return candidates;
  }

  private long hashOf(Value value) {
    if (!(value instanceof StringValue)) return Cells.hash(value);
    int token = ((StringValue) value).val.getTok();
    if (token >= stringHashes.length) stringHashes = Arrays.copyOf(stringHashes, 2 * token);
    if (stringHashes[token] == 0) stringHashes[token] = Cells.hash(value);
    return stringHashes[token];
  }
}
