import type { ItfValue } from "../../../traces/format/itf.ts";
import { toItf } from "../../spec/value.ts";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import type { ReportInput } from "../reportInput.ts";
import { applyLoggedState, type KnownState, type DisplayedRun, mapToItf } from "../behaviour/behaviour.ts";
import { formatSingleTrace } from "./singleTrace.ts";

export const write = (input: ReportInput): Promise<string> => formatSingleTrace(input, formatItf, true);

/**
 * Formats a behaviour in the Informal Trace Format of Apalache and Quint, with the state after each event.
 * Partially logged variables are omitted.
 */
export const formatItf = ({ header, events, modelValues, loop }: DisplayedRun): string => {
  const modelValueSet = new Set(modelValues);
  let knownState: KnownState = new Map();
  const states = events.map(({ event }, index) => {
    knownState = applyLoggedState(knownState, event, modelValueSet);
    const { action, args = {} } = event;
    const meta = {
      index,
      ...(action !== undefined && { action: formatActionCall({ action, args }, modelValueSet) }),
    };
    const values = [...knownState].flatMap(([name, { value, isComplete }]) =>
      isComplete ? [[name, withBigIntegers(toItf(value))] as const] : [],
    );
    return { "#meta": meta, ...Object.fromEntries(values) };
  });
  const document = {
    "#meta": { format: "ITF", source: `${header.spec}.tla`, description: header.purpose ?? "" },
    vars: [...knownState].flatMap(([name, { isComplete }]) => (isComplete ? [name] : [])),
    states,
    ...(loop !== undefined && { loop }),
  };
  return `${JSON.stringify(document, null, 1)}\n`;
};

/** Wraps integers in `#bigint`. ITF has no plain numbers, although our traces do. */
const withBigIntegers = (value: ItfValue): ItfValue => {
  if (typeof value === "number" && Number.isInteger(value)) return { "#bigint": String(value) };
  if (typeof value !== "object") return value;
  if (Array.isArray(value)) return value.map(withBigIntegers);
  return mapToItf(value as Readonly<Record<string, ItfValue>>, withBigIntegers);
};
