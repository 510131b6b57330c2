package tlc2.value.impl;

import static java.lang.invoke.MethodType.methodType;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.impl.SpecProcessor;

/** Runs before each call of an operator that is not known to be pure. See harness/tlc/README.md. */
public final class Conf_SideEffects extends Conf_Override {

  /** The table of sideEffects.ts. */
  private static final Properties EFFECTS = new Properties();

  /** The code of the observed operators, and for each whether events must not reach it. */
  public static final Map<Object, Boolean> IS_GUARDED = new IdentityHashMap<>();
  /** Set while the evaluator applies an operator that an event names. */
  public static boolean isInEvent;
  /** The name of a call that was refused. Unlike the exception, the spec cannot catch this. */
  public static String refused;
  private static boolean isReported;

  private final boolean isGuarded;

  /** The filter of processConstantDefns, so that the evaluation of constants is also observed. */
  public static SpecProcessor install(SpecProcessor processor) throws IOException, ReflectiveOperationException {
    if (EFFECTS.isEmpty()) try (InputStream table = ClassLoader.getSystemResourceAsStream("effects.txt")) {
      EFFECTS.load(table);
    }
    IS_GUARDED.clear();
    isReported = false;
    int toolId = field(processor, "toolId").getInt(processor);
    ModuleNode[] modules = processor.getModuleTbl().getModuleNodes();
    for (ModuleNode module : modules) for (OpDefNode node : module.getOpDefs()) observe(processor, node, toolId);
    for (int i = 0; i < modules.length && !IS_GUARDED.isEmpty(); i++) {
      for (SemanticNode constant : modules[i].getConstantDecls()) redirect(constant, toolId);
      for (OpDefNode node : modules[i].getOpDefs()) redirect(node, toolId);
      for (OpDefNode node : modules[i].getOpDefs()) redirect(node.getBody(), toolId);
    }
    return processor;
  }

  private static void observe(SpecProcessor processor, OpDefNode node, int toolId) throws ReflectiveOperationException {
    if (node.getBody() == null) return;
    Object code = node.getBody().getToolObject(toolId);
    boolean isJava = code instanceof MethodValue || code instanceof EvaluatingValue;
    if (!isJava && (code != null || node != node.getSource() || node.getArity() == 0 || node.getLevel() > 0)) return;
    String module = node.getSource().getLocation().source(),
      name = node.getSource().getName().toString();
    if (module.equals("TLC") || module.startsWith("Conf_") || IS_GUARDED.containsKey(code)) return;
    String effect = EFFECTS.getProperty(module + "!" + name, EFFECTS.getProperty(module, "unknown"));
    boolean isIo = effect.equals("io") || effect.equals("process");
    // A build without the Java code of an I/O operator refuses the same events.
    if (isJava ? effect.equals("none") : !isIo || !name.matches("(IO|CSV).*|.*[sS]erialize")) return;
    boolean isGuarded = isIo || (effect.equals("unknown") && isShippedWithTlc((Method) field(code, "md").get(code)));
    new Conf_SideEffects(processor, node, isGuarded).attachTo(isJava ? code : null, toolId);
  }

  /** If the cfg replaces a symbol by a definition, TLC evaluates the body and ignores the code that is attached to it. */
  private static void redirect(SemanticNode node, int toolId) {
    Object meaning = node == null ? null : node.getToolObject(toolId);
    Object code = meaning instanceof OpDefNode ? ((OpDefNode) meaning).getBody().getToolObject(toolId) : null;
    if (IS_GUARDED.containsKey(code)) node.setToolObject(toolId, code);
  }

  private static boolean isShippedWithTlc(Method method) {
    String jar = jarOf(method.getDeclaringClass().getName());
    return jar != null && (jar.equals(jarOf("tlc2.TLC")) || jar.equals(jarOf("tlc2.overrides.IOUtils")));
  }

  private static String jarOf(String className) {
    String url = String.valueOf(ClassLoader.getSystemResource(className.replace('.', '/') + ".class"));
    return url.contains("!/") ? url.substring(0, url.lastIndexOf("!/")) : null;
  }

  private Conf_SideEffects(SpecProcessor processor, OpDefNode definition, boolean isGuarded)
    throws ReflectiveOperationException {
    super(processor, definition);
    this.isGuarded = isGuarded;
  }

  private void attachTo(Object code, int toolId) throws ReflectiveOperationException {
    if (code == null) {
      // Any static method will do, because its handle is replaced.
      code = MethodValue.get(Conf_SideEffects.class.getMethod("install", SpecProcessor.class));
      field(code, HANDLE).set(code, handle("evaluateDefinition", methodType(Value.class, Value[].class)));
      definition.getBody().setToolObject(toolId, code);
    }
    IS_GUARDED.put(code, isGuarded);
    // In TLC 1.8, a definition may have several overrides.
    boolean hasSeveral = code.getClass().getSimpleName().equals("PriorityEvaluatingValue");
    for (Object part : hasSeveral ? (List<?>) field(code, "handles").get(code) : List.of(code)) {
      MethodHandle original = (MethodHandle) field(part, HANDLE).get(part);
      field(part, HANDLE).set(
        part,
        MethodHandles.foldArguments(original, handle("beforeCall", methodType(void.class)))
      );
    }
  }

  void beforeCall() {
    if (!isReported) System.out.print(
      "@!@!@STARTMSG 9100:0 @!@!@\nThe result is not cached.\n@!@!@ENDMSG 9100 @!@!@\n"
    );
    isReported = true;
    if (!isGuarded || !isInEvent || definition.getArity() == 0) return;
    refused = definition.getSource().getName().toString();
    throw new IllegalStateException("an event must not call " + refused);
  }
}
