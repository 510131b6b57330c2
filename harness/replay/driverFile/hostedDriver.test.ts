import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { coverGraph } from "../graph/cover.ts";
import { counterGraph } from "../fixtures/counter.ts";
import { replayGraph } from "../replay.ts";
import { DriverError } from "./driverContext.ts";
import { driveWith, loadDriver } from "./loadDriver.ts";

const root = directoryForSuite();

const SPEC = {
  variables: ["n", "last"],
  modelValues: new Set<string>(),
  actions: ["Inc", "Reset", "Clear", "Idle"],
};

/** An asynchronous counter, with a helper that appends lifecycle events to a file. */
const SYSTEM = `
import { appendFileSync } from "node:fs";
const note = (word) => appendFileSync(new URL("./notes.txt", import.meta.url), word + " ");
const soon = (value) => new Promise((resolve) => setImmediate(resolve, value));
let state;
const take = ({ action, args: { by } }) => {
  if (action !== "Inc") return state.n > 0 ? ((state = { n: 0, last: "reset" }), true) : "at 0";
  return state.n + by <= 4 ? ((state = { n: state.n + by, last: "inc" }), true) : "too high";
};
`;

const replaySummary = async (driver: string): Promise<string> => {
  const file = path.join(root, `driver${Math.random()}.mjs`);
  writeFileSync(file, `${SYSTEM}export default { kind: "stateful", timeout: 500, ${driver} };`);
  writeFileSync(path.join(root, "notes.txt"), "");
  const loaded = await loadDriver(file, SPEC);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const graph = counterGraph();
  let summary: string;
  try {
    const report = await driveWith(loaded.value, () =>
      loaded.value.use({ actions: new Set() }, (replayDriver) =>
        replayGraph(graph, coverGraph(graph), replayDriver),
      ),
    );
    const reasons = report.failures.flatMap(({ why: [first] }) =>
      first?.kind === "failed" ? [`; ${first.reason}`] : [],
    );
    summary = `${report.verdict} ${report.edgesCovered}/${report.edges}${reasons.join("")}`;
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    summary = `${error.problem.code} ${error.problem.message}`;
  } finally {
    await loaded.value.stop();
  }
  return [summary, ...(loaded.value.warnings ?? []).map(({ code }) => code)].join("; ");
};

const readNotes = (): string => readFileSync(path.join(root, "notes.txt"), "utf8");

const START = "start: async (initial) => { state = await soon({ ...initial }); }";
const PROJECT = "project: () => soon(state)";
const STOP = 'stop: async () => { await soon(); note("stop"); }';

describe("an asynchronous driver", () => {
  it("is replayed like a synchronous one", async () => {
    expect(
      await replaySummary(`${START}, perform: async (step) => soon(take(step)), ${PROJECT}, ${STOP}`),
    ).toBe("conforms 17/17");
    // `stop` runs twice: once to release anything that loading the module in the main thread started, and
    // once at the end.
    expect(readNotes()).toBe("stop stop ");
  });

  it("is detected from a returned promise, even without the async keyword", async () => {
    const start = START.replace(
      "async (initial) => { state = await soon({ ...initial }); }",
      "(initial) => soon().then(() => { state = { ...initial }; })",
    );
    expect(await replaySummary(`${start}, perform: (step) => soon(take(step)), ${PROJECT}, ${STOP}`)).toBe(
      "conforms 17/17",
    );
  });

  it("diverges if it behaves differently from the spec", async () => {
    const wrongPerform = 'perform: async (step) => (step.action === "Clear" ? soon("never") : take(step))';
    expect(await replaySummary(`${START}, ${wrongPerform}, ${PROJECT}`)).toMatch(/^diverges/);
  });

  it("is restarted for the remaining steps if it hangs during a step", async () => {
    const hangingPerform =
      "perform: async (step) => { if (step.action === 'Clear' && state.n === 4) for (;;); return take(step); }";
    expect(await replaySummary(`${START}, ${hangingPerform}, ${PROJECT}, ${STOP}`)).toBe(
      "diverges 16/17; the implementation did not respond within 0.5 s",
    );
  });

  it("ends the replay if it hangs in `start`", async () => {
    const start = "start: () => new Promise(() => {})";
    expect(await replaySummary(`${start}, perform: async (step) => take(step), ${PROJECT}`)).toMatch(
      /^DRV006 start did not respond within 0\.5 s$/,
    );
  });

  it.each([
    [
      "has an unhandled rejection",
      "void Promise.reject(new Error('lost'))",
      /had an unhandled rejection.*: lost/,
    ],
    [
      "throws in a timer",
      "setTimeout(() => { throw new Error('late'); }, 10)",
      /threw an uncaught exception.*: late/,
    ],
    [
      "throws in a later timer",
      "setTimeout(() => { throw new Error('late'); }, 300)",
      /threw an uncaught exception.*: late/,
    ],
    ["exits", "process.exit(0)", /exited with code 0/],
  ])("diverges if it %s", async (_, injectedCode, reason) => {
    const perform = `perform: async (step) => { if (step.action === 'Clear' && state.n === 4) ${injectedCode}; return take(step); }`;
    const summary = await replaySummary(`${START}, ${perform}, ${PROJECT}`);
    expect(summary).toMatch(/^diverges/);
    expect(summary).toMatch(reason);
  });

  it.each([
    ["returns an error", "return new Error('no');", /^DRV004 perform returned an error at \w+.*: no$/],
    [
      "changes the working directory",
      "try { process.chdir('/'); } catch { return 'no'; }",
      /^DRV003 process.chdir was/,
    ],
    ["calls chdir with the current directory", "process.chdir('.');", /^conforms/],
  ])("does not diverge if it %s", async (_, injectedCode, expected) => {
    const perform = `perform: async (step) => { ${injectedCode} return take(step); }`;
    expect(await replaySummary(`${START}, ${perform}, ${PROJECT}`)).toMatch(expected);
  });

  it("gets a specific error message if it fails on the second load", async () => {
    const createLockFile = `mark: appendFileSync(${JSON.stringify(path.join(root, "lock"))}, "", { flag: "wx" })`;
    expect(
      await replaySummary(`${createLockFile}, ${START}, perform: async (step) => take(step), ${PROJECT}`),
    ).toMatch(/^DRV003 .*loaded again in a worker thread.*EEXIST/);
  });

  it.each(["async ", ""])("keeps its verdict if `stop` never finishes: %sperform", async (modifier) => {
    const otherMethods =
      "start: (initial) => { state = initial; }, project: () => state, stop: () => new Promise(() => {})";
    expect(await replaySummary(`${modifier}perform(step) { return take(step); }, ${otherMethods}`)).toBe(
      "conforms 17/17; DRV010",
    );
  });

  it("is reported with the error message if its promise rejects", async () => {
    const throwingPerform = "perform: async () => { throw new Error('no connection'); }";
    expect(await replaySummary(`${START}, ${throwingPerform}, ${PROJECT}`)).toMatch(
      /^diverges 0\/17; the implementation threw: no connection\n/,
    );
  });
});
