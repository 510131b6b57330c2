package conformance.internals;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/** What is known about a set that depends on open cells. The elements are stored by their hashes. */
final class SetBounds {

  /** The elements that the set has for all values of the open cells. */
  final Map<Long, Value> certain = new LinkedHashMap<>();
  /** A superset for all values of the open cells, or null if none is known. */
  Map<Long, Value> possible = new LinkedHashMap<>();

  /** Unlike a fingerprint, this fails for an UnknownValue, which may equal any other value. */
  static long keyOf(Value value) {
    return Cells.hash(value);
  }

  static SetBounds of(Formula set, PickTool tool) {
    SetBounds bounds = new SetBounds();
    bounds.add(set, tool);
    return bounds;
  }

  private void add(Formula set, PickTool tool) {
    Value[] elements = tool.elementsOf(set, PickTool.MOST_ELEMENTS);
    if (elements != null) {
      for (Value element : elements) add(element, true);
      return;
    }
    set = Mismatch.simplify(set, tool);
    Pick pick = tool.pickOf(set);
    if (pick != null && pick.kind == Pick.Kind.SUBSET) {
      for (int cell = 0; cell < pick.cells.length; cell++) {
        if (pick.cells[cell] == null || ((BoolValue) pick.cells[cell]).val) {
          add(pick.keys[cell], pick.cells[cell] != null);
        }
      }
    } else if (set.is("\\union")) {
      for (Formula operand : set.operands()) add(operand, tool);
    } else if (set.is("$SetEnumerate")) {
      for (Formula item : set.operands()) add(tool.valueOf(item), true);
    } else if (set.is("\\intersect") || set.is("\\")) {
      addSelected(of(set.operand(0), tool), of(set.operand(1), tool), set.is("\\intersect"));
    } else if ((set.is("$SubsetOf") || set.is("$SetOfAll")) && set.onlySymbol() != null) {
      addComprehension(set, tool);
    } else possible = null;
  }

  /** Adds the elements of `left` that are in `right`, or those that are not. */
  private void addSelected(SetBounds left, SetBounds right, boolean areInRight) {
    for (Map.Entry<Long, Value> element : left.candidatesFor(this).entrySet()) {
      boolean isIn = right.certain.containsKey(element.getKey());
      boolean isOut = right.possible != null && !right.possible.containsKey(element.getKey());
      if (areInRight ? !isOut : !isIn) {
        add(element.getValue(), left.certain.containsKey(element.getKey()) && (isIn || isOut));
      }
    }
  }

  private void addComprehension(Formula set, PickTool tool) {
    SetBounds domain = of(set.domains().get(0), tool);
    for (Map.Entry<Long, Value> element : domain.candidatesFor(this).entrySet()) {
      boolean isCertain = domain.certain.containsKey(element.getKey());
      Value result = tool.valueOf(set.bodyWith(element.getValue()));
      if (set.is("$SetOfAll")) add(result, isCertain);
      else if (!(result instanceof BoolValue)) add(element.getValue(), false);
      else if (((BoolValue) result).val) add(element.getValue(), isCertain);
    }
  }

  /** Returns the elements from which another set is computed. If there may be others, that set has no upper bound. */
  private Map<Long, Value> candidatesFor(SetBounds result) {
    if (possible == null) result.possible = null;
    return possible == null ? certain : possible;
  }

  /** `element` is null if it is unknown. */
  private void add(Value element, boolean isCertain) {
    if (element == null) {
      possible = null;
      return;
    }
    Long key = keyOf(element);
    if (possible != null) possible.put(key, element);
    if (isCertain) certain.put(key, element);
  }

  /** Returns the number of elements by which the set is sure to differ from the given one. */
  int differencesFrom(Value[] elements) {
    Map<Long, Value> extra = new HashMap<>(certain);
    int missing = 0;
    for (Value element : elements) {
      Long key = keyOf(element);
      extra.remove(key);
      if (possible != null && !possible.containsKey(key)) missing++;
    }
    return missing + extra.size();
  }
}
