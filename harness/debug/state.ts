import type { StateChange, State } from "./protocol.ts";
import { failure, success, type Problem, type Result } from "../../traces/problem.ts";
import type { TraceHeader } from "../../traces/format/traceTypes.ts";
import type { TraceSession } from "../check/search/traceEvaluator.ts";
import type { Stop } from "../evaluator/answer.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import { formatEvaluationError } from "../spec/generate/runModule.ts";
import { canonicalText, createValueDiff, sameValue, toItf, type TlaValue } from "../spec/values/value.ts";
import { tryParseTlaValue } from "../spec/values/valueParser.ts";

/** The context that TLC needs for a query about a state. */
export interface QueryContext {
  readonly header: TraceHeader;
  readonly spec: DeclaredSpec;
  readonly session: Omit<TraceSession, "coverage">;
}

/** The values of a state, in the order of the spec's variables, followed by its history. */
export type StateValues = readonly TlaValue[];

type NamedValues = readonly (readonly [name: string, value: TlaValue])[];

/** Pairs the spec's variables with their values. */
export const toNamedValues = (values: StateValues, { model }: LoadedSpec): NamedValues =>
  values.slice(0, model.variables.length).map((value, index) => [model.variables[index]?.name ?? "", value]);

/** Converts named values to the ITF form that an event uses for its arguments. */
export const toItfFields = (values: NamedValues) =>
  Object.fromEntries(values.map(([name, value]) => [name, toItf(value)]));

export const formatState = (values: StateValues, spec: LoadedSpec): State => ({
  variables: Object.fromEntries(
    toNamedValues(values, spec).map(([name, value]) => [name, canonicalText(value)]),
  ),
  history: values.slice(spec.model.variables.length).map(canonicalText),
});

/** Parses an untrusted state. Fails with USE064 if it is invalid. */
export const parseState = (
  { variables, history }: State,
  { model }: Pick<LoadedSpec, "model">,
): Result<StateValues> => {
  const values: TlaValue[] = [];
  for (const { name } of model.variables) {
    const text = Object.hasOwn(variables, name) ? variables[name] : undefined;
    if (text === undefined) return failure(invalidStateProblem(`${name} is missing`));
    const value = tryParseTlaValue(text);
    if (value === null)
      return failure(
        invalidStateProblem(`${name} is not a TLA+ value, or has a set that is too large to list`),
      );
    values.push(value);
  }
  for (const text of history ?? []) {
    const value = tryParseTlaValue(text);
    if (value === null) return failure(invalidStateProblem("its history is not a list of TLA+ values"));
    values.push(value);
  }
  return success(values);
};

const invalidStateProblem = (reason: string): Problem => ({
  code: "USE064",
  message: `invalid state: ${reason}`,
  repair: "Pass a state exactly as the debugger returned it.",
});

/** Describes why a query has no answer, or only a part of it. */
export const describeStop = (stop: Stop): string => {
  if (stop.cause === "input") return stop.problems[0]?.message ?? "TLC rejected the spec";
  if (stop.cause !== "evaluation") return stop.reason;
  const error = { ...stop.error, message: stripJavaNames(stop.error.message) };
  return error.at === undefined ? error.message : formatEvaluationError(error);
};

/** Removes the Java method and class names from a TLC error message. */
const stripJavaNames = (message: string): string =>
  message
    .replace(
      /the operator overridden by the Java method\s[^(]*?\.(\w+)\.(\w+)\([^)]*\),\s*but it produced the following error:\s*/,
      "$2 of $1: ",
    )
    .replace(/Cannot cast [\w.]+\.(\w+)Value to [\w.]+\.(\w+)Value/, "expected $2, got $1");

/** Returns the leaves that differ between two states. */
export const diffStates = (
  before: StateValues,
  after: StateValues,
  spec: LoadedSpec,
): readonly StateChange[] =>
  toNamedValues(after, spec)
    .flatMap(([name, value], index) => diffValues(name, before[index] ?? value, value))
    .map(({ path, expected, logged, sets }) => ({
      path,
      before: expected,
      after: logged,
      ...(sets && { added: sets.surplus, removed: sets.missing }),
    }));

/**
 * Returns whether to compare two sequences as a whole. Short sequences are easier to read that way, and
 * removing the first element would otherwise show up as a change to every element.
 */
const shouldCompareWhole = (before: TlaValue, after: TlaValue): boolean => {
  if (before.kind !== "seq" || after.kind !== "seq") return false;
  const isShort = canonicalText(before).length + canonicalText(after).length <= MAX_SHORT_LENGTH;
  const hasMoved = (element: TlaValue, index: number): boolean =>
    !sameValue(element, after.elements[index] ?? element);
  return isShort || (before.elements.length !== after.elements.length && before.elements.some(hasMoved));
};

const MAX_SHORT_LENGTH = 80;

const diffValues = createValueDiff(shouldCompareWhole);
