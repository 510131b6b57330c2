import escapeStringRegexp from "escape-string-regexp";
import { isObject, jsonText } from "../../format/jsonValue.ts";
import { groupBy } from "../../groupBy.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";
import { visitPrintedPairs } from "../logfmt.ts";
import { findEmbeddedJson } from "../recordKinds.ts";
import { describeRepeatedKey } from "../repeatedKeys.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isUnchecked } from "./parsePattern.ts";
import type { PatternRow } from "./patternTypes.ts";
import { fieldOf, fieldSourcesOf, textsOf } from "./recordText.ts";

interface Pair {
  readonly key: string;
  readonly value: unknown;
  readonly start: number;
  /** The number of words before it that are not pairs. */
  readonly words: number;
}

type Check = (match: TextMatch, record: unknown) => readonly Pair[] | undefined;

/** Returns a function that gives CFG125 if a row reads a key that a line has with different values. */
export const createRepeatedPairCheck = (
  row: PatternRow,
): ((match: TextMatch, record: unknown) => RecordDoubt | undefined) => {
  const literals = [...row.pattern.matchAll(/([\w.@-]+)=["']?(\{(?!\{|_\}))?/g)];
  const checks = [
    ...row.placeholders.flatMap((part) => (part.field && !isUnchecked(part) ? checkField(part.field) : [])),
    ...[...groupBy(literals, ([, key = ""]) => key)].flatMap(([key, uses]) =>
      uses.some(([, , placeholder]) => placeholder) ? checkLiteral(key, uses.length) : [],
    ),
  ];
  return (match, record) => {
    for (const check of checks) {
      const pairs = check(match, record);
      const other = pairs?.find(({ value }) => value !== pairs[0]?.value);
      if (other !== undefined) return describe(row, other.key, [pairs?.[0]?.value, other.value]);
    }
    return undefined;
  };
};

const describe = (row: PatternRow, key: string, values: readonly [unknown, unknown]): RecordDoubt => ({
  code: "CFG125",
  describe: () => ({
    message: `the pattern ${jsonText(row.pattern)} reads one value of ${describeRepeatedKey({ key, values })}`,
    repair: `Above that row, add one that has ${jsonText(`${key}=`)} for each value, with {_} for a value that is not checked.`,
  }),
});

/** For `{x=key}`, which also reads `key.part`. Only the first text that has the field counts. */
const checkField = (field: string): Check => {
  const twice = occursTwice(field);
  return (_, record) => {
    if (typeof record === "string" ? !twice.test(record) : !textsOf(record).some((text) => twice.test(text)))
      return undefined;
    const source = fieldSourcesOf(record).findIndex((fields) => fieldOf(fields, field) !== undefined);
    const text = textsOf(record)[source - Number(isObject(record))];
    if (text === undefined || findEmbeddedJson(text) !== undefined) return undefined;
    const pairs = pairsOf(text).filter(({ key }) => key === field || key.startsWith(`${field}.`));
    return [...groupBy(pairs, ({ key }) => key).values()].find((equal) =>
      equal.some(({ value }) => value !== equal[0].value),
    );
  };
};

/** For `key={x}`. In `from id=1 to id=2`, the words tell the pairs apart, and so does a row that spells out both. */
const checkLiteral = (key: string, uses: number): Check => {
  const twice = occursTwice(key);
  return ({ text, starts }) => {
    if (!twice.test(text)) return undefined;
    const pairs = pairsOf(text).filter((pair) => pair.key === key);
    const read = pairs.find(({ start }) => starts.includes(start) || starts.includes(start + 1));
    const neighbors = pairs.filter(({ words }) => words === read?.words);
    return neighbors.length > uses ? neighbors : undefined;
  };
};

/** Rules out most lines quickly. */
const occursTwice = (key: string): RegExp => {
  const source = String.raw`(?<![\w.-])${escapeStringRegexp(key)}[=."\\]`;
  return new RegExp(`${source}.*${source}`, "s");
};

const pairsOf = (text: string): readonly Pair[] => {
  const pairs: Pair[] = [];
  visitPrintedPairs(text, (key, value, start, words) => pairs.push({ key, value, start, words }));
  return pairs;
};
