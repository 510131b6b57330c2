import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { CheckReport } from "../check/checkReport.ts";
import { toolchain } from "../check/fixtures/judge.ts";
import { packageFile } from "../files.ts";
import { check } from "./check.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "check-logs-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const run = async (logs: Readonly<Record<string, string>>, more = "") => {
  const folder = mkdtempSync(path.join(root, "logs-"));
  for (const [name, text] of Object.entries(logs)) writeFileSync(path.join(folder, name), text);
  const [spec, cfg] = ["tla", "cfg"].map((end) =>
    JSON.stringify(packageFile("docs", "example", `Lock.${end}`)),
  );
  const config = path.join(folder, "conformance.config.mjs");
  const fromLog = '(line) => ({ action: "Acquire", args: { c: line } })';
  writeFileSync(config, `export default { spec: ${spec}, cfg: ${cfg}, fromLog: ${fromLog}, ${more} };`);
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  const { json } = await check([folder], { config, outDir: path.join(root, "out") }, context);
  const { traces, warnings } = json as CheckReport;
  const said = warnings.filter(({ code }) => code.startsWith("TRC"));
  return {
    verdicts: traces.map(({ verdict }) => verdict),
    said: [...new Set(said.map(({ code, file = "" }) => `${code} ${path.basename(file)}`))],
  };
};

describe.skipIf(!toolchain.ok)("check of logs", () => {
  it("judges a rotated log as one run, unless the project file says no", async () => {
    const logs = { "a.log.1": "c1\n", "a.log": "c2\n" };
    expect(await run(logs)).toEqual({ verdicts: ["diverges"], said: ["TRC065 a.log"] });
    expect(await run(logs, "merge: false")).toEqual({ verdicts: ["conforms", "conforms"], said: [] });
  });

  it("says so if the event that does not fit is from a last line without a newline", async () => {
    const logs = { "a.log": "c1\nc", "b.log": "c1\nc2\nc1", "c.log": "c1" };
    expect(await run(logs)).toEqual({
      verdicts: ["diverges", "diverges", "conforms"],
      said: ["TRC019 a.log"],
    });
  });
});
