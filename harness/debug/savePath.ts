import os from "node:os";
import path from "node:path";
import { failure, success, type Result } from "../../traces/problem.ts";

/**
 * Expands `~/` in a path that the user has typed, because no shell has seen it. Fails with USE063 for `~user/`,
 * `$HOME/` and `%TEMP%\`, which would otherwise create a directory with that name.
 */
export const expandSavePath = (typed: string): Result<string> => {
  const file = typed.trim();
  const [, directory, rest = ""] = /^([~$%][^/\\]*)[/\\](.*)$/s.exec(file) ?? [];
  if (directory === undefined) return success(file);
  if (directory === "~") return success(path.join(os.homedir(), rest));
  return failure({
    code: "USE063",
    message: `the debugger does not expand ${directory}`,
    repair: `Write the path in full, or write ./${file} for a directory with that name.`,
  });
};
