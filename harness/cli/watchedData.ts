import { statSync } from "node:fs";
import { orNull } from "../files.ts";

/**
 * Files that the user's code names: it may read them, or write them. One that changes in two runs in a row is taken
 * to be written, and does not start a third.
 */
export const createDataFiles = () => {
  const stamps = new Map<string, string | null>();
  let written: readonly string[] = [];
  const stampOf = (file: string): string | null =>
    orNull(() => {
      const { ctimeNs, size } = statSync(file, { bigint: true });
      return `${ctimeNs} ${size}`;
    });
  /** Since the last question. */
  const hasChanged = (file: string): boolean => {
    const [before, now] = [stamps.get(file), stampOf(file)];
    stamps.set(file, now);
    return before !== now;
  };
  /** Notes the files that are named now. Returns those for which the command has to run again. */
  const afterRun = (named: readonly string[]): readonly string[] => {
    const before = written;
    // One that is gone may come back.
    for (const file of stamps.keys())
      if (!named.includes(file) && stampOf(file) !== null) stamps.delete(file);
    written = [...stamps.keys()].filter(hasChanged);
    for (const file of named) if (!stamps.has(file)) stamps.set(file, stampOf(file));
    return written.filter((file) => !before.includes(file));
  };
  return { has: (file: string): boolean => stamps.has(file), hasChanged, afterRun };
};
