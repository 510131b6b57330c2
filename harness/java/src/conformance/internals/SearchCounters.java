package conformance.internals;

import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.StringNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.OpRcdValue;
import tlc2.value.impl.OpValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Overrides TLCGet until it is closed. Constraints such as TLCGet("diameter") < 9 read the counters of TLC's model
 * checker, which is not running.
 */
public final class SearchCounters extends OpRcdValue implements AutoCloseable {

  public interface Source {
    /** Returns -1 for a name that is no counter. */
    int counter(String name);
  }

  private static final long serialVersionUID = 1;

  private final transient Source source;
  private final int toolId;
  /** Null if the spec does not use the module TLC. */
  private final transient OpDefNode definition;
  private final transient Object original;

  public SearchCounters(Spec spec, Source source) {
    this.source = source;
    toolId = spec.tool.getId();
    ModuleNode module = spec.tool.getSpecProcessor().getModuleTbl().getModuleNode(UniqueString.uniqueStringOf("TLC"));
    definition = module == null ? null : module.getOpDef("TLCGet");
    original = definition == null ? null : definition.getBody().getToolObject(toolId);
    override(this);
  }

  @Override
  public Value eval(
    Tool tool,
    ExprOrOpArgNode[] args,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    int count = args[0] instanceof StringNode ? source.counter(((StringNode) args[0]).getRep().toString()) : -1;
    return count >= 0 ? IntValue.gen(count) : ((OpValue) original).eval(tool, args, context, from, to, control, costs);
  }

  @Override
  public void close() {
    override(original);
  }

  /** An instance of the module has its own definition, with the same body. */
  private void override(Object value) {
    if (!(original instanceof OpValue)) return;
    definition.setToolObject(toolId, value);
    definition.getBody().setToolObject(toolId, value);
  }
}
