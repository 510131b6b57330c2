import { QUOTED } from "../../../traces/format/jsonValue.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import { containsUnlistedSet, itemAt, type EncodedValue } from "../../evaluator/values.ts";
import { sortValueText } from "../../common/numericOrder.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { decodeText } from "../../spec/generate/moduleText.ts";
import {
  formatEvaluationError,
  readEvaluationFailure,
  type EvaluationFailure,
} from "../../spec/generate/runModule.ts";
import { canonicalText, fn, stateText, type TlaValue } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import type { IncompletePart } from "../checkReport.ts";
import { readOmissions, StepReader, type EncodedOmissions, type Omissions } from "../search/steps.ts";
import { decodeLocation, type Binding } from "./actionTargets.ts";
import type { FalsePart, Findings, MissingArgument, StateValues, Successor } from "./evidence.ts";
import { compareOperands, type FailedComparison } from "./operandComparison.ts";
import { authored, negate } from "../../spec/load/authoredSource.ts";

/** A definition in the logged state. One with parameters is evaluated only at the logged points. */
export interface LoggedDefinition {
  readonly name: string;
  readonly points: readonly TlaValue[] | undefined;
}

/** What the indexes in the answer to a query refer to. */
export interface Query {
  readonly definitions: readonly LoggedDefinition[];
  readonly predicates: readonly string[];
  readonly bindings: readonly Binding[];
  /** The number of states that the search has found before the event, without silent steps. */
  readonly stateCount: number;
}

type Texts = Readonly<Record<string, string>>;

/** The output of FalsePart.java. The keys of `values` are locations. */
export interface EncodedPart extends Omit<FalsePart, "condition"> {
  readonly at: string;
  readonly calls: readonly string[];
  readonly args: Texts;
  readonly values: Texts;
  readonly comparison: readonly [logged: string, expected: string, FailedComparison["relation"]] | null;
}

/** The index of the state in the table, and then that of each value of a logged definition. */
type EncodedState = readonly number[];

interface EncodedStep {
  readonly from: number;
  readonly label: number;
  readonly state: EncodedState;
  readonly violated: readonly number[];
  readonly branches?: readonly number[];
  readonly violationParts?: readonly (readonly EncodedPart[])[];
  readonly predicate?: number;
  readonly predicateParts?: readonly EncodedPart[];
}

interface EncodedDomain extends EncodedPart {
  readonly binding: number;
  readonly isEmpty: boolean;
  /** Null if the set is too large to print. */
  readonly set: string | null;
}

/** The answer of WhyNot.java to one query. */
export interface EncodedFindings {
  readonly values: readonly EncodedValue[];
  /** The number of distinct given and initial states. */
  readonly roots: number;
  readonly states: readonly EncodedState[];
  readonly stateOmissions: EncodedOmissions;
  readonly isBoundReached: boolean;
  readonly invalidStates: readonly EncodedStep[];
  readonly successors: readonly EncodedStep[];
  readonly successorOmissions: EncodedOmissions;
  readonly disabled?: {
    readonly guards: readonly (readonly EncodedPart[])[];
    readonly domains: readonly EncodedDomain[];
    readonly otherInstances: readonly Texts[];
    readonly hasInstance: boolean;
    readonly failure: EvaluationFailure | null;
  };
}

const STATE_TOO_LARGE = "a state contains a set that is too large to enumerate";

export const readFindings = (answer: EncodedFindings, query: Query, spec: DeclaredSpec): Findings => {
  const reader = new StepReader(answer.values, spec);
  const readState = createStateReader(reader, query, spec);
  const readParts = (parts: readonly EncodedPart[] = []) => readFalseParts(parts, spec);
  const states = answer.states.map(readState);
  const readSuccessor = ({ violated, predicate = -1, ...step }: EncodedStep): Successor => ({
    ...reader.step(step.label, violated),
    before: itemAt(states, step.from),
    after: readState(step.state),
    branches: step.branches,
    violations: violated.map((property, index) => ({
      name: itemAt(checkedProperties(spec), property).name,
      parts: readParts(step.violationParts?.[index]),
    })),
    falsePredicate:
      predicate < 0
        ? undefined
        : { name: itemAt(query.predicates, predicate), parts: readParts(step.predicateParts) },
  });
  const successors = answer.successors.map(readSuccessor);
  const keyOf = (state: StateValues): string => stateText(state.filter((value) => value !== undefined));
  const frontier = [...new Map(states.map((state) => [keyOf(state), state])).values()];
  const { guards = [], domains = [], otherInstances = [], hasInstance = false } = answer.disabled ?? {};
  return {
    definitions: query.definitions.map(({ name }) => name),
    states: answer.states.map(([state = -1]) => reader.tuple(state)),
    frontier,
    boundReached: answer.isBoundReached,
    successors,
    guards: guards.map(readParts),
    missingArguments: domains.map((domain) =>
      readDomain(domain, itemAt(query.bindings, domain.binding), spec),
    ),
    otherInstances: otherInstances.map(decodeTexts),
    hasInstance,
    invalidInitialStates: answer.invalidStates.map(({ state, violated }) => ({
      state: readState(state),
      violated: reader.step(-1, violated).violated,
    })),
    enabled: [],
    incomplete: [
      ...incompleteParts(answer, query, spec),
      ...(successors.some(({ after }) => spec.model.variables.some((_, index) => after[index] === undefined))
        ? [{ what: "successors", reason: STATE_TOO_LARGE } as const]
        : []),
    ],
    hasFailed: answer.successorOmissions.failure !== null,
  };
};

