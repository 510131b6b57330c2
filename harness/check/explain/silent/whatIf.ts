import type { PickedEvent } from "../../../../traces/logs/itf/itfPicks.ts";
import { encodeFields } from "../../../evaluator/fields.ts";
import { itemAt, type EncodedValue } from "../../../evaluator/values.ts";
import { occurrencesOf } from "../../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { EnabledAction } from "../../checkReport.ts";
import type { ExpandedStep, Segment, SilentRule } from "../../convert/composition.ts";
import { labelledOccurrences } from "../../matcher/actionSteps.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import type { State } from "../../search/states.ts";
import { parseStep } from "../../search/stepLabels.ts";
import { sourceFields, StepReader } from "../../search/steps.ts";
import { withTraceEvaluator, type TraceSession } from "../../search/traceEvaluator.ts";
import type { FalsePart } from "../evidence.ts";
import { readFalseParts, type EncodedPart } from "../readFindings.ts";
import { quotableModules } from "../whyNot.ts";

/** Steps that match in none of some states, and the silent steps that may precede them. */
export interface Goal {
  readonly result: SegmentResult;
  readonly states: readonly State[];
  readonly rules: readonly SilentRule[];
  /** The check of the state before an event, its step, or both. */
  readonly steps: readonly (ExpandedStep & PickedEvent)[];
}

/** A silent step that is taken as if the `parts` were true. */
export interface ForcedStep {
  readonly step: EnabledAction;
  readonly parts: readonly FalsePart[];
}

/** A silent step, and the instances that it would add to the goal's action, such as the handling of a new message. */
export interface Producer {
  readonly step: EnabledAction;
  readonly added: readonly EnabledAction[];
}

export interface WhatIfAnswer {
  /** The sequences of steps after which the goal matches with the fewest forced conditions. Bounds are ignored. */
  readonly paths: readonly (readonly ForcedStep[])[];
  /** Only listed if there is no such path. */
  readonly producers: readonly Producer[];
}

/** The answer of WhatIf.java to one query. Labels are indexes into `values`. */
interface EncodedAnswer {
  readonly values: readonly EncodedValue[];
  readonly paths: readonly (readonly { readonly label: number; readonly parts: readonly EncodedPart[] }[])[];
  readonly instances: readonly { readonly label: number; readonly added: readonly number[] }[];
}

/** Asks which silent steps would let each goal match. If the request is stopped, the last answers are missing. */
export const whatIf = (goals: readonly Goal[], spec: DeclaredSpec, session: TraceSession) =>
  withTraceEvaluator(goals.map(toSegment), spec, session, async ({ evaluator, tables, batchFields }) => {
    const queries = goals.map(({ result, states, steps }, index) => {
      const kinds = itemAt(tables.kinds, index);
      const isAction = occurrencesOf(steps.at(-1)?.event.action, spec.shape).length > 0;
      return encodeFields({
        ...sourceFields({ states: sampleOf(states), hasOmittedChoices: result.frontier?.hasOmittedChoices }),
        silentKinds: tables.silentRules[index]?.get(0)?.map(([number]) => number - 1) ?? [],
        eventKinds: kinds.slice(1),
        openKind: isAction ? itemAt(kinds, 0) : -1,
      });
    });
    const answers: WhatIfAnswer[] = [];
    await evaluator.request(
      "whatIf",
      { ...batchFields, modules: quotableModules(spec), queries },
      { onPart: (part) => answers.push(readAnswer(part as EncodedAnswer, spec)) },
    );
    return { answers, runs: evaluator.runs };
  });

/** The first event has the rules, and the goal's action without arguments. */
const toSegment = ({ result: { trace }, rules, steps }: Goal): Segment => ({
  file: trace.file,
  header: trace.header,
  events: [
    { line: 0, event: { seq: 0, action: steps.at(-1)?.event.action }, silentRules: rules },
    ...steps.map(({ line, event, picks }) => ({ line, event, picks })),
  ],
});

const MAX_STATES = 12;

/** The states are in breadth-first order, so the sample ranges from no silent step to the most. */
const sampleOf = (states: readonly State[]): readonly State[] =>
  states.length <= MAX_STATES
    ? states
    : Array.from({ length: MAX_STATES }, (_, index) =>
        itemAt(states, Math.round((index * (states.length - 1)) / (MAX_STATES - 1))),
      );

const readAnswer = ({ values, paths, instances }: EncodedAnswer, spec: DeclaredSpec): WhatIfAnswer => {
  const reader = new StepReader(values, spec);
  const occurrences = labelledOccurrences(spec);
  const stepsAt = (label: number): readonly EnabledAction[] =>
    [parseStep(reader.value(label) ?? null, occurrences)].filter((step) => step !== null);
  return {
    paths: paths.map((path) =>
      path.flatMap(({ label, parts }) =>
        stepsAt(label).map((step) => ({ step, parts: readFalseParts(parts, spec) })),
      ),
    ),
    producers: instances.flatMap(({ label, added }) =>
      stepsAt(label).map((step) => ({ step, added: added.flatMap(stepsAt) })),
    ),
  };
};
