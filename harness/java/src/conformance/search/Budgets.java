package conformance.search;

import conformance.search.Evaluator.State;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The budgets of the relaxation. Each indeterminate operation has a cost in each budget, and a linearization cannot
 * spend more than the costs of the operations that have been invoked. This holds for any costs that are not negative,
 * so their choice is only a heuristic. One budget counts all operations, one counts each group of identical operations,
 * and two add up the increases and the decreases of each integer in the state.
 */
final class Budgets {

  /** The relaxation keeps a set of budgets in the bits of a long. */
  private static final int MOST_BUDGETS = Long.SIZE;
  private static final int MOST_SAMPLES = 200;
  /** Larger costs are scaled down, so that a long holds the sum over all operations. */
  private static final int MOST_COST_BITS = 32;

  private final Map<Object, Integer> numbers = new HashMap<>();
  private final Map<Integer, long[]> costsByShape = new HashMap<>();

  /** `probe` is a search of the run, in whose states the effects of the operations are measured. */
  Budgets(List<Event> operations, Search probe) {
    Map<Integer, Map<Object, BigInteger>> named = new LinkedHashMap<>();
    for (Event operation : operations) {
      if (!named.containsKey(operation.shape)) named.put(operation.shape, effectsOf(operation, probe));
    }
    add("all");
    Map<Object, Integer> shifts = new HashMap<>();
    for (Map<Object, BigInteger> effects : named.values()) {
      for (Object name : effects.keySet()) {
        add(name);
        shifts.put(name, Math.max(shifts.getOrDefault(name, 0), effects.get(name).bitLength() - MOST_COST_BITS));
      }
    }
    for (Integer shape : named.keySet()) add(shape);
    for (Map.Entry<Integer, Map<Object, BigInteger>> entry : named.entrySet()) {
      entry.getValue().put("all", BigInteger.ONE);
      entry.getValue().put(entry.getKey(), BigInteger.ONE);
      long[] costs = new long[size()];
      for (Map.Entry<Object, BigInteger> cost : entry.getValue().entrySet()) {
        if (numbers.containsKey(cost.getKey())) {
          costs[numbers.get(cost.getKey())] = cost
            .getValue()
            .shiftRight(shifts.getOrDefault(cost.getKey(), 0))
            .longValue();
        }
      }
      costsByShape.put(entry.getKey(), costs);
    }
  }

  int size() {
    return numbers.size();
  }

  long[] costsOf(Event operation) {
    return costsByShape.get(operation.shape);
  }

  /** Returns the budgets in which the costs are not zero. */
  static int[] spentBy(long[] costs) {
    int[] budgets = new int[costs.length];
    int count = 0;
    for (int i = 0; i < costs.length; i++) if (costs[i] != 0) budgets[count++] = i;
    return Arrays.copyOf(budgets, count);
  }

  private void add(Object name) {
    if (size() < MOST_BUDGETS) numbers.putIfAbsent(name, size());
  }

  /** Returns how an operation changes the integers in the latest state of the probe in which it is enabled. */
  private static Map<Object, BigInteger> effectsOf(Event operation, Search probe) {
    Map<Object, BigInteger> effects = new LinkedHashMap<>();
    Node node = probe.best;
    for (int i = 0; i < MOST_SAMPLES && node != null && node.state != null; i++, node = node.parent) {
      List<State> states = probe.evaluator.step(node.state, Evaluator.TAKE, operation.kinds[0]).states;
      if (states.isEmpty()) continue;
      for (int variable = 0; variable < probe.evaluator.batch.variableCount; variable++) {
        compare(node.state.values[variable], states.get(0).values[variable], List.of(variable), effects);
      }
      break;
    }
    return effects;
  }

  private static void compare(Value before, Value after, List<Integer> path, Map<Object, BigInteger> effects) {
    BigInteger from = Conf_BigInt.integerOf(before),
      to = Conf_BigInt.integerOf(after);
    if (from != null && to != null) {
      BigInteger change = to.subtract(from);
      if (change.signum() != 0) effects.put(List.of(path, change.signum() > 0), change.abs());
      return;
    }
    Value[] oldParts = partsOf(before),
      newParts = partsOf(after);
    for (int i = 0; i < oldParts.length && oldParts.length == newParts.length; i++) {
      if (oldParts[i] == newParts[i]) continue;
      List<Integer> longer = new ArrayList<>(path);
      longer.add(i);
      compare(oldParts[i], newParts[i], longer, effects);
    }
  }

  private static Value[] partsOf(Value value) {
    if (value instanceof FcnRcdValue) return ((FcnRcdValue) value).values;
    if (value instanceof RecordValue) return ((RecordValue) value).values;
    return value instanceof TupleValue ? ((TupleValue) value).elems : new Value[0];
  }
}