const createStateReader = (
  reader: StepReader,
  { definitions }: Query,
  { model }: LoadedSpec,
): ((state: EncodedState) => StateValues) => {
  const isTooLarge = memoizeByIdentity(containsUnlistedSet);
  return ([state = -1, ...indexes]) =>
    [
      ...reader.tuple(state).slice(0, model.variables.length),
      ...definitions.map(({ points }) => {
        const values = indexes.splice(0, points?.length ?? 1).flatMap((index) => reader.value(index) ?? []);
        if (points === undefined) return values[0];
        return values.length < points.length
          ? undefined
          : fn(points.map((point, index) => [point, itemAt(values, index)]));
      }),
    ].map((value) => (value === undefined || isTooLarge(value) ? undefined : value));
};

/** Returns why steps may be missing from a list, if they may. `truncation` is the reason for a truncated list. */
export const describeOmissions = (
  { error, hasLargeDomain, isTruncated }: Omissions,
  truncation: string,
): string | undefined => {
  if (error !== undefined) return formatEvaluationError(error);
  if (hasLargeDomain) return "their arguments range over an infinite or very large set";
  return isTruncated ? truncation : undefined;
};

const incompleteParts = (
  { roots, states, successors, disabled, ...answer }: EncodedFindings,
  { stateCount }: Query,
  spec: LoadedSpec,
): readonly IncompletePart[] => {
  const describe = (omissions: EncodedOmissions, count: number, noun: string): string | undefined =>
    describeOmissions(
      readOmissions(omissions, spec),
      count === 0
        ? "the action has too many instances"
        : `there are more than ${count} ${noun}; ${count} were examined`,
    );
  const statesReason =
    roots < stateCount
      ? `there are ${stateCount}; ${roots} were examined`
      : describe(answer.stateOmissions, states.length, "states");
  const reasons = [
    ["states", statesReason],
    ["guards", disabled?.failure && formatEvaluationError(readEvaluationFailure(disabled.failure, spec))],
    ["successors", describe(answer.successorOmissions, successors.length, "successors")],
    ["enabled", statesReason && "only some of the matching states were examined"],
  ] as const;
  return reasons.flatMap(([what, reason]) => (reason == null ? [] : { what, reason }));
};

export const readFalseParts = (parts: readonly EncodedPart[], spec: LoadedSpec): readonly FalsePart[] =>
  preferAuthored(parts, spec).map((part) => readPart(part, spec));

/** A translation has conditions of its own, such as the tests of a `match`. They are shown only as a last resort. */
const preferAuthored = (parts: readonly EncodedPart[], spec: LoadedSpec): readonly EncodedPart[] => {
  const authoredParts = parts.filter(({ at }) => authored(spec, decodeLocation(at)).isExact);
  return authoredParts.length > 0 ? authoredParts : parts;
};

const readPart = (
  { at, calls, args, values, comparison, ...flags }: EncodedPart,
  spec: LoadedSpec,
): FalsePart => {
  const expressionAt = (location: string) => authored(spec, decodeLocation(location));
  const source = (location: string): string => expressionAt(location).text;
  const texts = new Map(
    Object.entries(decodeTexts(values))
      // A part of the translation of an expression does not have the value of that expression.
      .filter(([location]) => expressionAt(location).isExact)
      .map(([location, value]) => [source(location), value] as const)
      .filter(([text, value]) => text !== value),
  );
  const difference =
    comparison &&
    expressionAt(comparison[0]).isExact &&
    expressionAt(comparison[1]).isExact &&
    compareOperands(
      { logged: source(comparison[0]), expected: source(comparison[1]), relation: comparison[2] },
      texts,
    );
  const positionOf = (location: string) => {
    const { module, line, column } = expressionAt(location).at;
    return { module, line, column };
  };
  // A translation calls operators of its own, whose conditions are reported at the call.
  const authoredCalls = calls
    .filter((call) => expressionAt(call).isExact && source(call) !== source(at))
    .map((call) => ({ expression: source(call), at: positionOf(call) }));
  const condition = {
    args: decodeTexts(args),
    conjunct: flags.isNegated && expressionAt(at).isExact ? negate(spec, source(at)) : source(at),
    at: positionOf(at),
    values: Object.fromEntries([...texts].filter(([text, value]) => !isLiteralOf(text, value))),
    ...(authoredCalls.length > 0 && { calls: authoredCalls }),
    ...(difference && { comparison: difference }),
  };
  return { ...flags, condition };
};

/** Returns whether an expression only spells its value in another way, like `<< >>` or `{2,1}`. */
const isLiteralOf = (expression: string, valueText: string): boolean => {
  const literal = tryParseTlaValue(expression);
  // Every name parses as a model value. Skipping names avoids parsing the large values of variables.
  if (literal === null || literal.kind === "model") return false;
  const value = tryParseTlaValue(valueText);
  return value !== null && canonicalText(literal) === canonicalText(value);
};

/** A large set is shown as the source text of its definition. */
const readDomain = (
  { set, isEmpty, ...part }: EncodedDomain,
  { symbol, parameter, definition }: Binding,
  spec: LoadedSpec,
): MissingArgument => ({
  symbol,
  parameter,
  isEmpty,
  domain: readPart(part, spec).condition,
  set:
    set === null
      ? authored(spec, definition?.at ?? decodeLocation(part.at)).text.replaceAll(/\s+/gu, " ")
      : readText(set),
});

/** TLC prints the empty sequence of a given state as `<< >>`, because it is a function without keys. */
const readText = (text: string): string =>
  sortValueText(decodeText(text)).replaceAll(
    new RegExp(`(${QUOTED})|<< >>`, "g"),
    (_, literal?: string) => literal ?? "<<>>",
  );

const decodeTexts = (texts: Texts): Texts =>
  Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, readText(text)]));
