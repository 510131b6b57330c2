import type { TraceEvent } from "../../../traces/schema.ts";
import type { ActionOccurrence } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { stringLiteral, tupleText } from "../../spec/moduleText.ts";
import { remembered } from "../../distinct.ts";
import { footprintsOf, footprintText, mayClash, type Access, type Footprint } from "../module/footprint.ts";
import type { SilentPlan } from "../module/silentSteps.ts";
import { tuple } from "../module/tlaText.ts";

/**
 * A silent step need not be tried before an event with which it has nothing to do: it can happen later just as well. This
 * says, as a TLA+ text, which ones can matter to each event, directly or through others: for each silent action the
 * arguments with which it can. `events` are those of the tables, by their numbers from 1.
 */
export const relevantSilentSteps = (
  events: readonly TraceEvent[],
  plan: SilentPlan,
  spec: LoadedSpec,
): string => {
  const rowOf = rows.get(spec) ?? createRows(plan, spec);
  rows.set(spec, rowOf);
  return tupleText(events.map(rowOf));
};

/** The search for an order asks about the same events several times. */
const rows = new WeakMap<LoadedSpec, (event: TraceEvent) => string>();

/** Arguments that a silent step must have, by their place, to matter to something. */
type Arguments = ReadonlyMap<number, string>;

const ANY: Arguments = new Map();

const argumentsKey = (given: Arguments): string => JSON.stringify([...given]);

/** An access to the state, with its text. */
type Touched = readonly [text: string, access: Access];

const touchedBy = (footprint: Footprint): readonly Touched[] =>
  footprint.map((access) => [footprintText([access]), access]);

/** What a silent step touches if it has these arguments. */
type SilentStep = (given: Arguments) => readonly Touched[];

const createRows = ({ occurrences }: SilentPlan, spec: LoadedSpec) => {
  const footprintOf = footprintsOf(spec);
  const steps = occurrences.map((occurrence) =>
    remembered((given: Arguments) => touchedBy(footprintOf(silentEvent(occurrence, given))), argumentsKey),
  );
  const clashesWith = remembered(
    ([, access]: Touched) => clashesOf(steps, access),
    ([text]) => text,
  );
  const rowOf = remembered(
    (footprint: Footprint) => rowText(mattering(footprint, steps, clashesWith)),
    footprintText,
  );
  return (event: TraceEvent): string => rowOf(footprintOf(event));
};

/** A silent step as an event would log it. */
const silentEvent = ({ name, args }: ActionOccurrence, given: Arguments): TraceEvent => {
  const values = args.flatMap(({ parameter, constant }, index) => {
    const value = given.get(index) ?? (constant ? `${OPEN}${index}` : undefined);
    return value === undefined ? [] : [[parameter, value] as const];
  });
  return { seq: 1, action: name, args: Object.fromEntries(values) };
};

/** Stands for an argument that may have any value. */
const OPEN = "\u0000";

/** More ways than this are as good as all. */
const MOST = 200;

/** For each silent step the arguments with which it can matter to an event. */
const mattering = (
  event: Footprint,
  steps: readonly SilentStep[],
  clashesWith: (touched: Touched) => readonly Clash[],
): readonly (readonly Arguments[])[] => {
  const ways = steps.map(() => new Map<string, Arguments>());
  const touched = new Map(touchedBy(event));
  let count = 0;
  // What the steps themselves touch is added, and visited, too.
  for (const access of touched)
    for (const { index, given, key } of clashesWith(access)) {
      if (ways[index]?.has(key) !== false) continue;
      ways[index].set(key, given);
      count += 1;
      if (count > MOST) return steps.map(() => [ANY]);
      for (const [text, own] of steps[index]?.(given) ?? []) touched.set(text, own);
    }
  return ways.map((known) => [...known.values()]);
};

/** A silent step, by its index, with arguments with which it matters; `key` is equal for equal ones. */
interface Clash {
  readonly index: number;
  readonly given: Arguments;
  readonly key: string;
}

/** The silent steps whose order with an access to the state can matter. */
const clashesOf = (steps: readonly SilentStep[], access: Access): readonly Clash[] =>
  steps.flatMap((step, index) =>
    step(ANY).flatMap(([, own]) => {
      const isClash = own.variable === access.variable && mayClash(own, access);
      const given = isClash ? meet(own.part, access.part) : null;
      return given === null ? [] : [{ index, given, key: argumentsKey(given) }];
    }),
  );

/** With which arguments two parts can be the same; null if they never are. */
const meet = (left: Access["part"], right: Access["part"]): Arguments | null => {
  if (typeof left === "string" && left.startsWith(OPEN))
    return typeof right === "string" && PLAIN.test(right)
      ? new Map([[Number(left.slice(OPEN.length)), right]])
      : ANY;
  if (typeof left === "string" && typeof right === "string")
    return left === right || right.startsWith(OPEN) ? ANY : null;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null) return ANY;
  const given = new Map<number, string>();
  for (const [name, part] of left) {
    const inner = meet(part, right.get(name) ?? null);
    if (inner === null) return null;
    for (const [index, value] of inner) {
      if ((given.get(index) ?? value) !== value) return null;
      given.set(index, value);
    }
  }
  return given;
};

/** Values whose text TLC prints as it is written. */
const PLAIN = /^\w+$/;

/** `<<ways of the first silent step, ...>>`; a way is `<<<<place of an argument, its possible texts>>, ...>>`. */
const rowText = (row: readonly (readonly Arguments[])[]): string =>
  tuple(row.map((ways) => tuple(ways.map((given) => tuple([...given].map(argumentText))))));

/** Model values and strings of the same name look different. */
const argumentText = ([index, value]: readonly [number, string]): string =>
  `<<${index + 1}, {${stringLiteral(value)}, ${stringLiteral(JSON.stringify(value))}}>>`;
