package tlc2.tool.impl;

import static tlc2.value.impl.Conf_Override.field;

import conformance.internals.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tla2sany.semantic.AssumeNode;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.TLCGlobals;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.util.Vect;
import tlc2.value.IValue;
import util.ToolIO;

/**
 * The filters that keep TLC from evaluating unused definitions while it loads a spec, and that report what it evaluates.
 * See "Constant definitions" in harness/tlc/patches/README.md.
 */
public final class Conf_Loading {

  /** The prefix of the generated modules and of their definitions. */
  private static final String GENERATED = "Conf_";

  /** The codes of messages.ts. */
  private static final int LOADING = 9101,
    OUT_OF_MEMORY = 9102;

  /** Null except while TLC goes through the constant definitions. */
  private static Conf_UsedDefinitions used;
  private static boolean isEvaluating;
  private static boolean isInAssumption;

  public static SpecProcessor beginDefinitions(SpecProcessor processor) throws ReflectiveOperationException {
    isInAssumption = false;
    used = new Conf_UsedDefinitions((Tool) field(processor, "opDefEvaluator").get(processor), rootsOf(processor));
    return processor;
  }

  public static SpecProcessor endDefinitions(SpecProcessor processor) {
    used = null;
    return processor;
  }

  public static boolean isLoading(Tool tool, SemanticNode body, Context context, TLCState state, CostModel costs) {
    return used != null && !isEvaluating;
  }

  /** If this throws, TLC leaves the definition to be evaluated wherever it is applied. */
  public static IValue evaluateIfUsed(Tool tool, SemanticNode body, Context context, TLCState state, CostModel costs) {
    if (!used.contains(body)) throw new IllegalStateException("the definition is not used");
    OpDefNode definition = used.definitionOf(body);
    String formula = definition == null ? null : describe(definition.getName().toString(), definition.getSource());
    print(LOADING, formula);
    isEvaluating = true;
    try {
      IValue value = tool.eval(body, context, state, costs);
      // TLC does this next, and it may take longer than the evaluation.
      value.deepNormalize();
      return value;
    } catch (RuntimeException | Error failure) {
      if (Failure.isOutOfMemory(failure)) print(OUT_OF_MEMORY, formula);
      throw failure;
    } finally {
      isEvaluating = false;
      if (formula != null) print(LOADING, "");
    }
  }

  public static ExprNode beginAssumption(Tool tool, ExprNode formula) {
    String description = describe("an ASSUME", formula);
    // This also ends an earlier assumption whose evaluation has failed.
    if (description != null || isInAssumption) print(LOADING, description == null ? "" : description);
    isInAssumption = description != null;
    return formula;
  }

  public static boolean endAssumption(Tool tool, boolean holds) {
    if (isInAssumption) print(LOADING, "");
    isInAssumption = false;
    return holds;
  }

  private static List<SemanticNode> rootsOf(SpecProcessor processor) throws ReflectiveOperationException {
    ModuleNode root = processor.getRootModule();
    List<SemanticNode> roots = new ArrayList<>(List.of(root.getConstantDecls()));
    for (AssumeNode assumption : root.getAssumptions()) if (!assumption.getIsAxiom()) roots.add(assumption.getAssume());
    // The evaluator's requests name these definitions.
    for (OpDefNode definition : root.getOpDefs()) {
      if (definition.getName().toString().startsWith(GENERATED)) roots.add(definition);
    }
    // Builds differ in the sections of a cfg, but each section has one name or a list. Constants are lists in a list.
    Object cfg = field(processor, "config").get(processor);
    for (Object section : ((Map<?, ?>) field(cfg, "configTbl").get(cfg)).values()) {
      int count = section instanceof Vect ? ((Vect<?>) section).size() : 1;
      for (int index = 0; index < count; index++) {
        Object name = section instanceof Vect ? ((Vect<?>) section).elementAt(index) : section;
        if (name instanceof String && !name.equals("")) roots.add(definitionNamed((String) name, root));
      }
    }
    return roots;
  }

  /** Unlike `getOpDef`, this does not intern the name, which would change TLC's order of strings. */
  private static OpDefNode definitionNamed(String name, ModuleNode module) {
    for (OpDefNode definition : module.getOpDefs()) if (definition.getName().toString().equals(name)) return definition;
    return null;
  }

  /** Returns null for a generated formula. */
  private static String describe(String name, SemanticNode node) {
    boolean isGenerated = name.startsWith(GENERATED) || node.getLocation().source().startsWith(GENERATED);
    return isGenerated ? null : name + "\n" + node.getLocation();
  }

  private static void print(int code, String text) {
    if (!TLCGlobals.tool || text == null) return;
    ToolIO.out.print("@!@!@STARTMSG " + code + ":0 @!@!@\n" + text + "\n@!@!@ENDMSG " + code + " @!@!@\n");
  }
}
