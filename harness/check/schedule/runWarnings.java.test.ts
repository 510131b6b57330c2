import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { recordTrace } from "../../../traces/recorder/record.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { strictWarnings } from "../../common/verdict.ts";
import { withTempDir, SPEC_CACHE, createTestSession, validateRunsToReport } from "../fixtures/validate.ts";
import { unmergedRestartWarnings, unusedTimestampWarnings } from "./runWarnings.ts";
import { applyDeclarations } from "../assemble/applyDeclarations.ts";
import { findRuns } from "../assemble/mergedRuns.ts";

const SPEC = `---- MODULE Disk ----
EXTENDS Naturals
VARIABLES saved, memory, up, sent, seen
vars == <<saved, memory, up, sent, seen>>
Init == saved = 0 /\\ memory = 0 /\\ up = FALSE /\\ sent = {} /\\ seen = 0
Boot == ~up /\\ up' = TRUE /\\ memory' = saved /\\ UNCHANGED <<saved, sent, seen>>
Write == up /\\ memory' = memory + 1 /\\ UNCHANGED <<saved, up, sent, seen>>
Save == up /\\ saved' = memory /\\ sent' = sent \\cup {memory} /\\ UNCHANGED <<memory, up, seen>>
Hear == \\E n \\in sent : seen' = n /\\ UNCHANGED <<saved, memory, up, sent>>
Crash == up /\\ up' = FALSE /\\ memory' = 0 /\\ UNCHANGED <<saved, sent, seen>>
Next == Boot \\/ Write \\/ Save \\/ Hear \\/ Crash
====
`;

/**
 * Records a server that is killed in each incarnation, and a client that receives the values that the server
 * saved.
 */
const recordRun = (
  directory: string,
  incarnations: number,
  losesState: (incarnation: number) => boolean,
): void => {
  const client = recordTrace({ spec: "Disk", file: path.join(directory, "client.ndjson"), node: "client" });
  let saved = 0;
  for (let incarnation = 1; incarnation <= incarnations; incarnation += 1) {
    const server = recordTrace({ spec: "Disk", file: path.join(directory, "server.ndjson"), node: "server" });
    let memory = losesState(incarnation) ? 0 : saved;
    server.step("Boot", {}, { memory });
    server.step("Write", {}, { memory: (memory += 1) });
    const received = server.step("Save", {}, { saved: (saved = memory) });
    server.step("Write", {}, { memory: memory + 1 });
    // The server's recorder is never closed, which simulates a crash.
    client.step("Hear", {}, { seen: saved }, { received });
  }
};

describe("a run in which a program is restarted", () => {
  it("conforms if the program resumes from its saved state, and diverges where it loses that state", () =>
    withTempDir(async (directory) => {
      const files = { specFile: path.join(directory, "Disk.tla"), cfgFile: path.join(directory, "Disk.cfg") };
      mkdirSync(directory, { recursive: true });
      writeFileSync(files.specFile, SPEC);
      writeFileSync(files.cfgFile, "INIT Init\nNEXT Next\n");
      recordRun(path.join(directory, "runs/good"), 11, () => false);
      recordRun(path.join(directory, "runs/forgets"), 3, (incarnation) => incarnation === 3);
      const session = createTestSession(path.join(directory, "out"));
      const spec = await loadSpec({ ...files, ...session, ...SPEC_CACHE });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const declarations = { silent: ["Crash"], maxSilent: 1, compose: new Map<string, never>() };
      const specWithDeclarations = applyDeclarations(spec.value, declarations, {
        silentOnCommandLine: false,
      });
      const runs = await findRuns([path.join(directory, "runs")]);
      if (!specWithDeclarations.ok || !runs.ok) throw new Error("cannot load the declarations or the runs");
      const report = await validateRunsToReport(runs.value, specWithDeclarations.value, session);
      expect(report.errors).toEqual([]);
      const server = path.join(directory, "runs/forgets/server.ndjson");
      expect(report.traces).toMatchObject([
        { verdict: "diverges", divergence: { file: server, line: 2, action: "Boot" } },
        { verdict: "conforms", matched: 55 },
      ]);
      const restartWarnings = report.warnings.filter(({ code }) => code === "TRC065");
      expect(restartWarnings).toMatchObject([
        { file: server, message: expect.stringContaining("3 incarnations") as unknown },
      ]);
      // Without merging, the file of the last incarnation is validated as a separate run.
      expect(await unmergedRestartWarnings([server])).toMatchObject([
        { code: "TRC065", repair: expect.stringContaining("--merge") as unknown },
      ]);
    }));
});

describe("the warning about timestamps that are not compared", () => {
  const warningsFor = (
    report: Parameters<typeof unusedTimestampWarnings>[1],
    files = ["a.ndjson", "b.ndjson"],
    times: { readonly isUntimed?: true } = { isUntimed: true },
  ) =>
    unusedTimestampWarnings(
      {
        file: "run",
        header: { format: "tla-trace", version: 1, spec: "Disk" },
        events: files.map((file) => ({
          file,
          line: 2,
          ...times,
          event: { seq: 1, action: "Save", began: 1, ended: 2 },
        })),
      },
      report,
    );

  it("accompanies a pass of histories without times", () => {
    const warnings = warningsFor({ verdict: "conforms" });
    expect(warnings).toMatchObject([{ code: "TRC071" }]);
  });

  it("fails --strict if the search ran out of time", () => {
    expect(strictWarnings(warningsFor({ verdict: "inconclusive", cause: "timeout" }))).toHaveLength(1);
  });

  it("is omitted for a divergence, for times that a second reading compares, and for one program", () => {
    expect(warningsFor({ verdict: "conforms" }, undefined, {})).toEqual([]);
    expect(warningsFor({ verdict: "diverges" })).toEqual([]);
    expect(warningsFor({ verdict: "conforms" }, ["a.ndjson.1", "a.ndjson"])).toEqual([]);
  });
});
