package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.ExprOrOpArgNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Guards;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.OpRcdValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Overrides Conf_Log(tuple), which is true. As the last conjunct of an action, it is evaluated once for each successor,
 * in their order.
 */
public final class ArgumentLog extends OpRcdValue {

  private static final long serialVersionUID = 1;

  public final transient List<Value[]> tuples = new ArrayList<>();

  public ArgumentLog(Spec spec) {
    spec.define("Conf_Log", this);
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
    Guards.noteEffect(tool);
    tuples.add(((TupleValue) tool.eval(args[0], context, from, to, control, costs)).elems);
    return BoolValue.ValTrue;
  }
}
