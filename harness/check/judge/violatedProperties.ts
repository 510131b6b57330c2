import path from "node:path";
import { hasCalls } from "../../../traces/times.ts";
import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { BrokenLaw } from "../checkReport.ts";
import type { TraceOutcome } from "../result/traceOutcome.ts";
import { judgeInOrder, type JudgedInOrder, type MeteredSession } from "./inOrder.ts";

/** The time limit of each of these searches. They only add to a report whose verdict is known. */
const COURTESY_SECONDS = 30;

/**
 * For merged logs that a property refutes, lists every property that no order of the events satisfies. If the spec rules
 * out a later event even without properties, the report explains that event.
 */
export const withViolatedProperties = async (
  judged: JudgedInOrder,
  runs: readonly Trace[],
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<JudgedInOrder> => {
  const outcomes = byFile(judged);
  const isViolating = ({ file }: Trace): boolean =>
    outcomes.get(file)?.report.divergence?.why.some(({ kind }) => kind === "law") === true;
  const violating = runs.filter(
    (run) => run.order !== undefined && isViolating(run) && !hasCalls(run.events),
  );
  if (violating.length === 0 || session.everyOrder === true || (session.reasons ?? "all") !== "all")
    return judged;
  const free = await judgeWithOnly(undefined, violating, spec, session);
  const names = [...new Set([...spec.cfg.invariants, ...spec.cfg.properties])];
  const alone: (readonly [name: string, outcomes: ReadonlyMap<string, TraceOutcome>])[] = [];
  for (const name of names) {
    const quick = { ...session, reasons: "conforms" } as const;
    alone.push([
      name,
      byFile(names.length === 1 ? judged : await judgeWithOnly(name, violating, spec, quick)),
    ]);
  }
  const [orders, freeOutcomes] = [new Map(judged.orders), byFile(free)];
  for (const run of violating) {
    const [own, later] = [outcomes.get(run.file), freeOutcomes.get(run.file)];
    const broken = alone.flatMap(([name, results]): readonly BrokenLaw[] => {
      const { divergence, matched = 0 } = results.get(run.file)?.report ?? {};
      if (divergence === undefined || matched >= (later?.report.matched ?? 0)) return [];
      return [
        { name, line: divergence.line, ...(divergence.file !== undefined && { file: divergence.file }) },
      ];
    });
    if (own === undefined || broken.length === 0) continue;
    const isStopped = later?.report.verdict === "diverges";
    const shown = isStopped ? { ...later, coverage: own.coverage } : own;
    outcomes.set(run.file, { ...shown, report: { ...shown.report, broken } });
    if (isStopped) orders.set(run, free.orders.get(run) ?? []);
  }
  const traces = judged.traces.map(({ file, outcome }) => ({ file, outcome: outcomes.get(file) ?? outcome }));
  const tlc = { ...judged.report.tlc, runs: session.meter.runs };
  return { ...judged, orders, traces, report: { ...judged.report, tlc } };
};

/** Validates runs against the spec with one of its properties, or with none. */
const judgeWithOnly = (
  name: string | undefined,
  runs: readonly Trace[],
  spec: LoadedSpec,
  { runDir, timeoutSeconds = Infinity, ...session }: MeteredSession,
): Promise<JudgedInOrder> => {
  const only = (names: readonly string[]): readonly string[] => names.filter((other) => other === name);
  const cfg = { ...spec.cfg, invariants: only(spec.cfg.invariants), properties: only(spec.cfg.properties) };
  return judgeInOrder(
    runs,
    { ...spec, cfg },
    {
      ...{ ...session, coverage: false, onWitness: undefined, progress: () => undefined },
      runDir: path.join(runDir, name === undefined ? "without-properties" : `only-${name}`),
      timeoutSeconds: Math.min(timeoutSeconds, COURTESY_SECONDS),
    },
  );
};

const byFile = ({ traces }: JudgedInOrder): Map<string, TraceOutcome> =>
  new Map(traces.map(({ file, outcome }) => [file, outcome]));
