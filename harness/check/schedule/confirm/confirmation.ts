import path from "node:path";
import type { Trace } from "../../../../traces/format/trace.ts";
import { withEventObjects, type ListedTrace } from "../../../../traces/table/eventTable.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { Origin } from "../../assemble/runReader.ts";
import { EVENT_BYTES, toTraceSource, type TraceSource } from "../../assemble/traceSource.ts";
import type { TraceOutcome } from "../../decide/traceOutcome.ts";
import type { MeteredSession } from "../session.ts";
import type { RunFinding, validateSources } from "../validateSources.ts";

export type Search = typeof validateSources;

/**
 * Tests the findings that rest on a guess, by searching variants of their runs. It can add a doubt to a finding or
 * withdraw it, but never turns a refutation into a witness, or a witness into a refutation.
 */
export interface Confirmation {
  /** Returns the finding if it needs no further search, and otherwise keeps it. */
  readonly review: (decided: RunFinding) => RunFinding | undefined;
  /** Searches the variants, and returns the findings that were kept. */
  readonly finish: () => Promise<{
    readonly confirmed: readonly RunFinding[];
    readonly errors?: readonly Problem[];
  }>;
}

interface SecondSearch {
  readonly search: Search;
  readonly spec: DeclaredSpec;
  /** It needs a run directory of its own. */
  readonly session: MeteredSession;
  /** Returns the variant of a run to search. It is called as late as possible, because it may take much memory. */
  readonly vary?: (run: ListedTrace) => Trace;
}

/** Searches variants of decided runs, without counting them or exporting witnesses. A refused variant has no result. */
export const searchAgain = async (
  runs: readonly ListedTrace[],
  { search, spec, session, vary = withEventObjects }: SecondSearch,
): Promise<{
  readonly results: ReadonlyMap<ListedTrace, RunFinding>;
  readonly errors: readonly Problem[];
}> => {
  const originals = new Map<Origin["run"], ListedTrace>();
  function* entries(): Generator<readonly [TraceSource, Origin]> {
    for (const run of runs) {
      const trace = vary(run);
      const source = toTraceSource(trace, spec);
      originals.set(trace, run);
      if (source.ok) yield [source.value, { run: trace, trace }];
    }
  }
  const results = new Map<ListedTrace, RunFinding>();
  if (runs.length === 0) return { results, errors: [] };
  const bytes = runs.reduce((sum, { events }) => sum + events.length * EVENT_BYTES, 0);
  const { errors } = await search(
    { entries: entries(), bytes },
    spec,
    { ...session, counter: undefined, onWitness: undefined },
    (decided) => results.set(originals.get(decided.run) as ListedTrace, decided),
  );
  return { results, errors };
};

/** A trial gets this time plus three times that of the check so far, but no more than `--timeout`. */
const MIN_TRIAL_SECONDS = 30;

/** Returns the session of a search that only tests verdicts. Its variants may be far slower than the check itself. */
export const toTrialSession = (session: MeteredSession, directory: string): MeteredSession => {
  const limitSeconds = MIN_TRIAL_SECONDS + (3 * (performance.now() - session.meter.started)) / 1000;
  return {
    ...session,
    reasons: "none",
    includeLikelyCauses: false,
    coverage: false,
    hasEnded: undefined,
    timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, Math.ceil(limitSeconds)),
    runDir: path.join(session.runDir, directory),
  };
};

/** Completes the sentence "the run ...". */
export const describeTrial = (report: TraceOutcome["report"] | undefined): string => {
  if (report === undefined) return "cannot be validated";
  const { verdict, divergence, cause = "" } = report;
  if (divergence === undefined) return verdict === "conforms" ? verdict : `is inconclusive (${cause})`;
  return `diverges at ${divergence.file === undefined ? "line " : `${divergence.file}:`}${divergence.line}`;
};
