// Suggests the rows that settle CFG122 and CFG123. A row is suggested only after it was tried on the lines of the logs.

import { excerpt, jsonText } from "../../format/jsonValue.ts";
import { quoteSource } from "../../format/sourceLine.ts";
import { groupBy } from "../../groupBy.ts";
import type { Problem } from "../../problem.ts";
import { doubtKey, type SampledLine } from "./lineSample.ts";
import { withoutUnchecked } from "./parsePattern.ts";
import { parsePatternTable } from "./patternTable.ts";
import type { PatternRow, PatternTable, RowMatch } from "./patternTypes.ts";
import { textsOf } from "./recordText.ts";
import {
  extendedCandidate,
  skipCandidate,
  valueAtEdge,
  type Candidate,
  type Evidence,
} from "../../../harness/cli/propose/rowCandidates.ts";
import { findUnmatched } from "./unmatchedText.ts";

type Row = readonly [pattern: string, action: string | null];

/** The lines that raise one doubt, and for which the same rows are written. */
interface Kind extends Candidate {
  readonly lines: readonly SampledLine[];
}

/** The rows for all lines that raise one doubt. */
interface Advice {
  /** The row whose lines are in doubt, unless they are skipped. */
  readonly parent: PatternRow | undefined;
  readonly rows: readonly Row[];
}

/** The number of rows that are tried for one doubt. The next check suggests more. */
const MAX_KINDS = 20;

const SKIP_ALL: Row = ["*", null];

/**
 * Returns the warnings with tested fixes. `refusesOthers` says that a line without a row is already checked against
 * `maySkip`. Otherwise the first `null` row would turn that check on.
 */
export const adviseRows = (
  warnings: readonly Problem[],
  table: PatternTable,
  lines: readonly SampledLine[],
  refusesOthers: boolean,
): readonly Problem[] => {
  const byDoubt = groupBy(lines, ({ doubt }) => doubt);
  const listed = [...groupBy(warnings, doubtKey)].filter(([key]) => byDoubt.has(key));
  if (listed.length === 0) return warnings;
  const evidence = collectEvidence(table, lines);
  const advised = new Map<Problem, Problem>();
  const advice = listed.map(([key, group]): Advice => {
    const kinds = groupIntoKinds(byDoubt.get(key) ?? [], table, evidence);
    const settled = tryKinds(kinds, table, lines);
    for (const warning of group) {
      const kind = findShownKind(warning, kinds);
      const repair = kind && describeFix(kind, settled.get(kind), { table, lines, refusesOthers });
      if (repair !== undefined) advised.set(warning, { ...warning, repair });
    }
    return { parent: kinds[0] && parentOf(table, kinds[0]), rows: [...settled.values()] };
  });
  const carrier = listed[0]?.[1][0];
  if (carrier !== undefined && advice.some(({ rows }) => rows.length > 0))
    advised.set(carrier, {
      ...carrier,
      ...advised.get(carrier),
      patterns: withRows(table, advice, refusesOthers),
    });
  return warnings.map((warning) => advised.get(warning) ?? warning);
};

const rowOf = (table: PatternTable, found: RowMatch | undefined): PatternRow | undefined =>
  table.rows[found?.index ?? -1];

const checkedValues = (table: PatternTable, found: RowMatch | undefined): readonly string[] => {
  const row = rowOf(table, found);
  return row?.isChecked === true ? withoutUnchecked(row.placeholders, found?.match?.values ?? []) : [];
};

const collectEvidence = (table: PatternTable, lines: readonly SampledLine[]): Evidence => {
  const values = new Set<string>();
  const whole = { before: new Set<string>(), after: new Set<string>() };
  for (const { record } of lines) {
    const found = table.find(record);
    const [row, match] = [rowOf(table, found), found?.match];
    if (row?.isChecked !== true || match === undefined) continue;
    const unmatched = findUnmatched(row, match, record);
    for (const value of checkedValues(table, found)) {
      values.add(value);
      for (const side of ["before", "after"] as const)
        if (unmatched?.kind !== "words" || unmatched[side] === "" || valueAtEdge(row, match, side) !== value)
          whole[side].add(value);
    }
  }
  const words = new Set(
    table.rows.flatMap(
      (row) =>
        row.words
          .join(" ")
          .toLowerCase()
          .match(/[\p{L}\d]+/gu) ?? [],
    ),
  );
  return {
    isValue: (text) => values.has(text),
    isDeclared: (word) => words.has(word.toLowerCase()),
    isWhole: (value, side) => whole[side].has(value),
  };
};

