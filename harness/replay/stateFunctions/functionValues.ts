import { hash } from "node:crypto";
import type { Problem, Result } from "../../../traces/problem.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { truncateText } from "../../common/text.ts";
import { createValueReader, encodeSpecValue, itemAt } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { canonicalText, entriesOf, type TlaValue } from "../../spec/values/value.ts";
import type { SpecState, StateList } from "../driver.ts";
import { DriverError } from "../driverFile/driverContext.ts";
import { ExpectedStates } from "./expectedStates.ts";
import type { HostReply, HostRequest, Table } from "./stateFunctionHost.ts";

/** The limit on the cached values and their parts. A simulation meets new states without end. */
const MAX_CACHE_SIZE = 2_000_000;

/** A longer key is replaced with its digest. */
const MAX_KEY_LENGTH = 64;

/** The drivers of a spec's mutants share the values. */
const cacheOf = memoizeByIdentity((_spec: LoadedSpec) => ({ values: new Map<string, TlaValue>(), size: 0 }));

/** Gets the values of state functions from the thread that evaluates them, in batches, and caches them. */
export const createFunctionValues = (
  spec: LoadedSpec,
  ask: (request: HostRequest, name: string) => HostReply,
  variablesOf: (name: string) => readonly string[],
) => {
  const cache = cacheOf(spec);
  const expected = new ExpectedStates();
  /** The functions for which a batch has run out of time or memory. */
  const unbatched = new Set<string>();

  /** A pure function depends only on its variables and its operands. */
  const pointOf = (name: string, state: SpecState, tuple: TlaValue): readonly string[] =>
    [...variablesOf(name).flatMap((variable) => state.get(variable) ?? []), tuple].map(encodeSpecValue);

  /** Caches the values in a state and in some expected states. A point without a value is left out, and is no error. */
  const prefetch = (name: string, current: SpecState, tuples: readonly TlaValue[]): void => {
    const points = new Map<string, readonly string[]>();
    for (const tuple of tuples)
      for (const state of [current, ...expected.take(callKey(name, tuple), tuples.length)]) {
        const point = pointOf(name, state, tuple);
        const key = pointKey(name, point);
        if (!cache.values.has(key)) points.set(key, point);
      }
    const request = { name, variables: variablesOf(name), points: [...points.values()] };
    const table = ask(request, name) as Result<Table>;
    if (!table.ok) return void unbatched.add(name);
    const { indexes, values } = table.value;
    const valueAt = createValueReader(values);
    for (const [position, key] of [...points.keys()].entries()) {
      const index = itemAt(indexes, position);
      if (index >= 0) cache.values.set(key, valueAt(index));
    }
    cache.size += points.size + values.length;
  };

  /** Applies a function to each tuple of operands. */
  const apply = (
    name: string,
    state: SpecState,
    tuples: readonly TlaValue[],
  ): readonly TlaValue[] | Error => {
    if (cache.size > MAX_CACHE_SIZE) Object.assign(cache, { values: new Map(), size: 0 });
    for (const tuple of tuples) expected.countUse(callKey(name, tuple));
    const calls = tuples.map((tuple) => ({ tuple, key: pointKey(name, pointOf(name, state, tuple)) }));
    const missing = calls.filter(({ key }) => !cache.values.has(key)).map(({ tuple }) => tuple);
    if (missing.length > 0 && !unbatched.has(name)) prefetch(name, state, missing);
    for (const { tuple, key } of calls) {
      if (cache.values.has(key)) continue;
      const encoded = new Map([...state].map(([variable, value]) => [variable, encodeSpecValue(value)]));
      const request = { name, state: encoded, operands: encodeSpecValue(tuple) };
      const result = ask(request, name) as Result<TlaValue>;
      if (!result.ok) return new DriverError(evaluationProblem(name, tuple, state, result.problems));
      cache.values.set(key, result.value);
      cache.size += encodeSpecValue(result.value).length;
    }
    return calls.flatMap(({ key }) => cache.values.get(key) ?? []);
  };

  return { apply, expectStates: (states: StateList): void => expected.expect(states) };
};

const callKey = (name: string, tuple: TlaValue): string => `${name} ${encodeSpecValue(tuple)}`;

const pointKey = (name: string, point: readonly string[]): string => {
  const text = `${name} ${point.join(" ")}`;
  return text.length > MAX_KEY_LENGTH ? hash("sha256", text, "base64") : text;
};

const evaluationProblem = (
  name: string,
  tuple: TlaValue,
  state: SpecState,
  [problem]: readonly Problem[],
): Problem => {
  const operands = entriesOf(tuple).map(([, operand]) => canonicalText(operand));
  const call = operands.length === 0 ? name : `${name}(${operands.join(", ")})`;
  const values = [...state].map(([variable, value]) => `${variable} = ${truncateText(canonicalText(value))}`);
  return {
    code: "INC050",
    ...problem,
    message: `the driver reports ${call}, which TLC cannot evaluate in the state ${values.join(", ")}: ${problem?.message ?? ""}`,
    ...(problem?.line !== undefined &&
      problem.code === "INC050" && {
        repair: `Give ${name} a value in every state in which the driver reports it.`,
      }),
  };
};
