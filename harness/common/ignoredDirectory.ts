import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { IGNORE_ALL, IGNORE_FILE } from "../../traces/files/generatedDirectory.ts";
import { errorCode, makeDirectory } from "./files.ts";

// `runs` may also hold the user's own files, now or later. So Git is told to ignore each directory that the tool
// creates there, and never `runs` itself.

/** Creates a directory and its parents. Returns false if the name is taken. */
export const createDirectory = async (directory: string): Promise<boolean> => {
  await makeDirectory(path.dirname(directory));
  try {
    await mkdir(directory);
    return true;
  } catch (error) {
    if (errorCode(error) === "EEXIST") return false;
    throw error;
  }
};

/** Like `createDirectory`, for generated files that Git should ignore. An existing directory is left unchanged. */
export const createIgnoredDirectory = async (directory: string): Promise<boolean> => {
  const isNew = await createDirectory(directory);
  if (isNew) await writeFile(path.join(directory, IGNORE_FILE), IGNORE_ALL);
  return isNew;
};
