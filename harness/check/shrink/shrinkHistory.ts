import type { Trace } from "../../../traces/format/trace.ts";
import { isHistoryOperation } from "../../../traces/histories/failedOperations.ts";
import { HISTORY_PRODUCER } from "../../../traces/ordering/fileClocks.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { findAnomalies, isRefutedHistory } from "../explain/anomaly.ts";
import { expandTrace } from "../convert/composition.ts";
import { latestFiles } from "../../../traces/files/rotatedLogs.ts";
import { withNodeClocks } from "../assemble/nodeClocks.ts";
import { mapValues } from "../convert/values/mapValues.ts";
import { searchBatch } from "../search/searchBatch.ts";
import type { ShrinkSession } from "./candidates.ts";

/** Returns whether a run has operations, and only their times order them, which would mean the same in a single file. */
export const isShrunkAsHistory = ({ file: run, events }: Trace, { declarations }: DeclaredSpec): boolean =>
  hasOperations(events) &&
  events.every(({ event }) => (event.after ?? event.received) === undefined) &&
  (declarations.skew === 0 || latestFiles([...new Set(events.map(({ file = run }) => file))]).length === 1);

/** Ids and clocks are omitted, because they would refer to operations that have been removed. */
const KEPT_FIELDS = new Set([
  "node",
  "action",
  "args",
  "before",
  "state",
  "where",
  "silent",
  "at",
  "began",
  "ended",
]);

/**
 * Reduces a history to its conflicting operations and those that they depend on (see Shrinker.java). Returns null
 * if no conflict was found.
 */
export const shrinkHistory = async (
  original: Trace,
  spec: DeclaredSpec,
  options: ShrinkSession,
): Promise<Trace | null> => {
  const history = withNodeClocks(original);
  const session = { ...options, coverage: undefined };
  const mapped = mapValues(history, spec);
  if (!mapped.ok) return null;
  const segment = expandTrace(mapped.value.trace, spec);
  const { results, runs } = await searchBatch([segment], spec, session);
  session.total.runs += runs;
  if (!results.some(isRefutedHistory)) return null;
  const shrunk = await findAnomalies(results, spec, { ...session, shrinks: true });
  session.total.runs += shrunk.runs;
  const found = shrunk.anomalies.get(segment);
  if (found?.kept === undefined) return null;
  const events = found.kept
    .flatMap((index) => history.events[found.indexInHistory(index)] ?? [])
    .map(({ event }, index) => ({
      line: index + 2,
      event: {
        ...Object.fromEntries(Object.entries(event).filter(([name]) => KEPT_FIELDS.has(name))),
        seq: index + 1,
      },
    }));
  const { expect: _, ...header } = history.header;
  // The new file must still show that its times come from one clock.
  const origin = (spec.declarations.skew ?? 0) > 0 &&
    history.events.some(isHistoryOperation) && { producer: { name: HISTORY_PRODUCER } };
  return { file: history.file, header: { ...header, ...origin }, events };
};
