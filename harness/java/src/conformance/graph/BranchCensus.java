package conformance.graph;

import conformance.internals.ConjunctCounter;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Model;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tlc2.value.impl.Value;

/**
 * Answers `branches`: reports the branches that the steps of the model take (deadBranches.ts). If the request has a
 * sample of states, only their steps are examined.
 */
public final class BranchCensus extends Exploration {

  private final int branchCount;
  private final ConjunctCounter counter;
  /** The branches of all steps, and those of the steps that satisfy the constraints. */
  private final Set<Integer> enabled = new TreeSet<>(),
    taken = new TreeSet<>();
  /** The number of steps so far from the state that is being explored. */
  private int stepCount;
  private int statesLeft = Integer.MAX_VALUE;

  public BranchCensus(Model model, Input in) {
    this(model, in.number("branchCount"), new ConjunctCounter(model.spec, in.numbers("coverage")));
  }

  private BranchCensus(Model model, int branchCount, ConjunctCounter counter) {
    super(model, List.of("Conf_AnyAction"), counter);
    this.branchCount = branchCount;
    this.counter = counter;
  }

  public Object answer(Input in) {
    int sampleSize = in.number("sample");
    if (sampleSize > 0) statesLeft = sampleSize;
    for (int i = 0; i < sampleSize; i++) {
      Value[] values = new Value[spec.variableCount()];
      for (int variable = 0; variable < values.length; variable++) values[variable] = in.value();
      restore(spec.stateOf(values, 1), 1, 0);
    }
    run();
    return Json.object("enabled", enabled, "taken", taken, "formulas", counter.counts());
  }

  /** The counts only explain branches that are never taken. */
  @Override
  boolean isAnswered() {
    return taken.size() == branchCount || statesLeft == 0;
  }

  @Override
  void onStep(int disjunct, Value[] args, SpecState successor, int target) {
    List<Integer> branches = counter.branchesTo(stepCount++);
    if (taken.containsAll(branches)) return;
    enabled.addAll(branches);
    if (target != CUT && spec.holds("Conf_StateInGraph", successor, null)) taken.addAll(branches);
  }

  @Override
  void onExplored(SpecState state, boolean isInside) {
    stepCount = 0;
    statesLeft--;
  }
}
