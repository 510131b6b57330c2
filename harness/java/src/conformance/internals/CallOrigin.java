package conformance.internals;

import java.util.IdentityHashMap;
import java.util.Map;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.impl.Conf_Contexts;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.Value;

/**
 * Hashes how an evaluation was reached: the argument expressions of all enclosing calls, and the values of the bound
 * variables. If two evaluations of an expression on one path have the same hash, TLC has merely repeated a call.
 */
final class CallOrigin {

  private final ChoiceSites sites;
  private final Map<Context, Long> hashes = new IdentityHashMap<>();

  CallOrigin(ChoiceSites sites) {
    this.sites = sites;
  }

  long hashOf(Context context) {
    if (context == null || context == Context.Empty) return 0;
    if (hashes.containsKey(context)) return hashes.get(context);
    SemanticNode name = Conf_Contexts.nameOf(context);
    long hash = hashOf(Conf_Contexts.restOf(context));
    if (name != null) hash = Cells.mix(Cells.mix(hash + name.getUid()) + hashOf(name, Conf_Contexts.valueOf(context)));
    hashes.put(context, hash);
    return hash;
  }

  private long hashOf(SemanticNode name, Object binding) {
    if (binding instanceof LazyValue) {
      return Cells.mix(hashOf(((LazyValue) binding).con)) + ((LazyValue) binding).expr.getUid();
    }
    if (binding instanceof SemanticNode) return ((SemanticNode) binding).getUid();
    Boolean isBranch = sites.boundVariables.get(name);
    // A path through a step has only one value of a variable that an action chooses.
    if (isBranch != null && isBranch) return 0;
    // Equal values of a bound variable are the same element of its set, which is not true of an argument.
    return isBranch != null && binding instanceof Value
      ? Cells.hash((Value) binding)
      : sites.choices.results.unknownOrigin();
  }
}
