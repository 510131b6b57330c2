package conformance.internals;

import java.util.HashMap;
import java.util.Map;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.StringNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Guards;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.OpRcdValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** Overrides Conf_SetPick(name, value), which is true, and Conf_GetPick(name). pickLog.ts describes their use. */
public final class PickLog extends OpRcdValue {

  private static final long serialVersionUID = 1;

  static final String SET = "Conf_SetPick";

  private final transient ThreadLocal<Map<String, Value>> picks = ThreadLocal.withInitial(HashMap::new);

  public static void install(Spec spec) {
    PickLog log = new PickLog();
    spec.define(SET, log);
    spec.define("Conf_GetPick", log);
  }

  /** Returns whether a value of Conf_GetPick means that the step has made the pick. */
  public static boolean isPicked(Value value) {
    return !(value instanceof StringValue && ((StringValue) value).val.toString().equals("Conf_none"));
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
    String name = ((StringNode) args[0]).getRep().toString();
    if (args.length == 1) return picks.get().get(name);
    Guards.noteEffect(tool);
    picks.get().put(name, tool.eval(args[1], context, from, to, control, costs));
    return BoolValue.ValTrue;
  }
}
