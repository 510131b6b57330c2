import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { ReplayReport } from "../../../replay/replayReport.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import { context } from "./fixtures/vault.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";
import { replay } from "./replay.ts";

const root = directoryForSuite();

const SPEC = `---- MODULE Tally ----
EXTENDS Naturals, TLC
VARIABLES sum, shown
Init == sum = 0 /\\ shown = 0
Add == (\\E n \\in 1..2 : sum' = sum + n) /\\ UNCHANGED shown
Show == shown # sum /\\ shown' = sum /\\ UNCHANGED sum
Drop(n) == sum' = sum - n /\\ UNCHANGED shown
Never == FALSE /\\ UNCHANGED <<sum, shown>>
Next == Add \\/ Show \\/ Never \\/ \\E n \\in {sum} \\ {0} : Drop(n)
Small == sum < 5
NotOne == sum # 1
Shallow == TLCGet("level") < 4
====`;

/** The implementation always adds 2, does not report its sum, and shows `sum + error`. */
const createProject = ({ error = 0, cfg = "", fields = "" }) => {
  const directory = mkdtempSync(path.join(root, "project-"));
  const write = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  const driver = `export default {
    chooses: ["Add"],
    initial: (state) => state,
    perform: ({ sum, shown }, { action, args }) => {
      if (action === "Add") return { world: { sum: sum + 2, shown } };
      if (action === "Show" && shown !== sum) return { world: { sum, shown: sum + ${error} } };
      return action === "Drop" && args.n === sum ? { world: { sum: 0, shown } } : "no";
    },
    project: ({ shown }) => ({ shown }),
    ${fields}
  };`;
  const files = {
    spec: write("Tally.tla", SPEC),
    cfg: write("Tally.cfg", `INIT Init NEXT Next ${cfg}`),
    driver: write("driver.mjs", driver),
  };
  return { ...files, jobs: "1", cache: false, outDir: path.join(directory, "runs") };
};

const runReplay = async (options: ReplayCommandOptions) => {
  const messages: string[] = [];
  const result = await replay(options, { ...context, progress: (text) => void messages.push(text) });
  return { ...result, hasGraph: messages.some((text) => text.startsWith("graph:")) };
};

describe("replay --path STEPS", { tags: "nightly", timeout: 120_000 }, () => {
  test.for([
    ["Add#2 > Add#2 > Show > Show [disabled] > Drop(n = 4) > Drop(n = 4)", 0, 0],
    ["Add > Add > Add > Show", 0, 2],
    ["Add > Add > Add > Show", 1, 1],
    ["Add > Shw", 0, 64],
    ["Add > Drop(n = 7) > Add", 0, 64],
    ["init 2", 0, 64],
  ] as const)("runs %s in an infinite model, with the error %i", async ([steps, error, exitCode]) => {
    const result = await runReplay({ ...createProject({ error }), path: steps });
    expect(result).toMatchObject({ exitCode, hasGraph: false });
  });

  test("looks up a disabled step with state-dependent arguments in the graph", async () => {
    const project = createProject({ cfg: "CONSTRAINT Small" });
    expect(await runReplay({ ...project, path: "Drop(n = 3)" })).toMatchObject({
      exitCode: 0,
      hasGraph: true,
    });
  });

  test("applies a bound on the depth to the shortest path to each state", async () => {
    const project = createProject({ cfg: "CONSTRAINT Shallow" });
    const steps = `${"Add#2 > Drop(n = 2) > ".repeat(3)}Add#2`;
    expect(await runReplay({ ...project, path: steps })).toMatchObject({ exitCode: 0, hasGraph: true });
  });

  test("does not apply a deviation that needs an action that the model never takes", async () => {
    const fields = `load: (state) => state,
      deviations: [{ id: "D1", reason: "r", where: "w", needs: "Never", matches: () => true }]`;
    const project = createProject({ error: 1, cfg: "CONSTRAINT Small", fields });
    expect(await runReplay({ ...project, path: "Add#2 > Show" })).toMatchObject({ exitCode: 1 });
  });

  test("reproduces a failure at the edge of a truncated graph, and also goes beyond it", async () => {
    const fields = "chooses: [], project: (state) => state";
    const project = { ...createProject({ cfg: "CONSTRAINT NotOne", fields }), maxDepth: 1 };
    const [failure] = ((await runReplay(project)).json as ReplayReport).failures;
    expect(failure?.command).toContain("Add#1");
    const rerun = await runReplay({ ...project, ...parseOptions(failure?.command ?? "") });
    expect(rerun.exitCode).toBe(1);
    expect(await runReplay({ ...project, path: "Add > Show > Show" })).toMatchObject({ exitCode: 0 });
  });
});
