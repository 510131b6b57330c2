package conformance.graph;

import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.internals.Thresholds;
import conformance.protocol.ValueTable;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The queue of a breadth-first search. In a wide graph it holds most of the states, at a few kilobytes each, so only
 * its two ends are in the heap. The middle is in temporary files. TLC's own file format would corrupt strings
 * that are not ASCII.
 */
final class StateQueue implements AutoCloseable {

  /** Writing and reading a state costs a fifth of exploring it, so a large heap holds more of them. */
  private final long maxHead = (Runtime.getRuntime().maxMemory() >> 20) * Thresholds.queueStatesPerMiB;

  static final class Node {

    final SpecState state;
    /** The number of steps from an initial state. */
    final int depth;

    Node(SpecState state, int depth) {
      this.state = state;
      this.depth = depth;
    }
  }

  private final Spec spec;
  private final Queue<Node> head = new ArrayDeque<>();
  private final Queue<File> files = new ArrayDeque<>();
  private final Queue<Node> tail = new ArrayDeque<>();

  StateQueue(Spec spec) {
    this.spec = spec;
  }

  int size() {
    return head.size() + files.size() * Thresholds.queueFileStates + tail.size();
  }

  void add(SpecState state, int depth) {
    tail.add(new Node(state, depth));
    if (tail.size() < Thresholds.queueFileStates) return;
    if (files.isEmpty() && head.size() + tail.size() <= maxHead) head.addAll(tail);
    else writeTail();
    tail.clear();
  }

  Node remove() {
    if (head.isEmpty() && !files.isEmpty()) readHead();
    return head.isEmpty() ? tail.remove() : head.remove();
  }

  private void writeTail() {
    ValueTable table = new ValueTable();
    try {
      File file = File.createTempFile("queue", null);
      files.add(file);
      try (ObjectOutputStream out = new ObjectOutputStream(new BufferedOutputStream(new FileOutputStream(file)))) {
        for (Node node : tail) table.indexes(node.state.values());
        out.writeObject(table.entries);
        for (Node node : tail) {
          out.writeInt(node.depth);
          for (Value value : node.state.values()) out.writeInt(table.index(value));
        }
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private void readHead() {
    try (ObjectInputStream in = new ObjectInputStream(new BufferedInputStream(new FileInputStream(files.element())))) {
      List<Value> table = new ArrayList<>();
      for (Object entry : (List<?>) in.readObject()) table.add(decode(entry, table));
      while (head.size() < Thresholds.queueFileStates) {
        int depth = in.readInt();
        Value[] values = new Value[spec.variableCount()];
        for (int i = 0; i < values.length; i++) values[i] = table.get(in.readInt());
        SpecState state = spec.stateOf(values, depth);
        // This normalizes the values.
        state.values();
        head.add(new Node(state, depth));
      }
    } catch (IOException | ClassNotFoundException error) {
      throw new IllegalStateException("the queue cannot be read: " + error, error);
    }
    files.remove().delete();
  }

  /** Decodes an entry of a ValueTable, whose parts are earlier entries. */
  private static Value decode(Object entry, List<Value> table) {
    if (entry instanceof Integer) return IntValue.gen((Integer) entry);
    if (entry instanceof Boolean) return (Boolean) entry ? BoolValue.ValTrue : BoolValue.ValFalse;
    if (entry instanceof String) return new StringValue((String) entry);
    List<?> fields = (List<?>) entry;
    if (fields.get(0).equals("int")) return Conf_BigInt.of(new BigInteger((String) fields.get(1)));
    if (fields.get(0).equals("model")) return ModelValue.make((String) fields.get(1));
    Value[] parts = valuesAt(fields.get(1), table);
    if (fields.get(0).equals("seq")) return new TupleValue(parts);
    if (fields.get(0).equals("set")) return new SetEnumValue(parts, false);
    Value function = new FcnRcdValue(parts, valuesAt(fields.get(2), table), false);
    Value record = parts.length > 0 && parts[0] instanceof StringValue ? function.toRcd() : null;
    return record == null ? function : record;
  }

  private static Value[] valuesAt(Object indexes, List<Value> table) {
    List<Value> values = new ArrayList<>();
    for (Object index : (List<?>) indexes) values.add(table.get((Integer) index));
    return values.toArray(new Value[0]);
  }

  @Override
  public void close() {
    while (!files.isEmpty()) files.remove().delete();
  }
}
