package tlc2.tool.impl;

import java.util.SplittableRandom;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.TLCGlobals;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.IValue;
import tlc2.value.RandomEnumerableValues;

/** #866: TLC evaluates a constant definition once for each worker. All of them must get the same random values. */
public final class Conf_SameRandomValues implements OpDefEvaluator {

  private final OpDefEvaluator evaluator;

  private Conf_SameRandomValues(OpDefEvaluator evaluator) {
    this.evaluator = evaluator;
  }

  public static boolean mayDiffer(OpDefEvaluator evaluator, SemanticNode symbol, OpDefNode definition) {
    return TLCGlobals.getNumWorkers() > 1 && !(evaluator instanceof Conf_SameRandomValues);
  }

  public static Object evaluateAlike(OpDefEvaluator evaluator, SemanticNode symbol, OpDefNode definition) {
    try {
      return WorkerValue.demux(new Conf_SameRandomValues(evaluator), symbol, definition);
    } finally {
      // To print a counterexample, TLC computes the initial states again from the start of its random numbers.
      RandomEnumerableValues.reset();
    }
  }

  @Override
  public IValue eval(SemanticNode body, Context context, TLCState state, CostModel costs) {
    long seed = new SplittableRandom(RandomEnumerableValues.getSeed() + body.getUid()).nextLong();
    RandomEnumerableValues.get().setSeed(seed);
    return evaluator.eval(body, context, state, costs);
  }
}
