import { groupBy } from "../../../../../traces/groupBy.ts";
import type { LineClusters, LineKind } from "../lineClusters.ts";
import { isWord, patternOf, withoutUnknownWords } from "../../../../../traces/logs/patterns/lineTokens.ts";
import { parsePatternTable } from "../../../../../traces/logs/patterns/patternTable.ts";
import { LineError } from "../../../../../traces/logs/patterns/printedValues.ts";
import type { Pause } from "../pause.ts";
import type { SpecWords } from "./specWords.ts";

export interface Row extends LineKind {
  readonly pattern: string;
  /** The actions whose words are all in the message. */
  readonly mentions: readonly string[];
  /** The first line of each kind that has this shape, if they differ in words that the shape does not show. The rarest is first. */
  readonly variants?: readonly string[];
}

/** The kinds of line in a log. The user decides which of them are steps. */
export interface Table {
  readonly rows: readonly Row[];
  /** The kinds that have no row, because the table is full or they have no usable pattern. */
  readonly rest: readonly Row[];
  /** The number of lines that were not even grouped into kinds. */
  readonly omitted: number;
}

/** With the text around them, the rows fit into 150 lines. */
export const MAX_ROWS = 80;

export const countLines = (kinds: readonly LineKind[]): number =>
  kinds.reduce((sum, { count }) => sum + count, 0);

/** Returns first the kinds that name an action, then those with other words of the spec, and then the frequent ones. */
export const rankKinds = async (
  clusters: LineClusters,
  words: SpecWords,
  pause: Pause,
): Promise<readonly Row[]> => {
  const rows: (Row & { readonly relevance: number })[] = [];
  for (const kind of await clusters.kinds(pause)) {
    await pause();
    const pattern = patternOf(kind.tokens);
    // The key of a value and the name of a span are not a part of the sentence.
    const mentions = words.actionsIn(pattern.replaceAll(/\b\w+(?:=|\{\{)/g, " "));
    rows.push({ ...kind, pattern, mentions, relevance: words.relevanceOf(pattern) });
  }
  return rows.toSorted(
    (first, second) =>
      Math.sign(second.mentions.length) - Math.sign(first.mentions.length) ||
      second.relevance - first.relevance,
  );
};

/** The table goes into the config file, and any of its lines may be no step, so each row has only a shape. */
const toShapes = (kinds: readonly Row[], { isDeclared }: SpecWords): readonly Row[] => {
  const shapes = kinds.map((kind) => {
    const tokens = withoutUnknownWords(kind.tokens, isDeclared);
    return { ...kind, tokens, pattern: patternOf(tokens) };
  });
  return [...groupBy(shapes, ({ pattern }) => pattern).values()].map((group) => ({
    ...group[0],
    count: countLines(group),
    ...(group.length > 1 && {
      variants: group.toSorted((left, right) => left.count - right.count).map(({ place }) => place),
    }),
  }));
};

/**
 * Selects the rows. The pattern `vote {_}` also matches `rejected vote 1`, so it is listed only after the row for that
 * kind. Otherwise the user's answer would apply to lines that the user has not seen.
 */
export const buildTable = async (clusters: LineClusters, words: SpecWords, pause: Pause): Promise<Table> => {
  const kinds = toShapes(await rankKinds(clusters, words, pause), words);
  const [listed, visited] = [new Set<Row>(), new Set<Row>()];
  const add = async (row: Row): Promise<void> => {
    if (listed.size === MAX_ROWS || visited.size === 5 * MAX_ROWS || visited.has(row)) return;
    visited.add(row);
    await pause();
    const table = parsePatternTable({ [row.pattern]: null });
    if (typeof table === "string" || !row.tokens.some(isWord)) return;
    const match = table.find(row.example)?.match;
    if (match === undefined || match instanceof LineError) return;
    const covered = kinds.filter((kind) => kind !== row && !listed.has(kind) && table.find(kind.example));
    if (listed.size + covered.length >= MAX_ROWS) return;
    for (const kind of covered) await add(kind);
    if (listed.size < MAX_ROWS && covered.every((kind) => listed.has(kind))) listed.add(row);
  };
  for (const row of kinds) await add(row);
  return { rows: [...listed], rest: kinds.filter((kind) => !listed.has(kind)), omitted: clusters.omitted };
};
