import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { counterGraph } from "../fixtures/counter.ts";
import { openDriver } from "../driverFile/commandDriver.ts";
import { driverProblem } from "../driverFile/driverContext.ts";
import { breadthFirstSearch } from "../graph/stateGraph.ts";
import { findPassingInIsolation } from "../reproduce.ts";
import { findRaces, type RaceOptions } from "./findRaces.ts";
import { withShortestPrefix } from "./concurrentPath.ts";
import type { Racer } from "./race.ts";
import { parallelReport, type ParallelReport } from "./parallelReport.ts";

const root = directoryForSuite();

const SPEC = {
  variables: ["n", "last"],
  modelValues: new Set<string>(),
  actions: ["Inc", "Reset", "Clear"],
};

const graph = counterGraph();

/** Reset and Inc run concurrently after one Inc. */
const AFTER_ONE_INC = withShortestPrefix(graph, breadthFirstSearch(graph), { state: 1, steps: [2, 0] });

type Driver = Parameters<typeof openDriver>[0];

const runRaceSearch = async (
  driver: Driver,
  options: Partial<RaceOptions> = {},
  { stopAfter = Infinity, deviations = [] as readonly string[] } = {},
): Promise<ParallelReport> => {
  const loaded = await openDriver(driver, SPEC);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  try {
    const racer = await loaded.value.createRacer?.();
    if (racer === undefined) throw new Error("no racer");
    const controller = new AbortController();
    let calls = 0;
    const countingRacer: Racer = (...args) => {
      calls += 1;
      if (calls === stopAfter) controller.abort();
      return racer(...args);
    };
    const races = await findRaces(
      { graph, exemptions: {}, deviations, racer: countingRacer },
      {
        signal: controller.signal,
        seed: 1,
        seconds: 1,
        ...options,
      },
    );
    const commands = {
      concurrent: (text: string) => `together ${text}`,
      sequential: (text: string) => `in turn ${text}`,
      wholeSearch: "all",
    };
    return parallelReport(graph, races, {
      seed: 1,
      spec: { file: "", cfg: "" },
      commands,
      findPassing: (paths) =>
        loaded.value.use({ actions: new Set() }, (replayDriver) =>
          findPassingInIsolation({ graph, driver: replayDriver }, paths),
        ),
      warnings: races.canOverlap ? [] : [{ code: "never", message: "overlapped", repair: "" }],
      durationMs: 0,
    });
  } finally {
    await loaded.value.stop();
  }
};

/** Writes an asynchronous driver and returns its path. `injectedCode` runs at the start of `perform`. */
const asyncDriver = (injectedCode: string, isLocked = false): string => {
  const file = path.join(root, `driver${Math.random()}.mjs`);
  writeFileSync(
    file,
    `
const soon = () => new Promise((resolve) => setImmediate(resolve));
let [state, running, last] = [null, 0, Promise.resolve()];
const take = async ({ action, args: { by } }) => {
  const { n } = state;
  await soon();
  if (action === "Inc") return n + by <= 4 ? ((state = { n: n + by, last: "inc" }), true) : "too high";
  return n > 0 ? ((state = { n: 0, last: "reset" }), true) : "at 0";
};
const perform = async (step) => {
  running += 1;
  try {
    ${injectedCode}
    return await ${isLocked ? "(last = last.then(() => take(step)))" : "take(step)"};
  } finally {
    running -= 1;
  }
};
export default {
  kind: "stateful",
  timeout: 300,
  start: (initial) => { [state, running] = [{ ...initial }, 0]; },
  perform,
  project: () => state,
};`,
  );
  return file;
};

