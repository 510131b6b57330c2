import type { ItfValue, LoggedValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { PickedEvent } from "../../../traces/logs/itf/itfPicks.ts";
import { createNumbering, memoize, memoizeByValue } from "../../common/collections.ts";
import { encodeList, type Fields } from "../../evaluator/fields.ts";
import { silentNameOf } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { operatorParameters } from "../../spec/syntax/loggableOperators.ts";
import { eventOfRule, type Segment, type SilentRule } from "../input/composition.ts";
import { encodeInitialValues } from "./initialValues.ts";
import { loggedPoints, predicateOperands } from "./loggedOperators.ts";
import { tuple } from "./tlaText.ts";
import { ValueEncoder } from "./valueEncoder.ts";
import type { Vocabulary } from "./vocabulary.ts";

// In the trace module, an event is `<<action, arguments, variable, ...>>`, in the order of the vocabulary. If there are
// predicates, the arguments end with a sequence of `<<predicate number, operands>>`. A variable is
// `<<MODE, pattern>>`, and an operator with parameters has its logged points as a third component.

/** Whether a variable is absent from an event, is assigned before the action, or is matched after the action. */
export const MODE = { unlogged: 0, assigned: 1, matched: 2 } as const;

/** The traces of a batch, in which each distinct event and each distinct part of an event occurs once. */
export interface BatchTables extends Vocabulary {
  /** The distinct events, as the constructor of EventTable.java reads them. */
  readonly eventFields: Fields;
  /** For each distinct event, its first occurrence in the traces. */
  readonly representativeEvents: readonly TraceEvent[];
  /** For each trace, the kind of each step, which is the index of its distinct event. */
  readonly kinds: readonly (readonly number[])[];
  /** For each trace, the silent rules of the steps that have any, by the index of the step. */
  readonly silentRules: readonly ReadonlyMap<
    number,
    readonly (readonly [event: number, min: number, max: number])[]
  >[];
  /**
   * For each trace, its possible start states as `<<value, ...>>`. An empty list means the spec's initial
   * states.
   */
  readonly startStates: readonly (readonly string[])[];
  /**
   * For each trace, the information that its first event provides about the initial state (see
   * initialValues.ts).
   */
  readonly initialValues: readonly string[];
}

/** Builds the tables for a batch, preserving the order of the traces. The vocabulary must have all their names. */
export const buildTables = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  vocabulary: Vocabulary,
): BatchTables => {
  const encoder = new ValueEncoder(spec, traces[0]?.header.constants);
  const { actions, parameters, variables, stateVariables, predicates } = vocabulary;
  const parts = createNumbering();
  const events = createNumbering();
  const variableEncoders = variables.map((name) => {
    const isVariable = stateVariables.includes(name);
    const number = memoizeByValue((logged: LoggedValue | undefined) =>
      parts.number(encodeVariable({ name, isVariable }, logged, encoder, spec)),
    );
    return ({ state }: TraceEvent): number => number(state?.[name]);
  });
  const argumentsText = createArgumentEncoder(encoder, predicates, spec);
  const representativeEvents: TraceEvent[] = [];
  const internEvent = (event: TraceEvent, picks?: PickedEvent["picks"], name = event.action): number => {
    const action = name === undefined ? 0 : actions.indexOf(name) + 1;
    const args = parts.number(argumentsText(event, action === 0 ? [] : parameters[action - 1]));
    const picksPart = picks === undefined ? 0 : parts.number(encoder.picks(picks));
    const number = events.number(
      encodeList([action, args, ...variableEncoders.map((encode) => encode(event)), picksPart]),
    );
    representativeEvents[number - 1] ??= event;
    return number;
  };
  const kinds = traces.map((trace) =>
    trace.events.map(({ event, picks }: PickedEvent) => internEvent(event, picks) - 1),
  );
  const nameOfRule = memoize((action: string) => silentNameOf(action, spec.shape), String);
  const silentRules = traces.map((trace) =>
    internRules(trace, (rule) => internEvent(eventOfRule(rule), undefined, nameOfRule(rule.action))),
  );
  const infinite = stateVariables.flatMap((name, index) => (encoder.hasInfiniteChoice(name) ? index : []));
  const numbers = stateVariables.map((name) =>
    spec.model.variables.findIndex((other) => other.name === name),
  );
  return {
    ...vocabulary,
    eventFields: {
      stateVariables: numbers,
      infiniteVariables: infinite,
      eventParts: tuple(parts.items),
      distinctEvents: events.items,
    },
    representativeEvents,
    kinds,
    silentRules,
    startStates: traces.map(({ start = [] }) => start.map((state) => tuple(state.map(encoder.print)))),
    initialValues: traces.map((trace) => encodeInitialValues(trace, spec, encoder)),
  };
};

/** Returns a function that encodes the arguments of an event, in the order of `names`, and its predicates. */
const createArgumentEncoder = (
  encoder: ValueEncoder,
  predicates: readonly string[],
  spec: LoadedSpec,
): ((event: TraceEvent, names?: readonly string[]) => string) => {
  // Few events have the same arguments, but most of their values repeat.
  const encodersOf = memoize(
    (action: string | undefined) =>
      memoize(
        (name: string) =>
          memoizeByValue((logged: ItfValue | undefined) => encoder.argument({ action, name }, logged)),
        String,
      ),
    String,
  );
  const callsText = memoizeByValue((where: TraceEvent["where"]) =>
    tuple(
      predicateOperands(where, spec).map(([name, operands]) =>
        tuple([predicates.indexOf(name) + 1, encoder.print(operands)]),
      ),
    ),
  );
  return ({ action, args, where }, names = []) => {
    const texts = names.map((name) => encodersOf(action)(name)(args?.[name]));
    if (predicates.length > 0) texts.push(callsText(where));
    return tuple(texts);
  };
};

const internRules = (
  { events }: Segment,
  intern: (rule: SilentRule) => number,
): BatchTables["silentRules"][number] =>
  new Map(
    events.flatMap(({ silentRules }, index) =>
      silentRules
        ? [[index, silentRules.map((rule) => [intern(rule), ...rule.times] as const)] as const]
        : [],
    ),
  );

/** A logged name that is not a variable is a definition, which cannot be assigned a value. */
const encodeVariable = (
  { name, isVariable }: { readonly name: string; readonly isVariable: boolean },
  logged: LoggedValue | undefined,
  encoder: ValueEncoder,
  spec: LoadedSpec,
): string => {
  if (logged === undefined) return tuple([MODE.unlogged, "<<0>>"]);
  const { pattern, isAssignable } = encoder.variable(name, logged);
  const hasPoints = !isVariable && operatorParameters(name, spec.model).length > 0;
  const points = hasPoints ? [encoder.print(loggedPoints(logged, spec))] : [];
  return tuple([isVariable && isAssignable ? MODE.assigned : MODE.matched, pattern, ...points]);
};
