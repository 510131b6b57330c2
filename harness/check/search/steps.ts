import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { Answer } from "../../evaluator/answer.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import {
  containsUnlistedSet,
  createLoggedValueReader,
  encodeList,
  itemAt,
  LOGGED_VALUES,
} from "../../evaluator/values.ts";
import type { EncodedValue } from "../../evaluator/values.ts";
import { leafOccurrences, type ActionOccurrence } from "../../spec/actionContext.ts";
import type { EvaluationError } from "../../spec/evaluationError.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { valueText } from "../../spec/moduleText.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../../spec/runModule.ts";
import {
  collectModelValueNames,
  int,
  model,
  printValue,
  seq,
  type TlaValue,
  type ValueStyle,
} from "../../spec/value.ts";
import type { ExpandedStep, Segment } from "../input/composition.ts";
import { elementsOf, type State } from "./states.ts";
import { withTraceEvaluator, type TraceSession } from "./traceEvaluator.ts";
import { labelledOccurrences } from "./traceModule.ts";

export type StepQuery =
  /**
   * The steps that match an event, the silent steps, or the steps of all actions. An event with only an action matches
   * all of its steps.
   */
  | { readonly from: State; readonly step: ExpandedStep | "silent" | "any" }
  /** The steps of all actions from any of the states. Their `state` is empty, so each occurs only once. */
  | { readonly fromAny: readonly State[]; readonly hasOmittedChoices?: boolean | undefined }
  /** The states in which a trace with these events may begin. */
  | { readonly first: readonly ExpandedStep[] };

export interface SpecStep {
  /** Absent for an initial state, a stuttering step, and possibly the step of an event that names no action. */
  readonly occurrence: ActionOccurrence | undefined;
  /** The values of the occurrence's arguments. */
  readonly args: readonly TlaValue[];
  /** After the variables, it has what the search remembers about the past, unless the step is not allowed. */
  readonly state: State;
  /** The properties that the step violates. The search can take the step if there are none. */
  readonly violated: readonly string[];
}

/** If any of these is set, steps may be missing. */
export interface Omissions {
  readonly isTruncated: boolean;
  /** Whether the steps of all actions omit arguments that range over an infinite or very large set. */
  readonly hasLargeDomain: boolean;
  /** The first error. It hides only the steps of one action from one state. */
  readonly error: EvaluationError | undefined;
}

export interface StepList extends Omissions {
  readonly steps: readonly SpecStep[];
}

export interface StepRequest {
  /** The header of the trace, for its constants. */
  readonly header: TraceHeader;
  readonly queries: readonly StepQuery[];
  /** The steps of an event or an action from one state are truncated at about this number. */
  readonly limit: number;
}

/** The kinds of steps other than those of an event, as in Steps.java. */
export const STEP_KINDS = { silent: -1, any: -2 } as const;

export interface EncodedOmissions extends Omit<Omissions, "error"> {
  readonly failure: EvaluationFailure | null;
}

/** The answer of Steps.java. Labels and states are indexes into `values`, and -1 stands for none. */
interface EncodedSteps {
  readonly values: readonly EncodedValue[];
  readonly answers: readonly (EncodedOmissions & {
    readonly steps: readonly (readonly [label: number, state: number, violated: readonly number[]])[];
  })[];
}

/** Lists steps with the same step function as the search. `runs` is the number of TLC runs that this took. */
export const listSteps = (
  { header, queries, limit }: StepRequest,
  spec: LoadedSpec,
  session: TraceSession,
): Promise<Answer<readonly StepList[]> & { readonly runs: number }> => {
  const segments = queries.map((query): Segment => ({ file: "", header, events: eventsOf(query) }));
  return withTraceEvaluator(segments, spec, session, async ({ evaluator, tables, events }) => {
    const encodedQueries = queries.map((query, index) => {
      if ("first" in query) return `${encodeSources({ states: [], first: index + 1 })} states`;
      if ("fromAny" in query) return `${encodeSources({ ...query, states: query.fromAny })} summary`;
      const kind =
        typeof query.step === "string" ? STEP_KINDS[query.step] : (tables.traces[index]?.[0] ?? 0) - 1;
      return `${encodeSources({ states: [query.from] })} steps ${kind}`;
    });
    const args = [events, limit, leafOccurrences(spec).length, encodeList(encodedQueries)].join(" ");
    const answer = await evaluator.request<EncodedSteps>("steps", args);
    const { runs } = evaluator;
    return answer.ok ? { ok: true, value: readStepLists(answer.value, spec), runs } : { ...answer, runs };
  });
};