describe("an asynchronous driver", () => {
  it("diverges with a minimal example if it loses an update", async () => {
    const { verdict, failures, parallel } = await runRaceSearch(asyncDriver(""));
    expect(verdict).toBe("diverges");
    expect(parallel.groups).toBeGreaterThan(5);
    expect(parallel.runs).toBeGreaterThan(parallel.groups);
    const lostUpdate = failures.find(({ together }) => together.every(({ step }) => step.startsWith("Inc")));
    expect(lostUpdate).toMatchObject({ path: [expect.stringMatching(/^Inc.* \| Inc/)], isInTurn: false });
    expect(lostUpdate?.command).toBe(`together ${lostUpdate?.path.join(" > ") ?? ""}`);
    expect(lostUpdate?.repeated?.failed).toBeGreaterThan(0);
    expect(lostUpdate?.orders[0]?.state["n"]).not.toBe(lostUpdate?.shown?.["n"]);
  });

  it("conforms if it serializes its steps", { tags: "slow" }, async () => {
    const { verdict, failures, warnings, parallel } = await runRaceSearch(asyncDriver("", true));
    expect([verdict, failures, warnings]).toEqual(["conforms", [], []]);
    expect(parallel.runs).toBeGreaterThan(10);
  });

  it("diverges if the race requires one step to start while another is in progress", async () => {
    // Inc reads the state late, so a Reset that starts at the same time has finished by then.
    const injectedCode = `if (step.action === "Inc") for (let turn = 0; turn < 4; turn += 1) await soon();
      else return state.n > 0 ? ((state = { n: 0, last: "reset" }), true) : "at 0";`;
    // The group starts in the state after the first Inc.
    const group = { state: 1, steps: [0, 2] };
    const only = withShortestPrefix(graph, breadthFirstSearch(graph), group);
    const { failures } = await runRaceSearch(asyncDriver(injectedCode), { fixedGroup: only, seconds: 20 });
    expect(failures[0]?.together.map(({ step }) => step)).toEqual(["Inc(by = 1)", "Reset"]);
  });

  it("diverges if the race involves steps that wait for timers", { tags: "nightly" }, async () => {
    const injectedCode = `const rest = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
      if (step.action === "Reset") return (state = { n: 0, last: "reset" }), true;
      await rest(10);
      const { n } = state;
      await rest(10);
      return (state = { n: n + step.args.by, last: "inc" }), true;`;
    const only = { start: 0, edges: [graph.outEdges[0] ?? -1], steps: [0, 2] };
    const { failures } = await runRaceSearch(asyncDriver(injectedCode), { seconds: 20, fixedGroup: only });
    expect(failures).toMatchObject([{ shown: { n: "2" } }]);
  });

  it("repeats a single given group until it fails", async () => {
    const only = { start: 0, edges: [], steps: [0, 1] };
    const { parallel, failures } = await runRaceSearch(asyncDriver(""), { seconds: 60, fixedGroup: only });
    expect(parallel.groups).toBe(1);
    expect(failures.map(({ command }) => command)).toEqual(["together Inc(by = 1) | Inc(by = 2)"]);
  });

  it.each([
    ["fails", 'if (running > 1) throw new Error("torn");', /torn/],
    ["hangs", "if (running > 1) await new Promise(() => {});", /did not respond within 0\.3 s/],
  ])("has a race if it %s only when steps overlap", { tags: "nightly" }, async (_, injectedCode, reason) => {
    const { failures } = await runRaceSearch(asyncDriver(injectedCode, true));
    expect(failures[0]?.why).toEqual([{ kind: "outcome", reason: expect.stringMatching(reason) as unknown }]);
    expect(failures[0]?.shown).toBe(null);
  });

  it("gets a sequential path instead of a race if a step throws on its own", async () => {
    const injectedCode = 'if (step.action === "Reset" && state.n === 1) throw new Error("boom");';
    const { failures } = await runRaceSearch(asyncDriver(injectedCode, true), { fixedGroup: AFTER_ONE_INC });
    expect(failures).toMatchObject([{ isInTurn: true, command: "in turn Inc(by = 1) > Reset" }]);
  });

  it(
    "gets a failure marked as not a race if it is also wrong sequentially",
    { tags: "nightly" },
    async () => {
      const injectedCode = 'if (step.action === "Reset" && state.n === 1) return true;';
      const { failures } = await runRaceSearch(asyncDriver(injectedCode, true), { seconds: 2 });
      const [first] = failures;
      expect(first).toMatchObject({
        isInTurn: true,
        command: expect.stringMatching(/^in turn .*Reset/) as unknown,
      });
      expect(first?.why[0]).toMatchObject({ reason: expect.stringMatching(/^not a race/) as unknown });
      const withDeviation = await runRaceSearch(
        asyncDriver(injectedCode, true),
        { seconds: 2 },
        { deviations: ["intended"] },
      );
      expect(withDeviation).toMatchObject({ verdict: "conforms", failures: [], warnings: [] });
    },
  );

  it("is detected early as never overlapping if it returns synchronously", { tags: "slow" }, async () => {
    const file = asyncDriver("");
    const syncFile = path.join(root, "once.mjs");
    writeFileSync(
      syncFile,
      `import driver from ${JSON.stringify(file)};
       let n = 0;
       export default { ...driver, start: (s) => { n = s.n; }, perform: () => "no", project: () => ({ n }) };`,
    );
    const startTime = performance.now();
    const { warnings } = await runRaceSearch(syncFile, { seconds: 30 });
    expect(warnings.map(({ code }) => code)).toContain("never");
    expect(performance.now() - startTime).toBeLessThan(15_000);
  });
});

/**
 * Writes a driver program for the counter that handles concurrent steps itself. `injectedCode` runs before
 * each step.
 */
