import { readTlaValue } from "../../spec/valueParser.ts";
import { toItf, type TlaValue } from "../../spec/value.ts";
import type { ActionOccurrence } from "../../spec/actionContext.ts";
import { decodeStrings } from "../../spec/moduleText.ts";

/** First word of every line that a generated module prints. */
export const PRINT_TAG = "Conf";

/** What a generated module prints about a trace, by its number from 1. */
export type Printed = { readonly trace: number } & Content;

type Content =
  /** A state was reached in which event number `position` is next; without numbers only if "now" would not show it. */
  | { readonly kind: "at"; readonly position: number; readonly numbers?: Numbers }
  /**
   * TLC starts to take event number `position` in some state. `found`: states found so far, of all traces; only if TLC
   * reports just the first state of each event.
   */
  | { readonly kind: "now"; readonly position: number; readonly numbers?: Numbers; readonly found?: number }
  /** With coverage: some state before event number `position` was reached by the branches of these numbers. */
  | { readonly kind: "could"; readonly position: number; readonly numbers?: Numbers }
  /** More silent steps than allowed were possible before event number `position`. */
  | { readonly kind: "cut"; readonly position: number }
  /** Event number `position`, which names no action, can be a stuttering step. */
  | { readonly kind: "same"; readonly position: number }
  /** Every event, up to this last one, can be a stuttering step. */
  | { readonly kind: "idle"; readonly event: number }
  /**
   * A property forbids the step of an event, or the state after it; event 0 is the initial state, which `state` gives.
   */
  | { readonly kind: "law"; readonly event: number; readonly name: string; readonly state?: State }
  /** From event number `position` on, TLC does not go on from all states that match (narrowing.ts). */
  | { readonly kind: "narrowed"; readonly position: number }
  | { readonly kind: "frontier"; readonly state: State }
  /** A state that one silent step more than allowed would lead to. */
  | { readonly kind: "beyond"; readonly state: State }
  /** The state of this number was reached by a silent step: `<<number of the action, <<arguments>>>>`. */
  | { readonly kind: "via"; readonly state: number; readonly step: string }
  /** Before event number `position` these silent actions, by number, lead back to where they started. */
  | { readonly kind: "circle"; readonly position: number; readonly actions: Numbers }
  /** A marked state (marks.ts), as text inside a string literal. */
  | { readonly kind: "mark" | "sample"; readonly position: number; readonly state: string }
  /** An edit of a trace led to position `position`, and found a step or a state (explain/repairs). */
  | {
      readonly kind: "looks";
      readonly variant: number;
      readonly position: number;
      readonly found: TlaValue;
    }
  | { readonly kind: "guards"; readonly failed: readonly FailedGuard[] }
  /** Some successors of the event's own action, or other steps, are not printed because there are too many. */
  | { readonly kind: "more"; readonly what: "successors" | "steps" }
  | {
      readonly kind: "next";
      readonly probe: number;
      readonly args: readonly TlaValue[];
      readonly before: State;
      readonly after: State;
      /** The properties that forbid the step, or the state after it. */
      readonly broken: readonly ViolatedProperty[];
    };

/** The values of the variables. */
type State = readonly TlaValue[];

/** A false property, with its false parts if requested. */
export interface ViolatedProperty {
  readonly name: string;
  readonly failed: readonly FailedGuard[];
}

/** What recorders add (recorder.ts). */
type Numbers = readonly number[];

/** A guard that forbids the event in some instance, by its number in the table of guards (from 1). */
export interface FailedGuard {
  readonly guard: number;
  readonly values: readonly string[];
  readonly bound: readonly string[];
}

/**
 * Reads a line of user output; null for anything that no generated module printed (the spec may print too).
 * Such a line is the TLA+ string literal of a tuple that starts with our tag.
 */
export const readPrinted = (line: string): Printed | null => {
  if (!line.startsWith(`"<<\\"${PRINT_TAG}\\"`)) return null;
  const turn = TURN.exec(line);
  if (turn !== null)
    return { kind: "now", trace: Number(turn[1]), position: Number(turn[2]), found: Number(turn[3]) };
  const position = POSITION.exec(line);
  if (position !== null) return readPosition(position);
  const via = VIA.exec(line);
  if (via !== null) return readVia(via);
  const mark = MARK.exec(line);
  if (mark !== null)
    return {
      kind: mark[1] === "sample" ? "sample" : "mark",
      ...{ trace: Number(mark[2]), position: Number(mark[3]), state: mark[4] ?? "" },
    };
  const [kind, trace, ...values] = printedParts(line) ?? [];
  if (kind?.kind !== "string" || trace?.kind !== "int") return null;
  const content = READERS[kind.value]?.(values);
  return content ? { trace: trace.value, ...content } : null;
};

/** The values on a line that a generated module printed, without the tag; null for any other line. */
export const printedParts = (line: string): readonly TlaValue[] | null => {
  if (!line.startsWith(`"<<\\"${PRINT_TAG}\\"`)) return null;
  const tuple = printedValue(line);
  return tuple?.kind === "seq" ? tuple.elements.slice(1) : null;
};

/** These lines come once per state; the parser would cost more than TLC does. */
const POSITION = new RegExp(
  `^"<<\\\\"${PRINT_TAG}\\\\", \\\\"(at|now|could|cut|same)\\\\", (\\d+), (\\d+)((?:, \\d+)*)>>"$`,
);

