import type { LocatedEvent } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { WaitingEvent, Why } from "../checkReport.ts";
import type { ComposedEvent } from "../input/composition.ts";
import { modelValuesIn } from "./divergence.ts";

/**
 * How far an event is from being possible. It is nearest if only a property rules it out. Otherwise the number of logged
 * values that differ counts, and an event whose action is not enabled is furthest.
 */
export const missBy = (why: readonly Why[]): number => {
  if (why.length > 0 && why.every(({ kind }) => kind === "law")) return 0;
  return why.length > 0 && why.every(({ kind }) => kind === "state") ? why.length : Number.MAX_SAFE_INTEGER;
};

/** The next event of a process that cannot continue. `after`: an unmatched event that happens before it. */
export const waitingEvent = (
  { line, file, event, checks, part }: ComposedEvent,
  { why, after }: { readonly why: readonly Why[]; readonly after?: LocatedEvent },
  spec: LoadedSpec,
): WaitingEvent => {
  const { action = null, args = {} } = checks ?? event;
  const names = modelValuesIn([{ args }], spec);
  return {
    line,
    ...(file !== undefined && { file }),
    ...{ action: part?.event ?? action, args, why },
    ...(names.length > 0 && { modelValues: names }),
    ...(after && { after: { line: after.line, ...(after.file !== undefined && { file: after.file }) } }),
  };
};
