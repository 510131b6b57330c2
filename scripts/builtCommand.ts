import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { execaSync } from "execa";
import { emptyCacheEnv } from "../harness/tlc/fixtures/installedToolchain.ts";
import { packageFile, packageRoot } from "../harness/files.ts";

/** The time limit for one command from a documentation page. */
export const COMMAND_TIMEOUT_MS = 280_000;

/**
 * Runs a command from a documentation page with the built CLI, as users do. This also keeps pages with many
 * commands fast.
 */
export const runPageCommand = (command: string) => {
  const [, , ...words] = command.split(/ +/u);
  const { exitCode, stdout, stderr } = execaSync(
    process.execPath,
    [packageFile("dist", "cli.js"), ...words],
    {
      cwd: packageRoot(),
      stripFinalNewline: false,
      reject: false,
      timeout: COMMAND_TIMEOUT_MS,
      env: freshCache,
    },
  );
  return { status: exitCode, stdout, stderr };
};

/**
 * The output on a page must not depend on earlier checks, so commands use an empty verdict cache with the
 * installed TLC.
 */
const cache = mkdtempSync(path.join(os.tmpdir(), "conf-page-cache-"));
const freshCache = emptyCacheEnv(cache);
process.once("exit", () => rmSync(cache, { recursive: true, force: true }));