const commandDriver = (
  injectedCode = "",
  hello = '{"protocol":"tla-driver","version":1,"together":true}',
): Driver => {
  const file = path.join(root, `program${Math.random()}.mjs`);
  writeFileSync(
    file,
    `
import { createInterface } from "node:readline";
let state;
const take = ({ action, args: { by } }) => {
  if (action !== "Inc") return state.n > 0 ? void (state = { n: 0, last: "reset" }) : "at 0";
  return state.n + by <= 4 ? void (state = { n: state.n + by, last: "inc" }) : "too high";
};
console.log(${JSON.stringify(hello)});
for await (const line of createInterface({ input: process.stdin })) {
  const { protocol, seq: first, start, steps } = JSON.parse(line);
  if (protocol !== undefined) continue;
  let seq = first;
  const send = (answer) => console.log(JSON.stringify({ seq: seq++, ...answer }));
  if (start !== undefined) { state = start; send({ state }); }
  for (const step of steps) {
    const together = step.together ?? [step];
    const before = state;
    const answers = together.map((member) => { ${injectedCode} return take(member); });
    for (const [index, refused] of answers.entries())
      send({ ...(refused && { refused }), ...(index === answers.length - 1 && { state }) });
  }
}`,
  );
  return { command: [process.execPath, file], directory: root, timeout: 500 };
};

describe("a driver that runs as a separate process", () => {
  it("conforms if a linearization explains its results", async () => {
    const { verdict, failures, warnings, parallel } = await runRaceSearch(commandDriver());
    expect([verdict, failures, warnings]).toEqual(["conforms", [], []]);
    expect(parallel.runs).toBeGreaterThan(10);
  });

  it("diverges if an update is lost", async () => {
    const { failures } = await runRaceSearch(commandDriver("state = before;"));
    expect(failures.map(({ path: steps }) => steps.join(" > "))).toContainEqual(
      expect.stringMatching(/^Inc\(by = \d\) \| Inc\(by = \d\)$/),
    );
  });

  it.each([
    ["exits", "process.exit(3);", /the driver exited with code 3/],
    ["hangs", "for (;;);", /the driver did not respond within 0\.5 s/],
    ["reports an error", 'send({ error: "torn" }); process.exit(0);', /the implementation failed: torn/],
  ])(
    "diverges and is restarted if it %s only during concurrent steps",
    { tags: "nightly" },
    async (_, injectedCode, reason) => {
      const { failures, parallel } = await runRaceSearch(
        commandDriver(`if (step.together && state.n === 0) { ${injectedCode} }`),
        { seconds: 60 },
        { stopAfter: 3 },
      );
      expect(failures[0]?.why).toEqual([
        { kind: "outcome", reason: expect.stringMatching(reason) as unknown },
      ]);
      expect(parallel.runs).toBeGreaterThan(1);
    },
  );

  it.each([
    ["exits", "process.exit(3);", /not a race.*the driver exited with code 3/],
    [
      "reports an error",
      'send({ error: "null" }); process.exit(0);',
      /not a race.*the implementation failed: null/,
    ],
  ])(
    "gets a sequential path instead of a race if it %s during a single step",
    { tags: "slow" },
    async (_, injectedCode, reason) => {
      const driver = commandDriver(`if (member.action === "Reset" && state.n === 1) { ${injectedCode} }`);
      const { failures } = await runRaceSearch(driver, { fixedGroup: AFTER_ONE_INC });
      expect(failures).toMatchObject([{ isInTurn: true, command: "in turn Inc(by = 1) > Reset" }]);
      expect(failures[0]?.why).toMatchObject([{ reason: expect.stringMatching(reason) as unknown }]);
    },
  );

  it("gets no path for a failure that depends on earlier runs", async () => {
    const injectedCode =
      'if (member.action === "Reset" && (globalThis.resets = (globalThis.resets ?? 0) + 1) > 5) return;';
    const { failures } = await runRaceSearch(commandDriver(injectedCode), {
      fixedGroup: AFTER_ONE_INC,
      seconds: 20,
    });
    expect(failures).toMatchObject([{ isInTurn: true, passesAlone: true, command: "all" }]);
  });

  it("keeps the races that were found before a driver error", async () => {
    const injectedCode =
      "state = before; if ((globalThis.steps = (globalThis.steps ?? 0) + 1) > 3000) seq += 1;";
    const report = await runRaceSearch(commandDriver(injectedCode), { seconds: 60 });
    expect(report).toMatchObject({ verdict: "diverges", errors: [{ code: "DRV004" }] });
  });

  it("is rejected if its client file is too old to support concurrent steps", async () => {
    const oldDriver = commandDriver("", '{"protocol":"tla-driver","version":1}');
    const problem = await runRaceSearch(oldDriver).catch(driverProblem);
    expect(problem).toMatchObject({
      code: "DRV009",
      repair: expect.stringContaining("languages/README.md") as unknown,
    });
  });

  it("stops on request and keeps the races found so far", async () => {
    const report = await runRaceSearch(commandDriver("state = before;"), { seconds: 60 }, { stopAfter: 40 });
    expect(report).toMatchObject({ verdict: "diverges", parallel: { isAborted: true } });
  });
});
