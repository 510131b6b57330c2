import { tryParseTlaValue } from "../../spec/valueParser.ts";
import { seq, toItf, type TlaValue } from "../../spec/value.ts";
import type { ActionOccurrence } from "../../spec/actionContext.ts";
import { decodeStrings, hasEncodedText } from "../../spec/moduleText.ts";

/** The first element of every tuple that a generated module prints. */
export const PRINT_TAG = "Conf";

/** Returns TLA+ that prints a message of the given kind about the current trace. */
export const printText = (kind: string, ...values: readonly (string | number)[]): string =>
  `Conf_Print(<<"${PRINT_TAG}", "${kind}", Conf_tid, ${values.join(", ")}>>)`;

/** A message that a generated module prints about a trace. Traces are numbered from 1. */
export type ModuleMessage = { readonly trace: number } & MessageContent;

type MessageContent =
  /** TLC has started to work on event number `position`. */
  | { readonly kind: "progress"; readonly position: number }
  /**
   * The step for an event, or its post-state, violates a property. Event 0 is the initial state, which is
   * given in `state`.
   */
  | {
      readonly kind: "propertyViolation";
      readonly event: number;
      readonly name: string;
      readonly state?: State;
    }
  | { readonly kind: "frontier"; readonly state: State }
  /** A state that is reachable with one more silent step than the bound allows. */
  | { readonly kind: "beyondSilentBound"; readonly state: State }
  /** A state at the end of a trace contains a set that is too large to enumerate. */
  | { readonly kind: "stateTooLarge" }
  /**
   * An edited variant of a trace reached `position` and produced a step or a state (see explain/corrections).
   */
  | {
      readonly kind: "variantResult";
      readonly variant: number;
      readonly position: number;
      readonly recordedValue: TlaValue;
    }
  | { readonly kind: "guards"; readonly failed: readonly FailedGuard[] }
  | { readonly kind: "truncated"; readonly omittedList: OmittedList }
  | {
      readonly kind: "next";
      readonly probe: number;
      readonly args: readonly TlaValue[];
      readonly before: State;
      readonly after: State;
      /** The properties that the step or its post-state violates. */
      readonly broken: readonly ViolatedProperty[];
    };

/**
 * What a probe run can omit: successors of the event's own action, other steps, the arguments in a domain that
 * is too large to enumerate, and states that contain such a set.
 */
export type OmittedList = (typeof OMITTED_LISTS)[number];

const OMITTED_LISTS = ["successors", "steps", "arguments", "states"] as const;

/** The values of the variables. */
type State = readonly TlaValue[];

/** A violated property, with its false subformulas if they were requested. */
export interface ViolatedProperty {
  readonly name: string;
  readonly failed: readonly FailedGuard[];
}

/**
 * A guard that is false in some instance of the event's action. `guard` is its number in the guard table,
 * starting at 1.
 */
export interface FailedGuard {
  readonly guard: number;
  readonly values: readonly string[];
  readonly bound: readonly string[];
}

/**
 * Parses a line printed by a generated module: a TLA+ string literal that contains a tuple starting with
 * `PRINT_TAG`. Returns null for any other line.
 */
export const parseModuleMessage = (line: string): ModuleMessage | null => {
  const [kind, trace, ...values] = parsePrintedTuple(line) ?? [];
  if (kind?.kind !== "string" || trace?.kind !== "int") {
    const [, number] = FRONTIER_LINE.exec(line) ?? [];
    return number === undefined ? null : { kind: "stateTooLarge", trace: Number(number) };
  }
  const content = PARSERS[kind.value]?.(values);
  return content ? { trace: trace.value, ...content } : null;
};

const FRONTIER_LINE = /^"<<\\"Conf\\", \\"frontier\\", (\d+),/;

/**
 * Returns the values in a line printed by a generated module, without the tag. Returns null for any other
 * line.
 */