const readPosition = ([, kind, trace, position, rest = ""]: RegExpExecArray): Printed => ({
  kind: kind === "at" || kind === "now" || kind === "cut" || kind === "same" ? kind : "could",
  trace: Number(trace),
  position: Number(position),
  numbers: rest === "" ? undefined : rest.slice(2).split(", ").map(Number),
});

const TURN = new RegExp(`^"<<\\\\"${PRINT_TAG}\\\\", \\\\"turn\\\\", (\\d+), (\\d+), (\\d+)>>"$`);

/** Once per state, too, so the step is only parsed on demand. */
const VIA = new RegExp(`^"<<\\\\"${PRINT_TAG}\\\\", \\\\"via\\\\", (\\d+), \\d+, (\\d+), (.*)>>"$`);

const readVia = ([, trace, state, step = ""]: RegExpExecArray): Printed => ({
  kind: "via",
  trace: Number(trace),
  state: Number(state),
  step,
});

const MARK = new RegExp(`^"<<\\\\"${PRINT_TAG}\\\\", \\\\"(mark|sample)\\\\", (\\d+), (\\d+), (.*)>>"$`);

/** The value in a line of `PrintT(ToString(...))`; null for any other line. */
export const printedValue = (line: string): TlaValue | null => {
  const text = readTlaValue(line);
  const value = text?.kind === "string" ? readTlaValue(text.value) : null;
  return value && decodeStrings(value);
};

/** Reads `<<number of the occurrence, <<arguments>>>>`; null for anything else. */
export const readStep = (value: TlaValue | null, occurrences: readonly ActionOccurrence[]) => {
  const [number, args] = value?.kind === "seq" ? value.elements : [];
  const occurrence = number?.kind === "int" ? occurrences[number.value - 1] : undefined;
  if (occurrence === undefined || args?.kind !== "seq") return null;
  return { action: occurrence.name, args: namedArguments(occurrence, args.elements) };
};

/** The arguments of a step by their parameters. */
export const namedArguments = ({ args }: ActionOccurrence, values: readonly TlaValue[]) =>
  Object.fromEntries(
    args.flatMap(({ parameter }, index) => {
      const value = values[index];
      return value === undefined ? [] : [[parameter, toItf(value)] as const];
    }),
  );

const READERS: Readonly<Record<string, (values: readonly TlaValue[]) => Content | null>> = {
  stepProperty: ([position, name]) => readProperty(position, name),
  /** Printed in the state after the event. */
  stateProperty: ([position, name, state]) => {
    const property = readProperty(position, name);
    const initial = property?.event === 1 && state?.kind === "seq" ? { state: state.elements } : {};
    return property && { ...property, event: property.event - 1, ...initial };
  },
  idle: ([event]) => (event?.kind === "int" ? { kind: "idle", event: event.value } : null),
  narrowed: ([position]) =>
    position?.kind === "int" ? { kind: "narrowed", position: position.value } : null,
  frontier: ([state]) => (state?.kind === "seq" ? { kind: "frontier", state: state.elements } : null),
  beyond: ([state]) => (state?.kind === "seq" ? { kind: "beyond", state: state.elements } : null),
  circle: ([position, actions]) =>
    position?.kind === "int" && actions?.kind === "set"
      ? { kind: "circle", position: position.value, actions: actions.elements.flatMap(integer) }
      : null,
  guards: ([failed]) =>
    failed?.kind === "set" ? { kind: "guards", failed: failed.elements.flatMap(readGuard) } : null,
  looks: ([variant, position, found]) =>
    variant?.kind === "int" && position?.kind === "int" && found !== undefined
      ? { kind: "looks", variant: variant.value, position: position.value, found }
      : null,
  more: ([what]) =>
    what?.kind === "string" ? { kind: "more", what: what.value === "steps" ? "steps" : "successors" } : null,
  next: ([probe, args, before, after, broken]) =>
    probe?.kind === "int" && args?.kind === "seq" && before?.kind === "seq" && after?.kind === "seq"
      ? {
          kind: "next",
          probe: probe.value,
          args: args.elements,
          before: before.elements,
          after: after.elements,
          broken: broken?.kind === "set" ? broken.elements.flatMap(readBroken) : [],
        }
      : null,
};

const readProperty = (position: TlaValue | undefined, name: TlaValue | undefined) =>
  position?.kind === "int" && name?.kind === "string"
    ? { kind: "law" as const, event: position.value, name: name.value }
    : null;

const readGuard = (element: TlaValue): readonly FailedGuard[] => {
  const [guard, values, bound] = element.kind === "seq" ? element.elements : [];
  if (guard?.kind !== "int" || values?.kind !== "seq" || bound?.kind !== "seq") return [];
  return [{ guard: guard.value, values: texts(values.elements), bound: texts(bound.elements) }];
};

const readBroken = (element: TlaValue): readonly ViolatedProperty[] => {
  const [name, failed] = element.kind === "seq" ? element.elements : [];
  if (name?.kind !== "string" || failed?.kind !== "set") return [];
  return [{ name: name.value, failed: failed.elements.flatMap(readGuard) }];
};

const integer = (value: TlaValue): readonly number[] => (value.kind === "int" ? [value.value] : []);

const texts = (values: readonly TlaValue[]): readonly string[] =>
  values.flatMap((value) => (value.kind === "string" ? [value.value] : []));
