import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { execa } from "execa";
import type { RunReport } from "../../harness/report/report.ts";

export const CLI = path.resolve(import.meta.dirname, "../../dist/cli.js");

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

interface NodeOptions {
  readonly capturesOutput?: boolean;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs Node and forwards interrupts to it, so that it can report its results so far. */
export const runNode = async (
  args: readonly string[],
  { capturesOutput = false, cwd, env }: NodeOptions = {},
): Promise<{ readonly exitCode: number; readonly output: string }> => {
  const child = execa(process.execPath, args, {
    cwd,
    env,
    reject: false,
    forceKillAfterDelay: false,
    maxBuffer: Infinity,
    stdio: ["inherit", capturesOutput ? "pipe" : "inherit", "inherit"],
  });
  // On Windows, the console interrupts the child too, and `kill` would end it at once.
  const forward = (signal: NodeJS.Signals): boolean => process.platform !== "win32" && child.kill(signal);
  for (const signal of SIGNALS) process.on(signal, forward);
  const { exitCode, signal: fatalSignal = "SIGKILL", stdout = "" } = await child;
  for (const signal of SIGNALS) process.off(signal, forward);
  return { exitCode: exitCode ?? 128 + os.constants.signals[fatalSignal], output: stdout };
};

export const withTemporaryDirectory = async <T>(use: (directory: string) => Promise<T>): Promise<T> => {
  const directory = mkdtempSync(path.join(os.tmpdir(), "conformance-job-"));
  return use(directory).finally(() => rmSync(directory, { recursive: true, force: true }));
};

export interface Job {
  readonly exitCode: number;
  /** Absent if the job could not start. */
  readonly report: RunReport | undefined;
  /** What `run` would have printed. */
  readonly text: string;
}

/** Runs `tla-conformance run`, and shows only its progress. */
export const runJob = (args: readonly string[]): Promise<Job> =>
  withTemporaryDirectory(async (directory) => {
    const [file, annotations] = [path.join(directory, "report.txt"), path.join(directory, "github.txt")];
    // Without a file, the annotations would be mixed with the JSON.
    const github = process.env["GITHUB_ACTIONS"] === "true" ? [`--reporter=github=${annotations}`] : [];
    const flags = ["--json", `--reporter=text=${file}`, ...github, ...args];
    const { exitCode, output } = await runNode([CLI, "run", ...flags], { capturesOutput: true });
    if (existsSync(annotations)) process.stdout.write(readFileSync(annotations, "utf8"));
    if (!existsSync(file) || output === "") return { exitCode, report: undefined, text: "" };
    const json = JSON.parse(output) as Partial<RunReport>;
    const page = json.runDir === undefined ? "" : path.join(json.runDir, "report.html");
    const link = existsSync(page) ? `report: ${page} (open it with npx tla-conformance show)\n` : "";
    const report = json.targets === undefined ? undefined : (json as RunReport);
    return { exitCode, report, text: readFileSync(file, "utf8") + link };
  });
