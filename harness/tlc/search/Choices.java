package conformance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.Value;

/**
 * Makes the open choices of an evaluation, which are those among logged names. The caller repeats the evaluation until
 * it has seen every combination. docs/maintainers/search.md explains why.
 */
final class Choices {
  /** A choice that has been made in the current evaluation. */
  private static final class Pick {
    final List<Value> candidates;
    int index;

    Pick(List<Value> candidates) {
      this.candidates = candidates;
    }
  }

  /** An expression that can be evaluated several times. */
  interface Expression {
    Value evaluate();
  }

  /** The orders in which a fold is tried: from the front, the back and the middle, and shuffled. */
  private static final int NONE = -1, FRONT = 0, BACK = 1, MIDDLE = 2, SHUFFLED = 3;

  /** The choices of the current evaluation, by the hash of their candidates. Null between evaluations. */
  private Map<Long, Pick> picks;
  private Choice earlier;
  private int trialOrder = NONE;
  private final Set<Long> askedInTrial = new HashSet<>();
  /** Whether any evaluation has had several outcomes. */
  boolean haveMattered;

  /** Starts the first combination, for a state that the given choices have led to. */
  void begin(Choice earlier) {
    this.earlier = earlier;
    picks = new LinkedHashMap<>();
  }

  /** Moves on to the next combination. Returns false after the last one. */
  boolean advance() {
    List<Long> keys = new ArrayList<>(picks.keySet());
    for (int i = keys.size() - 1; i >= 0; i--) {
      Pick pick = picks.get(keys.get(i));
      if (++pick.index < pick.candidates.size()) return haveMattered = true;
      picks.remove(keys.get(i));
    }
    return false;
  }

  /** Returns whether the latest combination had any choice. */
  boolean end() {
    boolean hadChoice = !picks.isEmpty();
    picks = null;
    return hadChoice;
  }

  boolean areMade() {
    return picks != null;
  }

  /** Returns the earlier choices, together with those of the current combination. */
  Choice all() {
    Choice all = earlier;
    for (Map.Entry<Long, Pick> entry : picks.entrySet())
      all = new Choice(entry.getKey(), entry.getValue().candidates, entry.getValue().index, all);
    return all;
  }

  /** Returns one of the candidates. Like CHOOSE, it always returns the same element of the same set. */
  Value pick(List<Value> candidates) {
    if (candidates.size() == 1) return candidates.get(0);
    long key = 0;
    for (Value candidate : candidates) key += Cells.hash(candidate);
    for (Choice choice = earlier; choice != null; choice = choice.previous)
      if (choice.key == key)
        for (Value candidate : candidates)
          if (Cells.hash(candidate) == choice.chosen) return candidate;
    if (trialOrder != NONE && !picks.containsKey(key)) {
      askedInTrial.add(key);
      int count = candidates.size();
      return candidates.get(trialOrder == FRONT ? 0
              : trialOrder == BACK              ? count - 1
              : trialOrder == MIDDLE            ? count / 2
                                                : Math.floorMod(key >> 8, count));
    }
    if (!picks.containsKey(key)) picks.put(key, new Pick(candidates));
    return picks.get(key).candidates.get(picks.get(key).index);
  }

  /** Returns the elements in one of their orders. */
  List<Value> permute(Collection<Value> elements) {
    List<Value> rest = new ArrayList<>(elements), order = new ArrayList<>();
    while (!rest.isEmpty()) {
      Value next = pick(List.copyOf(rest));
      order.add(next);
      rest.remove(next);
    }
    return order;
  }

  /** Evaluates a fold over a set, such as a sum. Its choices are dropped if other orders give the same value. */
  Value fold(Expression fold) {
    if (trialOrder != NONE) return fold.evaluate();
    int count = picks.size();
    Value value = fold.evaluate();
    if (picks.size() == count) return value;
    long hash = Cells.hash(value);
    Map<Long, Pick> all = picks;
    picks = new LinkedHashMap<>();
    for (Map.Entry<Long, Pick> entry : all.entrySet())
      if (picks.size() < count) picks.put(entry.getKey(), entry.getValue());
    try {
      // TLC caches the values of outer definitions, so only the choices that are made again belong to the fold.
      Set<Long> own = new HashSet<>();
      for (trialOrder = FRONT; trialOrder <= SHUFFLED; trialOrder++) {
        askedInTrial.clear();
        if (Cells.hash(fold.evaluate()) != hash) return value;
        if (trialOrder == FRONT) own.addAll(askedInTrial);
      }
      own.retainAll(all.keySet());
      for (long key : own) {
        // The trials cover both of two candidates. A larger choice belongs to a fold if the rest is chosen from next.
        List<Value> candidates = all.get(key).candidates;
        if (candidates.size() == 2 || own.contains(key - Cells.hash(candidates.get(0)))) all.remove(key);
      }
    } catch (RuntimeException error) {
      // The error occurs again when the caller reaches that order.
    } finally {
      trialOrder = NONE;
      picks = all;
    }
    return value;
  }
}
