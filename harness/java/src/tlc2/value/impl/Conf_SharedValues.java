package tlc2.value.impl;

import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.SemanticNode;
import tlc2.TLCGlobals;
import tlc2.tool.AbstractChecker;
import tlc2.tool.Action;
import tlc2.tool.TLCState;
import tlc2.tool.distributed.TLCApp;
import tlc2.tool.impl.SpecProcessor;
import tlc2.tool.impl.Tool;
import tlc2.tool.liveness.LiveExprNode;
import tlc2.util.Context;
import tlc2.util.Vect;
import tlc2.value.IValue;
import util.UniqueString;

/**
 * #1445: TLC sorts a value in place when it first needs the order, which corrupts a value that several threads share.
 * These filters sort every shared value before another thread can see it. See harness/tlc/patches/README.md.
 */
public final class Conf_SharedValues {

  /** The predicates of the shared lazy sets, and the bodies of the shared lazy functions. */
  private static final Set<SemanticNode> LAZY_EXPRESSIONS = ConcurrentHashMap.newKeySet();
  /** The copy of a shared function that this thread lists. */
  private static final ThreadLocal<FcnLambdaValue> PRIVATE_COPY = new ThreadLocal<>();
  private static boolean isDistributedWorkerPrepared;
  /** False in a build that has the upstream fix. It need not have the members that this class uses. */
  private static boolean isPatched;

  /** Forgets the previous spec of a resident JVM. */
  public static SpecProcessor forgetSharedValues(SpecProcessor processor) {
    isPatched = true;
    LAZY_EXPRESSIONS.clear();
    return processor;
  }

  public static int shareWithWorkers(AbstractChecker checker, int depth) throws ReflectiveOperationException {
    if (TLCGlobals.getNumWorkers() > 1) shareSpec((Tool) Conf_Override.field(checker, "tool").get(checker));
    return depth;
  }

  /** The threads of a worker in the distributed mode also share the values of the constant definitions. */
  public static synchronized TLCState shareWithThreads(TLCApp worker, TLCState state)
    throws ReflectiveOperationException {
    if (!isDistributedWorkerPrepared) shareSpec((Tool) Conf_Override.field(worker, "tool").get(worker));
    isDistributedWorkerPrepared = true;
    return state;
  }

  /** Before the search, TLCSet gives one value to all workers. */
  public static IValue shareRegister(AbstractChecker checker, int register, IValue value) {
    shareWithWorkers(value);
    return value;
  }

  public static IValue shareRegister(AbstractChecker checker, UniqueString register, IValue value) {
    shareWithWorkers(value);
    return value;
  }

  public static void shareWithWorkers(Object valueOrFormula) {
    if (TLCGlobals.getNumWorkers() > 1) share(valueOrFormula);
  }

  /** Prepares the arguments of the actions and properties, and the constant values of which there is only one copy. */
  public static void shareSpec(Tool tool) {
    if (!isPatched) return;
    List<Object> roots = new ArrayList<>();
    for (Action[] formulas : List.of(tool.getActions(), tool.getInvariants(), tool.getImpliedActions())) {
      for (Action formula : formulas) roots.add(formula.con);
    }
    for (ModuleNode module : tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
      for (SemanticNode definition : module.getOpDefs()) roots.add(definition.getToolObject(tool.getId()));
    }
    share(roots.toArray());
  }

  /** TLC stores the elements in the lazy set, where other threads find them. */
  public static Value shareElements(SetPredValue set, Value elements) {
    if (elements != set.inVal && isShared(set.pred)) share(elements);
    return elements;
  }

  public static boolean isSharedAndUnlisted(FcnLambdaValue function) {
    return function.fcnRcd == null && isShared(function.body) && PRIVATE_COPY.get() != function;
  }

  /** TLC would store the list of a lazy function before it is sorted, and before EXCEPT is applied to it. */
  public static Value listPrivately(FcnLambdaValue function) {
    FcnLambdaValue copy = new FcnLambdaValue(function);
    PRIVATE_COPY.set(copy);
    try {
      Value list = copy.toFcnRcd();
      share(list);
      function.fcnRcd = (FcnRcdValue) list;
      return list;
    } finally {
      PRIVATE_COPY.remove();
    }
  }

  private static boolean isShared(SemanticNode expression) {
    return !LAZY_EXPRESSIONS.isEmpty() && LAZY_EXPRESSIONS.contains(expression);
  }

  static void share(Object root) {
    try {
      prepare(root, Collections.newSetFromMap(new IdentityHashMap<>()));
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
    VarHandle.releaseFence();
  }

  /** Unlike TLC's `deepNormalize`, this also reaches the domains of functions and the contexts of lazy values. */
  private static void prepare(Object object, Set<Object> visited) throws ReflectiveOperationException {
    if (!mayContainValues(object) || !visited.add(object)) return;
    for (Object part : partsOf(object)) prepare(part, visited);
    if (object instanceof SetPredValue) LAZY_EXPRESSIONS.add(((SetPredValue) object).pred);
    if (object instanceof FcnLambdaValue) LAZY_EXPRESSIONS.add(((FcnLambdaValue) object).body);
    if (object instanceof Conf_UnionParts parts) parts.isShared = true;
    if (object instanceof LazyValue) preventCaching((LazyValue) object);
    else if (object instanceof Value && !(object instanceof OpValue)) sort((Value) object);
  }

  private static boolean mayContainValues(Object object) {
    if (object instanceof Value) return ((Value) object).mutates() && object != SetEnumValue.DummyEnum;
    return (
      object instanceof Object[] ||
      object instanceof ValueVec ||
      object instanceof ValueExcept ||
      object instanceof FcnParams ||
      object instanceof UserObj ||
      object instanceof Conf_UnionParts.Source ||
      object instanceof Context ||
      object instanceof Vect ||
      object instanceof LiveExprNode
    );
  }

  private static List<Object> partsOf(Object object) throws IllegalAccessException {
    if (object instanceof Object[]) return Arrays.asList((Object[]) object);
    List<Object> parts = new ArrayList<>();
    for (Field field : REFERENCE_FIELDS.get(object.getClass())) parts.add(field.get(object));
    return parts;
  }

  private static final ClassValue<List<Field>> REFERENCE_FIELDS = new ClassValue<>() {
    @Override
    protected List<Field> computeValue(Class<?> type) {
      if (type == Object.class) return List.of();
      List<Field> fields = new ArrayList<>(get(type.getSuperclass()));
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers()) || field.getType().isPrimitive()) continue;
        field.setAccessible(true);
        fields.add(field);
      }
      return fields;
    }
  };

  /** An argument that is still unevaluated would otherwise get its value from one of the threads. */
  private static void preventCaching(LazyValue argument) throws ReflectiveOperationException {
    Conf_Override.field(argument, "val").set(argument, UndefValue.ValUndef);
  }

  private static void sort(Value value) {
    try {
      value.deepNormalize();
    } catch (RuntimeException incomparable) {
      // TLC reports this error if it ever needs the order.
    }
  }
}
