import path from "node:path";
import { quoteCommand } from "../../../common/text.ts";
import { findConfig } from "../../config/project.ts";
import { orFail, usageError } from "../../session/command.ts";
import type { CommonOptions } from "../../session/options.ts";

/**
 * With `--spec` alone, refuses a file without a header if the nearest config file would convert it. The records of a
 * log may happen to be valid events, so it could otherwise pass unconverted. `pipes` cannot be read ahead.
 */
export const refuseUnconvertedLogs = async (
  files: readonly string[],
  { spec, config }: Pick<CommonOptions, "spec" | "config">,
  pipes: readonly string[] = [],
): Promise<void> => {
  const configFile = spec !== undefined && config === undefined ? findConfig(process.cwd()) : null;
  if (spec === undefined || configFile === null) return;
  const log = pipes[0] ?? (await findLog(files));
  if (log === undefined) return;
  const { readConfig } = await import("../../config/readConfig.ts");
  const { projects, projectFor } = orFail(await readConfig(configFile));
  if ((projectFor(spec) ?? projects[0])?.converters.fromLog === undefined) return;
  const name = path.relative(process.cwd(), configFile);
  throw usageError(
    "USE025",
    `${log} may be a log that ${name} converts, but --spec alone uses no config file`,
    `Add ${quoteCommand(["--config", name])}`,
  );
};

const findLog = async (files: readonly string[]): Promise<string | undefined> => {
  const { areLogs } = await import("../../../check/read/fileKind.ts");
  for (const file of files) if (await areLogs([file])) return file;
  return undefined;
};
