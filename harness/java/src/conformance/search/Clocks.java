package conformance.search;

import conformance.internals.Cells;
import conformance.internals.Equality;
import conformance.internals.Patterns;
import conformance.protocol.Input;
import conformance.search.Evaluator.State;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.util.FP64;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** The integers in the state that silent steps change (clocks.ts), and the values that events log for them. */
final class Clocks {

  /** The trends of an action. */
  static final int UNCHANGED = 0,
    RISING = 1,
    UNKNOWN = 2;

  /** A variable, or the entries at a path in it. */
  static final class Clock {

    final int variable;
    /** The names of fields. Any other value stands for all keys. */
    final Value[] path;
    /** Whether no silent step decreases it. */
    final boolean isRising;
    /** By the number of the action. */
    final int[] trends;

    Clock(Input in) {
      variable = in.number("variable");
      path = Patterns.itemsOf(in.value("path"));
      isRising = in.number("silentTrend") == RISING;
      trends = in.numbers("trends");
    }
  }

  /** One integer of a clock. Equal cells are the same object. */
  static final class Cell {

    final Clock clock;
    private final List<Value> keys;

    Cell(Clock clock, List<Value> keys) {
      this.clock = clock;
      this.keys = keys;
    }

    /** Returns null if the state has no integer there. */
    BigInteger valueIn(State state) {
      Value value = state.values[clock.variable];
      for (int i = 0; i < keys.size() && value != null; i++) value = Cells.imageOf(value, keys.get(i));
      return Conf_BigInt.integerOf(value);
    }
  }

  /** The value that a cell must have after a step. */
  static final class Reading {

    final Cell cell;
    final BigInteger value;
    /** Whether the step leaves the cell unchanged, so that it must also have the value before the step. */
    final boolean holdsBefore;

    Reading(Cell cell, BigInteger value, boolean holdsBefore) {
      this.cell = cell;
      this.value = value;
      this.holdsBefore = holdsBefore;
    }
  }

  final List<Clock> all = new ArrayList<>();
  private final EventTable events;
  private final Map<List<Object>, Cell> cells = new HashMap<>();
  private final Map<Integer, List<Reading>> readings = new HashMap<>();

  Clocks(EventTable events, Input in) {
    this.events = events;
    for (int count = in.number("clocks"); count > 0; count--) all.add(new Clock(in));
  }

  boolean hasRising() {
    for (Clock clock : all) if (clock.isRising) return true;
    return false;
  }

  /** Whether a step changes the variable of a rising clock. */
  boolean mayRise(State from, State to) {
    for (Clock clock : all) {
      if (clock.isRising && from.fingerprints[clock.variable] != to.fingerprints[clock.variable]) return true;
    }
    return false;
  }

  int trendOf(Clock clock, int kind) {
    return clock.trends[events.actionOf(kind)];
  }

  boolean hasReadings(Event event, boolean onlyRising) {
    for (int kind : event.kinds) {
      for (Reading reading : readingsOf(kind)) if (reading.cell.clock.isRising || !onlyRising) return true;
    }
    return false;
  }

  List<Reading> readingsOf(int kind) {
    List<Reading> found = readings.get(kind);
    if (found != null) return found;
    found = new ArrayList<>(0);
    Value[] patterns = events.patternsOf(events.valueOf(kind));
    for (Clock clock : all) {
      if (patterns[clock.variable] != null) addReadings(clock, kind, patterns[clock.variable], List.of(), found);
    }
    readings.put(kind, found);
    return found;
  }

  private void addReadings(Clock clock, int kind, Value pattern, List<Value> keys, List<Reading> found) {
    if (keys.size() == clock.path.length) {
      BigInteger value = Conf_BigInt.integerOf(Patterns.valueOf(pattern));
      if (value != null) found.add(new Reading(cellAt(clock, keys), value, trendOf(clock, kind) == UNCHANGED));
      return;
    }
    Value field = clock.path[keys.size()];
    Cells entries = Patterns.entriesOf(pattern);
    for (int i = 0; entries != null && i < entries.keys.length; i++) {
      if (field instanceof StringValue && !Equality.areEqual(field, entries.keys[i])) continue;
      List<Value> longer = new ArrayList<>(keys);
      longer.add(entries.keys[i]);
      addReadings(clock, kind, entries.values[i], longer, found);
    }
  }

  private Cell cellAt(Clock clock, List<Value> keys) {
    List<Object> identity = new ArrayList<>(List.of(clock));
    for (Value key : keys) identity.add(key.fingerPrint(FP64.New()));
    cells.putIfAbsent(identity, new Cell(clock, keys));
    return cells.get(identity);
  }
}
