package conformance.resident;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A snapshot of everything reachable from static fields: the objects of classes on the class path, arrays, and the
 * JDK's maps, collections and atomic variables.
 */
final class Snapshot {

  private final Map<Object, Object> seen = new IdentityHashMap<>();
  private final Map<Class<?>, List<Field>> instanceFields = new HashMap<>();
  /** The saved fields, each as a triple of the field, its owner and its value. */
  private final List<Object[]> fields = new ArrayList<>();
  /** The saved arrays and containers, each as a pair of the object and an array of its contents. */
  private final List<Object[]> containers = new ArrayList<>();

  void addStaticFields(Class<?> type) throws ReflectiveOperationException {
    for (Field field : declaredFields(type, true)) add(field, null);
  }

  void restore() throws ReflectiveOperationException {
    for (Object[] saved : fields) ((Field) saved[0]).set(saved[1], saved[2]);
    for (Object[] saved : containers) {
      if (saved[0].getClass().isArray()) System.arraycopy(saved[1], 0, saved[0], 0, Array.getLength(saved[1]));
      // An unchanged container is left alone, because it may be immutable.
      else if (!isSame(contentsOf(saved[0]), (Object[]) saved[1])) refill(saved[0], (Object[]) saved[1]);
    }
  }

  private void add(Field field, Object owner) throws ReflectiveOperationException {
    Object value = field.get(owner);
    if (!Modifier.isFinal(field.getModifiers())) fields.add(new Object[] { field, owner, value });
    if (!field.getType().isPrimitive()) add(value);
  }

  private void add(Object value) throws ReflectiveOperationException {
    if (value == null || value instanceof String || seen.put(value, value) != null) return;
    Class<?> type = value.getClass();
    Object contents = type.isArray() ? copyOfArray(value) : contentsOf(value);
    if (contents != null) containers.add(new Object[] { value, contents });
    if (contents instanceof Object[]) {
      for (Object element : (Object[]) contents) add(element);
    }
    for (; type.getClassLoader() == Snapshot.class.getClassLoader(); type = type.getSuperclass()) {
      if (!instanceFields.containsKey(type)) instanceFields.put(type, declaredFields(type, false));
      for (Field field : instanceFields.get(type)) add(field, value);
    }
  }

  private static Object copyOfArray(Object array) {
    Object copy = Array.newInstance(array.getClass().getComponentType(), Array.getLength(array));
    System.arraycopy(array, 0, copy, 0, Array.getLength(array));
    return copy;
  }

  /** Returns the contents of a container, or null for any other object. The keys and values of a map alternate. */
  private static Object[] contentsOf(Object value) {
    if (value instanceof AtomicInteger || value instanceof AtomicLong) {
      return new Object[] { ((Number) value).longValue() };
    }
    if (value instanceof AtomicBoolean) return new Object[] { ((AtomicBoolean) value).get() };
    if (value instanceof AtomicReference) return new Object[] { ((AtomicReference<?>) value).get() };
    if (value instanceof Collection) return ((Collection<?>) value).toArray();
    if (!(value instanceof Map)) return null;
    List<Object> contents = new ArrayList<>();
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
      contents.add(entry.getKey());
      contents.add(entry.getValue());
    }
    return contents.toArray();
  }

  @SuppressWarnings("unchecked")
  private static void refill(Object container, Object[] contents) {
    if (container instanceof AtomicInteger) ((AtomicInteger) container).set(((Long) contents[0]).intValue());
    else if (container instanceof AtomicLong) ((AtomicLong) container).set((Long) contents[0]);
    else if (container instanceof AtomicBoolean) ((AtomicBoolean) container).set((Boolean) contents[0]);
    else if (container instanceof AtomicReference) ((AtomicReference<Object>) container).set(contents[0]);
    else if (container instanceof Collection) {
      ((Collection<Object>) container).clear();
      ((Collection<Object>) container).addAll(Arrays.asList(contents));
    } else {
      Map<Object, Object> map = (Map<Object, Object>) container;
      map.clear();
      for (int index = 0; index < contents.length; index += 2) map.put(contents[index], contents[index + 1]);
    }
  }

  private static boolean isSame(Object[] left, Object[] right) {
    if (left.length != right.length) return false;
    for (int index = 0; index < left.length; index++) if (left[index] != right[index]) return false;
    return true;
  }

  static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Returns the static or instance fields of a class, except for constants. */
  private static List<Field> declaredFields(Class<?> type, boolean isStatic) {
    List<Field> declared = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      int modifiers = field.getModifiers();
      boolean isConstant =
        Modifier.isFinal(modifiers) && (field.getType().isPrimitive() || field.getType() == String.class);
      if (isConstant || Modifier.isStatic(modifiers) != isStatic) continue;
      field.setAccessible(true);
      declared.add(field);
    }
    return declared;
  }
}
