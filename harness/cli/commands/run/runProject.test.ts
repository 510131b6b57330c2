import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it } from "vitest";
import { recordTrace } from "../../../../traces/recorder/record.ts";
import type { Project } from "../../config/project.ts";
import { EMPTY_SPEC } from "../../../check/fixtures/emptySpec.ts";
import { recordRuns } from "./recordRuns.ts";

it("recordRuns joins the incarnations of each program, and reports files that cannot be joined", async () => {
  const directory = path.join(mkdtempSync(path.join(os.tmpdir(), "conf-runs-")), "traces");
  const record = (): void => {
    for (const name of ["good", "bad"])
      for (const action of ["Boot", "Write"]) {
        const trace = recordTrace({ spec: "Disk", file: path.join(directory, `${name}.ndjson`) });
        trace.step(action);
        trace.close();
      }
    writeFileSync(path.join(directory, "bad.ndjson.1"), "no trace\n");
  };
  const request = {
    seed: 1,
    folder: directory,
    all: false,
    args: [],
    progress: () => undefined,
    signal: new AbortController().signal,
  };
  const project = { record, declaredIn: {} } as unknown as Project;
  const { files, problems } = await recordRuns(project, request, EMPTY_SPEC);
  expect(files.map((file) => path.basename(file))).toEqual(["good.ndjson"]);
  expect(readFileSync(files[0] ?? "", "utf8")).toMatch(/"seq":1.*Boot.*\n.*"seq":2.*Write/);
  expect(problems).toMatchObject([{ file: path.join(directory, "bad.ndjson.1") }]);
  rmSync(path.dirname(directory), { recursive: true });
});
