import type { Trace } from "../../../../../traces/format/trace.ts";
import { mergeTraces } from "../../../../../traces/ordering/merge.ts";

/** Whether a trace has only operations that had no effect, which leave no step to validate. */
export const hadNoEffect = (trace: Trace): boolean => {
  if (trace.gap !== undefined || trace.events.at(-1)?.event.action !== undefined) return false;
  const merged = mergeTraces([trace]);
  return merged.ok && merged.value.events.length === 0 && merged.value.gap === undefined;
};
