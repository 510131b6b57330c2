import type { LoggedValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { ModelValueNames } from "../../spec/moduleText.ts";
import { eventOfRule, type ExpandedStep, type Segment } from "../input/composition.ts";
import { createNumbering, memoize } from "../../collections.ts";
import { encodeInitialValues } from "./initialValues.ts";
import { tuple } from "./tlaText.ts";
import type { ComparisonPolicy } from "./analysis/typeClashes.ts";
import { createValueEncoder, type ValueEncoder } from "./valueEncoder.ts";
import type { Vocabulary } from "./vocabulary.ts";
import { operatorParameters } from "../../spec/loggableOperators.ts";
import { loggedPoints, predicateOperands } from "./loggedOperators.ts";

/**
 * The traces of a batch, encoded as tables of distinct TLA+ texts. Every literal adds to SANY's parsing time,
 * so each argument vector, value and event is emitted once, and the traces themselves are tuples of numbers.
 */
export interface BatchTables extends Vocabulary {
  /** The argument vectors. If there are `predicates`, each ends with a sequence of `<<predicate number, operands>>`. */
  readonly args: readonly string[];
  /** For each variable, the distinct complete values. `patterns` likewise holds the distinct patterns. */
  readonly completeValues: readonly (readonly string[])[];
  readonly patterns: readonly (readonly string[])[];
  /**
   * For each variable, the distinct entries `<<value number, <<pattern numbers>>>>`. An event that does not
   * log the variable has `<<0, <<>>>>`. For an operator with parameters, a third component has the logged points.
   */
  readonly cells: readonly (readonly string[])[];
  /**
   * The distinct events, as `<<action, arguments, cell of each variable>>`. All components are numbers,
   * because nested tuples also slow SANY down.
   */
  readonly events: readonly string[];
  /** For each distinct event, its first occurrence in the traces. */
  readonly representativeEvents: readonly TraceEvent[];
  /** For each trace, the numbers of its events, starting at 1. */
  readonly traces: readonly (readonly number[])[];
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

interface TableOptions {
  readonly names: Pick<ModelValueNames, "style">;
  /** It must have all names that the traces use. */
  readonly vocabulary: Vocabulary;
  readonly clashes: ComparisonPolicy;
}

/** Builds the tables for a batch, preserving the order of the traces. */
export const buildTables = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  { names, clashes, vocabulary }: TableOptions,
): BatchTables => {
  const { constants } = traces[0]?.header ?? {};
  const encoder = createValueEncoder(spec, names, clashes, constants);
  const { actions, parameters, variables, stateVariables, predicates } = vocabulary;
  const [args, events] = [createNumbering(), createNumbering()];
  const columns = variables.map((name) => createColumn(name, encoder, stateVariables.includes(name), spec));
  const argumentEncoders = [[], ...parameters].map((loggedParameters) =>
    memoize(([logged, where]: readonly [TraceEvent["args"], TraceEvent["where"]]) => {
      const texts = loggedParameters.map((name) => encoder.argument(logged?.[name]));
      const calls = predicateOperands(where, spec).map(([name, operands]) =>
        tuple([predicates.indexOf(name) + 1, encoder.print(operands)]),
      );
      return args.number(tuple(predicates.length === 0 ? texts : [...texts, tuple(calls)]));
    }),
  );
  const representativeEvents: TraceEvent[] = [];
  const internEvent = ({ event }: ExpandedStep): number => {
    const action = event.action === undefined ? 0 : actions.indexOf(event.action) + 1;
    const cells = columns.map((column) => column.number(event.state?.[column.name]));
    const vector = argumentEncoders[action]?.([event.args, event.where]) ?? 0;
    const number = events.number(tuple([action, vector, ...cells]));
    representativeEvents[number - 1] ??= event;
    return number;
  };
  return {
    ...vocabulary,
    representativeEvents,
    traces: traces.map((trace) => trace.events.map(internEvent)),
    silentRules: traces.map((trace) => internRules(trace, internEvent)),
    args: args.items,
    events: events.items,
    completeValues: columns.map((column) => column.completeValues.items),
    patterns: columns.map((column) => column.patterns.items),
    cells: columns.map((column) => column.cells.items),
    startStates: traces.map(({ start = [] }) => start.map((state) => tuple(state.map(encoder.print)))),
    initialValues: traces.map((trace) => encodeInitialValues(trace, spec, encoder)),
  };
};

const internRules = (
  { events }: Segment,
  intern: (step: ExpandedStep) => number,
): BatchTables["silentRules"][number] =>
  new Map(
    events.flatMap(({ line, silentRules }, index) =>
      silentRules
        ? [
            [
              index,
              silentRules.map((rule) => [intern({ line, event: eventOfRule(rule) }), ...rule.times] as const),
            ] as const,
          ]
        : [],
    ),
  );

/**
 * Creates the tables for one logged variable or definition. A definition cannot be assigned a value, so it is
 * always matched against patterns.
 */
const createColumn = (
  name: string,
  { variable: encodeVariable, print }: ValueEncoder,
  isVariable: boolean,
  spec: LoadedSpec,
) => {
  const [completeValues, patterns, cells] = [createNumbering(), createNumbering(), createNumbering()];
  const encodeCell = (logged: LoggedValue | undefined): string => {
    if (logged === undefined) return "<<0, <<>>>>";
    const texts = encodeVariable(name, logged);
    if (typeof texts === "string" && isVariable) return `<<${completeValues.number(texts)}, <<>>>>`;
    const patternTexts = typeof texts === "string" ? [`<<1, ${texts}>>`] : texts;
    const points =
      operatorParameters(name, spec.model).length === 0 ? [] : [print(loggedPoints(logged, spec))];
    return tuple([0, tuple(patternTexts.map(patterns.number)), ...points]);
  };
  const number = memoize((logged: LoggedValue | undefined) => cells.number(encodeCell(logged)));
  return { name, completeValues, patterns, cells, number };
};
