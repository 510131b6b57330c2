import type { Trace } from "../../../../traces/format/trace.ts";
import type { TraceReport } from "../../../check/checkReport.ts";
import { OPERATORS } from "../../../check/mutate/mutant.ts";
import { mutate, type MutateReport, type Tally } from "../../../check/mutate/mutate.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { Session } from "../../session/session.ts";
import { inSubdirectory, isAborted } from "./projectSession.ts";

// A small sample is enough to show whether validation detects any mutation at all.
const SAMPLED_TRACES = 3;
const MUTATIONS = { operators: OPERATORS, limit: 1, seed: 1 };

/** The cost of a mutation that survives grows faster than the trace, whose length may depend on the machine's load. */
const MAX_EVENTS = 200;

/** Mutates a few conforming traces and counts the detected mutations. Returns null if no trace conforms. */
export const mutateSample = async (
  traces: readonly TraceReport[],
  read: (run: string) => Promise<Trace | null>,
  spec: DeclaredSpec,
  session: Session,
): Promise<Tally | null> => {
  if (isAborted(session)) return null;
  const conforming = traces
    .filter(({ verdict }) => verdict === "conforms")
    .toSorted((left, right) => left.events - right.events);
  if (conforming.length === 0) return null;
  // Take traces of medium length: short ones exercise little of the spec, and long ones are slow.
  const middle = Math.floor(conforming.length / 2);
  const sample = conforming.slice(middle, middle + SAMPLED_TRACES).map(({ file }) => read(file));
  const originals = (await Promise.all(sample)).filter((trace) => trace !== null);
  if (originals.some(({ events }) => events.length > MAX_EVENTS)) {
    const tally = await tallyMutations(originals.map(prefixOf), spec, inSubdirectory(session, "prefixes"));
    // A prefix is only mutated if it conforms, but it may leave an obligation unmet.
    if (tally.killed > 0) return tally;
  }
  return tallyMutations(originals, spec, session);
};

const prefixOf = (trace: Trace): Trace => {
  const { file, header, events } = trace;
  return events.length > MAX_EVENTS ? { file, header, events: events.slice(0, MAX_EVENTS) } : trace;
};

/** Returns a trace without its file names and its recorder's process id, which change with each recording. */
const contentOf = (trace: Trace): unknown => {
  const files = [...new Set(trace.events.map(({ file }) => file))];
  const events = trace.events.map((located) => ({ ...located, file: files.indexOf(located.file) }));
  const header = { ...trace.header, producer: { ...trace.header.producer, driver: null } };
  return { ...trace, file: null, header, events };
};

const tallyMutations = async (
  traces: readonly Trace[],
  spec: DeclaredSpec,
  session: Session,
): Promise<Tally> => {
  const cached = session.cache?.result<Tally>(spec, "mutations", MUTATIONS, traces.map(contentOf));
  if (cached?.previous !== undefined) return cached.previous;
  const report = await mutate({ runs: traces }, spec, { ...MUTATIONS, session });
  if (!isAborted(session) && isRepeatable(report)) cached?.save(report.total);
  return report.total;
};

/** Returns whether no limit has influenced the counts. An expression that TLC cannot evaluate fails every time. */
export const isRepeatable = ({
  originals,
  inconclusive,
  errors,
}: Pick<MutateReport, "originals" | "inconclusive" | "errors">): boolean =>
  errors.length === 0 &&
  inconclusive.every(({ cause }) => cause === "evaluation") &&
  originals.every(({ verdict }) => verdict !== "inconclusive");