const eventsOf = (query: StepQuery): readonly ExpandedStep[] => {
  if ("first" in query) return query.first;
  return "step" in query && typeof query.step !== "string" ? [query.step] : [];
};

/** The states from which a query starts. */
interface Sources {
  readonly states: readonly State[];
  /** The number of a segment of the request, starting at 1, whose initial states are included. */
  readonly first?: number | undefined;
  /** If set, open choices are made in TLC's own way, as on the path to these states. */
  readonly hasOmittedChoices?: boolean | undefined;
}

export const encodeSources = ({ states, first = 0, hasOmittedChoices = false }: Sources): string =>
  `${Number(hasOmittedChoices)} ${encodeTuple(states.map((state) => seq(state)))} ${first}`;

const INTERVAL = /^(-?\d+)\.\.(-?\d+)$/u;

/** Returns whether a request can contain a state from an answer. */
export const canBeSent = (state: State): boolean =>
  state
    .flatMap(collectModelValueNames)
    .every((name) => !containsUnlistedSet(model(name)) || INTERVAL.test(name));

/** Unlike other sets that are too large to list (`containsUnlistedSet`), an interval can be sent back. */
const STYLE: ValueStyle = {
  ...LOGGED_VALUES.style,
  modelValue: (name) => {
    const bounds = INTERVAL.exec(name)?.slice(1);
    return bounds === undefined
      ? valueText(model(name), LOGGED_VALUES)
      : `Conf_Interval(${bounds.map((bound) => valueText(int(Number(bound)), LOGGED_VALUES)).join(", ")})`;
  },
};

/** Unlike an empty value, an empty list is a tuple in TLC. */
export const encodeTuple = (values: readonly TlaValue[]): string =>
  `<<${values.map((value) => printValue(value, STYLE)).join(", ")}>>`;

export const readOmissions = (
  { isTruncated, hasLargeDomain, failure }: EncodedOmissions,
  spec: LoadedSpec,
): Omissions => ({
  isTruncated,
  hasLargeDomain,
  error: failure === null ? undefined : readEvaluationFailure(failure, spec),
});

/** Decodes the parts of steps from the table of an answer. */
export class StepReader {
  readonly #valueAt: (index: number) => TlaValue;
  readonly #spec: LoadedSpec;
  readonly #occurrences: readonly ActionOccurrence[];

  constructor(values: readonly EncodedValue[], spec: LoadedSpec) {
    this.#valueAt = createLoggedValueReader(values);
    this.#spec = spec;
    this.#occurrences = labelledOccurrences(spec);
  }

  value(index: number): TlaValue | undefined {
    return index < 0 ? undefined : this.#valueAt(index);
  }

  tuple(index: number): readonly TlaValue[] {
    return elementsOf(this.value(index));
  }

  step(label: number, violated: readonly number[]): Omit<SpecStep, "state"> {
    const [number, args] = this.tuple(label);
    return {
      occurrence: number?.kind === "int" ? itemAt(this.#occurrences, number.value - 1) : undefined,
      args: elementsOf(args),
      violated: [...new Set(violated.map((index) => itemAt(checkedProperties(this.#spec), index).name))],
    };
  }
}

const readStepLists = ({ values, answers }: EncodedSteps, spec: LoadedSpec): readonly StepList[] => {
  const reader = new StepReader(values, spec);
  return answers.map(({ steps, ...omissions }) => ({
    ...readOmissions(omissions, spec),
    steps: steps.map(([label, state, violated]) => ({
      ...reader.step(label, violated),
      state: reader.tuple(state),
    })),
  }));
};
