import type { Problem } from "../../../traces/problem.ts";
import type { RefusedCall } from "../../evaluator/answer.ts";
import { withEvaluator, type Evaluator } from "../../evaluator/evaluator.ts";
import type { Fields } from "../../evaluator/fields.ts";
import type { EvaluatorSession } from "../../evaluator/pool.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { tupleText } from "../../spec/generate/moduleText.ts";
import type { SearchReport } from "../checkReport.ts";
import type { Segment } from "../convert/composition.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import { buildTables, type BatchTables } from "../matcher/tables.ts";
import { completeVocabulary, type Vocabulary } from "../matcher/vocabulary.ts";
import { clockFields } from "./clockInput.ts";
import { refusalProblem } from "./refusal.ts";
import { relevantSilentSteps } from "./relevantSilentSteps.ts";
import { createTraceModule } from "./traceModule.ts";

export interface TraceSession extends EvaluatorSession {
  /** The vocabulary of earlier requests. With it, a request about fewer names can use the same loaded module. */
  readonly vocabulary?: Vocabulary | undefined;
  /** Whether the work is known to be long enough for the JVM's optimizing compiler to pay off. */
  readonly isLong?: boolean | undefined;
  /** The search mode. `exhaustive` disables all reductions, and the narrowing of large choices. */
  readonly search?: SearchReport["mode"] | undefined;
  /** Called if an event is refused, in any request. */
  readonly onRefusal?: (problem: Problem) => void;
  /** The events as they were logged, if the segments of the request have only parts of them. */
  readonly loggedSegments?: readonly Segment[];
}

/** An evaluator that can match the events of some segments. */
export interface TraceEvaluator {
  readonly evaluator: Evaluator;
  readonly tables: BatchTables;
  /** The first fields of every request about these events, which the constructor of Batch.java reads. */
  readonly batchFields: Fields;
}

/**
 * The bound on the silent steps that are relevant to a blocked event, if the user has set no bound. It is
 * higher than the default bound for other silent steps.
 */
const MAX_RELEVANT_SILENT_STEPS = 10;

/** All segments must have the same constants. */
export const withTraceEvaluator = <Result>(
  segments: readonly Segment[],
  spec: DeclaredSpec,
  session: TraceSession,
  use: (traceEvaluator: TraceEvaluator) => Promise<Result>,
): Promise<Result> => {
  const vocabulary = completeVocabulary(segments, spec, session.vocabulary);
  const tables = buildTables(segments, spec, vocabulary);
  const plan = planSilentSteps(spec);
  const values = new Map([["Conf_First", tupleText(tables.initialValues)]]);
  if (plan !== undefined)
    values.set("Conf_Relevant", relevantSilentSteps(tables.representativeEvents, plan, spec));
  const batchFields = {
    narrows: session.search !== "exhaustive",
    hasSilent: plan !== undefined,
    isBoundGiven: plan?.isExplicit === true,
    maxSilent: plan?.max ?? 0,
    maxRelevantSilent: plan?.isExplicit === true ? plan.max : MAX_RELEVANT_SILENT_STEPS,
    tables: [...values].map(([name, text]) => `${name} ${text}`),
    ...tables.eventFields,
    ...clockFields(segments[0]?.header.constants ?? {}, vocabulary, spec),
  };
  const module = createTraceModule(segments, spec, { vocabulary, tableNames: [...values.keys()] });
  const explainRefusal = (call: RefusedCall): readonly Problem[] => {
    const problem = refusalProblem(call, session.loggedSegments ?? segments, tables);
    session.onRefusal?.(problem);
    return [problem];
  };
  return withEvaluator(
    { ...module, isLongRun: session.isLong },
    spec,
    { ...session, explainRefusal },
    (evaluator) => use({ evaluator, tables, batchFields }),
  );
};
