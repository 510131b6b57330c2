import type { PickedEvent } from "../../../traces/logs/itf/itfPicks.ts";
import { createNumbering } from "../../common/collections.ts";
import type { Stop } from "../../evaluator/answer.ts";
import { encodePlan } from "../../evaluator/branches.ts";
import { encodeFields } from "../../evaluator/fields.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import { itemAt } from "../../evaluator/values.ts";
import { leafOccurrences, occurrencesOf } from "../../spec/actions/actionContext.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { operatorParameters } from "../../spec/syntax/loggableOperators.ts";
import { childValues, quote, type TlaValue } from "../../spec/values/value.ts";
import { isInitialStep, type ExpandedStep, type Segment } from "../convert/composition.ts";
import { loggedPoints, predicateOperands } from "../matcher/loggedOperators.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { takeStates, type State } from "../search/states.ts";
import { encodeTuple, sourceFields } from "../search/steps.ts";
import { withTraceEvaluator, type TraceEvaluator, type TraceSession } from "../search/traceEvaluator.ts";
import { actionTargets } from "./actionTargets.ts";
import { noFindings, type Findings } from "./evidence.ts";
import { readFindings, type EncodedFindings, type LoggedDefinition, type Query } from "./readFindings.ts";

/** A segment, and what the search knows about its first unmatched event. */
export type Unmatched = Pick<SegmentResult, "input" | "trace" | "matched" | "frontier" | "hitSilentBound">;

export interface WhyNotRequest {
  readonly results: readonly Unmatched[];
  /** Whether to find the false parts of guards, properties and predicates, and the branches of steps. */
  readonly wantsParts: boolean;
  /** The number of successors that are examined for each event. */
  readonly limit: number;
}

export interface WhyNotAnswer {
  /** If the request was stopped, some results have none. */
  readonly findings: readonly (Findings | undefined)[];
  readonly stop: Stop | undefined;
  readonly runs: number;
}

