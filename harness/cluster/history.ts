import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { readTrace } from "../../traces/format/decode.ts";
import { encodeHeader } from "../../traces/format/encode.ts";
import type { Trace } from "../../traces/format/trace.ts";
import type { TraceEvent, TraceHeader } from "../../traces/format/traceTypes.ts";
import { parseTraceLine } from "../../traces/format/exactLine.ts";
import { gapLine } from "../../traces/recorder/recordLine.ts";
import { ClusterError } from "./settings.ts";

const REPAIR = "Record each operation with begin and end, and with values that TLA+ can represent.";

/** How often an action was invoked, how often it had a response, and how often it was declared to have no effect. */
export interface Tally {
  invoked: number;
  responded: number;
  refused: number;
}

export interface History {
  readonly events: readonly TraceEvent[];
  readonly constants: TraceHeader["constants"];
  /** The number of operations that have a response and may have had an effect. */
  readonly responseCount: number;
  /** The longest time between two of those responses. */
  readonly longestStallMs: number;
  /** The outcomes of the operations, by the action of their invocation. */
  readonly tallies: ReadonlyMap<string, Readonly<Tally>>;
  /** The client programs that have recorded nothing. */
  readonly idleClients: readonly string[];
}

/** Joins the traces of all clients. They ran on one machine, so their timestamps order their operations. */
export const readHistory = async (directory: string): Promise<History> => {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.ndjson(?:\.\d+)?$/u.test(name))
    .sort();
  const traces = await Promise.all(names.map((name) => readClientTrace(directory, name)));
  const events = traces
    .flatMap((trace, index) =>
      (trace?.events ?? []).map(({ event }): TraceEvent => {
        const client = path.dirname(names[index] ?? "");
        if ((event.ended ?? event.began) === undefined)
          throw new ClusterError(`client ${client} recorded a step that is not an operation`, REPAIR);
        return {
          ...event,
          node: event.node ?? client,
          ...(event.id !== undefined && { id: `${event.id}/${index}` }),
        };
      }),
    )
    .sort((left, right) => timeOf(left) - timeOf(right))
    .map((event, index) => ({ ...event, seq: index + 1 }));
  const responses = events.flatMap(({ ended, action, state }) =>
    (action ?? state) === undefined ? [] : (ended ?? []),
  );
  return {
    events,
    constants: traces.find((trace) => trace?.header.constants !== undefined)?.header.constants,
    responseCount: responses.length,
    longestStallMs: responses.reduce(
      (longest, time, index) => Math.max(longest, time - (responses[index - 1] ?? time)),
      0,
    ),
    tallies: tallyOperations(events),
    idleClients: readdirSync(directory, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name)
      .filter((client) => !names.some((name, index) => name.startsWith(client + path.sep) && traces[index])),
  };
};

const tallyOperations = (events: readonly TraceEvent[]): History["tallies"] => {
  const tallies = new Map<string, Tally>();
  const byId = new Map<TraceEvent["id"], Tally>();
  for (const { id, action, ended } of events) {
    if (action === undefined || ended !== undefined) continue;
    const tally = tallies.get(action) ?? { invoked: 0, responded: 0, refused: 0 };
    tally.invoked += 1;
    tallies.set(action, tally);
    if (id !== undefined) byId.set(id, tally);
  }
  for (const { id, action, state, ended } of events) {
    if (ended === undefined) continue;
    const tally = byId.get(id);
    if (tally !== undefined) tally[(action ?? state) === undefined ? "refused" : "responded"] += 1;
    // A program may write a single line for an operation with a response.
    else if (action !== undefined) {
      const named = tallies.get(action);
      if (named) Object.assign(named, { invoked: named.invoked + 1, responded: named.responded + 1 });
    }
  }
  return tallies;
};

/** Writes a history again, with another name of the spec in its header. */
export const rewriteHistory = (source: string, target: string, spec: string): void => {
  const text = readFileSync(source, "utf8");
  const end = text.indexOf("\n");
  writeFileSync(
    target,
    encodeHeader({ ...(parseTraceLine(text.slice(0, end)) as TraceHeader), spec }) + text.slice(end),
  );
};

/** Ends a history with a gap, unless it already has one, so that a later `check` of the file cannot pass. */
export const endWithGap = (file: string, reason: string): void => {
  const text = readFileSync(file, "utf8").trimEnd();
  const last = parseTraceLine(text.slice(text.lastIndexOf("\n") + 1)) as { readonly seq: number };
  if (!("gap" in last)) appendFileSync(file, `${gapLine(last.seq + 1, reason)}\n`);
};

const timeOf = ({ began, ended }: TraceEvent): number => ended ?? began ?? 0;

/** Returns undefined for a trace without events. */
const readClientTrace = async (directory: string, name: string): Promise<Trace | undefined> => {
  const trace = await readTrace(path.join(directory, name));
  if (trace.ok && trace.value.gap === undefined) return trace.value;
  if (!trace.ok && trace.problems.every(({ code }) => code === "TRC010" || code === "TRC011"))
    return undefined;
  const reason = trace.ok ? trace.value.gap?.reason : trace.problems[0]?.message;
  throw new ClusterError(`the history is incomplete, because of ${name}: ${reason ?? ""}`, REPAIR);
};
