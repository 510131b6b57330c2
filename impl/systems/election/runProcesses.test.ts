import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { LogEvent } from "tla-conformance";
import { parseScenario } from "../../cluster/scenario/parse.ts";
import { electionLanguage } from "../../election/scenario.ts";
import { unwrapParsed } from "./record.ts";
import { type ProcessesRequest, runProcesses, scenarioSteps } from "./runProcesses.ts";

// Runs real processes from the TypeScript sources, over real sockets.

const scratch = mkdtempSync(path.join(tmpdir(), "run-processes-"));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

let runCount = 0;
const context = () => ({
  folder: path.join(scratch, `run-${++runCount}`),
  signal: new AbortController().signal,
  progress: () => undefined,
});

const random: ProcessesRequest = {
  kind: "random",
  nodes: 3,
  seed: 1,
  ms: 1500,
  steps: 10_000,
  faults: false,
  memory: "durable",
};

/** Runs the processes, and returns their traces by file name. Each trace starts with its header. */
const record = async (request: ProcessesRequest) => {
  const run = await runProcesses(request, context());
  expect([...run.inconclusive, ...run.failures]).toEqual([]);
  const [directory = ""] = run.traces;
  const names = readdirSync(directory).filter((name) => name.includes(".ndjson"));
  const traces = new Map(
    names.map((name) => {
      const lines = readFileSync(path.join(directory, name), "utf8").trimEnd().split("\n");
      return [name, lines.map((line) => JSON.parse(line) as LogEvent)];
    }),
  );
  const steps = [...traces.values()].flatMap(([, ...events]) => events);
  return { ...run, traces, actions: steps.map(({ action = "" }) => action) };
};

const scenario = (text: string): ProcessesRequest => ({
  kind: "scenario",
  file: "some.scenario",
  steps: 10_000,
  text: `nodes 3\n${text}\nexpect leader none\n`,
});

const termOf = ({ state }: LogEvent): number =>
  (state as { readonly currentTerm: { readonly "#at": [[string, number]] } }).currentTerm["#at"][0][1];

describe("three processes", () => {
  test("elect a leader and write one trace each", { tags: "slow", timeout: 40_000 }, async () => {
    const { actions, traces } = await record(random);
    expect(actions.filter((action) => action === "Start")).toHaveLength(3);
    expect(actions.filter((action) => action === "ApplyNodeAvailable")).toHaveLength(6);
    expect(actions).toContain("ApplyLeaderHeartbeatEvent");
    expect([...traces.keys()]).toEqual(["S1.ndjson", "S2.ndjson", "S3.ndjson"]);
    for (const [header] of traces.values())
      expect(header).toMatchObject({ constants: { Server: { "#set": ["S1", "S2", "S3"] } } });
  });

  test("can be killed, restarted, paused and sent commands", { tags: "slow", timeout: 60_000 }, async () => {
    const { actions, notes, traces } = await record(
      scenario(
        [
          "run 40000\npause S1\nstop S3\nquorum S2 3\nrun 20000",
          "resume S1\nstart S3\ncrash S2\nrun 4000\nrestart S2\nrun 80000\ncrash S1\nrun 8000",
        ].join("\n"),
      ),
    );
    // The end of the run restarts S1.
    expect(actions.filter((action) => action === "Start")).toHaveLength(6);
    // With durable memory, the new process starts with the highest term of the old process.
    const [before, after] = [traces.get("S2.ndjson.1"), traces.get("S2.ndjson")].map(
      ([, ...steps] = []) => steps,
    );
    const [start] = after ?? [];
    expect(start && termOf(start)).toBe(Math.max(...(before ?? []).map(termOf)));
    expect(actions).toContain("ApplyNodeUnavailable");
    expect(actions).toContain("ApplyNodeStatusEvent");
    expect(actions).toContain("SetQuorum");
    expect(notes).toContainEqual(expect.stringContaining("1 expectations were not checked"));
  });

  test("stop after the given number of steps", { tags: "nightly", timeout: 40_000 }, async () => {
    const { actions } = await record({ ...random, ms: 60_000, steps: 40 });
    expect(actions.length).toBeGreaterThanOrEqual(40);
    expect(actions.length).toBeLessThanOrEqual(120);
  });
});

test("a scenario is converted from virtual time to real time", () => {
  const text = `nodes 2
at 1200 quorum all 2
at 9000 crash S2
run 800
pause S1 for 400
cut S1 S2
delay S2>S1 1..80
run 800
heal S1>S2
run 40
expect leader none
`;
  const parsed = unwrapParsed(parseScenario({ file: "some.scenario", text }, electionLanguage));
  expect(scenarioSteps("some.scenario", parsed).join("; ")).toBe(
    "20; pause S1 for 10; cut S1>S2; cut S2>S1; delay S2>S1 1..2; 10; quorum S1 2; quorum S2 2; 10; heal S1>S2; 1",
  );
});

test("a scenario is rejected if it is invalid or uses faults that real processes do not support", async () => {
  const unsupported = scenario("force S1\nrun 10\nskew S1 2\nrun 10");
  await expect(runProcesses(unsupported, context())).rejects.toThrow(
    /^some\.scenario:2: .* is not supported for processes that use real sockets; some\.scenario:4: /u,
  );
  await expect(runProcesses(scenario("run 10\nfly S1"), context())).rejects.toThrow("some.scenario:3");
});