/** Asks the evaluator why the first unmatched event of each result cannot be taken. */
export const whyNot = (
  { results, wantsParts, limit }: WhyNotRequest,
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<WhyNotAnswer> => {
  const segments = results.flatMap((result) => [eventSegment(result), initialSegment(result, spec)]);
  const loggedSegments = results.map((result) => ({ ...result.trace, events: [unmatchedStep(result)] }));
  return withTraceEvaluator(segments, spec, { ...session, loggedSegments }, async (traceEvaluator) => {
    // Many histories of a small object fail at the same operation in the same states.
    const distinct = createNumbering();
    const queries = results.map((result, index) => {
      const query = createQuery(result, { ...traceEvaluator, index: 2 * index, wantsParts }, spec);
      return query && { ...query, number: distinct.number(query.encoded) };
    });
    const { evaluator, batchFields } = traceEvaluator;
    const fields = {
      ...batchFields,
      limit,
      actionCount: leafOccurrences(spec).length,
      coverage: encodePlan(wantsParts ? planCoverage(spec) : undefined),
      modules: quotableModules(spec),
      root: quote(spec.cfg.specification ?? spec.cfg.next ?? ""),
      propertyNames: `<<${checkedProperties(spec)
        .map(({ name }) => quote(name))
        .join(", ")}>>`,
      queries: distinct.items,
    };
    const parts: EncodedFindings[] = [];
    const answer = await evaluator.request("whyNot", fields, {
      onPart: (part) => parts.push(part as EncodedFindings),
    });
    const findings = queries.map((query) => {
      if (query === null) return noFindings("the states before the event are unknown");
      const part = parts[query.number - 1];
      return part && readFindings(part, query, spec);
    });
    return { findings, stop: answer.ok ? undefined : answer.stop, runs: evaluator.runs };
  });
};

/** Returns the modules whose source text a reason can quote. */
export const quotableModules = ({ modules }: LoadedSpec): readonly string[] =>
  [...modules.byName.keys()].filter((name) => /^\w+$/.test(name));

const unmatchedStep = ({ trace, matched }: Unmatched): ExpandedStep => {
  const step = trace.events[matched];
  if (step === undefined) throw new Error("a fully matched trace cannot diverge");
  return step;
};

/** The successors are compared with the logged state afterward, so the event has only its action and arguments. */
export const eventSegment = (result: Unmatched): Segment => {
  const { line, event, silentRules, picks }: ExpandedStep & PickedEvent = unmatchedStep(result);
  const { seq, action, args } = event;
  const { file, header } = result.trace;
  const step = { line, event: { seq, action, args }, silentRules, picks };
  return { file, header, events: [step] };
};

const startsInInit = ({ trace, matched }: Unmatched): boolean => matched === 0 && trace.start === undefined;

/** Returns the events that determine the initial states, if the unmatched event is tried in these. */
const initialSegment = (result: Unmatched, spec: LoadedSpec): Segment => {
  const { file, header, events, order } = result.input;
  const isRelevant = (step: ExpandedStep, index: number): boolean => index === 0 || isInitialStep(step, spec);
  return { file, header, order, events: startsInInit(result) ? events.filter(isRelevant) : [] };
};

/** The kinds of an event that names no action (Steps.java), and of one that is no step (WhyNot.java). */
const ANY_STEP = -2;
const NO_STEP = -3;

/** `index` is that of the result's event segment in the tables. Returns null if the states are unknown. */
const createQuery = (
  result: Unmatched,
  { tables, index, wantsParts }: TraceEvaluator & { readonly index: number; readonly wantsParts: boolean },
  spec: DeclaredSpec,
): (Query & { readonly encoded: string }) | null => {
  const states = givenStates(result);
  if (states.length === 0 && !startsInInit(result)) return null;
  const { event } = unmatchedStep(result);
  const first = startsInInit(result)
    ? tables.initialValues.indexOf(tables.initialValues[index + 1] ?? "") + 1
    : 0;
  const isAction = occurrencesOf(event.action, spec.shape).length > 0;
  const ownKind = isAction ? itemAt(itemAt(tables.kinds, index), 0) : NO_STEP;
  const definitions = Object.entries(event.state ?? {})
    .filter(([name]) => !tables.stateVariables.includes(name))
    .map(([name, logged]): LoggedDefinition => {
      const hasParameters = operatorParameters(name, spec.model).length > 0;
      return { name, points: hasParameters ? childValues(loggedPoints(logged, spec)) : undefined };
    })
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
  const predicates = predicateOperands(event.where, spec);
  const { encoded: targets, bindings } = actionTargets(event, tables, spec);
  const encoded = encodeFields({
    ...sourceFields({ states, hasOmittedChoices: result.frontier?.hasOmittedChoices }),
    first,
    silentRules: tables.silentRules[index]?.get(0)?.flat() ?? [],
    silentBound: silentBound(result, spec),
    kind: event.action === undefined ? ANY_STEP : ownKind,
    definitionCalls: encodeCalls(definitions.flatMap((definition) => callsOf(definition, spec))),
    predicateCalls: encodeCalls(predicates.map(([name, operands]) => [name, childValues(operands)])),
    wantsParts,
    targets,
  });
  const stateCount = result.frontier?.count ?? 0;
  return { encoded, definitions, predicates: predicates.map(([name]) => name), bindings, stateCount };
};

/** The total length of the frontier states that are examined. The first state is examined in any case. */
const MAX_STATE_CHARACTERS = 2_000_000;

/** The search reports only a sample of very many states, so the start of a segment is added. */
const givenStates = ({ trace, matched, frontier }: Unmatched): readonly State[] => [
  ...takeStates(frontier?.states ?? [], MAX_STATE_CHARACTERS),
  ...((matched === 0 && trace.start) || []),
];

/** Returns the number of silent steps that may follow the given states before the unmatched step, or -1 for none. */
const silentBound = (result: Unmatched, spec: DeclaredSpec): number => {
  const step = unmatchedStep(result);
  const plan = planSilentSteps(spec);
  if (plan === undefined || step.followsStateCheck === true || isInitialStep(step, spec)) return -1;
  if (result.frontier?.hasSilentSteps === true) return -1;
  // The search takes relevant steps beyond the default bound. If that has hidden nothing, all states count.
  const isUnbounded = !plan.isExplicit && result.frontier !== undefined && !result.hitSilentBound;
  return isUnbounded ? 2 ** 30 : plan.max;
};

type Call = readonly [name: string, operands: readonly TlaValue[]];

const callsOf = ({ name, points }: LoggedDefinition, { model }: LoadedSpec): readonly Call[] =>
  points?.map((point) => [
    name,
    operatorParameters(name, model).length === 1 ? [point] : childValues(point),
  ]) ?? [[name, []]];

const encodeCalls = (calls: readonly Call[]): string =>
  `<<${calls.map(([name, operands]) => `<<${quote(name)}, ${encodeTuple(operands)}>>`).join(", ")}>>`;
