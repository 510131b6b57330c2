// Whether the clocks of merged logs can be compared is a fact about the system, which no line of a log shows.
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { isFromRecorder } from "../../../traces/histories/operations.ts";
import { isInitialEvent } from "../../../traces/ordering/processes.ts";
import { hasTimestamp } from "../../../traces/ordering/times.ts";
import type { Problem } from "../../../traces/problem.ts";
import { joinNames } from "../../common/text.ts";
import type { Declarations } from "../../spec/load/declarations.ts";

/** Returns whether the config file says how the clocks compare. Acknowledging TRC071 says that they do not. */
export const declaresSkew = ({ skew, isSkewUnknown, acknowledge = [] }: Declarations): boolean =>
  skew !== undefined || isSkewUnknown === true || acknowledge.some(({ code }) => code === "TRC071");

export type Links = Partial<Record<"sent" | "received" | "clock" | "after" | "id", unknown>>;

/** Says which logs take part in an order of messages, vector clocks or references to other steps. */
export class CausalLinks {
  #hasCause = false;
  readonly #isLinked = new Map<string, boolean>();

  /** Takes each step of each log. */
  add(log: string, { sent, received, clock, after, id }: Links): void {
    const cause = received ?? clock ?? after;
    this.#hasCause ||= cause !== undefined;
    const sends = Array.isArray(sent) ? sent.length > 0 : (sent ?? undefined) !== undefined;
    if (this.#isLinked.get(log) !== true) this.#isLinked.set(log, sends || (cause ?? id) !== undefined);
  }

  addTraces(traces: readonly Log[]): this {
    for (const { file, events } of traces)
      for (const { event } of events) if (isStep(event)) this.add(file, event);
    return this;
  }

  /** Messages between two logs say nothing about a third. */
  get ordersAllLogs(): boolean {
    return this.#hasCause && [...this.#isLinked.values()].every(Boolean);
  }
}

type Log = Pick<Trace, "file" | "header" | "events">;

const isStep = (event: TraceEvent): boolean =>
  !isInitialEvent(event) && (event.action ?? event.state ?? event.received ?? event.clock) !== undefined;

/** Refuses the converted logs of a run if nothing that is declared orders their events. Problems: CFG134. */
export const checkLogClocks = (
  traces: readonly Log[],
  declarations: Declarations,
  links?: CausalLinks,
): readonly Problem[] => {
  const { conversion, skew, acknowledge = [] } = declarations;
  if (conversion === undefined || traces.length < 2 || traces.every(isFromRecorder)) return [];
  const acceptsUntimed = conversion !== "patterns" && acknowledge.some(({ code }) => code === "VAC015");
  if (declaresSkew(declarations) && (skew === undefined || acceptsUntimed)) return [];
  if ((links ?? new CausalLinks().addTraces(traces)).ordersAllLogs) return [];
  const files = new Set<string>();
  const nodes = new Set<string | undefined>();
  for (const { file: name, events } of traces)
    for (const { file = name, log = file, event } of events) {
      // The lines of a file do not order the nodes that `fromRun` finds in it.
      files.add(conversion === "fromRun" ? name : log);
      nodes.add(hasTimestamp(event) ? event.node : undefined);
    }
  const names = [...files].toSorted();
  const logs =
    conversion === "fromRun" ? names : groupRotatedFiles(names).logs.flatMap((log) => log.slice(-1));
  // The logs of one node share its clock.
  if (logs.length < 2 || (nodes.size === 1 && !nodes.has(undefined))) return [];
  return skew === undefined ? [missingSkewProblem(logs)] : findUntimedStep(traces, conversion === "patterns");
};

const missingSkewProblem = (logs: readonly string[]): Problem => ({
  code: "CFG134",
  file: logs[0],
  message: `the config file does not say how the clocks of these logs compare: ${joinNames(logs, 4)}`,
  repair:
    'Set "skew" to the milliseconds by which the clocks may differ, or to "unknown" to allow any interleaving.',
});

/** A step may lack a time if its record gives the time to another event, like the crash that a restart reveals. */
const findUntimedStep = (traces: readonly Log[], hasPatterns: boolean): readonly Problem[] => {
  const stepsWith = (isSelected: (event: TraceEvent) => boolean) =>
    traces.flatMap((trace) =>
      (isFromRecorder(trace) ? [] : trace.events)
        .filter(({ event }) => isSelected(event))
        .map(({ file = trace.file, line }) => ({ file, line })),
    );
  const untimed = stepsWith(
    (event) => event.action !== undefined && !hasTimestamp(event) && !isInitialEvent(event),
  );
  if (untimed.length === 0) return [];
  const timed = new Set(stepsWith(hasTimestamp).map(({ file, line }) => `${line} ${file}`));
  const { file, line } = untimed.find((step) => !timed.has(`${step.line} ${step.file}`)) ?? {};
  return file === undefined
    ? []
    : [{ code: "CFG134", file, line, ...(hasPatterns ? UNREAD_TIME : MISSING_TIME) }];
};

const UNREAD_TIME = {
  message: "skew is set, but the patterns do not read the time of this line",
  repair: 'Read it with {@time} in header or in the row, or set "skew" to "unknown".',
};

const MISSING_TIME = {
  message: "skew is set, but no event of this record has a time",
  repair:
    'Return its time as at. If no record has one, set "skew" to "unknown"; if only some have none, acknowledge VAC015.',
};
