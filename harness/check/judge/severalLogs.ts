import path from "node:path";
import { isRecorded } from "../../../traces/calls.ts";
import { traceProblem } from "../../../traces/codes.ts";
import { hasCalls, isOpen } from "../../../traces/times.ts";
import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { BrokenLaw, TraceReport } from "../checkReport.ts";
import { isCalled, pathsOf, readRuns, runName, type MergedRun } from "../input/mergedRuns.ts";
import { EVENT_BYTES } from "../input/source.ts";
import { createMeter, isWrong, type Judged } from "../result/judged.ts";
import type { JudgedTrace, TraceOutcome } from "../result/traceOutcome.ts";
import { findBrokenLaws } from "./brokenLaws.ts";
import { findMisfits, findOrders, findOrdersInTables } from "./findOrders.ts";
import { judgeInOrder, type JudgeSession, type MeteredSession } from "./inOrder.ts";
import { restartsIn, unclearLogs, unusedTimes } from "./restarts.ts";
import { findStops, type Stop } from "./stops.ts";

export interface RunSession extends JudgeSession {
  /** Every order that the logs of a run allow must fit; default: one. */
  readonly everyOrder?: boolean | undefined;
}

export interface JudgedRuns extends Judged {
  /** Runs that were judged in another order than that of their lines, by name. */
  readonly reordered: ReadonlyMap<string, Trace>;
}

/** Merges the logs of each run and has TLC judge the runs. One that cannot be merged becomes errors. */
export const judgeRuns = async (
  runs: readonly (MergedRun | Trace)[],
  spec: LoadedSpec,
  { everyOrder = false, ...session }: RunSession,
): Promise<JudgedRuns> => {
  const logs = runs.filter((run) => "files" in run);
  const read = await readRuns(logs, spec);
  const traces = [...runs.filter((run) => "events" in run), ...read.traces];
  const metered = { ...session, meter: createMeter() };
  const [judged, known] = await Promise.all([
    (everyOrder ? judgeEveryOrder : judgeAnyOrder)(traces, spec, metered),
    describeRuns(read.traces, logs, spec),
  ]);
  // Who writes times by hand may know that the clocks say nothing; the recorders write them unasked.
  const isDoubted = (trace: Trace): boolean =>
    isRecorded(trace) || judged.reordered.get(trace.file)?.undecided !== undefined;
  const wrong = new Set(judged.traces.filter(isWrong).map(({ file }) => file));
  const restarts = logs.filter((run) => wrong.has(runName(run))).flatMap(restartsIn);
  const untimed = spec.declarations?.skew === undefined ? read.traces.filter(isDoubted) : [];
  return {
    ...judged,
    traces: judged.traces.map((trace) => withReport(trace, known.get(trace.file) ?? {})),
    report: {
      ...judged.report,
      warnings: [
        ...judged.report.warnings,
        ...restarts,
        ...read.traces.flatMap(unclearLogs),
        ...untimed.flatMap(unusedTimes),
      ],
      errors: [...read.problems, ...judged.report.errors],
    },
  };
};

/** Collects each run's files, story and unanswered calls for the report. */
const describeRuns = async (traces: readonly Trace[], logs: readonly MergedRun[], spec: LoadedSpec) => {
  const known = new Map<string, Partial<TraceReport>>();
  for (const { file, story, events } of traces) {
    const run = logs.find((one) => isCalled(one, file));
    const files = run && (await pathsOf(file, run, spec))?.toSorted();
    const unanswered = events.filter(({ event }) => isOpen(event)).length;
    known.set(file, { ...(files && { files }), story, ...(unanswered > 0 && { unanswered }) });
  }
  return known;
};

/** Adds to what is said about a trace. */
const withReport = ({ file, outcome }: JudgedTrace, more: Partial<TraceReport>): JudgedTrace => ({
  file,
  outcome: { ...outcome, report: { ...outcome.report, ...more } },
});

/**
 * A run of several processes conforms if its events fit in some order that the logs allow. The order in which the files were
 * merged nearly always fits. Others are tried only for runs that it does not fit.
 */
const judgeAnyOrder = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  { coverage, ...session }: MeteredSession,
): Promise<JudgedRuns> => {
  if (traces.every(({ order }) => order === undefined))
    return { ...(await judgeInOrder(traces, spec, { ...session, coverage })), reordered: new Map() };
  const tabled = await findOrdersInTables(traces, spec, session);
  const others = traces.filter((trace) => !tabled.has(trace));
  const { known, found } = await searchWithTlc(others, spec, { ...session, coverage });
  const orders = new Map([...tabled, ...found]);
  const open = traces.filter((trace) => known.get(trace)?.report.verdict !== "conforms");
  const stops = await findStops(orders, spec, session);
  const reordered = new Map<string, Trace>();
  const waiting = new Map<string, Stop["waiting"]>();
  const best = traces.map((trace) => {
    const stop = stops.get(trace);
    const ordered = stop?.trace ?? orders.get(trace)?.trace;
    if (ordered === undefined) {
      // The lines may overlap, and others read the run again.
      if (trace.order !== undefined && known.has(trace)) reordered.set(trace.file, trace);
      return trace;
    }
    reordered.set(trace.file, ordered);
    if (stop !== undefined) waiting.set(trace.file, stop.waiting);
    if (stop?.outcome !== undefined && coverage !== true) known.set(ordered, stop.outcome);
    return stop?.toJudge ?? ordered;
  });
  const last: MeteredSession = {
    ...{ ...session, coverage },
    ...(open.every((trace) => orders.get(trace)?.stopped !== undefined) && { search: "thorough" }),
    ...(others.length === 0 && { shareBytes: TABLED_SHARE }),
    // Nobody will see what an event looks like if another order may fit.
    ...(best.every(({ undecided }) => undecided !== undefined) && { looksLike: false }),
  };
  const judged = await judgeInOrder(best, spec, last, known);
  const withWaiting = (trace: JudgedTrace): JudgedTrace => {
    const next = waiting.get(trace.file)?.(trace.outcome) ?? [];
    return isWrong(trace) && next.length > 0 ? withReport(trace, { waiting: next }) : trace;
  };
  return { spec: judged.spec, reordered, traces: judged.traces.map(withWaiting), report: judged.report };
};

