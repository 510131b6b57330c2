package tlc2.value.impl;

import conformance.internals.Sets;
import java.io.IOException;
import tlc2.value.IMVPerm;
import tlc2.value.IValue;
import tlc2.value.IValueOutputStream;

/**
 * The operand of a lazy UNION. To test membership, TLC sorts the operand, and lists all of its sets in order to compare
 * them. This one is sorted only if the union is enumerated. See "Unions of large sets" in harness/tlc/patches/README.md.
 */
public final class Conf_UnionParts extends EnumerableValue {

  /** Computes the parts of a union on demand. */
  public interface Source {
    /** Returns an estimate. */
    double partCount();

    Value[] allParts();

    /** Returns some parts, among them all that contain a value. */
    Value[] partsFor(Value element);
  }

  private static final long serialVersionUID = 1;
  /** A message does not list a union whose parts have more elements. */
  private static final int MOST_PRINTED = 10_000;

  private final transient Source source;
  /** Null until all parts are needed. Their order never changes. */
  private volatile Value[] parts;
  private SetEnumValue listed;
  /** Whether several threads may use this value. */
  boolean isShared;

  private Conf_UnionParts(Source source, Value[] parts) {
    this.source = source;
    this.parts = parts;
  }

  public static Value unionOf(Source source) {
    return new UnionValue(new Conf_UnionParts(source, null));
  }

  /** The filter for the result of UNION. */
  public static Value keepUnsorted(Value union) {
    return union instanceof UnionValue lazy && lazy.set instanceof SetEnumValue sets
      ? new UnionValue(new Conf_UnionParts(null, sets.elems.toArray()))
      : union;
  }

  public static boolean hasParts(UnionValue union, Value element) {
    return union.set instanceof Conf_UnionParts;
  }

  /** An error counts only if no part has the element, because TLC's order might not have reached it. */
  public static boolean isInPart(UnionValue union, Value element) {
    RuntimeException firstError = null;
    for (Value part : ((Conf_UnionParts) union.set).partsFor(element)) {
      try {
        if (part.member(element)) return true;
      } catch (RuntimeException error) {
        if (firstError == null) firstError = error;
      }
    }
    if (firstError != null) throw firstError;
    return false;
  }

  public static boolean isAbbreviated(UnionValue union, StringBuffer text, int offset, boolean swallow) {
    return union.set instanceof Conf_UnionParts parts && parts.isTooLargeForMessage();
  }

  public static StringBuffer abbreviate(UnionValue union, StringBuffer text, int offset, boolean swallow) {
    return text.append("UNION {...}");
  }

  /**
   * Whether a large union is only needed to print it, or a set that is built from it. TLC prints such a set by its
   * operands if it fails to list it. The text that a spec asks for with ToString is always complete.
   */
  private synchronized boolean isTooLargeForMessage() {
    if (listed != null || !isLarge()) return false;
    boolean isPrinting = false;
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (frame.getMethodName().equals("ToString")) return false;
      isPrinting |= frame.getMethodName().equals("toString");
    }
    return isPrinting;
  }

  private boolean isLarge() {
    if (parts == null && source.partCount() > MOST_PRINTED) return true;
    double size = 0;
    for (Value part : allParts()) size += part instanceof SetEnumValue ? 0 : Sets.sizeOf(part);
    return size > MOST_PRINTED;
  }

  /** Returns an estimate, without computing the parts. */
  public double partCount() {
    return parts == null ? source.partCount() : parts.length;
  }

  /** Returns some parts, among them all that contain a value. */
  public Value[] partsFor(Value element) {
    return parts == null ? source.partsFor(element) : parts;
  }

  public synchronized Value[] allParts() {
    if (parts == null) {
      Value[] computed = source.allParts();
      if (isShared) Conf_SharedValues.share(computed);
      parts = computed;
    }
    return parts;
  }

  /** Returns the operand as TLC would have computed it. */
  public synchronized SetEnumValue toSetEnum() {
    if (listed == null) {
      if (isTooLargeForMessage()) throw new IllegalStateException("The union is too large to print.");
      SetEnumValue set = new SetEnumValue(allParts().clone(), false);
      set.normalize();
      if (isShared) Conf_SharedValues.share(set);
      listed = set;
    }
    return listed;
  }

  public void deepNormalize() {
    if (listed != null) listed.deepNormalize();
    else if (parts != null) for (Value part : parts) part.deepNormalize();
  }

  public ValueEnumeration elements() {
    return toSetEnum().elements();
  }

  public boolean member(Value element) {
    return toSetEnum().member(element);
  }

  public int compareTo(Object other) {
    return toSetEnum().compareTo(other);
  }

  /** Only a UnionValue holds this value, and never asks for its kind. */
  public byte getKind() {
    return UNIONVALUE;
  }

  public int size() {
    return toSetEnum().size();
  }

  public void write(IValueOutputStream out) throws IOException {
    toSetEnum().write(out);
  }

  public Value takeExcept(ValueExcept clause) {
    return toSetEnum().takeExcept(clause);
  }

  public Value takeExcept(ValueExcept[] clauses) {
    return toSetEnum().takeExcept(clauses);
  }

  public boolean isFinite() {
    return true;
  }

  public boolean isNormalized() {
    return true;
  }

  public Value normalize() {
    return this;
  }

  public boolean isDefined() {
    for (Value part : allParts()) if (!part.isDefined()) return false;
    return true;
  }

  public IValue deepCopy() {
    return this;
  }

  public IValue permute(IMVPerm permutation) {
    return toSetEnum().permute(permutation);
  }

  boolean assignable(Value other) {
    return toSetEnum().equals(other);
  }

  public StringBuffer toString(StringBuffer text, int offset, boolean swallow) {
    return toSetEnum().toString(text, offset, swallow);
  }
}
