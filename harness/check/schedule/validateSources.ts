import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Origin, Sources } from "../assemble/runReader.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { OrderedEvent, SegmentResult } from "../search/segmentResult.ts";
import { validateBatches } from "./batches.ts";
import type { MeteredSession } from "./session.ts";
import type { Trace } from "../../../traces/format/trace.ts";

/** A trace with its name in reports, its origin and its outcome. */
export interface RunFinding extends Origin {
  readonly file: string;
  readonly outcome: TraceOutcome;
  /** The events of a source in memory. They are only kept until the finding is confirmed. */
  readonly logged?: Trace | undefined;
  /** For a run with several processes, the interleaving that matches, or else the one with the longest matching prefix. */
  readonly order?: readonly OrderedEvent[] | undefined;
}

export interface Problems {
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** Searches sources while they are being read, and caches the verdicts of files. */
export const validateSources = async (
  { entries, bytes }: Sources,
  spec: DeclaredSpec,
  { verdicts, ...options }: MeteredSession,
  onDecided: (trace: RunFinding) => void,
): Promise<Problems> => {
  // A source holds a whole parsed file, so it must not outlive its search.
  const origins = new WeakMap<TraceSource, Origin>();
  async function* readSources(): AsyncGenerator<TraceSource> {
    for await (const [source, origin] of entries) {
      origins.set(source, origin);
      yield source;
    }
  }
  const inputWarnings: Problem[] = [];
  const onVerdict = (source: TraceSource, outcome: TraceOutcome, lastSegment: SegmentResult): void => {
    const assumptions = outcome.isStartInitial ? [] : (source.assumptions ?? []);
    const warnings = [...(source.mapping?.warnings ?? []), ...assumptions];
    inputWarnings.push(...warnings);
    // A cached verdict would not say what was rounded or assumed.
    if (warnings.length === 0 && isCacheable(lastSegment) && source.digest !== undefined)
      verdicts?.save(source.digest, outcome);
    const origin = origins.get(source);
    if (origin === undefined) throw new Error(`${source.file} was searched, but not read`);
    const { file, logged } = source;
    onDecided({ ...origin, file, logged, outcome, order: source.order && lastSegment.order });
  };
  const session = { ...options, coverage: options.coverage === true ? planCoverage(spec) : undefined };
  const { problems, warnings } = await withEvaluatorPool(session, (pooled) =>
    validateBatches({ sources: readSources(), bytes, onVerdict }, spec, pooled),
  );
  return { errors: problems, warnings: [...warnings, ...distinctProblems(inputWarnings)] };
};

/** Searches one source, without reporting progress for it. It has no outcome if there are errors. */
export const validateSource = async (
  source: TraceSource,
  spec: DeclaredSpec,
  session: MeteredSession,
): Promise<Partial<RunFinding> & Problems> => {
  const sources = { entries: [[source, { run: source.file }] as const], bytes: source.bytes };
  let decided: RunFinding | undefined;
  const problems = await validateSources(sources, spec, { ...session, counter: undefined }, (trace) => {
    decided = trace;
  });
  return { ...decided, ...problems };
};

/**
 * Returns whether a result is complete enough to cache. An accepted trace needs no explanation, and neither
 * does one without an initial state or with unmet obligations.
 */
const isCacheable = ({ outcome, matched, unmet, explanation }: SegmentResult): boolean =>
  outcome === "accepted" || matched < 0 || unmet !== undefined || explanation?.isComplete === true;
