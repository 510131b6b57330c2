import path from "node:path";
import { execa } from "execa";
import { packageFile, packageRoot } from "../../../harness/common/files.ts";
import { ETCD_EXAMPLE } from "../etcd.ts";
import { withProcessUsage } from "../processUsage.ts";
import type { Bench } from "../runner.ts";

export interface SearchOptions extends Pick<Bench, "directory" | "signal"> {
  readonly seed: number;
  /** The limit in CPU seconds, over all processes. */
  readonly budget: number;
  readonly depth?: string | undefined;
}

export interface Finding {
  /** The CPU time until the first failure, including the start of all processes. */
  readonly cpuSeconds: number;
  /** The number of the first behaviour that failed. */
  readonly behaviour?: number;
  readonly shrunk?: { readonly steps: number; readonly cpuSeconds: number };
}

/** Searches for a difference from the spec. Returns null if it has found none when the budget is spent. */
export type Search = (options: SearchOptions) => Promise<Finding | null>;

interface Report {
  readonly verdict?: string;
  readonly failures?: readonly {
    readonly behaviour?: number;
    readonly path: readonly string[];
    readonly shortest: readonly string[] | null;
  }[];
}

/** Searches with `replay --simulate`. Its own limit is wall-clock time, so it is interrupted instead. */
export const simulation =
  (args: readonly string[]): Search =>
  (options) =>
    measured(async (cpuSeconds) => {
      const { seed, budget, depth } = options;
      const limits = ["--simulate", "86400s", ...(depth === undefined ? [] : ["--depth", depth])];
      const command = startCommand(["replay", ...args, ...limits, "--seed", String(seed)], options);
      let failedAt: number | undefined;
      command.stderr.on("data", (progress: Buffer) => {
        if (progress.includes("shrinking")) failedAt ??= cpuSeconds();
      });
      const timer = setInterval(() => {
        if (failedAt === undefined && !command.nodeChildProcess.killed && cpuSeconds() > budget)
          command.kill("SIGINT");
      }, POLL_MILLISECONDS);
      const { stdout, stderr } = await command.finally(() => clearInterval(timer));
      if (command.nodeChildProcess.killed) return null;
      const [failure] = parseReport(stdout).failures ?? [];
      if (failure === undefined) throw new Error(`replay ended without a failing path: ${stdout}${stderr}`);
      failedAt ??= cpuSeconds();
      const shrunk = {
        steps: (failure.shortest ?? failure.path).length,
        cpuSeconds: cpuSeconds() - failedAt,
      };
      return { cpuSeconds: failedAt, behaviour: failure.behaviour, shrunk };
    });

/** Searches by validating batches of logs from a build of docs/example/etcd/log. */
export const logValidation =
  (executable: string): Search =>
  (options) =>
    measured(async (cpuSeconds) => {
      const files = Array.from({ length: LOGS_PER_BATCH }, (_, k) =>
        path.join(options.directory, `${k}.log`),
      );
      let logSeed = (options.seed - 1) * LOGS_PER_SEED;
      while (cpuSeconds() < options.budget) {
        for (const file of files)
          await execa(executable, { env: { SEED: String(++logSeed) }, stdout: { file } });
        const config = path.join(ETCD_EXAMPLE, "log.config.mjs");
        const { stdout, stderr } = await startCommand(["check", ...files, "--config", config], options);
        const { verdict } = parseReport(stdout);
        if (verdict === "diverges") return { cpuSeconds: cpuSeconds() };
        if (verdict !== "conforms") throw new Error(`check reached no verdict: ${stdout}${stderr}`);
      }
      return null;
    });

const POLL_MILLISECONDS = 100;
const LOGS_PER_BATCH = 25;
const LOGS_PER_SEED = 10_000;

const measured = async (
  search: (cpuSeconds: () => number) => Promise<Finding | null>,
): Promise<Finding | null> => (await withProcessUsage(search)).result;

const startCommand = (args: readonly string[], { directory, signal }: SearchOptions) =>
  execa(
    process.execPath,
    [packageFile("dist", "cli.js"), ...args, "--jobs=1", "--no-cache", "--json", "--out-dir", directory],
    { cwd: packageRoot(), cancelSignal: signal, reject: false },
  );

const parseReport = (stdout: string): Report => (stdout === "" ? {} : (JSON.parse(stdout) as Report));
