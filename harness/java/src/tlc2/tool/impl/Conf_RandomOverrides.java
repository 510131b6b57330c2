package tlc2.tool.impl;

import static tlc2.value.impl.Conf_Override.field;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.IValue;

/**
 * #648: after `C <- Def` in the cfg, each use of C evaluates Def again. If Def is random, this filter evaluates it once,
 * before TLC evaluates any other constant, and stores the value for both names.
 */
public final class Conf_RandomOverrides {

  private static final Set<String> RANDOM_OPERATORS = Set.of(
    "RandomElement",
    "RandomSubset",
    "RandomSetOfSubsets",
    "RandomSubsetSet",
    "JavaTime"
  );

  private final Tool tool;
  private final int toolId;
  private final ModuleNode root;
  /** The constants and definitions that the cfg overrides, and the bodies that it overrides for one module. */
  private final List<SemanticNode> overridden = new ArrayList<>();
  private final Set<SemanticNode> visited = Collections.newSetFromMap(new IdentityHashMap<>());

  private Conf_RandomOverrides(SpecProcessor processor) throws ReflectiveOperationException {
    tool = (Tool) field(processor, "opDefEvaluator").get(processor);
    toolId = field(processor, "toolId").getInt(processor);
    root = processor.getRootModule();
    for (ModuleNode module : processor.getModuleTbl().getModuleNodes()) {
      for (SemanticNode constant : module.getConstantDecls()) addIfOverridden(constant);
      for (OpDefNode definition : module.getOpDefs()) {
        addIfOverridden(definition);
        addIfOverridden(definition.getBody());
      }
    }
  }

  public static SpecProcessor fixRandomValues(SpecProcessor processor) throws ReflectiveOperationException {
    Conf_RandomOverrides overrides = new Conf_RandomOverrides(processor);
    for (SemanticNode node : overrides.overridden) overrides.fixValue(node.getToolObject(overrides.toolId));
    return processor;
  }

  private void addIfOverridden(SemanticNode node) {
    if (node != null && node.getToolObject(toolId) instanceof OpDefNode) overridden.add(node);
  }

  private void fixValue(Object meaning) {
    if (!(meaning instanceof OpDefNode)) return;
    OpDefNode definition = (OpDefNode) meaning;
    if (definition.getArity() > 0 || definition.getLevel() > 0 || !visited.add(definition)) return;
    List<SymbolNode> used = new Conf_UsedDefinitions(tool, List.of(definition.getBody())).symbols();
    if (!hasRandomOperator(used)) return;
    // The value must agree with the values of the definitions from which it is computed.
    for (SymbolNode symbol : used) {
      if (isGlobal(symbol)) fixValue(tool.lookup(symbol, Context.Empty, false));
    }
    try {
      IValue value = tool.eval(definition.getBody(), Context.Empty, TLCState.Empty, CostModel.DO_NOT_RECORD);
      value.deepNormalize();
      definition.setToolObject(toolId, value);
      for (SemanticNode node : overridden) {
        if (node.getToolObject(toolId) == definition) node.setToolObject(toolId, value);
      }
    } catch (RuntimeException | VirtualMachineError failure) {
      // TLC reports the error when it evaluates the definition itself.
    }
  }

  private static boolean hasRandomOperator(List<SymbolNode> symbols) {
    for (SymbolNode symbol : symbols) {
      if (RANDOM_OPERATORS.contains(symbol.getName().toString().replaceFirst(".*!", ""))) return true;
    }
    return false;
  }

  /** A definition in a LET or in an instantiated module may depend on its context. */
  private boolean isGlobal(SymbolNode symbol) {
    return !(symbol instanceof OpDefNode) || root.getOpDef(symbol.getName()) == symbol;
  }
}
