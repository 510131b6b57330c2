import { utimes, writeFile } from "node:fs/promises";

/** The modification time of a generated module or cfg. An edit changes it, so pruning can tell that the file is intact. */
export const GENERATED_AT: Date = new Date("2000-01-01T00:00:02Z");

/** Writes an input of TLC to a run directory. */
export const writeGenerated = async (file: string, content: string | Uint8Array): Promise<void> => {
  await writeFile(file, content);
  // On a file system that refuses this, the file is merely never pruned.
  await utimes(file, GENERATED_AT, GENERATED_AT).catch(() => undefined);
};
