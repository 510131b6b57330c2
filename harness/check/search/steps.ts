import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { createNumbering } from "../../collections.ts";
import type { Answer } from "../../evaluator/answer.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import { createValueReader, encodeList, itemAt, LOGGED_VALUES } from "../../evaluator/values.ts";
import type { EncodedValue } from "../../evaluator/values.ts";
import type { ActionOccurrence } from "../../spec/actionContext.ts";
import type { EvaluationError } from "../../spec/evaluationError.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { decodeStrings, valueText } from "../../spec/moduleText.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../../spec/runModule.ts";
import { seq, type TlaValue } from "../../spec/value.ts";
import type { ExpandedStep, Segment } from "../input/composition.ts";
import type { State } from "./states.ts";
import { withTraceEvaluator, type TraceSession } from "./traceEvaluator.ts";
import { labelledOccurrences } from "./traceModule.ts";

export type StepQuery =
  /** The steps that match an event, or the silent steps. An event with only an action matches all of its steps. */
  | { readonly from: State; readonly step: ExpandedStep | "silent" }
  /** The states in which a trace with these events may begin. */
  | { readonly first: readonly ExpandedStep[] };

export interface SpecStep {
  /** Absent for an initial state, a stuttering step, and the step of an event that names no action. */
  readonly occurrence: ActionOccurrence | undefined;
  /** The values of the occurrence's arguments. */
  readonly args: readonly TlaValue[];
  /** After the variables, it has what the search remembers about the past, unless the step is not allowed. */
  readonly state: State;
  /** The first property that the step violates. If there is one, the search cannot take the step. */
  readonly violated: string | undefined;
}

export interface StepList {
  readonly steps: readonly SpecStep[];
  /** If either of these is set, steps may be missing. */
  readonly isTruncated: boolean;
  readonly error: EvaluationError | undefined;
}

export interface StepRequest {
  /** The header of the trace, for its constants. */
  readonly header: TraceHeader;
  readonly queries: readonly StepQuery[];
  /** A list is truncated at about this length. */
  readonly limit: number;
}

/** The answer of Steps.java. Labels and states are indexes into `values`, and -1 stands for none. */
interface EncodedSteps {
  readonly values: readonly EncodedValue[];
  readonly answers: readonly {
    readonly steps: readonly (readonly [label: number, state: number, violated: number])[];
    readonly isTruncated: boolean;
    readonly failure: EvaluationFailure | null;
  }[];
}

/** Lists steps with the same step function as the search. `runs` is the number of TLC runs that this took. */
export const listSteps = (
  { header, queries, limit }: StepRequest,
  spec: LoadedSpec,
  session: TraceSession,
): Promise<Answer<readonly StepList[]> & { readonly runs: number }> => {
  const segments = queries.map((query): Segment => {
    const events = "first" in query ? query.first : query.step === "silent" ? [] : [query.step];
    return { file: "", header, events };
  });
  return withTraceEvaluator(segments, spec, session, async ({ evaluator, tables, events }) => {
    const states = createNumbering();
    const encodedQueries = queries.map((query, index) => {
      if ("first" in query) return `-1 ${index + 1}`;
      const state = states.number(valueText(seq(query.from), LOGGED_VALUES));
      return `${state - 1} ${(tables.traces[index]?.[0] ?? 0) - 1}`;
    });
    const args = [events, limit, encodeList(states.items), encodeList(encodedQueries)].join(" ");
    const answer = await evaluator.request<EncodedSteps>("steps", args);
    const { runs } = evaluator;
    return answer.ok ? { ok: true, value: readStepLists(answer.value, spec), runs } : { ...answer, runs };
  });
};

const readStepLists = ({ values, answers }: EncodedSteps, spec: LoadedSpec): readonly StepList[] => {
  const valueAt = createValueReader(values);
  const occurrences = labelledOccurrences(spec);
  const elementsOf = (value: TlaValue | undefined): readonly TlaValue[] =>
    value?.kind === "seq" ? value.elements : [];
  const tupleAt = (index: number): readonly TlaValue[] =>
    index < 0 ? [] : elementsOf(decodeStrings(valueAt(index)));
  return answers.map(({ steps, isTruncated, failure }) => ({
    steps: steps.map(([label, state, violated]): SpecStep => {
      const [number, args] = tupleAt(label);
      return {
        occurrence: number?.kind === "int" ? itemAt(occurrences, number.value - 1) : undefined,
        args: elementsOf(args),
        state: tupleAt(state),
        violated: checkedProperties(spec)[violated]?.name,
      };
    }),
    isTruncated,
    error: failure === null ? undefined : readEvaluationFailure(failure, spec),
  }));
};
