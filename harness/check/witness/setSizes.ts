import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { Binder } from "../../spec/actions/actionContext.ts";
import {
  innerExpression,
  bindArguments,
  collectReachable,
  type Application,
  type Expression,
  type BoundGroup,
} from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { unqualifiedName } from "../../spec/syntax/scope.ts";
import { fromItf, childValues } from "../../spec/values/value.ts";

// These estimates only determine which checks a witness includes. If an estimate is wrong, TLC is slow, fails
// to evaluate the witness, or checks less, in which case the witness documents the omission.

export interface SetSizes {
  /** Estimates the number of values that a binder ranges over. Returns Infinity for sets such as Nat. */
  readonly estimateBinder: (binder: Binder) => number;
  /** Estimates the maximum number of value combinations that TLC tries in one evaluation of Next. */
  readonly estimateNext: () => number;
}

export const createSetSizes = (spec: LoadedSpec, { constants = {} }: TraceHeader): SetSizes => {
  const { model, cfg } = spec;
  const estimateConstant = (name: string): number | undefined => {
    const headerValue = Object.hasOwn(constants, name) ? constants[name] : undefined;
    const value = headerValue === undefined ? undefined : fromItf(headerValue, spec.modelValues);
    if (value !== undefined) return value.kind === "int" ? Number(value.value) : childValues(value).length;
    const text = cfg.constants.find((constant) => constant.name === name && constant.kind === "value")?.text;
    return text === undefined ? undefined : /^\d+$/.test(text) ? Number(text) : text.split(",").length;
  };
  const { expressions } = collectReachable([spec.behaviour.next], model);
  const bindings = expressions.flatMap((expression) => {
    if (expression.kind === "substitution") return expression.substitutions;
    if (expression.kind !== "apply") return [];
    return bindArguments(
      model.definitions.get(expression.operator.uid)?.parameters ?? [],
      expression.operands,
    );
  });
  const sizes = new Map<string, number>();
  /**
   * Estimates a definition, or returns the maximum over all expressions passed for a parameter or substituted
   * for a constant.
   */
  const estimateSymbol = (uid: string, candidates: readonly Expression[]): number => {
    if (!sizes.has(uid)) {
      // This provisional value terminates recursive definitions.
      sizes.set(uid, 1);
      sizes.set(uid, Math.max(...candidates.map(estimate)));
    }
    return sizes.get(uid) ?? 1;
  };
  /** Estimates the size of a set or the value of a number. Returns 1 if it is unknown. */
  const estimate: Estimate = (part) => {
    const expression = innerExpression(part);
    if (expression.kind === "number") return Number(expression.text);
    if (expression.kind !== "apply") return 1;
    const { uid, kind, name } = expression.operator;
    const constant = kind === "declared" || kind === "defined" ? estimateConstant(name) : undefined;
    if (constant !== undefined) return constant;
    const body = model.definitions.get(uid)?.body;
    const candidates =
      body === undefined ? bindings.flatMap((binding) => (binding.uid === uid ? binding.value : [])) : [body];
    if (candidates.length > 0 && body?.kind !== "opaque") return estimateSymbol(uid, candidates);
    const size = estimateOperator(expression, estimate);
    return Number.isNaN(size) ? 1 : size;
  };
  const estimateBinder = ({ group }: Binder): number => estimateGroups([group], estimate);
  const estimateNext = (): number => {
    const sizesInActions = expressions.map((expression) =>
      expression.kind === "apply" && expression.level === 2 && expression.operator.name.endsWith("Exists")
        ? estimateGroups(expression.bound, estimate)
        : 1,
    );
    const sizesAroundActions = spec.shape.occurrences.map(({ binders }) =>
      product(binders.map(estimateBinder)),
    );
    return [...sizesInActions, ...sizesAroundActions].reduce((max, size) => Math.max(max, size), 1);
  };
  return { estimateBinder, estimateNext };
};

type Estimate = (expression: Expression) => number;

const product = (numbers: readonly number[]): number => numbers.reduce((total, value) => total * value, 1);

const estimateGroups = (groups: readonly BoundGroup[], estimate: Estimate): number =>
  product(
    groups.map(({ domain, tuple, uids }) =>
      domain === null ? Infinity : Math.max(1, estimate(domain)) ** (tuple ? 1 : uids.length),
    ),
  );

const INFINITE_SETS: ReadonlySet<string> = new Set(["Nat", "Int", "Real", "STRING", "Seq"]);

const estimateOperator = (application: Application, estimate: Estimate): number => {
  const { operator, operands, bound } = application;
  const name = unqualifiedName(operator.name);
  if (INFINITE_SETS.has(name)) return Infinity;
  if (name === "$SubsetOf") return estimateGroups(bound, estimate);
  const combine = COMBINATIONS[name];
  if (combine === undefined) return 1;
  const sizes = operands.map(estimate);
  return combine(sizes) * estimateGroups(bound, estimate);
};

type Combination = (operands: readonly number[]) => number;

const sum: Combination = (numbers) => numbers.reduce((total, value) => total + value, 0);
const last: Combination = (numbers) => numbers.at(-1) ?? 1;
const min: Combination = (numbers) => Math.min(...numbers);

const COMBINATIONS: Readonly<Record<string, Combination>> = {
  "+": sum,
  "\\cup": sum,
  "\\union": sum,
  "*": product,
  $CartesianProd: product,
  $SetOfRcds: product,
  "\\cap": min,
  "\\intersect": min,
  $Pair: last,
  UNION: last,
  "-": ([left = 0, right = 0]) => left - right,
  "-.": ([value = 0]) => -value,
  "^": ([base = 1, power = 1]) => base ** power,
  "..": ([from = 0, to = 0]) => to - from + 1,
  "\\": ([size = 1]) => size,
  SUBSET: ([size = 0]) => 2 ** size,
  $SetOfFcns: ([domain = 1, range = 1]) => range ** domain,
  $IfThenElse: ([, thenSize = 1, elseSize = 1]) => Math.max(thenSize, elseSize),
  // The elements may be infinite sets, whose UNION is infinite.
  $SetEnumerate: (elements) => (elements.includes(Infinity) ? Infinity : elements.length),
  $SetOfAll: (elements) => (elements.includes(Infinity) ? Infinity : 1),
};
