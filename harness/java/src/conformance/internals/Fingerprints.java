package conformance.internals;

import java.util.Arrays;
import tlc2.util.FP64;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;

/**
 * Computes the fingerprint of a variable from that of its previous value. TLC sorts and reads a whole set or function
 * again when one entry has changed, which takes quadratic time if the state grows with the log.
 *
 * <p>The fingerprint of a large set or function is the sum of a hash of each entry, so the entries that two values share
 * need not be read. Any other value has TLC's fingerprint. Which rule applies depends only on the size, and a hash only
 * on TLC's fingerprints of the entry, so equal values have equal fingerprints however they are represented.
 */
final class Fingerprints {

  /** A larger range is never listed. */
  private static final int MOST_ENTRIES = 1_000_000;

  private Fingerprints() {}

  /**
   * Returns an equal value. If TLC has appended elements to a copy of the previous set, as `S \cup {e}` does, the result
   * is sorted.
   */
  static Value sortedAfter(Value previous, Value value) {
    if (!(value instanceof SetEnumValue set && previous instanceof SetEnumValue old)) return value;
    int size = old.elems.size();
    if (set.isNormalized() || !old.isNormalized() || !isLarge(size)) return value;
    if (sharedPrefix(old.elems, set.elems) < size) return value;
    Value[] sorted = new Value[set.elems.size()];
    set.elems.copyInto(sorted);
    for (int i = size; i < sorted.length; i++) {
      Value element = sorted[i];
      int at = ~indexOf(element, sorted, size);
      if (at < 0) continue;
      System.arraycopy(sorted, at, sorted, at + 1, size++ - at);
      sorted[at] = element;
    }
    return new SetEnumValue(size == sorted.length ? sorted : Arrays.copyOf(sorted, size), true);
  }

  /** Like TLC's method, this normalizes the value. `previous` has the fingerprint `known`, or is null. */
  static long of(Value value, Value previous, long known) {
    if (value instanceof SetEnumValue set) {
      set.normalize();
      if (isLarge(set.elems.size())) return ofSet(set.elems, previous, known);
    } else if (imagesOf(value) != null && isLarge(imagesOf(value).length)) {
      return ofFunction(value.normalize(), previous, known);
    }
    long fingerprint = value.fingerPrint(FP64.New());
    if (value instanceof FcnLambdaValue) return of(value.toFcnRcd(), null, 0);
    if (!(value instanceof Enumerable) || value instanceof SetEnumValue) return fingerprint;
    boolean isRange = value instanceof IntervalValue || value instanceof Conf_BigRange;
    return isRange && !isLarge(Sets.sizeOf(value)) ? fingerprint : of(value.toSetEnum(), null, 0);
  }

  private static boolean isLarge(double size) {
    return size > 0 && size >= Thresholds.largeSetSize && size <= MOST_ENTRIES;
  }

  private static long ofSet(ValueVec elements, Value previous, long known) {
    int size = elements.size();
    if (!(previous instanceof SetEnumValue set && isLarge(set.elems.size()))) return sumOf(elements, 0, size);
    ValueVec old = set.elems;
    int start = sharedPrefix(old, elements),
      end = size,
      oldEnd = old.size();
    while (Math.min(end, oldEnd) > start && elements.elementAt(end - 1) == old.elementAt(oldEnd - 1)) {
      end--;
      oldEnd--;
    }
    if (oldEnd - start + (end - start) > size) return sumOf(elements, 0, size);
    return known - sumOf(old, start, oldEnd) + sumOf(elements, start, end);
  }

  private static long sumOf(ValueVec elements, int start, int end) {
    long sum = 0;
    for (int i = start; i < end; i++) sum += hash(elements.elementAt(i).fingerPrint(FP64.New()));
    return sum;
  }

  private static long ofFunction(Value function, Value previous, long known) {
    Value[] images = imagesOf(function),
      old = imagesOf(previous);
    boolean isUpdate = old != null && isLarge(old.length) && keysOf(previous) == keysOf(function);
    int shared = isUpdate ? Math.min(images.length, old.length) : 0,
      changed = 0;
    for (int i = 0; i < shared; i++) if (images[i] != old[i]) changed++;
    if (2 * changed >= shared) return sumOf(function, 0, images.length);
    long sum = known - sumOf(previous, shared, old.length) + sumOf(function, shared, images.length);
    for (int i = 0; changed > 0; i++) {
      if (images[i] == old[i]) continue;
      sum += sumOf(function, i, i + 1) - sumOf(previous, i, i + 1);
      changed--;
    }
    return sum;
  }

  private static long sumOf(Value function, int start, int end) {
    Value[] images = imagesOf(function);
    long sum = 0;
    for (int i = start; i < end; i++) sum += hash(images[i].fingerPrint(keyAt(function, i).fingerPrint(FP64.New())));
    return sum;
  }

  /** Returns null unless the value is a listed function. */
  private static Value[] imagesOf(Value value) {
    if (value instanceof FcnRcdValue function) return function.values;
    if (value instanceof RecordValue record) return record.values;
    return value instanceof TupleValue tuple ? tuple.elems : null;
  }

  /** Functions for which this is the same object have the same key at each index. */
  private static Object keysOf(Value value) {
    if (value instanceof FcnRcdValue function) return function.intv == null ? function.domain : function.intv;
    return value instanceof RecordValue record ? record.names : TupleValue.class;
  }

  private static Value keyAt(Value value, int index) {
    if (value instanceof FcnRcdValue function) {
      return function.intv == null ? function.domain[index] : IntValue.gen(function.intv.low + index);
    }
    return value instanceof RecordValue record ? new StringValue(record.names[index]) : IntValue.gen(index + 1);
  }

  /** TLC's fingerprints are linear in their bits, so different sets of them would often have the same sum. */
  private static long hash(long fingerprint) {
    long bits = (fingerprint ^ (fingerprint >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }

  private static int sharedPrefix(ValueVec left, ValueVec right) {
    int length = 0;
    for (int most = Math.min(left.size(), right.size()); length < most; length++) {
      if (left.elementAt(length) != right.elementAt(length)) break;
    }
    return length;
  }

  /** Searches the first elements of an array. Returns the complement of the place for an element that is absent. */
  private static int indexOf(Value element, Value[] sorted, int size) {
    int low = 0;
    for (int high = size; low < high; ) {
      int middle = (low + high) >>> 1,
        order = element.compareTo(sorted[middle]);
      if (order == 0) return middle;
      if (order < 0) high = middle;
      else low = middle + 1;
    }
    return ~low;
  }
}