/** A longer row comes first, because a shorter one may match its lines too. */
const groupIntoKinds = (
  lines: readonly SampledLine[],
  table: PatternTable,
  evidence: Evidence,
): readonly Kind[] => {
  const candidateOf = ({ record }: SampledLine): Candidate => {
    const found = table.find(record);
    const [row, match] = [rowOf(table, found), found?.match];
    const unmatched = row?.isChecked && match ? findUnmatched(row, match, record) : undefined;
    return row && match && unmatched
      ? extendedCandidate(row, match, unmatched, evidence)
      : skipCandidate(record, evidence);
  };
  const written = lines.map((line) => ({ line, candidate: candidateOf(line) }));
  const lengthOf = ({ check, skip }: Kind): number => (check ?? skip ?? "").length;
  return [...groupBy(written, ({ candidate }) => JSON.stringify(candidate)).values()]
    .slice(0, MAX_KINDS)
    .map((group): Kind => ({ ...group[0].candidate, lines: group.map(({ line }) => line) }))
    .toSorted((first, second) => lengthOf(second) - lengthOf(first));
};

const parentOf = (table: PatternTable, { lines }: Kind): PatternRow | undefined => {
  const row = rowOf(table, table.find(lines[0]?.record));
  return row?.isChecked === true ? row : undefined;
};

/** Returns the rows that pass the trial and need no decision. They are valid in this order, above all other rows. */
const tryKinds = (
  kinds: readonly Kind[],
  table: PatternTable,
  lines: readonly SampledLine[],
): ReadonlyMap<Kind, Row> => {
  const rows = new Map<Kind, Row>();
  const remaining = new Set(lines);
  for (const kind of kinds) {
    const row = kind.isOpen === true ? undefined : (checkRowOf(table, kind) ?? skipRowOf(kind));
    if (row === undefined || !passesTrial(row, kind, table, remaining)) continue;
    rows.set(kind, row);
    for (const line of kind.lines) remaining.delete(line);
  }
  return rows;
};

const checkRowOf = (table: PatternTable, kind: Kind): Row | undefined =>
  kind.check === undefined ? undefined : [kind.check, parentOf(table, kind)?.action ?? null];

const skipRowOf = ({ skip }: Kind): Row | undefined => (skip === undefined ? undefined : [skip, null]);

/**
 * Returns whether a row, put first, settles the doubt about each line of its kind and reads the same values from it.
 * Any other line that it matches must keep its row's action, its values and its doubt. A row that skips a denied step
 * may also skip the longer forms of that denial.
 */
const passesTrial = (
  [pattern, action]: Row,
  kind: Kind,
  table: PatternTable,
  lines: Iterable<SampledLine>,
): boolean => {
  const trial = parsePatternTable(Object.fromEntries([[pattern, action]]));
  if (typeof trial === "string" || table.rows.some((row) => row.pattern === pattern)) return false;
  const parent = parentOf(table, kind);
  const isSkip = pattern === kind.skip;
  const own = new Set(kind.lines);
  const passes = (line: SampledLine): boolean => {
    const found = trial.find(line.record);
    if (found === undefined) return !own.has(line);
    if (found.match === undefined) return false;
    const isAlike = kind.isOpen === true && line.doubt === kind.lines[0]?.doubt;
    if (isSkip) return (own.has(line) || isAlike) && !hasStepWordsOnly(trial, table);
    const earlier = table.find(line.record);
    const isInDoubt = trial.findDoubts(line.record).some(({ code }) => code === "CFG123");
    return (
      rowOf(table, earlier) === parent &&
      isInDoubt === (!own.has(line) && line.doubt !== undefined) &&
      checkedValues(trial, found).join("\n") === checkedValues(table, earlier).join("\n")
    );
  };
  return [...lines].every(passes);
};

