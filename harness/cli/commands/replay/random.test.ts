import { describe, expect, it } from "vitest";
import { counterWith, counter, counterGraph } from "../../../replay/fixtures/counter.ts";
import type { LoadedDriver } from "../../../replay/driverFile/loadDriver.ts";
import type { RandomReport } from "../../../replay/random/randomReport.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import type { CommandResult } from "../../session/options.ts";
import { replayRandomWalks, type ReplayCommandOptions } from "./random.ts";

/** A driver for the counter. Its mutant rejects `Inc` when the counter is 3. */
const driver: Pick<LoadedDriver, "use"> = {
  use: ({ mutant }, use) =>
    use(
      mutant === undefined
        ? counter
        : counterWith(({ n }, { action }) =>
            action === "Inc" && n === 3 ? { kind: "refused", reason: "it is stuck" } : null,
          ),
    ),
};

const runRandomWalks = (
  options: ReplayCommandOptions,
  signal = new AbortController().signal,
): Promise<CommandResult> =>
  replayRandomWalks(counterGraph(), { driver, options }, { seed: Number(options.seed ?? 1), signal });

const reportOf = ({ json }: CommandResult): RandomReport => json as RandomReport;

describe("replay --random", () => {
  it("runs many long random walks through the graph", async () => {
    const result = await runRandomWalks({ random: 120, depth: 60 });
    expect(result.exitCode).toBe(0);
    const report = reportOf(result);
    expect(report).toMatchObject({
      verdict: "conforms",
      tests: 120,
      failures: [],
      random: { open: 0, stopped: null },
    });
    expect(report.steps).toBeGreaterThan(1200);
    expect(report.negative.checked).toBeGreaterThan(0);
  });

  it("prints one command that reproduces a failure, and another that replays its path", async () => {
    const result = await runRandomWalks({ random: 120, depth: 60, seed: "5", mutant: "stuck" });
    expect(result.exitCode).toBe(1);
    const [failure] = reportOf(result).failures;
    if (failure === undefined || failure.command === null) throw new Error("no failure");
    const rerunOptions = parseOptions(failure.command);
    const [reproducedFailure] = reportOf(await runRandomWalks(rerunOptions)).failures;
    expect(reproducedFailure).toEqual(failure);
    expect(parseOptions(failure.follow)).toMatchObject({ mutant: "stuck", path: failure.path.join(" > ") });
    expect(result.text).toMatch(/shrunk \d+ time/);
  });

  it("is inconclusive when aborted", async () => {
    expect((await runRandomWalks({ random: 10 }, AbortSignal.abort())).exitCode).toBe(2);
  });
});
