import type { ItfValue, LoggedValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { PickedEvent } from "../../../traces/logs/itf/itfPicks.ts";
import { createNumbering, memoize, memoizeByValue } from "../../common/collections.ts";
import { Column } from "../../evaluator/column.ts";
import type { Fields } from "../../evaluator/fields.ts";
import { silentNameOf } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { operatorParameters } from "../../spec/syntax/loggableOperators.ts";
import { eventOfRule, type Segment, type SilentRule } from "../convert/composition.ts";
import { encodeInitialValues } from "./initialValues.ts";
import { loggedPoints, predicateOperands } from "./loggedOperators.ts";
import { RowNumbering } from "./rowNumbering.ts";
import { tuple } from "./tlaText.ts";
import { ValueEncoder } from "./valueEncoder.ts";
import type { Vocabulary } from "./vocabulary.ts";

// In the trace module, an event is `<<action, arguments, variable, ...>>`, in the order of the vocabulary. If there are
// predicates, the arguments end with a sequence of `<<predicate number, operands>>`. A variable is
// `<<MODE, pattern>>`, and an operator with parameters has its logged points as a third component.

/** Whether a variable is absent from an event, is assigned before the action, or is matched after the action. */
export const MODE = { unlogged: 0, assigned: 1, matched: 2 } as const;

/** The traces of a batch, in which each distinct event and each distinct value of an event occurs once. */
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
  spec: DeclaredSpec,
  vocabulary: Vocabulary,
): BatchTables => {
  const encoder = new ValueEncoder(spec, traces[0]?.header.constants);
  const { stateVariables } = vocabulary;
  const distinct = new DistinctEvents(encoder, vocabulary, spec);
  const kinds = traces.map((trace) =>
    trace.events.map(({ event, picks }: PickedEvent) => distinct.kindOf(event, event.action, picks)),
  );
  const nameOfRule = memoize((action: string) => silentNameOf(action, spec.shape), String);
  const silentRules = traces.map((trace) =>
    internRules(trace, (rule) => distinct.kindOf(eventOfRule(rule), nameOfRule(rule.action)) + 1),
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
      ...distinct.fields(),
    },
    representativeEvents: distinct.representatives,
    kinds,
    silentRules,
    startStates: traces.map(({ start = [] }) => start.map((state) => tuple(state.map(encoder.print)))),
    initialValues: traces.map((trace) => encodeInitialValues(trace, spec, encoder)),
  };
};

/** A cell has an argument below this limit as its complement. Any other cell is the number of a part, or 0 for none. */
const INLINE_LIMIT = 1e9;

/** Returns the cell for a logged value, or for its absence. */
type CellEncoder<Logged> = (logged: Logged | undefined) => number;

/**
 * Numbers the distinct events. An event is a row of cells: its action, its arguments, its predicates if there are any,
 * its picks and its variables. The text of each part is computed once for each place in which it is logged.
 */
class DistinctEvents {
  readonly representatives: TraceEvent[] = [];

  readonly #parts = createNumbering();
  readonly #rows = new RowNumbering();
  readonly #encoder: ValueEncoder;
  readonly #vocabulary: Vocabulary;
  readonly #variables: readonly { readonly name: string; readonly cellOf: CellEncoder<LoggedValue> }[];
  readonly #predicatesCell: CellEncoder<NonNullable<TraceEvent["where"]>>;

  constructor(encoder: ValueEncoder, vocabulary: Vocabulary, spec: LoadedSpec) {
    const { variables, stateVariables, predicates } = vocabulary;
    this.#encoder = encoder;
    this.#vocabulary = vocabulary;
    this.#variables = variables.map((name) => ({
      name,
      cellOf: this.#cellEncoder((logged: LoggedValue | undefined) =>
        encodeVariable({ name, isVariable: stateVariables.includes(name) }, logged, encoder, spec),
      ),
    }));
    this.#predicatesCell = this.#cellEncoder((where: TraceEvent["where"]) =>
      tuple(
        predicateOperands(where, spec).map(([name, operands]) =>
          tuple([predicates.indexOf(name) + 1, encoder.print(operands)]),
        ),
      ),
    );
  }

  /** `name` is that of the action in the vocabulary. */
  kindOf(event: TraceEvent, name: string | undefined, picks?: PickedEvent["picks"]): number {
    const { action, args, state, where } = event;
    const rows = this.#rows;
    const { number, parametersOf } = this.#actionOf(name);
    rows.push(number);
    for (const parameter of parametersOf(action)) {
      const logged = args?.[parameter.name];
      const isInline = typeof logged === "number" && logged === logged >>> 0 && logged < INLINE_LIMIT;
      rows.push(isInline ? ~logged : parameter.cellOf(logged));
    }
    if (this.#vocabulary.predicates.length > 0) rows.push(this.#predicatesCell(where));
    rows.push(picks === undefined ? 0 : this.#parts.number(this.#encoder.picks(picks)));
    for (const variable of this.#variables) rows.push(variable.cellOf(state?.[variable.name]));
    const kind = rows.endRow();
    if (kind === this.representatives.length) this.representatives.push(event);
    return kind;
  }

  fields(): Fields {
    const rows = new Column();
    this.#rows.writeTo(rows);
    return {
      loggedNames: this.#variables.length,
      eventParts: tuple(this.#parts.items),
      distinctEvents: this.#rows.count,
      cells: rows.encode(),
    };
  }

  /** A silent rule has its own name in the vocabulary, but its arguments are read as those of its action. */
  readonly #actionOf = memoizeByValue((name: string | undefined) => {
    const index = name === undefined ? -1 : this.#vocabulary.actions.indexOf(name);
    const parametersOf = memoizeByValue((action: string | undefined) =>
      (this.#vocabulary.parameters[index] ?? []).map((parameter) => ({
        name: parameter,
        cellOf: this.#cellEncoder((logged: ItfValue | undefined) =>
          this.#encoder.argument({ action, name: parameter }, logged),
        ),
      })),
    );
    return { number: index + 1, parametersOf };
  });

  #cellEncoder<Logged>(encode: (logged: Logged | undefined) => string): CellEncoder<Logged> {
    return memoizeByValue((logged: Logged | undefined) => this.#parts.number(encode(logged)));
  }
}

const NO_RULES: BatchTables["silentRules"][number] = new Map();

const internRules = (
  { events }: Segment,
  intern: (rule: SilentRule) => number,
): BatchTables["silentRules"][number] =>
  events.every(({ silentRules }) => silentRules === undefined)
    ? NO_RULES
    : new Map(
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
