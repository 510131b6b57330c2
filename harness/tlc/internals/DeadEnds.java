package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import tlc2.tool.TLCState;

/** Finds the conjuncts about the next state, such as x' < 3, at which TLC's evaluation of an action ends furthest. */
public final class DeadEnds extends Observer {
  private static final int MAX_PARTS = 20;

  private final Definitions definitions;
  private final List<FalsePart> furthest = new ArrayList<>();
  private int depth;

  public DeadEnds(Spec spec, Definitions definitions, int maxSuccessors, long maxFormulas) {
    super(spec, maxSuccessors, maxFormulas);
    this.definitions = definitions;
  }

  public List<Object> describe() {
    return FalseParts.describe(furthest, MAX_PARTS);
  }

  @Override
  void onDeadEnd(TLCState from, TLCState to) {
    if (stack.size() < depth || (stack.size() == depth && furthest.size() == MAX_PARTS)) return;
    Frame top = stack.get(stack.size() - 1);
    Formula conjunct = new Formula(definitions, top.node, top.context, from, to.copy());
    if (!conjunct.hasSource() || conjunct.level() < 2) return;
    if (stack.size() > depth) furthest.clear();
    depth = stack.size();
    furthest.add(new FalsePart(conjunct, true));
  }
}
