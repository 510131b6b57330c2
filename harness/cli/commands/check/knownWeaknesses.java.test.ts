import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { packageFile } from "../../../common/files.ts";
import { callCommand } from "../../fixtures/callCommand.ts";

const directory = directoryForSuite();

const traceOf = (...actions: readonly string[]): string =>
  actions.map((action, index) => `${JSON.stringify({ seq: index + 1, action })}\n`).join("");

const FILES = {
  "Counter.tla": `---- MODULE Counter ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Up == n' = n + 1
Drop == n = 1 /\\ n' = 0
Next == Up \\/ Drop
LowInv == n < 2
HighInv == n < 3
====`,
  "Counter.cfg": "INIT Init NEXT Next INVARIANTS LowInv HighInv",
  "Low.cfg": "INIT Init NEXT Next INVARIANT LowInv",
  "good.ndjson": traceOf("Up", "Drop"),
  "known.ndjson": traceOf("Up", "Up"),
  "mismatch.ndjson": traceOf("Up", "Up", "Drop"),
  "other.ndjson": traceOf("Up", "Up", "Up"),
};

const SYSTEM = { spec: "Counter.tla", cfg: "Counter.cfg", models: {}, findings: { HighInv: ["overflow"] } };

const accepting = (about?: readonly string[]) => ({
  ...SYSTEM,
  acknowledge: [{ code: "CFG110", about, reason: "Known." }],
});

/** Only a command with an input needs a process of its own. */
const execute = async (config: object, command: string, input?: string) => {
  for (const [name, text] of Object.entries({ ...FILES, "conformance.config.json": JSON.stringify(config) }))
    writeFileSync(path.join(directory, name), text);
  const args = command.split(" ");
  const { status, stdout } =
    input === undefined
      ? await callCommand(args, directory)
      : spawnSync(process.execPath, [packageFile("dist", "cli.js"), ...args], {
          cwd: directory,
          encoding: "utf8",
          input,
        });
  return { stdout, text: `exit ${status}\n${stdout}` };
};

describe("an accepted violation", { timeout: 300_000 }, () => {
  test("hides neither a later mismatch nor another property", async () => {
    const { stdout } = await execute(accepting(["LowInv"]), "check *.ndjson --json");
    const { traces, warnings } = JSON.parse(stdout) as CheckReport;
    expect(traces).toMatchObject([
      { verdict: "conforms" },
      { verdict: "conforms" },
      { verdict: "diverges", divergence: { action: "Drop" } },
      { verdict: "diverges", findings: [{ property: "HighInv", mayIndicate: ["overflow"] }] },
    ]);
    expect(warnings.filter(({ code }) => code.startsWith("CFG"))).toMatchObject([
      { message: "LowInv is violated in 1 run: known.ndjson:2", acknowledged: "Known." },
    ]);
  });

  test("is printed by run and merge, and fails again without its entry", { tags: "nightly" }, async () => {
    const config = { ...accepting(["LowInv", "HighInv"]), traces: ["good.ndjson", "other.ndjson"] };
    const printed = /^exit 0.*LowInv is violated in 1 run: other.ndjson:2.*HighInv is violated/su;
    expect((await execute(config, "run")).text).toMatch(printed);
    for (const shard of ["1/2", "2/2"]) await execute(config, `check --shard ${shard} --out-dir parts`);
    expect((await execute(config, "merge-shards parts/shards")).text).toMatch(printed);
    expect((await execute(accepting(["LowInv"]), "check other.ndjson")).text).toMatch(
      /^exit 1.*HighInv may indicate: overflow/su,
    );
  });

  test("is reported as unchecked by --follow", async () => {
    expect((await execute(accepting(["LowInv"]), "check --follow -", FILES["known.ndjson"])).text).toMatch(
      /^exit 0.*acknowledged CFG110: LowInv may be violated: --follow does not check/su,
    );
  });

  test("must name a property of the cfg", { tags: "nightly" }, async () => {
    for (const about of [undefined, ["Next"]])
      expect((await execute(accepting(about), "check good.ndjson --json")).text).toMatch(
        /^exit 65.*CFG111/su,
      );
  });
});

test("findings must name properties of the spec, which the cfg need not check", async () => {
  const misspelled = { ...SYSTEM, findings: { HihgInv: ["overflow"] } };
  expect((await execute(misspelled, "check good.ndjson --json")).text).toMatch(
    /^exit 65.*CFG113.*Did you mean HighInv/su,
  );
  expect((await execute(SYSTEM, "check good.ndjson --cfg Low.cfg")).text).toMatch(/^exit 0/u);
});

test("a check without --project validates the whole group", { tags: "nightly" }, async () => {
  const projects = ["counter/a", "counter/b"].map((name) => ({ ...SYSTEM, name }));
  expect((await execute({ projects }, "check good.ndjson")).text).toMatch(/^exit 0.*counter.a.*counter.b/su);
  expect((await execute({ projects }, "check good.ndjson --project counter/a")).text).not.toContain("CFG112");
  const config = { projects };
  expect((await execute(config, "check --follow -", traceOf("Up"))).text).toMatch(/^exit 64.*USE025/su);
});

test("a check without paths does not pass if another system has traces", { tags: "nightly" }, async () => {
  const projects = ["good", "mismatch"].map((name) => ({ ...SYSTEM, name, traces: [`${name}.ndjson`] }));
  expect((await execute({ projects }, "check")).text).toMatch(/^exit 65.*CFG112.*not mismatch/su);
  expect((await execute({ projects }, "check --project good")).text).toMatch(/^exit 0/u);
  expect((await execute({ projects }, "check good.ndjson")).text).toMatch(/^exit 0/u);
});
