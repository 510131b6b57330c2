import path from "node:path";
import type { ListedTrace } from "../../../traces/table/eventTable.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { makeDirectory } from "../../common/files.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { inReportOrder, isFile, type RunInput } from "../read/run.ts";
import { isDiverging, type ValidationResult } from "../decide/validationResult.ts";
import type { MeteredSession, ValidationSession } from "./session.ts";
import type { RunFinding, Problems } from "./validateSources.ts";
import type { CheckReport } from "../checkReport.ts";

/** What a search has found for some inputs. */
export interface Findings
  extends Problems, Pick<ValidationResult, "traces" | "totals">, Pick<CheckReport, "cache" | "streaming"> {
  /** The spec as the inputs needed it. */
  readonly spec: DeclaredSpec;
  /** The runs that were validated in an order other than their line order, by name. */
  readonly reordered: ReadonlyMap<string, ListedTrace>;
}

/**
 * Looks up cached findings, then reads and searches the other runs. A run that
 * cannot be read is reported as errors. Of files whose line order is their step order, only a few batches, and one
 * segment of each long trace, are in memory at a time.
 */
export const searchRuns = async (
  runs: readonly RunInput[],
  loadedSpec: DeclaredSpec,
  { endsAt, ...session }: MeteredSession,
): Promise<Findings> => {
  await makeDirectory(session.runDir);
  const decided: RunFinding[] = [];
  let isEnded = false;
  const hasEnded = (): boolean => isEnded;
  const record = (trace: RunFinding): void => {
    isEnded ||= endsAt?.(trace.outcome) === true;
    decided.push(trace);
    if (session.counter !== undefined) session.counter.validated += 1;
  };
  await findCached(runs.filter(isFile), session, record);
  const cached = new Set(decided.map(({ run }) => run));
  const uncached = runs.filter((run) => !cached.has(run));
  const { spec, count, errors, warnings } =
    uncached.length === 0 || hasEnded()
      ? { spec: loadedSpec, count: 0, errors: [], warnings: [] }
      : await readAndSearch(uncached, loadedSpec, { ...session, hasEnded }, record);
  const { traces, reordered, runWarnings } = await completeReports(
    inInputOrder(decided, runs),
    loadedSpec,
    session,
  );
  return {
    spec,
    traces,
    reordered,
    errors,
    warnings: [...warnings, ...runWarnings],
    cache: session.verdicts && { hits: cached.size, misses: count },
  };
};

const findCached = async (
  files: readonly string[],
  { verdicts, converted, signal }: ValidationSession,
  record: (trace: RunFinding) => void,
): Promise<void> => {
  for (const file of files) {
    if (signal?.aborted === true) return;
    // The key of a cached verdict cannot cover the function that converts a log.
    const outcome = converted?.has(file) === true ? undefined : await verdicts?.find(file);
    if (outcome !== undefined) record({ run: file, file, outcome });
  }
};

/** The code that reads traces and runs TLC is imported lazily, because cached verdicts do not need it. */
const readAndSearch = async (
  runs: readonly RunInput[],
  loadedSpec: DeclaredSpec,
  { hasEnded, ...session }: MeteredSession,
  record: (trace: RunFinding) => void,
) => {
  const [{ RunReader }, { confirmedSearch }] = await Promise.all([
    import("../assemble/runReader.ts"),
    import("./confirm/confirmedSearch.ts"),
  ]);
  const { signal, ownsRun, prefetcher, counter } = session;
  const reader = new RunReader(runs, {
    signal,
    ownsRun,
    onRead: session.onRead,
    converted: session.converted,
    assembled: session.assembled,
    takeScan: (file) => prefetcher?.take(file),
  });
  const files = runs.filter(isFile);
  const { spec, ...sources } = await reader.readFiles(loadedSpec);
  // A verdict that takes several searches needs all of them.
  const fileSession = spec.declarations.idConstants === undefined ? { ...session, hasEnded } : session;
  const results = files.length === 0 ? [] : [await confirmedSearch(sources, spec, fileSession, record)];
  const merged = hasEnded?.() === true ? undefined : await reader.readMerged(loadedSpec);
  if (merged !== undefined) {
    if (counter !== undefined) counter.total += reader.count - runs.length;
    const runDir = files.length === 0 ? session.runDir : path.join(session.runDir, "any-order");
    results.push(await confirmedSearch(merged, loadedSpec, { ...session, runDir }, record));
  }
  const { count, unreadCount } = reader;
  const errors = [
    ...reader.errors,
    ...results.flatMap((result) => result.errors),
    ...(unreadCount > 0 ? [interruptedProblem(unreadCount, count)] : []),
  ];
  const warnings = [reader, ...results].flatMap((result) => result.warnings);
  // One key settles the zone of all logs.
  const zoneError = errors.find(({ code }) => code === "CFG135");
  const once = errors.filter((error) => error.code !== "CFG135" || error === zoneError);
  return { spec, count, errors: distinctProblems(once), warnings: distinctProblems(warnings) };
};

const interruptedProblem = (unreadCount: number, total: number): Problem => ({
  code: "INC061",
  message: `the check was interrupted with ${unreadCount} of ${total} traces still unread`,
  repair: "Run it again: the verdicts found so far are cached.",
});

const inInputOrder = (traces: readonly RunFinding[], runs: readonly RunInput[]): readonly RunFinding[] => {
  const byRun = groupBy(traces, ({ run }) => run);
  return inReportOrder([...new Set(runs)]).flatMap((run) =>
    (byRun.get(run) ?? []).toSorted((left, right) => (left.position ?? 0) - (right.position ?? 0)),
  );
};

/** Adds what only a merged run has to report, and warns about the grouping of files that diverge. */
const completeReports = async (
  decided: readonly RunFinding[],
  spec: DeclaredSpec,
  session: MeteredSession,
) => {
  const isPlain = decided.every((trace) => trace.trace === undefined && !isDiverging(trace));
  if (!isPlain) return (await import("./runReports.ts")).completeRunReports(decided, spec, session);
  const traces = decided.map(({ file, outcome }) => ({ file, outcome }));
  return { traces, reordered: new Map<string, ListedTrace>(), runWarnings: [] };
};
