import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { Answer } from "../../evaluator/answer.ts";
import { encodeFields, type Fields } from "../../evaluator/fields.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import {
  containsUnlistedSet,
  createLoggedValueReader,
  itemAt,
  LOGGED_VALUES,
} from "../../evaluator/values.ts";
import type { EncodedValue } from "../../evaluator/values.ts";
import { leafOccurrences, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { valueText } from "../../spec/generate/moduleText.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../../spec/generate/runModule.ts";
import { model, printValue, quote, seq, type TlaValue, type ValueStyle } from "../../spec/values/value.ts";
import { elementsOf, type State } from "./states.ts";
import { decodeLabel } from "./stepLabels.ts";
import { withTraceEvaluator, type TraceSession } from "./traceEvaluator.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";

/** Asks for the steps of all actions from any of some states. */
export interface StepQuery {
  readonly states: readonly State[];
  /** If set, open choices are made in TLC's own way, as on the path to these states. */
  readonly hasOmittedChoices?: boolean | undefined;
  /** If set, the `state` of the steps is empty, so that each step occurs only once. */
  readonly isSummary?: boolean;
}

export interface SpecStep {
  /** Absent for a stuttering step, and possibly for the step of an event that names no action. */
  readonly occurrence: ActionOccurrence | undefined;
  /** The values of the occurrence's arguments. */
  readonly args: readonly TlaValue[];
  /** The values of `pickNamesOf`, as far as the vocabulary has these picks (see `isPicked`). */
  readonly picks?: readonly TlaValue[];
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
  /** The steps of an action from one state are truncated at about this number. */
  readonly limit: number;
}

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
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<Answer<readonly StepList[]> & { readonly runs: number }> =>
  withTraceEvaluator(
    [{ file: "", header, events: [] }],
    spec,
    session,
    async ({ evaluator, batchFields }) => {
      const answer = await evaluator.request<EncodedSteps>("steps", {
        ...batchFields,
        limit,
        actionCount: leafOccurrences(spec).length,
        queries: queries.map((query) =>
          encodeFields({ ...sourceFields(query), hasStates: query.isSummary !== true }),
        ),
      });
      const { runs } = evaluator;
      return answer.ok ? { ok: true, value: readStepLists(answer.value, spec), runs } : { ...answer, runs };
    },
  );

export const sourceFields = ({ states, hasOmittedChoices = false }: StepQuery): Fields => ({
  hasOmittedChoices,
  states: encodeTuple(states.map((state) => seq(state))),
});

/** A set that is too large to list goes back as the text that TLC has printed, which PrintedValue.java parses. */
const STYLE: ValueStyle = {
  ...LOGGED_VALUES.style,
  modelValue: (name) =>
    containsUnlistedSet(model(name)) ? `Conf_Printed(${quote(name)})` : valueText(model(name), LOGGED_VALUES),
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
  readonly #spec: DeclaredSpec;
  readonly #occurrences: readonly ActionOccurrence[];

  constructor(values: readonly EncodedValue[], spec: DeclaredSpec) {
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
    return {
      ...decodeLabel(this.value(label), this.#occurrences),
      violated: [...new Set(violated.map((index) => itemAt(checkedProperties(this.#spec), index).name))],
    };
  }
}

const readStepLists = ({ values, answers }: EncodedSteps, spec: DeclaredSpec): readonly StepList[] => {
  const reader = new StepReader(values, spec);
  return answers.map(({ steps, ...omissions }) => ({
    ...readOmissions(omissions, spec),
    steps: steps.map(([label, state, violated]) => ({
      ...reader.step(label, violated),
      state: reader.tuple(state),
    })),
  }));
};
