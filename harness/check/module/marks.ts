import { parseTlaValue } from "../../spec/valueParser.ts";
import { decodeStrings } from "../../spec/moduleText.ts";
import type { TlaValue } from "../../spec/value.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { stateTuple, type Registers } from "../../spec/writeModule.ts";
import type { Recorder } from "./recorder.ts";
import { printText, type Printed } from "./printed.ts";
import type { Segment } from "../input/composition.ts";
import { orNull } from "../../files.ts";

/** All states that match the first `matched` events of a trace: later runs can start there. */
export interface Mark {
  readonly matched: number;
  /** As TLC prints them; few are ever read. */
  readonly states: readonly string[];
}

/** Number of events between marks. */
const SPACING = 250;

/** So many of the states before an event show why it cannot happen, where there are too many to look at all of them. */
const SAMPLE = 20;

/** Records some states before each event. */
export const sampleRecorder = (spec: LoadedSpec, traces: number, registers: Registers): Recorder => {
  registers.take("Conf_Sampled", "<<0, 0>>", [traces]);
  return {
    definitions: [
      "Conf_Sample == \\E Conf_c \\in {Conf_Register(Conf_Sampled[Conf_tid])} :",
      `  IF Conf_l = Conf_c[1] /\\ ~ Conf_Less(Conf_c[2], ${SAMPLE}) THEN TRUE ELSE`,
      "    /\\ Conf_SetRegister(Conf_Sampled[Conf_tid], <<Conf_l, IF Conf_l = Conf_c[1] THEN Conf_Inc(Conf_c[2]) ELSE 1>>)",
      `    /\\ ${printText("sample", "Conf_l", stateTuple(spec))}`,
    ],
    working: "Conf_Sample",
  };
};

/** Records the reached states at regular intervals. */
export const markRecorder = (spec: LoadedSpec, traces: readonly Segment[]): Recorder => {
  const longest = Math.max(0, ...traces.map(({ events }) => events.length));
  const count = Math.floor((longest - 1) / SPACING);
  if (count < 1) return {};
  const places = Array.from({ length: count }, (_, index) => (index + 1) * SPACING + 1);
  return {
    definitions: [
      `Conf_Marks == {${places.join(", ")}}`,
      `Conf_PrintMark == IF Conf_l \\in Conf_Marks THEN ${printText("mark", "Conf_l", stateTuple(spec))} ELSE TRUE`,
    ],
    reached: "Conf_PrintMark",
  };
};

/** A mark with many states is wide. Only the latest wide marks are kept, to save memory. */
const WIDE = 16;
const LATEST = 2;

export type MarkKeeper = ReturnType<typeof createMarkKeeper>;

/** Collects the printed marks of one trace. */
export const createMarkKeeper = () => {
  const marks = new Map<number, Set<string>>();
  const add = (position: number, state: string): void => {
    const known = marks.get(position);
    if (known !== undefined) return void known.add(state);
    marks.set(position, new Set([state]));
    const old = [...marks.keys()].toSorted((left, right) => right - left).slice(LATEST);
    for (const one of old) if ((marks.get(one)?.size ?? 0) > WIDE) marks.delete(one);
  };
  /** Those whose states are all known once this many events have matched. */
  const upTo = (matched: number): readonly Mark[] =>
    [...marks]
      .map(([position, states]) => ({ matched: position - 1, states: [...states] }))
      .filter((mark) => mark.matched < matched)
      .toSorted((left, right) => left.matched - right.matched);
  const samples = new Map<number, string[]>();
  /** Some of the states after so many events, if they were recorded. */
  const sample = (matched: number): Mark | undefined => {
    const states = samples.get(matched + 1);
    return states?.every(isReadable) === true ? { matched, states } : undefined;
  };
  const note = (printed: Printed): void => {
    if (printed.kind === "mark") add(printed.position, printed.state);
    if (printed.kind !== "sample") return;
    samples.set(printed.position, [...(samples.get(printed.position) ?? []), printed.state]);
  };
  return { note, upTo, sample };
};

/** Maximum length of the states, as text, that a module may start from. */
const MOST_TEXT = 200_000;

/** The latest mark from which at least so many matched events can be followed again. */
export const markBefore = (marks: readonly Mark[], matched: number): Mark | undefined =>
  marks.findLast(
    (mark) =>
      mark.matched <= matched &&
      mark.states.reduce((sum, { length }) => sum + length, 0) <= MOST_TEXT &&
      mark.states.every(isReadable),
  );

/** The rest of a trace from a mark on. */
export const fromMark = (trace: Segment, { matched, states }: Mark): Segment => ({
  ...trace,
  events: trace.events.slice(matched),
  start: states.map(readState),
});

/** A state may have a set that is too large for us to list, such as `1..1000000`. */
export const isReadable = (state: string): boolean => orNull(() => readState(state)) !== null;

/** The text is part of a string literal. It holds the state, or a string with the text of the state. */
export const readState = (text: string): readonly TlaValue[] => {
  let parsed = parseTlaValue(`"${text}"`);
  while (parsed.kind === "string") parsed = parseTlaValue(parsed.value);
  const value = decodeStrings(parsed);
  if (value.kind !== "seq") throw new Error("a mark is not a list of values");
  return value.elements;
};
