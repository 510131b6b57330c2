import { opendirSync } from "node:fs";
import path from "node:path";
import { closeName } from "../problem.ts";

/** Returns the path of an existing file or directory of which a missing path may be a misspelling. */
export const findSimilarPath = (missing: string): string | undefined => {
  const name = path.basename(missing);
  // Names that differ only in their numbers are those of other runs or nodes.
  const withoutDigits = (text: string): string => text.replaceAll(/\d+/g, "");
  const candidates = listNames(path.dirname(missing)).filter(
    (other) => Math.abs(other.length - name.length) <= 2 && withoutDigits(other) !== withoutDigits(name),
  );
  const similar = closeName(name, candidates.toSorted(), 2);
  return similar && `${missing.slice(0, missing.lastIndexOf(name))}${similar}`;
};

const MAX_NAMES = 1000;

const listNames = (directory: string): readonly string[] => {
  const names: string[] = [];
  try {
    const entries = opendirSync(directory);
    try {
      for (let entry; names.length < MAX_NAMES && (entry = entries.readSync());) names.push(entry.name);
    } finally {
      entries.closeSync();
    }
  } catch {
    // The directory is missing too, or cannot be listed.
  }
  return names;
};