export const parsePrintedTuple = (line: string): readonly TlaValue[] | null => {
  if (!line.startsWith(`"<<\\"${PRINT_TAG}\\"`)) return null;
  const tuple = parsePrintedValue(line);
  return tuple?.kind === "seq" ? tuple.elements.slice(1) : null;
};

/** Returns the value in a line printed by `PrintT(ToString(...))`, or null for any other line. */
const parsePrintedValue = (line: string): TlaValue | null => {
  const text = tryParseTlaValue(line);
  const value = text?.kind === "string" ? tryParseTlaValue(text.value) : null;
  return value !== null && hasEncodedText(line) ? decodeStrings(value) : value;
};

/** Parses `<<occurrence number, <<arguments>>>>`. Returns null for any other value. */
export const parseStep = (value: TlaValue | null, occurrences: readonly ActionOccurrence[]) => {
  const [number, args] = value?.kind === "seq" ? value.elements : [];
  const occurrence = number?.kind === "int" ? occurrences[number.value - 1] : undefined;
  if (occurrence === undefined || args?.kind !== "seq") return null;
  return { action: occurrence.name, args: namedArguments(occurrence, args.elements) };
};

/** Returns the arguments of a step, keyed by parameter name. */
export const namedArguments = ({ args }: ActionOccurrence, values: readonly TlaValue[]) =>
  Object.fromEntries(
    args.flatMap(({ parameter }, index) => {
      const value = values[index];
      return value === undefined ? [] : [[parameter, toItf(value)] as const];
    }),
  );

/**
 * The parser for each kind of message, keyed by the tag that the TLA+ module prints. The values always have
 * the expected types, because `runGenerated` filters out anything that the spec itself prints.
 */
const PARSERS: Readonly<Record<string, (values: readonly TlaValue[]) => MessageContent>> = {
  turn: ([position]) => ({ kind: "progress", position: asInteger(position) }),
  stepProperty: ([position, name]) => ({
    kind: "propertyViolation",
    event: asInteger(position),
    name: asString(name),
  }),
  /** This message is printed in the state after the event. */
  stateProperty: ([position, name, state]) => {
    const event = asInteger(position) - 1;
    return {
      kind: "propertyViolation",
      event,
      name: asString(name),
      ...(event === 0 && { state: asList(state) }),
    };
  },
  frontier: ([state]) => ({ kind: "frontier", state: asList(state) }),
  beyond: ([state]) => ({ kind: "beyondSilentBound", state: asList(state) }),
  guards: ([failedGuards]) => ({ kind: "guards", failed: asList(failedGuards).map(parseFailedGuard) }),
  looks: ([variant, position, value = seq([])]) => ({
    kind: "variantResult",
    variant: asInteger(variant),
    position: asInteger(position),
    recordedValue: value,
  }),
  more: ([omittedKind]) => ({
    kind: "truncated",
    omittedList: OMITTED_LISTS.find((list) => list === asString(omittedKind)) ?? "successors",
  }),
  next: ([probe, args, before, after, violations]) => ({
    kind: "next",
    probe: asInteger(probe),
    args: asList(args),
    before: asList(before),
    after: asList(after),
    broken: asList(violations).map(parseViolatedProperty),
  }),
};

const parseFailedGuard = (element: TlaValue): FailedGuard => {
  const [guard, values, bound] = asList(element);
  return {
    guard: asInteger(guard),
    values: asList(values).map(asString),
    bound: asList(bound).map(asString),
  };
};

const parseViolatedProperty = (element: TlaValue): ViolatedProperty => {
  const [name, failedGuards] = asList(element);
  return { name: asString(name), failed: asList(failedGuards).map(parseFailedGuard) };
};

const asInteger = (value?: TlaValue): number => (value?.kind === "int" ? value.value : 0);
const asString = (value?: TlaValue): string => (value?.kind === "string" ? value.value : "");
const asList = (value?: TlaValue): readonly TlaValue[] =>
  value && "elements" in value ? value.elements : [];
