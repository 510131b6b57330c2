import type { Trace } from "../../../traces/format/trace.ts";
import { lineOrderOf } from "../../../traces/ordering/lineOrder.ts";
import { usesVectorClocks } from "../../../traces/ordering/times.ts";
import { withoutUnloggedPredecessors } from "../../../traces/ordering/unloggedPredecessors.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";

/** Prepares the only run of a converted log that is checked on its own. It must be merged unless it is sequential. */
export const prepareSingleLog = (
  trace: Trace,
  { declarations }: Pick<DeclaredSpec, "declarations">,
): { readonly trace: Trace; readonly isSequential: boolean } => {
  const kind = lineOrderOf(trace, declarations.skew);
  // A log that was sorted by its vector clocks stands for the logs of all nodes, so none may be missing.
  const mayBePartial = kind === "possible" && !usesVectorClocks(trace.events.map(({ event }) => event));
  return { trace: mayBePartial ? withoutUnloggedPredecessors(trace) : trace, isSequential: kind === "only" };
};
