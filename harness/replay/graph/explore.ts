import { appendFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import type { Fields } from "../../evaluator/fields.ts";
import { mayExposeNameOrder } from "../../spec/syntax/nameOrder.ts";
import type { Answer } from "../../evaluator/answer.ts";
import type { Evaluator } from "../../evaluator/evaluator.ts";
import type { EvaluatorSession } from "../../evaluator/pool.ts";
import { tryOrNull } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { quote } from "../../spec/values/value.ts";
import { pluralize } from "../../common/text.ts";
import { throttleProgress } from "../../common/throttleProgress.ts";
import { withModel, type ModelSession } from "../model/withModel.ts";
import { GraphBuilder } from "./graphBuilder.ts";
import { encodeFoundStates, type GraphPart } from "./graphPart.ts";
import { interruptedProblem, truncatedProblem } from "./graphProblems.ts";
import type { CachedGraph } from "./graphStore.ts";
import type { GraphLimits } from "./stateGraph.ts";
import { problemsOfStop } from "../model/stopProblems.ts";
import type { WorkDirectory } from "./workDirectory.ts";

/** A complete or partial graph. */
export interface Exploration extends CachedGraph {
  /** Whether another run would produce the same graph. */
  readonly isRepeatable: boolean;
  readonly runs: number;
}

/**
 * After this time, the exploration moves to a JVM with the optimizing compiler, which costs a few seconds and then
 * is about twice as fast. An exploration that has to start again there waits three times as long.
 */
const SHORT_RUN_SECONDS = 20;

export interface ExplorationSession extends ModelSession {
  readonly shortRunSeconds?: number;
}

/** A new JVM may order the strings that the spec has built differently, so the graph would depend on the timing. */
const isOrderSensitive = ({ behaviour, model }: LoadedSpec): boolean =>
  mayExposeNameOrder([...behaviour.initConjuncts, behaviour.next], model);

/**
 * Asks the evaluator for the state graph. If the work directory has an unfinished exploration, that one is
 * resumed. If that fails, the exploration starts again.
 */
export const exploreModel = async (
  spec: LoadedSpec,
  session: ExplorationSession,
  limits: GraphLimits,
  claimWorkDirectory?: () => Promise<WorkDirectory | undefined>,
): Promise<Result<Exploration>> => {
  const workDirectory = await claimWorkDirectory?.();
  const runDir = path.join(session.runDir, "graph");
  const isResumed = workDirectory?.isEmpty === false;
  const keepsParts = workDirectory !== undefined && !isOrderSensitive(spec);
  const shortSeconds = (session.shortRunSeconds ?? SHORT_RUN_SECONDS) * (keepsParts ? 1 : 3);
  const { timeoutSeconds = Infinity } = session;
  const mayMove = session.isLongRun !== true && 5 * shortSeconds <= timeoutSeconds;
  const result = await withModel(spec, { ...session, runDir }, async (model, evaluator) => {
    session.progress(
      `graph: ${model.disjuncts.flatMap(({ instances }) => instances).length} action instances`,
    );
    if (isResumed) session.progress("graph: resuming where TLC was stopped");
    const builder = new GraphBuilder(model);
    const timer = mayMove ? setTimeout(() => evaluator.cancel(), 1000 * shortSeconds) : undefined;
    const request = { limits, workDirectory, session };
    const answer = await requestParts(evaluator, builder, request).finally(() => clearTimeout(timer));
    return success({ builder, answer, runs: evaluator.runs });
  });
  const answer = result.ok ? result.value.answer : undefined;
  if (mayMove && answer?.ok === false && answer.stop.cause === "timeout") {
    await (keepsParts ? workDirectory.release() : workDirectory?.remove());
    session.progress("graph: moving to a JVM with the optimizing compiler");
    const longSession = { ...session, isLongRun: true, timeoutSeconds: timeoutSeconds - shortSeconds };
    return exploreModel(spec, longSession, limits, claimWorkDirectory);
  }
  const canResume = answer === undefined || (answer?.ok === false && answer.stop.cause !== "evaluation");
  if (!canResume) await workDirectory?.remove();
  else if ((await workDirectory?.release()) === true)
    session.progress("graph: run the same command again to resume from here");
  if (!result.ok) return result;
  if (answer == null) {
    session.progress("graph: TLC could not resume; restarting the exploration");
    return exploreModel(spec, session, limits);
  }
  const { builder, runs } = result.value;
  const stopProblems = answer.ok ? [] : problemsOfStop(answer.stop, spec, runDir);
  if (!answer.ok && builder.counts.edges === 0) return failure(...stopProblems);
  const table = builder.finish();
  if (answer.ok && !answer.value)
    return success({
      table,
      depth: null,
      problems: [truncatedProblem(table, limits)],
      isRepeatable: true,
      runs,
    });
  const problems = stopProblems.map((problem) => interruptedProblem(table, problem));
  return success({ table, depth: builder.depth, problems, isRepeatable: answer.ok, runs });
};

interface PartsRequest {
  readonly limits: GraphLimits;
  readonly workDirectory: WorkDirectory | undefined;
  readonly session: Pick<EvaluatorSession, "progress">;
}

const MAX_JAVA_INT = 2 ** 31 - 1;

/**
 * Adds the saved and the new parts to the builder. The answer tells whether the graph is complete. It is null
 * if the saved parts are unusable.
 */
const requestParts = async (
  evaluator: Evaluator,
  builder: GraphBuilder,
  { limits, workDirectory, session }: PartsRequest,
): Promise<Answer<boolean> | null> => {
  const start =
    workDirectory?.isEmpty === false ? tryOrNull(() => restore(builder, workDirectory)) : { resumes: false };
  if (start === null) return null;
  const restored = builder.counts;
  const report = throttleProgress(session.progress);
  const onPart = (part: unknown): void => {
    builder.add(part as GraphPart);
    workDirectory?.save(part as GraphPart);
    const { found, edges } = builder.counts;
    report(() => `graph: ${pluralize(found, "state")} and ${pluralize(edges, "step")} so far`);
  };
  const toBound = (limit: number): number => Math.min(Math.floor(limit), MAX_JAVA_INT);
  const fields = { maxStates: toBound(limits.states), maxDepth: toBound(limits.depth), ...start };
  const answer = await evaluator.request<boolean>("explore", fields, { onPart, isTransient: true });
  const hasFailed =
    !answer.ok && (answer.stop.cause === "tool-failure" || answer.stop.cause === "evaluation");
  return hasFailed && restored.found > 0 && builder.counts.explored === restored.explored ? null : answer;
};

/** Adds the saved parts to the builder, and returns the fields that let TLC continue after them. */
const restore = (builder: GraphBuilder, workDirectory: WorkDirectory): Fields => {
  writeFileSync(workDirectory.scratchFile, "");
  for (const part of workDirectory.parts()) {
    builder.add(part);
    appendFileSync(workDirectory.scratchFile, encodeFoundStates(part));
  }
  return { resumes: true, file: quote(workDirectory.scratchFile), explored: builder.counts.explored };
};