/** A skipped line with no words but those of a step is more likely that step, with a value that is empty or has a space. */
const hasStepWordsOnly = ({ rows: [skip] }: PatternTable, { rows }: PatternTable): boolean =>
  rows.some(
    ({ isChecked, words }) =>
      isChecked && skip?.words.every((word) => !/\p{L}/u.test(word) || words.includes(word)),
  );

const rowText = ([pattern, action]: Row): string => `${jsonText(pattern)}: ${JSON.stringify(action)}`;

interface Logs {
  readonly table: PatternTable;
  readonly lines: readonly SampledLine[];
  readonly refusesOthers: boolean;
}

/** The length of the start of a message that is surely within the `source` of its warning. */
const COMPARED_LENGTH = 100;

/** Returns the kind of the line that a warning quotes, if that line is in the sample. */
const findShownKind = ({ source = "" }: Problem, kinds: readonly Kind[]): Kind | undefined => {
  // The source of a JSON record has its message with escapes.
  const isShown = ({ record }: SampledLine): boolean => {
    const start = (textsOf(record)[0] ?? "").trim().slice(0, COMPARED_LENGTH);
    return source.includes(start) || source.includes(JSON.stringify(start).slice(1, -1));
  };
  const isExact = ({ record }: SampledLine): boolean =>
    typeof record === "string" && quoteSource(record) === source;
  return (
    kinds.find(({ lines }) => lines.some(isExact)) ??
    kinds.find(({ lines }) => lines.some(isShown)) ??
    (kinds.length === 1 ? kinds[0] : undefined)
  );
};

/** Returns undefined if no row passes the trial, so that the warning keeps its general advice. */
const describeFix = (kind: Kind, settled: Row | undefined, logs: Logs): string | undefined => {
  const { table, lines, refusesOthers } = logs;
  if (kind.namePart !== undefined)
    return `If ${excerpt(kind.namePart)} is a part of a name with a space, read that name in fromLog. Otherwise write {_} for it in the pattern.`;
  const tried = (row: Row | undefined): Row | undefined => {
    if (kind.isOpen === true) return row && passesTrial(row, kind, table, lines) ? row : undefined;
    return row?.[0] === settled?.[0] ? row : undefined;
  };
  const [check, skip] = [tried(checkRowOf(table, kind)), tried(skipRowOf(kind))];
  // Alone, the row that checks such lines would read as the advice to accept a denied step.
  if (kind.isOpen === true && kind.skip !== undefined && skip === undefined) return undefined;
  const place = parentOf(table, kind) === undefined ? "as the first row" : "above that row";
  const last = refusesOthers ? "" : `, and ${rowText(SKIP_ALL)} as the last row`;
  const fixes = [
    skip && `If such lines are not steps, add ${rowText(skip)} to skip them, ${place}${last}.`,
    check && `If such lines are steps, add ${rowText(check)} to check them, ${place}.`,
  ].filter((fix) => fix !== undefined);
  return fixes.length === 0 ? undefined : fixes.join(" ");
};

/** A row that checks lines goes above the row that it extends. A row that skips them goes last, or above `*`. */
const withRows = (
  { rows }: PatternTable,
  advice: readonly Advice[],
  refusesOthers: boolean,
): Readonly<Record<string, string | null>> => {
  const above = (row: PatternRow | undefined): readonly Row[] =>
    advice.flatMap(({ parent, rows: added }) => (parent === row ? added : []));
  const skips = above(undefined);
  return Object.fromEntries([
    ...rows.flatMap((row): readonly Row[] => [
      ...(row.pattern === "*" ? skips : []),
      ...above(row),
      [row.pattern, row.action],
    ]),
    ...skips,
    ...(refusesOthers || skips.length === 0 ? [] : [SKIP_ALL]),
  ]);
};
