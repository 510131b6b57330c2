import { statSync } from "node:fs";
import { tryOrNull } from "../../common/files.ts";

/**
 * Tracks the data files that user code references, which it may either read or write. A file that changes in
 * two consecutive runs is assumed to be an output, and does not trigger a third run.
 */
export const createDataFileTracker = () => {
  const stamps = new Map<string, string | null>();
  let changedFiles: readonly string[] = [];
  const readStamp = (file: string): string | null =>
    tryOrNull(() => {
      const { ctimeNs, size } = statSync(file, { bigint: true });
      return `${ctimeNs} ${size}`;
    });
  /** Returns whether a file has changed since it was last checked. */
  const hasChanged = (file: string): boolean => {
    const [previousStamp, currentStamp] = [stamps.get(file), readStamp(file)];
    stamps.set(file, currentStamp);
    return previousStamp !== currentStamp;
  };
  /** Records the files that are currently referenced, and returns those whose changes require another run. */
  const afterRun = (referencedFiles: readonly string[]): readonly string[] => {
    const previouslyChanged = changedFiles;
    // Keep tracking deleted files, because they may reappear.
    for (const file of stamps.keys())
      if (!referencedFiles.includes(file) && readStamp(file) !== null) stamps.delete(file);
    changedFiles = [...stamps.keys()].filter(hasChanged);
    for (const file of referencedFiles) if (!stamps.has(file)) stamps.set(file, readStamp(file));
    return changedFiles.filter((file) => !previouslyChanged.includes(file));
  };
  return { has: (file: string): boolean => stamps.has(file), hasChanged, afterRun };
};
