import type { LoggedValue } from "../../../traces/itf.ts";
import type { TraceEvent } from "../../../traces/schema.ts";
import { occurrencesOf, parametersOf } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { ModelValueNames } from "../../spec/moduleText.ts";
import type { ComposedEvent, Segment } from "../input/composition.ts";
import { createNumbering, remembered } from "../../distinct.ts";
import { isPutIn } from "./givenBinders.ts";
import { firstValues } from "./initialValues.ts";
import { tuple } from "./tlaText.ts";
import type { Risks } from "./typeClashes.ts";
import { createLoggedValues, type LoggedValues } from "./loggedValues.ts";

/**
 * The traces of a batch as tables of distinct TLA+ texts: each literal costs SANY time, so every argument vector, value
 * and event is written once, and the traces themselves are tuples of numbers.
 */
export interface BatchTables {
  /** Names of actions used, in order of their numbers from 1; number 0 is "no action named". */
  readonly actions: readonly string[];
  /** Variables that some event constrains, in the spec's order, and definitions. */
  readonly variables: readonly string[];
  /** Per action number the parameters in its argument vectors, in order: those that some event gives. */
  readonly parameters: readonly (readonly string[])[];
  readonly args: readonly string[];
  /** Constants that the header sets. */
  readonly constants: ReadonlySet<string>;
  /** Per variable: whole values, and patterns that it must match. */
  readonly whole: readonly (readonly string[])[];
  readonly patterns: readonly (readonly string[])[];
  /** Per variable what events say about it: `<<whole, <<patterns>>>>` by number. If an event leaves it open, `<<0, <<>>>>`. */
  readonly cells: readonly (readonly string[])[];
  /** `<<action, arguments, cell of each variable>>`, all of them numbers: each tuple costs SANY time, too. */
  readonly events: readonly string[];
  /** For each of them the first event of the traces that it stands for. */
  readonly examples: readonly TraceEvent[];
  /** Whether some events are optional; then each has one more number at its end, see OPTIONAL. */
  readonly optional: boolean;
  /** Per trace the numbers of its events, from 1. */
  readonly traces: readonly (readonly number[])[];
  /** Per trace the steps, from 1, whose event has logged the state before them: no silent step comes in between. */
  readonly direct: readonly (readonly number[])[];
  /** Per trace its possible first states `<<value, ...>>`; none: the spec's initial states. */
  readonly starts: readonly (readonly string[])[];
  /** Per trace what its first event says about the initial state (initialValues.ts). */
  readonly firsts: readonly string[];
}

/**
 * Whether an event must be a step, or may change nothing right after the previous event, or after silent steps as well.
 * `leftOut`: it changes nothing, and TLC does not evaluate its action.
 */
export const OPTIONAL = { no: 0, atOnce: 1, afterSilent: 2, leftOut: 3 } as const;

interface TableOptions {
  readonly names: ModelValueNames;
  readonly clashes: Risks;
  /** The same traces, if something was taken out of them. */
  readonly whole?: readonly Segment[];
}

/** Builds the tables; the order of traces is kept. */
export const buildTables = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  { names, clashes, whole = traces }: TableOptions,
): BatchTables => {
  const { constants } = traces[0]?.header ?? {};
  const values = createLoggedValues(spec, names, clashes, constants);
  const { actions, parameters, variables, own } = usedNames(traces, spec);
  const [args, events] = [createNumbering(), createNumbering()];
  const columns = variables.map((name) => createColumn(name, values, own.includes(name)));
  const vectorOf = ["", ...actions].map((action, number) => {
    const occurrences = occurrencesOf(action, spec.shape);
    const given = parameters[number - 1] ?? [];
    const putIn = given.filter((name) => occurrences.some((occurrence) => isPutIn(occurrence, name)));
    return remembered((logged: TraceEvent["args"]) => {
      const texts = given.map((name) => values.argument(action, name, logged?.[name], putIn.includes(name)));
      return args.number(tuple(texts));
    });
  });
  const optional = traces.some((trace) => trace.events.some((step) => optionalNumber(step) !== OPTIONAL.no));
  const examples: TraceEvent[] = [];
  const numberOf = (step: ComposedEvent): number => {
    const { event } = step;
    const action = event.action === undefined ? 0 : actions.indexOf(event.action) + 1;
    const cells = columns.map((column) => column.number(event.state?.[column.name]));
    const vector = vectorOf[action]?.(event.args) ?? 0;
    const number = events.number(
      tuple([action, vector, ...cells, ...(optional ? [optionalNumber(step)] : [])]),
    );
    examples[number - 1] ??= event;
    return number;
  };
  return {
    ...{ actions, variables, parameters, optional, examples },
    traces: traces.map((trace) => trace.events.map(numberOf)),
    args: args.items,
    events: events.items,
    whole: columns.map((column) => column.whole.items),
    patterns: columns.map((column) => column.patterns.items),
    cells: columns.map((column) => column.cells.items),
    constants: new Set(Object.keys(constants ?? {})),
    starts: traces.map(({ start = [] }) => start.map((state) => tuple(state.map(values.print)))),
    firsts: whole.map((trace) => firstValues(trace, spec, values)),
    direct: traces.map(({ events: steps }) =>
      steps.flatMap(({ isDirect }, index) => (isDirect ? index + 1 : [])),
    ),
  };
};

/** Only the search takes an indeterminate operation as a whole. For explanations, each of its steps is optional. */
const optionalNumber = ({ optional: may, indeterminate }: ComposedEvent): number => {
  if (indeterminate === true) return OPTIONAL.afterSilent;
  if (may === undefined) return OPTIONAL.no;
  return may.isLeftOut === true ? OPTIONAL.leftOut : may.afterSilent ? OPTIONAL.afterSilent : OPTIONAL.atOnce;
};

/** What events say about one variable, or about one definition, to which no value can be assigned. */
const createColumn = (name: string, { variable: textsOf }: LoggedValues, isVariable: boolean) => {
  const [whole, patterns, cells] = [createNumbering(), createNumbering(), createNumbering()];
  const cell = (logged: LoggedValue | undefined): string => {
    if (logged === undefined) return "<<0, <<>>>>";
    const texts = textsOf(name, logged);
    if (typeof texts === "string" && isVariable) return `<<${whole.number(texts)}, <<>>>>`;
    const all = typeof texts === "string" ? [`<<1, ${texts}>>`] : texts;
    return `<<0, <<${all.map(patterns.number).join(", ")}>>>>`;
  };
  const number = remembered((logged: LoggedValue | undefined) => cells.number(cell(logged)));
  return { name, whole, patterns, cells, number };
};

/** What the events name. `own`: those of the variables that are not definitions. */
const usedNames = (traces: readonly Segment[], spec: LoadedSpec) => {
  const named = new Set<string>();
  const args = new Set<string>();
  const logged = new Set<string>();
  for (const { events } of traces)
    for (const { event } of events) {
      if (event.action !== undefined) named.add(event.action);
      for (const name of Object.keys(event.args ?? {})) args.add(`${event.action ?? ""} ${name}`);
      for (const variable of Object.keys(event.state ?? {})) logged.add(variable);
    }
  const actions = [...named];
  const parameters = actions.map((one) =>
    parametersOf(one, spec).filter((name) => args.has(`${one} ${name}`)),
  );
  const own = spec.model.variables.map(({ name }) => name).filter((name) => logged.has(name));
  // Any other names in events are definitions (names.ts).
  const variables = [...own, ...[...logged].filter((name) => !own.includes(name)).toSorted()];
  return { actions, parameters, variables, own };
};
