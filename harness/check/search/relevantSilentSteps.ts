import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { stringLiteral, tupleText } from "../../spec/generate/moduleText.ts";
import { distinctItems, memoize, memoizeByIdentity } from "../../common/collections.ts";
import {
  footprintsOf,
  footprintKey,
  modesConflict,
  type Access,
  type Footprint,
} from "../matcher/analysis/footprint.ts";
import type { SilentPlan } from "../matcher/silentSteps.ts";
import { tuple } from "../matcher/tlaText.ts";

/**
 * Returns a TLA+ table of the silent steps that are relevant to each event, directly or through other silent
 * steps. For each silent action, it lists the arguments with which the action is relevant. A silent step that
 * is independent of an event does not have to be tried before that event, because it can be taken later just
 * as well. `events` are the distinct events of the tables, numbered from 1.
 */
export const relevantSilentSteps = (
  events: readonly TraceEvent[],
  plan: SilentPlan,
  spec: DeclaredSpec,
): string => {
  const rowOf = rowCache.get(spec) ?? createRowBuilder(plan, spec);
  rowCache.set(spec, rowOf);
  return tupleText(events.map(rowOf));
};

/**
 * Caches the rows for each spec, because the search for an interleaving queries the same events several
 * times.
 */
const rowCache = new WeakMap<LoadedSpec, (event: TraceEvent) => string>();

/** The argument values, keyed by position, that a silent step must have in order to be relevant. */
type ArgumentConstraints = ReadonlyMap<number, string>;

const UNCONSTRAINED: ArgumentConstraints = new Map();

const argumentsKey = (constraints: ArgumentConstraints): string => JSON.stringify([...constraints]);

/** An access to the state, with its key. */
type KeyedAccess = readonly [text: string, access: Access];

const keyAccess = memoizeByIdentity((access: Access): KeyedAccess => [footprintKey([access]), access]);

const keyAccesses = (footprint: Footprint): readonly KeyedAccess[] => footprint.map(keyAccess);

/** Returns the accesses of a silent step with the given arguments. */
type SilentStepAccesses = (constraints: ArgumentConstraints) => readonly KeyedAccess[];

const createRowBuilder = ({ occurrences }: SilentPlan, spec: DeclaredSpec) => {
  const footprintOf = footprintsOf(spec);
  const steps = occurrences.map((occurrence) =>
    memoize(
      (constraints: ArgumentConstraints) => keyAccesses(footprintOf(silentEvent(occurrence, constraints))),
      argumentsKey,
    ),
  );
  const conflictsWith = memoize(
    ([, access]: KeyedAccess) =>
      distinctItems(findConflicts(steps, access), ({ index, key }) => `${index} ${key}`),
    ([key]) => key,
  );
  const rowOf = memoize(
    (footprint: Footprint) => rowText(findRelevantArguments(footprint, steps, conflictsWith)),
    footprintKey,
  );
  return (event: TraceEvent): string => rowOf(footprintOf(event));
};

/** Returns the event that would log a silent step. */
const silentEvent = ({ name, args }: ActionOccurrence, constraints: ArgumentConstraints): TraceEvent => {
  const values = args.flatMap(({ parameter, constant }, index) => {
    const value = constraints.get(index) ?? (constant ? `${WILDCARD}${index}` : undefined);
    return value === undefined ? [] : [[parameter, value] as const];
  });
  return { seq: 1, action: name, args: Object.fromEntries(values) };
};

/** The prefix of a placeholder for an argument that may have any value. */
const WILDCARD = "\u0000";

/** Returns, for each silent action, the argument combinations with which it is relevant to an event. */
const findRelevantArguments = (
  footprint: Footprint,
  steps: readonly SilentStepAccesses[],
  conflictsWith: (access: KeyedAccess) => readonly Conflict[],
): readonly (readonly ArgumentConstraints[])[] => {
  const combinations = steps.map(() => new Map<string, ArgumentConstraints>());
  const accesses = new Map(keyAccesses(footprint));
  let count = 0;
  // This computes a transitive closure: the accesses of each relevant step are added to the map and visited
  // too.
  for (const access of accesses)
    for (const { index, constraints, key } of conflictsWith(access)) {
      if (combinations[index]?.has(key) !== false) continue;
      combinations[index].set(key, constraints);
      count += 1;
      if (count > thresholds.silentCombinations) return steps.map(() => [UNCONSTRAINED]);
      for (const [key, stepAccess] of steps[index]?.(constraints) ?? []) accesses.set(key, stepAccess);
    }
  return combinations.map((combinationsByKey) => [...combinationsByKey.values()]);
};

/**
 * A silent action, identified by its index, and arguments with which it conflicts. Equal arguments have the
 * same `key`.
 */
interface Conflict {
  readonly index: number;
  readonly constraints: ArgumentConstraints;
  readonly key: string;
}

/** Returns the silent steps that conflict with an access. */
const findConflicts = (steps: readonly SilentStepAccesses[], access: Access): readonly Conflict[] =>
  steps.flatMap((step, index) =>
    step(UNCONSTRAINED).flatMap(([, stepAccess]) => {
      const isConflict = stepAccess.variable === access.variable && modesConflict(stepAccess, access);
      const constraints = isConflict ? unify(stepAccess.part, access.part) : null;
      return constraints === null ? [] : [{ index, constraints, key: argumentsKey(constraints) }];
    }),
  );

/** Returns the arguments for which two parts of a variable can be the same, or null if they never are. */
const unify = (left: Access["part"], right: Access["part"]): ArgumentConstraints | null => {
  if (typeof left === "string" && left.startsWith(WILDCARD))
    return typeof right === "string" && PLAIN_VALUE.test(right)
      ? new Map([[Number(left.slice(WILDCARD.length)), right]])
      : UNCONSTRAINED;
  if (typeof left === "string" && typeof right === "string")
    return left === right || right.startsWith(WILDCARD) ? UNCONSTRAINED : null;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null)
    return UNCONSTRAINED;
  const constraints = new Map<number, string>();
  for (const [name, part] of left) {
    const partConstraints = unify(part, right.get(name) ?? null);
    if (partConstraints === null) return null;
    for (const [index, value] of partConstraints) {
      if ((constraints.get(index) ?? value) !== value) return null;
      constraints.set(index, value);
    }
  }
  return constraints;
};

/** Matches the values that TLC prints exactly as they are written, which a Boolean is not. */
const PLAIN_VALUE = /^(?!true$|false$)\w+$/;

/**
 * Formats a row as `<<combinations of the first silent action, ...>>`. Each combination is
 * `<<<<argument position, possible string forms>>, ...>>`.
 */
const rowText = (row: readonly (readonly ArgumentConstraints[])[]): string =>
  tuple(
    row.map((combinations) =>
      tuple(combinations.map((constraints) => tuple([...constraints].map(argumentText)))),
    ),
  );

/**
 * Formats one argument with both of its string forms, because a model value and a string of the same name are
 * printed differently.
 */
const argumentText = ([index, value]: readonly [number, string]): string =>
  `<<${index + 1}, {${stringLiteral(value)}, ${stringLiteral(JSON.stringify(value))}}>>`;
