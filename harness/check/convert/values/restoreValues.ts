import { isDeepStrictEqual } from "node:util";
import { decimal, formatDecimal } from "../../../../traces/format/decimal.ts";
import type { ItfValue } from "../../../../traces/format/itf.ts";
import { isObject } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import { compare } from "../../../../traces/ordering/times.ts";
import { quote } from "../../../spec/values/value.ts";
import { unitOf } from "./conversions.ts";
import { atomText, isAtom, isIntegerText, toAtom, type Atom } from "./loggedAtoms.ts";
import type { MappedClass } from "./mappingProblems.ts";

/** Copies plain JSON, such as a report, and puts the logged values in place of converted ones. */
export type Restorer = <Report>(report: Report) => Report;

/** Matches the integers in a text that are long enough to be recognized as converted values. */
export const LONG_INTEGER: RegExp = /(?<!\w|\d\.)-?[1-9]\d{9,}(?!\w|\.\d)/g;

/** A number within this distance of the scaled values of a class is taken to be computed from them. */
const NEARBY = 500_000_000n;

/** Returns the logged value for a long integer, or undefined if the integer may have another meaning. */
const createLookUp = (
  classes: readonly MappedClass[],
  taken: ReadonlySet<string>,
): ((digits: string) => Atom | undefined) => {
  const converted = classes.flatMap(({ samples, conversion }) =>
    samples.map(({ atom, text }) => ({ atom, digits: atomText(conversion.replacements.get(text) ?? atom) })),
  );
  const originals = groupBy(converted, ({ digits }) => digits);
  const ranges = classes.flatMap(({ mapping, conversion }) => {
    const unit = unitOf(mapping.rule);
    // A placeholder that was not scaled, such as the largest integer, does not extend the range.
    const numbers = [...(unit ? conversion.replacements : [])]
      .flatMap(([text, atom]) => (text === atomText(atom) ? [] : (atomText(atom).match(LONG_INTEGER) ?? [])))
      .map(BigInt)
      .sort(compare);
    const [low, high] = [numbers[0], numbers.at(-1)];
    return unit && low && high ? [{ unit, low: low - NEARBY, high: high + NEARBY }] : [];
  });
  return (digits) => {
    if (taken.has(digits)) return undefined;
    const [first, ...others] = originals.get(digits) ?? [];
    if (first && others.every(({ atom }) => atomText(atom) === atomText(first.atom))) return first.atom;
    const number = BigInt(digits);
    const [unit, ...otherUnits] = ranges.flatMap((range) =>
      range.low <= number && number <= range.high ? range.unit : [],
    );
    if (unit === undefined || otherUnits.some((other) => !isDeepStrictEqual(other, unit))) return undefined;
    const text = formatDecimal(decimal(number * unit.digits, unit.exponent));
    return isIntegerText(text) ? toAtom(text) : Number(text);
  };
};

/** `taken` are the long integers that occur in the run or the spec with their own meaning. */
export const createRestorer = (
  original: Trace,
  mapped: Trace,
  classes: readonly MappedClass[],
  taken: ReadonlySet<string>,
): Restorer => {
  const originalOf = createLookUp(classes, taken);
  const indexesByLine = groupBy([...mapped.events.keys()], (index): unknown => mapped.events[index]?.line);
  /** A short number cannot be recognized in a text, but the event that has it as an argument is known. */
  const loggedArguments = ({ file, line, action, args }: Readonly<Record<string, unknown>>): unknown => {
    const index = indexesByLine.get(line)?.find((candidate) => {
      const { file: eventFile, event } = mapped.events[candidate] ?? {};
      return eventFile === file && event?.action === action && isDeepStrictEqual(event?.args, args);
    });
    return original.events[index ?? -1]?.event.args;
  };
  const restoreText = (text: string): string =>
    text.replace(LONG_INTEGER, (digits) => {
      const atom = originalOf(digits);
      return typeof atom === "string" ? quote(atom) : atomText(atom ?? digits);
    });
  const restore = (part: unknown, isValue: boolean): unknown => {
    if (typeof part === "string") return restoreText(part);
    if (Array.isArray(part)) return part.map((item) => restore(item, isValue));
    if (isValue && part != null && isAtom(part as ItfValue)) {
      const [digits] = atomText(part as Atom).match(LONG_INTEGER) ?? [];
      return digits === undefined ? part : (originalOf(digits) ?? part);
    }
    if (!isObject(part)) return part;
    const restoreField = (name: string, field: unknown): unknown =>
      name === "args"
        ? (loggedArguments(part) ?? restore(field, true))
        : restore(field, isValue || name === "before" || name === "state");
    return Object.fromEntries(
      Object.entries(part).map(([name, field]) => [restoreText(name), restoreField(name, field)]),
    );
  };
  return <Report>(report: Report) => restore(report, false) as Report;
};
