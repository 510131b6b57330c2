import { uncompressedName } from "../files/compression.ts";
import type { LogConverter } from "./converters/converter.ts";
import { readLogRecords } from "./recordStream.ts";

const isTable = (file: string): boolean => /\.[ct]sv(?![a-z])/iu.test(uncompressedName(file));

const ARCHIVE = /\.(?:tar|tgz|zip)(?![a-z])/iu;

/**
 * Returns whether a file next to the given logs may have a step. `patterns` are tried on its records. A function is
 * never called with them, because it may keep state, so then only a table among logs of another format is ruled out.
 */
export const mayHaveStep = async (
  file: string,
  logs: readonly string[],
  { patterns }: Pick<LogConverter, "patterns">,
): Promise<boolean> => {
  if (patterns === undefined) return !isTable(file) || logs.some(isTable);
  if (ARCHIVE.test(file)) return true;
  const parts = await readLogRecords([file], { hasPatterns: true });
  const isStep = (record: unknown): boolean =>
    patterns.rows[patterns.find(record)?.index ?? -1]?.isChecked === true ||
    patterns.findHiddenStep(record, "*") !== undefined;
  return !parts.ok || parts.value.some(({ records }) => records.some(({ value }) => isStep(value)));
};
