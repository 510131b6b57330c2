package conformance.internals;

import tla2sany.semantic.OpApplNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Notices if a list of steps skips a domain, which the trace module does by replacing it with Conf_Unlisted. */
public final class DomainObserver extends BranchObserver {

  private final UniqueString unlisted = UniqueString.uniqueStringOf("Conf_Unlisted");
  public boolean hasSkippedDomain;

  public DomainObserver(Spec spec, int[] plan, int maxSuccessors, long maxFormulas) {
    super(spec, plan, maxSuccessors, maxFormulas);
  }

  @Override
  protected Value evalAppl(OpApplNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    hasSkippedDomain |= node.getOperator().getName() == unlisted;
    return super.evalAppl(node, context, from, to, control, costs);
  }
}
