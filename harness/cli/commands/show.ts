import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import open from "open";
import type { Environment } from "../../common/files.ts";
import { defineCommand, usageError } from "../session/command.ts";
import type { CommandContext, CommonOptions } from "../session/options.ts";
import { DEFAULT_OUT_DIR } from "../session/runDirectory.ts";
import { HTML_REPORT_FILE } from "../session/userFiles.ts";

/**
 * Runs `tla-conformance show [REPORT]`, which opens an HTML report in the browser. The default is the report
 * of the last run.
 */
export const show = defineCommand(
  "show",
  async (reportFile: string | undefined, options: CommonOptions, { env }: Pick<CommandContext, "env">) => {
    const { outDir = DEFAULT_OUT_DIR } = options;
    const file = reportFile ?? findLatestReport(outDir);
    if (file === undefined) {
      const repair = "Run npx tla-conformance first, or pass a file: npx tla-conformance show report.html";
      throw usageError("USE065", `there is no report in ${outDir}`, repair);
    }
    if (!existsSync(file)) {
      const repair = "To write a report, run check, model or replay with --reporter html=FILE.";
      throw usageError("USE065", `the report ${file} does not exist`, repair);
    }
    const absolutePath = path.resolve(file);
    const opened = canOpenBrowser(env) && (await openBrowser(absolutePath));
    return {
      json: { command: "show", file: absolutePath, opened, errors: [] },
      text: opened
        ? `opened ${file}`
        : `cannot start a browser here; open this file manually: ${absolutePath}`,
      exitCode: 0,
    };
  },
);

/** Finds the most recent report, relying on run directory names to sort chronologically. */
const findLatestReport = (outDir: string): string | undefined =>
  (existsSync(outDir) ? readdirSync(outDir) : [])
    .toSorted()
    .map((directory) => path.join(outDir, directory, HTML_REPORT_FILE))
    .findLast((file) => existsSync(file));

/**
 * Returns whether a browser can be started. On Linux this needs a display, which an SSH session does not
 * have.
 */
export const canOpenBrowser = (env: Environment): boolean =>
  env["CI"] === undefined &&
  (process.platform !== "linux" ||
    ["DISPLAY", "WAYLAND_DISPLAY", "WSL_DISTRO_NAME", "BROWSER"].some((name) => (env[name] ?? "") !== ""));

/** Opens a file in the default application. Returns false if none can be started. */
export const openBrowser = (file: string): Promise<boolean> =>
  open(file).then(
    () => true,
    () => false,
  );
