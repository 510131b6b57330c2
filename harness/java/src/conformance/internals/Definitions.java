package conformance.internals;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.impl.Tool;
import tlc2.tool.impl.ToolCopy;
import tlc2.util.Context;
import tlc2.value.impl.Value;
import util.UniqueString;

/** The definitions of the loaded spec, as formulas that can be evaluated in parts. */
public final class Definitions {

  final Tool tool;
  /** The modules whose operators are expanded, because the client can quote their source text. Null for all. */
  final Set<String> modules;
  /** Whether an argument or a LET definition keeps its value, which requires that the states never change. */
  final boolean keepsValues;
  private ToolCopy symbolicTool;

  public Definitions(Spec spec, Collection<String> modules) {
    tool = spec.plainTool();
    this.modules = new HashSet<>(modules);
    keepsValues = false;
  }

  Definitions(Tool tool, boolean keepsValues) {
    this.tool = tool;
    modules = null;
    this.keepsValues = keepsValues;
  }

  ToolCopy symbolicTool() {
    if (symbolicTool == null) symbolicTool = new ToolCopy(tool, false, false);
    return symbolicTool;
  }

  /** Applies a definition to values. `to` is null for a state function. Returns null if TLC cannot evaluate it. */
  public Value apply(String name, Value[] operands, SpecState from, SpecState to) {
    try {
      Object meaning = tool.lookup(find(name), Context.Empty, false);
      if (operands.length == 0 && meaning instanceof Value) return (Value) meaning;
      return body(name, operands)
        .in(from.tlc, to == null ? null : to.tlc)
        .value();
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
      return null;
    }
  }

  /** Returns the body of a definition, or of the definition by which the cfg replaces it. */
  Formula body(String name, Value... operands) {
    OpDefNode definition = find(name);
    Object meaning = tool.lookup(definition, Context.Empty, false);
    if (meaning instanceof OpDefNode) definition = (OpDefNode) meaning;
    Context context = Context.Empty;
    for (int i = 0; i < operands.length; i++) context = context.cons(definition.getParams()[i], operands[i]);
    return new Formula(this, definition.getBody(), context, null, null);
  }

  /** The root module cannot see the LOCAL definitions that a cfg may name. */
  private OpDefNode find(String name) {
    OpDefNode definition = tool.getSpecProcessor().getRootModule().getOpDef(name);
    for (String module : definition == null ? modules : Set.<String>of()) {
      ModuleNode node = tool.getSpecProcessor().getModuleTbl().getModuleNode(UniqueString.uniqueStringOf(module));
      if (node != null && node.getOpDef(name) != null) return node.getOpDef(name);
    }
    return definition;
  }
}
