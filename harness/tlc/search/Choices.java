package conformance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.StringValue;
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
    int uses;

    Pick(List<Value> candidates) {
      this.candidates = candidates;
    }
  }

  /** An expression that can be evaluated several times. */
  interface Expression {
    Value evaluate();
  }

  /** The further orders in which a fold is evaluated. */
  private enum Trial {
    REVERSED,
    SHUFFLED,
  }

  /** The choices of the current evaluation, by the hash of their candidates. Null between evaluations. */
  private Map<Long, Pick> picks;
  private Choice earlier;
  private boolean isInFold;
  private Trial trial;
  private final Map<Long, Integer> usesInTrial = new HashMap<>();
  /** The hashes of strings, by TLC's numbers for them. */
  private long[] stringHashes = new long[0];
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
    for (Value candidate : candidates) key += hashOf(candidate);
    for (Choice choice = earlier; choice != null; choice = choice.previous)
      if (choice.key == key)
        for (Value candidate : candidates)
          if (hashOf(candidate) == choice.chosen) return candidate;
    if (trial != null && !picks.containsKey(key)) {
      usesInTrial.put(key, usesInTrial.getOrDefault(key, 0) + 1);
      int count = candidates.size();
      return candidates.get(trial == Trial.REVERSED ? count - 1 : Math.floorMod(key >> 8, count));
    }
    if (!picks.containsKey(key)) picks.put(key, new Pick(candidates));
    Pick pick = picks.get(key);
    pick.uses++;
    return pick.candidates.get(pick.index);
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
    if (isInFold) return fold.evaluate();
    isInFold = true;
    try {
      return tryOrders(fold);
    } finally {
      isInFold = false;
    }
  }

  private Value tryOrders(Expression fold) {
    int count = picks.size();
    Value value = fold.evaluate();
    if (picks.size() == count) return value;
    long hash = Cells.hash(value);
    Map<Long, Pick> all = picks;
    List<Long> keys = new ArrayList<>(all.keySet());
    picks = new LinkedHashMap<>();
    for (long key : keys.subList(0, count)) picks.put(key, all.get(key));
    try {
      for (Trial order : Trial.values()) {
        trial = order;
        usesInTrial.clear();
        if (Cells.hash(fold.evaluate()) != hash) return value;
      }
      for (long key : keys.subList(count, keys.size())) dropChain(key, all);
    } catch (RuntimeException error) {
      // The error occurs again when the caller reaches that order.
    } finally {
      trial = null;
      picks = all;
    }
    return value;
  }

  /**
   * Drops the choices that take the elements of a set one by one. TLC caches the values of outer definitions, so the
   * first choice belongs to the fold only if the trial has repeated each of its uses.
   */
  private void dropChain(long key, Map<Long, Pick> all) {
    if (!all.containsKey(key) || all.get(key).uses != usesInTrial.getOrDefault(key, 0)) return;
    for (Pick pick = all.get(key); pick != null; pick = all.get(key)) {
      long rest = key - hashOf(pick.candidates.get(0));
      if (pick.candidates.size() > 2 && !all.containsKey(rest)) return;
      all.remove(key);
      key = rest;
    }
  }

  private long hashOf(Value value) {
    if (!(value instanceof StringValue)) return Cells.hash(value);
    int token = ((StringValue) value).val.getTok();
    if (token >= stringHashes.length) stringHashes = Arrays.copyOf(stringHashes, 2 * token);
    if (stringHashes[token] == 0) stringHashes[token] = Cells.hash(value);
    return stringHashes[token];
  }
}
