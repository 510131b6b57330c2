import type { ItfValue } from "../../../traces/format/itf.ts";
import type { Notation } from "../../common/notation.ts";
import { toItf, type TlaValue } from "../../spec/values/value.ts";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import type { ReportInput } from "../reportInput.ts";
import { applyLoggedState, type KnownState, type DisplayedRun, mapToItf } from "../behaviour/behaviour.ts";
import { formatSingleTrace } from "./singleTrace.ts";

export const write = (input: ReportInput): Promise<string> =>
  formatSingleTrace(input, (run, _failedSeq, notation) => formatItf(run, notation), true);

/**
 * Formats a behaviour in the Informal Trace Format of Apalache and Quint, with the state after each event.
 * Partially logged variables are omitted.
 */
export const formatItf = (
  { header, events, modelValues, loop }: DisplayedRun,
  notation?: Notation,
): string => {
  const toEntry = (name: string, value: TlaValue): readonly [string, ItfValue] => {
    const [key, converted] = notation?.toItf(name, toItf(value)) ?? [name, toItf(value)];
    return [key, withBigIntegers(converted as ItfValue)];
  };
  const entriesOf = (state: KnownState) =>
    [...state].flatMap(([name, { value, isComplete }]) => (isComplete ? [toEntry(name, value)] : []));
  const modelValueSet = new Set(modelValues);
  let knownState: KnownState = new Map();
  const states = events.map(({ event }, index) => {
    knownState = applyLoggedState(knownState, event, modelValueSet);
    const { action, args = {} } = event;
    const call = action === undefined ? undefined : formatActionCall({ action, args }, modelValueSet);
    const meta = { index, action: call && (notation?.printer.sentence(call) ?? call) };
    return { "#meta": meta, ...Object.fromEntries(entriesOf(knownState)) };
  });
  const source = notation?.files[0]?.module ?? `${header.spec}.tla`;
  const document = {
    "#meta": { format: "ITF", source, description: header.purpose ?? "" },
    vars: entriesOf(knownState).map(([name]) => name),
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
