package conformance.internals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tlc2.tool.TLCState;

/**
 * Finds the conjuncts at which TLC's evaluation of an action ends furthest. Those about the next state, such as x' < 3,
 * take precedence, because a false guard may belong to an instance with other arguments.
 */
public final class DeadEnds extends Observer {

  private static final int MAX_PARTS = 20;

  private final Definitions definitions;
  private final List<FalsePart> furthest = new ArrayList<>();
  private final List<Object> nodes = new ArrayList<>();
  private long furthestRank;

  public DeadEnds(Spec spec, Definitions definitions, int maxSuccessors, long maxFormulas) {
    super(spec, maxSuccessors, maxFormulas);
    this.definitions = definitions;
  }

  public List<Object> describe() {
    return FalseParts.describe(furthest, MAX_PARTS);
  }

  /** Returns the syntax nodes of the conjuncts, which compare by identity, and prepares for another evaluation. */
  public Set<Object> takeConjuncts() {
    Set<Object> conjuncts = new HashSet<>(nodes);
    furthest.clear();
    nodes.clear();
    furthestRank = 0;
    return conjuncts;
  }

  @Override
  void onDeadEnd(TLCState from, TLCState to) {
    Frame top = stack.get(stack.size() - 1);
    Formula conjunct = new Formula(definitions, top.node, top.context, from, to);
    if (!conjunct.hasSource() || isInTrueGuard(to)) return;
    long rank = stack.size() + (conjunct.level() < 2 ? 0L : Integer.MAX_VALUE);
    if (rank > furthestRank) takeConjuncts();
    if (rank < furthestRank || furthest.size() == MAX_PARTS) return;
    furthestRank = rank;
    FalsePart part = new FalsePart(conjunct.in(from, to.copy()), true);
    for (Frame frame = top.parent; frame != null; frame = frame.parent) {
      part.addCaller(new Formula(definitions, frame.node, frame.context, from, to));
    }
    furthest.add(part);
    nodes.add(top.node);
  }
}