/** Steps that fit into a table are cheap: TLC follows 15,000 of them in the time that a second Java needs to warm up. */
const TABLED_SHARE = 15_000 * EVENT_BYTES;

/** `known`: the outcomes of runs that need no other order than the merged one. `found`: the orders of the others. */
const searchWithTlc = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  { coverage, ...session }: MeteredSession,
) => {
  const merged = await judgeInOrder(traces, spec, {
    ...{ ...session, coverage, runDir: path.join(session.runDir, "merged") },
    ...{ looksLike: false, reasons: "conforms", search: "quick" },
  });
  const known = new Map([...merged.outcomes].filter(([, { report }]) => report.verdict === "conforms"));
  const open = traces.filter((trace) => !known.has(trace));
  // If only a property fails, the report lists all that are broken. Runs with calls always get the full search.
  const isOnlyForbidden = (trace: Trace): boolean =>
    merged.outcomes.get(trace)?.forbidden === true && !hasCalls(trace.events);
  const broken = await judgeBroken(open.filter(isOnlyForbidden), spec, session);
  const misfits = open.filter((trace) => !broken.has(trace));
  const found = new Map(await findOrders(misfits, spec, session));
  // The property may hold if earlier events came in another order. A short search looks for one.
  const glance = { ...session, timeoutSeconds: Math.min(GLANCE_SECONDS, session.timeoutSeconds ?? Infinity) };
  const others = await findOrders([...broken.keys()], spec, {
    ...glance,
    runDir: path.join(session.runDir, "lawful"),
  });
  for (const [trace, outcome] of broken) {
    const other = others.get(trace);
    if (other !== undefined && other.stopped === undefined && other.trace.undecided === undefined)
      found.set(trace, other);
    else known.set(trace, outcome);
  }
  return { known, found };
};

const GLANCE_SECONDS = 3;

/**
 * Runs that break a property in every order. If the spec allows all events of a run, the report explains the first broken
 * property. Otherwise it explains the first event that the spec does not allow.
 */
const judgeBroken = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<ReadonlyMap<Trace, TraceOutcome>> => {
  const outcomes = new Map<Trace, TraceOutcome>();
  if (traces.length === 0) return outcomes;
  const runs = await findBrokenLaws(traces, spec, session);
  const whole = runs.flatMap(({ trace, isStopped }) => (isStopped ? [] : trace));
  const others = runs.flatMap(({ trace, isStopped }) => (isStopped ? trace : []));
  const inFolder = (name: string) => ({ ...session, runDir: path.join(session.runDir, name) });
  const allowed = await judgeInOrder(whole, spec, {
    ...inFolder("broken"),
    ...{ looksLike: false, reasons: "own" },
  });
  const withoutLaws = { ...spec, cfg: { ...spec.cfg, invariants: [], properties: [] } };
  const beyond = await judgeAnyOrder(others, withoutLaws, inFolder("beyond"));
  const judged = [...allowed.traces, ...beyond.traces].filter(isWrong);
  for (const { trace, broken, isStopped } of runs) {
    const outcome = judged.find(({ file }) => file === trace.file)?.outcome;
    if (outcome === undefined) continue;
    const report = isStopped ? outcome.report : blaming(outcome.report, broken);
    outcomes.set(trace, { ...outcome, report: { ...report, broken } });
  }
  return outcomes;
};

/** The spec allows the event: only a property forbids it. */
const blaming = (report: TraceOutcome["report"], broken: readonly BrokenLaw[]): TraceOutcome["report"] => {
  const { divergence } = report;
  if (divergence === undefined || divergence.why.some(({ kind }) => kind === "law")) return report;
  return { ...report, divergence: { ...divergence, why: broken.map(({ name }) => ({ kind: "law", name })) } };
};

/** Checks that each order that the logs allow fits the spec. If one does not, a message is missing from the logs. */
const judgeEveryOrder = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  { coverage, ...session }: MeteredSession,
): Promise<JudgedRuns> => {
  const runDir = path.join(session.runDir, "every-order");
  const misfits = await findMisfits(traces, spec, { ...session, runDir });
  const worst = traces.map((trace) => misfits.get(trace) ?? trace);
  const { report, ...judged } = await judgeInOrder(worst, spec, { ...session, coverage });
  const reordered = new Map([...misfits.values()].map((trace) => [trace.file, trace]));
  const wrong = judged.traces
    .filter((trace) => isWrong(trace) && reordered.has(trace.file))
    .map(({ file }) =>
      traceProblem("TRC069", { file }, "its logs allow an order of events that does not fit"),
    );
  return {
    ...{ spec: judged.spec, reordered },
    traces: judged.traces.map((trace) => unlessOpen(trace, reordered.get(trace.file))),
    report: { ...report, warnings: [...report.warnings, ...wrong] },
  };
};

/** The logs may leave open what the state is: then an event that was impossible in one state fits in another one. */
const unlessOpen = (trace: JudgedTrace, misfit: Trace | undefined): JudgedTrace => {
  if (misfit === undefined || trace.outcome.report.verdict !== "conforms") return trace;
  const { undecided } = misfit;
  const reason = undecided ?? "the logs leave open what the state is, so that not every order could be tried";
  return withReport(trace, { verdict: "inconclusive", reason });
};
