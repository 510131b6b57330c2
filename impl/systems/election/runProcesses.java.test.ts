// @module-tag nightly
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, test } from "vitest";
import { check } from "tla-conformance";
import { repositoryFile } from "../repository.ts";
import { runProcesses } from "./runProcesses.ts";

const scratch = mkdtempSync(path.join(tmpdir(), "processes-"));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/**
 * The leader is killed and restarts, another node is paused with SIGSTOP in the meantime, and one elector
 * stops and starts.
 */
const SCENARIO = `nodes 3
wait S1 3000
run 40000
crash S1
pause S3
run 10000
resume S3
run 20000
restart S1
run 80000
stop S2
run 8000
start S2
run 20000
expect leader none
`;

test(
  "a run of real processes conforms, but only if crashes are allowed as silent steps",
  { timeout: 180_000 },
  async () => {
    const request = { kind: "scenario", file: "killed.scenario", text: SCENARIO, steps: 10_000 } as const;
    const context = { folder: scratch, signal: new AbortController().signal, progress: () => undefined };
    const [directory = ""] = (await runProcesses(request, context)).traces;
    const options = {
      config: repositoryFile("conformance.config.js"),
      outDir: path.join(scratch, "check"),
      cache: false,
    };
    const report = await check(directory, { ...options, project: "election/processes" });
    expect(report.errors).toEqual([]);
    expect(report.traces).toEqual([
      expect.objectContaining({ verdict: "conforms", silent: expect.anything() as unknown }),
    ]);
    expect(Object.keys(report.actions)).toEqual(expect.arrayContaining(["Stop", "ApplyNodeUnavailable"]));
    const withoutCrashes = await check(directory, { ...options, project: "election", merge: true });
    expect(withoutCrashes.traces.map(({ verdict }) => verdict)).toEqual(["diverges"]);
  },
);
