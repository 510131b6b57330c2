package conformance.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Proposes the atoms to keep, and the few operations that concern them. All of this is a heuristic: deleting the
 * operations on other values can create a contradiction, for example in a queue that reports its size.
 */
final class Suspects {

  /** Of an atom that occurs more often, such as the id of a producer, no small set of operations says anything. */
  private static final int MOST_USERS = 64;

  private final Run whole;
  private final Renaming renaming;
  /** For each atom, the operations that have it as a scalar, or that write it. */
  private final List<List<Event>> users = new ArrayList<>();
  /** The other read-only operations by action, such as reads of a whole set, or of the fact that a queue is empty. */
  private final List<List<Event>> observers = new ArrayList<>();
  /** The writing operations without atoms, and the ids of those with atoms. */
  private final List<Event> others = new ArrayList<>();
  private final BitSet writers = new BitSet();
  /** The distances within which events, and the atoms of a partition, are likely to be concurrent. */
  private final int window, atomWindow;
  private final ArrayDeque<Integer> singles = new ArrayDeque<>(),
    firsts = new ArrayDeque<>();
  private final ArrayDeque<int[]> pairs = new ArrayDeque<>();
  private final BitSet paired = new BitSet();

  /** The atoms that are closest to the event with the id `stall` come first. */
  Suspects(Run whole, List<Event> events, Renaming renaming, int stall) {
    this.whole = whole;
    this.renaming = renaming;
    window = 2 * whole.processes.size() + 2;
    atomWindow = (int) (((long) window * events.size()) / whole.events.size()) + 2;
    for (int atom = 0; atom < renaming.atomCount(); atom++) users.add(new ArrayList<>());
    for (Event event : events) {
      BitSet atoms = atomsOf(event);
      for (int atom = atoms.nextSetBit(0); atom >= 0; atom = atoms.nextSetBit(atom + 1)) users.get(atom).add(event);
      if (event.is(Event.READ_ONLY)) continue;
      if (atoms.isEmpty()) others.add(event);
      else writers.set(event.id);
    }
    long[] order = new long[users.size()];
    for (int atom = 0; atom < order.length; atom++) {
      long distance = Integer.MAX_VALUE;
      for (Event user : users.get(atom)) distance = Math.min(distance, Math.abs(user.id - stall));
      order[atom] = (distance << 32) | atom;
    }
    Arrays.sort(order);
    for (long key : order) if (users.get((int) key).size() <= MOST_USERS) singles.add((int) key);
    firsts.addAll(singles);
  }

  /** Adds read-only operations without scalars that have the same steps if their atoms are omitted. */
  void addObservers(List<Event> similar) {
    observers.add(similar);
  }

  BitSet atomsOf(Event event) {
    Renaming.Mentions mentions = renaming.mentionsOf(event);
    BitSet atoms = (BitSet) mentions.scalars.clone();
    if (!event.is(Event.READ_ONLY)) atoms.or(mentions.listed);
    return atoms;
  }

  /** Returns every atom alone, and then the pairs that are in use at about the same time. Null at the end. */
  int[] next() {
    if (!singles.isEmpty()) return new int[] { singles.poll() };
    while (pairs.isEmpty() && !firsts.isEmpty()) addPairs(firsts.poll());
    return pairs.poll();
  }

  /** Atoms are numbered in the order of their first events. */
  private void addPairs(int atom) {
    paired.set(atom);
    List<Event> own = users.get(atom);
    if (own.isEmpty()) return;
    for (int other = Math.max(0, atom - atomWindow); other < users.size(); other++) {
      List<Event> theirs = users.get(other);
      if (theirs.isEmpty() || theirs.size() > MOST_USERS || renaming.groupOf(other) != renaming.groupOf(atom)) continue;
      if (other > atom + atomWindow && theirs.get(0).id > own.get(own.size() - 1).id) break;
      // Two values that nothing observes do not conflict.
      if (own.size() == 1 && theirs.size() == 1 && observers.isEmpty()) continue;
      boolean isKnown = paired.get(other) && Math.abs(other - atom) <= atomWindow;
      if (!isKnown) pairs.add(new int[] { Math.min(atom, other), Math.max(atom, other) });
    }
  }

  /** Returns the ids of the operations that concern the atoms. */
  BitSet operationsOf(int[] kept) {
    BitSet ids = new BitSet();
    for (int atom : kept) {
      for (Event user : users.get(atom)) {
        ids.set(user.id);
        if (!user.is(Event.READ_ONLY)) {
          for (List<Event> similar : observers) addNext(user, similar, ids);
        }
      }
    }
    for (int atom : kept) {
      for (List<Event> similar : observers) addChanges(atom, similar, ids);
    }
    return ids;
  }

  /**
   * Returns the writing operations without atoms that may affect some operations. If one of these also has another
   * atom, as a compare-and-set does, the preceding writers with fewer atoms are added, which may provide that atom.
   */
  BitSet optionalFor(BitSet ids, int[] kept) {
    BitSet optional = new BitSet();
    for (Event event : others) {
      if (event.is(Event.DETACHED) || (event.id + window > ids.nextSetBit(0) && event.id < ids.length() + window)) {
        optional.set(event.id);
      }
    }
    for (int id = ids.nextSetBit(0); id >= 0; id = ids.nextSetBit(id + 1)) {
      if (needsOther(whole.events.get(id), kept)) {
        addProvider(whole.events.get(id), ids, optional);
      }
    }
    return optional;
  }

  private void addProvider(Event user, BitSet ids, BitSet optional) {
    int first = Math.max(0, user.id - 4 * window);
    for (int id = writers.previousSetBit(user.id); id >= first; id = writers.previousSetBit(id - 1)) {
      Event writer = whole.events.get(id);
      if (ids.get(id) || atomsOf(writer).cardinality() >= atomsOf(user).cardinality()) continue;
      optional.set(id);
      if (writer.happensBefore(user)) return;
    }
  }

  /** Whether an operation has a scalar that is merged although its group has kept atoms. */
  boolean needsOther(Event event, int[] kept) {
    BitSet scalars = renaming.mentionsOf(event).scalars;
    for (int atom = scalars.nextSetBit(0); atom >= 0; atom = scalars.nextSetBit(atom + 1)) {
      if (renaming.groupOf(atom) == renaming.groupOf(kept[0]) && atom != kept[0] && atom != kept[kept.length - 1]) {
        return true;
      }
    }
    return false;
  }

  private void addNext(Event writer, List<Event> similar, BitSet ids) {
    if (writer.is(Event.DETACHED)) return;
    for (Event observer : similar) {
      if (observer.id > writer.id && writer.happensBefore(observer)) {
        ids.set(observer.id);
        return;
      }
    }
  }

  /** Adds the observers before and after each point at which the atom appears or disappears. */
  private void addChanges(int atom, List<Event> similar, BitSet ids) {
    Event previous = null;
    boolean wasListed = false;
    for (Event observer : similar) {
      boolean isListed = renaming.mentionsOf(observer).listed.get(atom);
      if (isListed != wasListed) ids.set(observer.id);
      if (wasListed && !isListed) ids.set(previous.id);
      previous = observer;
      wasListed = isListed;
    }
  }
}
