package conformance.internals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Also counts how often TLC begins each formula of the plan, and how often the formula holds. */
public final class ConjunctCounter extends BranchObserver {

  /** The counts of one formula. */
  private static final class Counts {

    long entered;
    long held;
    /** By branch: how often the formula held after that branch had been taken. */
    final Map<Integer, long[]> heldAfter = new TreeMap<>();
  }

  /** A list of branches, latest first. */
  private static final class Taken {

    final int branch;
    final Taken earlier;

    Taken(int branch, Taken earlier) {
      this.branch = branch;
      this.earlier = earlier;
    }
  }

  private final Counts[] counts = new Counts[formulaCount];
  /** For each height of the stack, the branches that have been entered below it. */
  private Taken[] taken = new Taken[256];

  public ConjunctCounter(Spec spec, int[] plan) {
    super(spec, plan);
    for (int i = 0; i < counts.length; i++) counts[i] = new Counts();
  }

  /** Returns the counts of each formula, as deadBranches.ts reads them. */
  public List<Object> counts() {
    List<Object> all = new ArrayList<>();
    for (Counts formula : counts) {
      Map<Integer, Long> heldAfter = new TreeMap<>();
      for (Map.Entry<Integer, long[]> entry : formula.heldAfter.entrySet()) {
        heldAfter.put(entry.getKey(), entry.getValue()[0]);
      }
      all.add(Map.of("entered", formula.entered, "held", formula.held, "heldAfter", heldAfter));
    }
    return all;
  }

  /** TLC goes on to the next conjunct only if the formulas before it hold. Something must follow the action. */
  @Override
  void onEnter(Frame frame) {
    super.onEnter(frame);
    if (frame.depth > 0) {
      for (Frame done = stack.get(frame.depth - 1); done != frame.parent; done = done.parent) {
        countHeld(done);
      }
    }
    if (frame.depth + 1 == taken.length) taken = Arrays.copyOf(taken, 2 * taken.length);
    taken[frame.depth + 1] = taken[frame.depth];
    Formula formula = formulaBegunBy(frame);
    if (formula == null || formula.index < 0) return;
    counts[formula.index].entered++;
    if (formula.branch > 0) taken[frame.depth + 1] = new Taken(formula.branch, taken[frame.depth]);
  }

  private void countHeld(Frame frame) {
    Formula formula = formulaBegunBy(frame);
    if (formula == null || formula.index < 0) return;
    Counts own = counts[formula.index];
    own.held++;
    for (Taken earlier = taken[frame.depth]; earlier != null; earlier = earlier.earlier) {
      own.heldAfter.computeIfAbsent(earlier.branch, branch -> new long[1])[0]++;
    }
  }
}
