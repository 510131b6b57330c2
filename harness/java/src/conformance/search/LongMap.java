package conformance.search;

import java.util.ArrayList;
import java.util.List;

/** A hash table with linear probing, which needs no object for a key or an entry. Values must not be null. */
final class LongMap<V> {

  private long[] keys = new long[4];
  private Object[] values = new Object[keys.length];
  private int size;

  int size() {
    return size;
  }

  V get(long key) {
    return valueAt(slotOf(key));
  }

  void put(long key, V value) {
    int slot = slotOf(key);
    if (values[slot] == null) size++;
    keys[slot] = key;
    values[slot] = value;
    if (2 * size > keys.length) grow();
  }

  void remove(long key) {
    int slot = slotOf(key);
    if (values[slot] == null) return;
    values[slot] = null;
    size--;
    // A search for one of the following entries must not end at the free slot.
    for (slot = next(slot); values[slot] != null; slot = next(slot)) {
      Object value = values[slot];
      values[slot] = null;
      insert(keys[slot], value);
    }
  }

  List<V> values() {
    List<V> all = new ArrayList<>(size);
    for (int slot = 0; slot < values.length; slot++) if (values[slot] != null) all.add(valueAt(slot));
    return all;
  }

  @SuppressWarnings("unchecked")
  private V valueAt(int slot) {
    return (V) values[slot];
  }

  /** Returns the slot of a key, or else a free slot for it. */
  private int slotOf(long key) {
    // The factor depends on the size, because keys that are copied from another table would otherwise form clusters.
    int slot =
      (int) (((key ^ (key >>> 29)) * (0x9E3779B97F4A7C15L + 0x632BE59BD9B4E019L * keys.length)) >>> 33) &
      (keys.length - 1);
    while (values[slot] != null && keys[slot] != key) slot = next(slot);
    return slot;
  }

  private int next(int slot) {
    return (slot + 1) & (keys.length - 1);
  }

  private void insert(long key, Object value) {
    int slot = slotOf(key);
    keys[slot] = key;
    values[slot] = value;
  }

  private void grow() {
    long[] oldKeys = keys,
      newKeys = new long[2 * keys.length];
    Object[] oldValues = values;
    // If the heap is full, the table stays as it was.
    values = new Object[newKeys.length];
    keys = newKeys;
    for (int slot = 0; slot < oldKeys.length; slot++) if (oldValues[slot] != null) insert(
      oldKeys[slot],
      oldValues[slot]
    );
  }
}
