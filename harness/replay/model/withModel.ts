import { failure, type Result } from "../../../traces/problem.ts";
import { withEvaluator, type Evaluator } from "../../evaluator/evaluator.ts";
import type { EvaluatorSession } from "../../evaluator/pool.ts";
import { historyDependenceProblems } from "../../spec/actions/behaviour.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { evaluationProblem, problemsOfStop } from "./stopProblems.ts";
import { MAX_INSTANCES, type EncodedInstances } from "./instances.ts";
import { createModelModule } from "./modelModule.ts";
import { createNumberedModel, modelPartsOf, type NumberedModel } from "./numberedModel.ts";

export interface ModelSession extends EvaluatorSession {
  /** The seed for the spec's random operators. */
  readonly seed?: number;
  /** Whether the JVM's optimizing compiler pays off. */
  readonly isLongRun?: boolean;
}

/** Loads the model module for the duration of a callback. Problems: SPC and CFG for invalid input, INC050. */
export const withModel = async <R>(
  spec: LoadedSpec,
  session: ModelSession,
  use: (model: NumberedModel, evaluator: Evaluator) => Promise<Result<R>>,
): Promise<Result<R>> => {
  const refusals = historyDependenceProblems(spec);
  if (refusals.length > 0) return failure(...refusals);
  const parts = modelPartsOf(spec);
  const module = { ...createModelModule(parts, session), isLongRun: session.isLongRun };
  return withEvaluator(module, spec, session, async (evaluator) => {
    // TLC starts only for an answer that is not cached, and no answer is cached after an error in an assumption.
    const instances = await evaluator.request<EncodedInstances>("instances", { maxCount: MAX_INSTANCES + 1 });
    if (evaluator.assumptionError !== undefined)
      return failure(evaluationProblem(evaluator.assumptionError, spec));
    if (!instances.ok) return failure(...problemsOfStop(instances.stop, spec, session.runDir));
    return use(createNumberedModel(parts, instances.value), evaluator);
  });
};
