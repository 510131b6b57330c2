import { TRACE_CODES } from "../../../traces/format/codes.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { mayDependOnClockOwner, type ClockOwner } from "../../../traces/ordering/fileClocks.ts";
import { failure, type Result } from "../../../traces/problem.ts";
import { identityOf, withEventObjects, type ListedTrace } from "../../../traces/table/eventTable.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";

/** This is no field of the run, because a changed copy of the run must not inherit it. */
const mergesByNode = new WeakMap<ListedTrace, () => Result<ListedTrace>>();

/**
 * Merges the logs of a run with the clocks that the config file declares. By default each file has one clock, which
 * allows the fewest orders, so that a witness holds in either case.
 */
export const mergeWithClocks = <Run extends ListedTrace>(
  logs: readonly ListedTrace[],
  { declarations }: Pick<DeclaredSpec, "declarations">,
  merge: (clockOwner: ClockOwner | undefined) => Result<Run>,
): Result<Run> => {
  const { clockOwner, skew } = declarations;
  const merged = merge(clockOwner);
  if (clockOwner !== undefined || !mayDependOnClockOwner(logs, skew)) return merged;
  if (merged.ok) mergesByNode.set(identityOf(merged.value), () => merge("node"));
  if (merged.ok || !merge("node").ok) return merged;
  return failure(...merged.problems.map((problem) => ({ ...problem, repair: TRACE_CODES.TRC080.repair })));
};

/** Returns whether the order of a merged run assumes that the nodes of a file share a clock. */
export const assumesFileClocks = (run: ListedTrace): boolean => mergesByNode.has(identityOf(run));

/** Returns a run without that assumption. If its logs contradict separate clocks, it was no assumption. */
export const withNodeClocks = (run: ListedTrace): Trace => {
  const merged = mergesByNode.get(identityOf(run))?.();
  return withEventObjects(merged?.ok === true ? merged.value : run);
};
