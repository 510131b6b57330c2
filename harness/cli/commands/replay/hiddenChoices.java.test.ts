import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { SimulationReplayReport } from "../../../replay/simulation/simulationReport.ts";
import { run } from "../run/run.ts";
import { context } from "./fixtures/vault.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";
import { replay } from "./replay.ts";

const root = directoryForSuite();

const SPEC = `---- MODULE Cups ----
EXTENDS Naturals
VARIABLES ball, phase, seen
Init == ball = 1 /\\ phase = "open" /\\ seen = 0
Hide == phase = "open" /\\ (\\E c \\in 1..3 : ball' = c) /\\ phase' = "hidden" /\\ seen' = 0
Rotate == phase = "hidden" /\\ ball' = (ball % 3) + 1 /\\ UNCHANGED <<phase, seen>>
Knock == phase = "hidden" /\\ ball # 1 /\\ UNCHANGED <<ball, phase, seen>>
Lift == phase = "hidden" /\\ seen' = ball /\\ phase' = "open" /\\ UNCHANGED ball
Next == Hide \\/ Rotate \\/ Knock \\/ Lift
====`;

/** Creates a project whose implementation always hides the ball under cup 2. `lifted` is what Lift shows. */
const createProject = (lifted = "ball") => {
  const directory = mkdtempSync(path.join(root, "project-"));
  const write = (name: string, text: string): string => {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  write("Cups.tla", SPEC);
  write("Cups.cfg", "INIT Init NEXT Next");
  write(
    "driver.mjs",
    `let ball, phase, seen;
    export default {
      kind: "stateful",
      chooses: ["Hide"],
      start: () => void ([ball, phase, seen] = [1, "open", 0]),
      perform: ({ action }) => {
        if ((action === "Hide") !== (phase === "open") || (action === "Knock" && ball === 1)) return "no";
        if (action === "Hide") [ball, phase, seen] = [2, "hidden", 0];
        if (action === "Rotate") ball = (ball % 3) + 1;
        if (action === "Lift") [phase, seen] = ["open", ${lifted}];
        return true;
      },
      project: () => ({ phase, seen }),
    };`,
  );
  const config = write("config.json", '{ "spec": "Cups.tla", "cfg": "Cups.cfg", "driver": "driver.mjs" }');
  const options = { config, jobs: "1", outDir: path.join(directory, "runs") };
  const steps = [{ action: "Hide", changes: { ball: "3" } }, { action: "Lift" }];
  const header = { format: "tla-path", version: 1, spec: "../Cups.tla", cfg: "../Cups.cfg" };
  const pathFile = write("regressions/a.path.json", JSON.stringify({ ...header, initial: {}, steps }));
  return {
    options,
    pathFile,
    replay: (extra: ReplayCommandOptions) => replay({ ...options, ...extra }, context),
  };
};

describe("a choice that the driver does not report", () => {
  test("is inferred in a simulation, which goes on to the full depth", async () => {
    const { json } = await createProject().replay({ simulate: 3, depth: 30 });
    expect(json).toMatchObject({ verdict: "conforms", steps: 90 });
  });

  test("is no difference in any other mode", { tags: "nightly" }, async () => {
    const project = createProject();
    for (const [options, verdict] of [
      [{}, "inconclusive"],
      [{ path: project.pathFile }, "conforms"],
    ] as const)
      expect((await project.replay(options)).json).toMatchObject({ verdict, failures: [] });
    expect((await run(project.options, context)).json).toMatchObject({
      targets: [{ regressions: [{ verdict: "conforms" }] }],
    });
  });

  test.each([
    ["no choice allows", "4", 2],
    ["contradicts an earlier response", "1", 3],
  ])("does not excuse a result that %s", { tags: "nightly" }, async (_, lifted, length) => {
    const project = createProject(lifted);
    const { json } = await project.replay({ simulate: 10, depth: 30, negative: 0 });
    expect(json).toMatchObject({ verdict: "diverges" });
    const [failure] = (json as SimulationReplayReport).failures;
    expect(failure?.shortest?.length).toBeLessThanOrEqual(length);
    expect((await project.replay({ path: failure?.file })).exitCode).toBe(1);
    expect((await project.replay({})).exitCode).not.toBe(0);
  });
});
