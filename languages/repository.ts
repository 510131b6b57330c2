import path from "node:path";
import { isInside } from "../harness/common/files.ts";
import { trustedFiles } from "../harness/common/searchUpwards.ts";

const findRepository = (directory: string): string | undefined =>
  trustedFiles(directory, [".git"]).map((file) => path.dirname(file))[0];

/** Like `trustedFiles`, but the search ends at the root of the git repository. */
export const filesInRepository = (directory: string, names: readonly string[]): readonly string[] => {
  const root = findRepository(directory);
  return trustedFiles(directory, names).filter((file) => root === undefined || isInside(root, file));
};

/** Returns the root of the git repository that contains a directory, or the directory itself. */
export const repositoryRoot = (directory: string): string => findRepository(directory) ?? directory;
