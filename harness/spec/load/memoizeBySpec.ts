import { isDeepStrictEqual } from "node:util";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { LoadedSpec } from "./loadSpec.ts";

const withoutCode = (fields: object): unknown =>
  Object.entries(fields).map(([name, value]: readonly [string, unknown]) => [
    name,
    typeof value === "function" || value,
  ]);

/**
 * Memoizes a static analysis, also for a later spec that is equal apart from its functions.
 * Under `--watch`, an unchanged spec keeps its `shape` from run to run.
 */
export const memoizeBySpec = <Spec extends LoadedSpec, Value>(
  analyze: (spec: Spec) => Value,
): ((spec: Spec) => Value) => {
  const latestByShape = new WeakMap<object, { readonly inputs: unknown; readonly value: Value }>();
  return memoizeByIdentity((spec: Spec) => {
    const inputs = withoutCode(spec);
    const latest = latestByShape.get(spec.shape);
    if (latest !== undefined && isDeepStrictEqual(latest.inputs, inputs)) return latest.value;
    const value = analyze(spec);
    latestByShape.set(spec.shape, { inputs, value });
    return value;
  });
};
