import { isDeepStrictEqual } from "node:util";
import { traceProblem } from "../../../../traces/format/codes.ts";
import type { LocatedEvent, Trace } from "../../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../../traces/format/traceTypes.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import type { TraceReport } from "../../checkReport.ts";
import { checkRun, startEvents } from "../../input/loggedStart.ts";
import { runName } from "../../input/mergedRuns.ts";
import { createStatsCollector } from "../../input/traceStats.ts";
import { createTraceAccumulator, type TraceOutcome, type ValidatedTrace } from "../../result/traceOutcome.ts";
import { createOrderSummary, type Chunk } from "./liveOrder.ts";
import type { LiveWindow } from "./liveWindow.ts";

export type RunState = ReturnType<typeof createRunState>;

/** Creates the accumulated state of all logs of the run. */
export const createRunState = (spec: LoadedSpec, lossReason: () => string | undefined) => {
  const headers = new Map<string, TraceHeader>();
  const start: LocatedEvent[] = [];
  const collector = createStatsCollector();
  const order = createOrderSummary(spec.declarations?.skew);
  const runNames = new Set<string | undefined>();
  /** A live view of the run, which the accumulator reads again on each use. */
  const run = {
    file: "",
    header: { format: "tla-trace", version: 1, spec: spec.model.rootModule } as const,
    events: 0,
    gap: undefined as Trace["gap"],
    /** Why some events were validated in an order that the logs may not allow. */
    misorder: undefined as string | undefined,
    get stats() {
      return collector.stats();
    },
    get missingLinesReason() {
      return lossReason();
    },
  };
  const accumulator = createTraceAccumulator(run, spec);
  /** Adds new events, and returns problems for names that the spec does not define. */
  const addEvents = (chunks: readonly Chunk[]): readonly Problem[] => {
    for (const chunk of chunks) {
      const header = headers.get(chunk.file) ?? chunk.header;
      headers.set(chunk.file, header);
      if (!isDeepStrictEqual(header.constants, chunk.header.constants))
        run.misorder ??= "a log gave a constant after its first events";
      run.misorder ??= chunk.overlap;
      if (runNames.add(chunk.run).size > 1) return [severalRunsProblem(chunk)];
      order.add(chunk);
      if (chunk.hasNodeSeq === true && order.hasSplitNode())
        run.misorder ??= "nodeSeq orders the events of several files";
      start.push(...startEvents(chunk.events, spec));
      run.events += chunk.events.length;
      for (const located of chunk.events) collector.addLoggedEvent(located, spec.declarations);
    }
    return chunks.flatMap((chunk) => checkRun(chunk, spec));
  };
  /** Returns why the verdict may differ from that of a check of the whole logs. */
  const findDoubt = ({ verdict }: TraceOutcome["report"], { evicted }: LiveWindow): string | undefined => {
    const node = order.findMissingNode();
    if (node !== undefined)
      return `no log has the events of ${JSON.stringify(node)} that vector clocks include`;
    return verdict === "diverges" && !evicted.isEmpty() && order.hasOtherOrders()
      ? "live checking no longer tries other orders of the oldest events"
      : undefined;
  };
  /** Returns the outcome of the run. The segments in the window have not been added to the accumulator yet. */
  const outcome = (window: LiveWindow, records: TraceReport["records"]): ValidatedTrace => {
    for (const { segmentResult } of window.segments) accumulator.add(segmentResult);
    const { report, ...rest } = accumulator.outcome();
    const file = runName({ files: [...headers.keys()] });
    const doubt = run.misorder ?? findDoubt(report, window);
    return {
      file,
      outcome: { ...rest, report: { ...withDoubt(report, doubt, file), ...(records && { records }) } },
    };
  };
  /** Returns `ended` once there is a gap, because events after a gap are not validated. */
  const status = (): "matches" | "ended" => (run.gap === undefined ? "matches" : "ended");
  return { headers, start, order, run, accumulator, addEvents, outcome, status };
};

const withDoubt = (
  report: TraceOutcome["report"],
  doubt: string | undefined,
  runFile: string,
): TraceOutcome["report"] => {
  if (doubt === undefined || report.verdict === "inconclusive") return report;
  const { divergence, waiting: _, search, ...rest } = report;
  const finding =
    divergence === undefined
      ? "all events match"
      : `${divergence.file ?? runFile}:${divergence.line}: ${divergence.summary}`;
  return {
    ...rest,
    ...(search && { search: { ...search, decidedBy: null } }),
    verdict: "inconclusive",
    cause: "live-order",
    reason: `${finding}; however, ${doubt}. Check the logs without --follow`,
  };
};

const severalRunsProblem = ({ file, events }: Trace): Problem => ({
  ...traceProblem(
    "TRC068",
    { file, line: events[0]?.line },
    "a second run starts here, and --follow checks only one",
  ),
  repair: "Omit --follow.",
});
