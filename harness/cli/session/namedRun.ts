import { existsSync } from "node:fs";
import { expandGlobs } from "./userFiles.ts";

/**
 * Splits the name of a run from the last path, if that has the form `orders.log (order-17)`, as in reports. A file
 * with that very name takes precedence.
 */
export const splitRunName = async (
  paths: readonly string[],
): Promise<{ readonly paths: readonly string[]; readonly name?: string }> => {
  const last = paths.at(-1) ?? "";
  if (!last.endsWith(")") || (await matchesFile(last))) return { paths };
  for (const { index } of [...last.matchAll(/ \(/g)].toReversed())
    if (await matchesFile(last.slice(0, index)))
      return { paths: paths.with(-1, last.slice(0, index)), name: last.slice(index + 2, -1) };
  return { paths };
};

const matchesFile = async (pattern: string): Promise<boolean> =>
  (await expandGlobs([pattern])).some((file) => existsSync(file));
