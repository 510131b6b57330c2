import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { toolchain } from "../../harness/check/fixtures/validate.ts";
import { packageFile } from "../../harness/common/files.ts";
import { replay } from "../../harness/cli/commands/replay/replay.ts";
import type { ReplayReport } from "../../harness/replay/replayReport.ts";
import type { SimulationReplayReport } from "../../harness/replay/simulation/simulationReport.ts";
import { buildTestProgram, LANGUAGE_SETUPS } from "./fixtures/languageSetups.ts";
import { isNightly, quickSample } from "../../traces/fixtures/nightly.ts";

// Tests that the drivers of all languages give the same results, both in a native test and under `replay`.
// The cases are in languages/walks.json.

interface DriverCase {
  /** The behaviour of the test program, which is selected by the environment variable ODD. */
  readonly odd: string;
  readonly conforms: boolean;
  /** The expected verdict of `replay`, if it does not follow from `conforms`. */
  readonly replay?: string;
  /** Text that must appear in the failing step: its action and an argument. */
  readonly step?: readonly string[];
  /** Text that must appear in the failure message. */
  readonly says?: string;
  /** Text that the native test must print if no step fails. */
  readonly testSays?: string;
  readonly isSlow?: true;
}

const CASES = JSON.parse(
  readFileSync(packageFile("languages", "walks.json"), "utf8"),
) as readonly DriverCase[];

const root = directoryForSuite();
afterAll(() => vi.unstubAllEnvs());

const GRAPH = packageFile("languages", "Tanks.graph.json");
const SPEC = { spec: packageFile("languages", "Tanks.tla"), cfg: packageFile("languages", "Tanks.cfg") };

/**
 * Python needs no compiler and is always tested. The other languages are tested nightly, except JavaScript,
 * whose drivers do not use the driver protocol.
 */
const TESTED_LANGUAGES = LANGUAGE_SETUPS.filter(
  ({ name }) => name === "python" || (isNightly && name !== "javascript"),
);

const runDriver = (odd: string, options: object) => {
  vi.stubEnv("ODD", odd);
  return replay(
    { ...options, jobs: "1", outDir: path.join(root, "runs") },
    {
      env: process.env,
      progress: () => undefined,
      signal: new AbortController().signal,
    },
  );
};

describe.each(TESTED_LANGUAGES)("a driver in $name", (language) => {
  const program = buildTestProgram(language, "walk", path.join(root, language.name));
  const cases = CASES.filter(({ isSlow }) => isNightly || isSlow !== true);
  const runReplay = (odd: string, mode = {}) => runDriver(odd, { ...SPEC, ...mode, driver: program.run });

  test.skipIf(program.isMissing).each(quickSample(cases, 4))(
    "gives the expected result in a native test if it $odd",
    ({ odd, conforms, testSays = "conforms", step = [testSays], says = "" }) => {
      expect(program.problem).toBe("");
      const env = { ...process.env, ODD: odd };
      const command = `${program.run} ${GRAPH} 2>&1`;
      const { status, stdout } = spawnSync("sh", ["-c", command], { cwd: root, env, encoding: "utf8" });
      expect(status === 0, stdout).toBe(conforms);
      if (conforms) expect(stdout).not.toContain("terminated");
      if (odd !== "hides its choice") expect(stdout).not.toContain("inconclusive");
      for (const text of [...step, says]) expect(stdout).toContain(text);
    },
  );

  test.skipIf(program.isMissing).each(quickSample(cases, 4))(
    "gives the expected result under replay if it $odd",
    async ({ odd, conforms, replay: verdict = conforms ? "conforms" : "diverges", step = [], says = "" }) => {
      // The default walks take most of a test's time.
      const { json } = await runReplay(odd, isNightly ? {} : { walkSteps: 200 });
      const { failures, ...report } = json as ReplayReport;
      expect(report.verdict, JSON.stringify(json)).toBe(verdict);
      const lastStep = failures[0]?.shortest?.at(-1)?.replaceAll('"', "") ?? "";
      for (const text of step) expect(lastStep).toContain(text);
      expect(JSON.stringify(failures)).toContain(says);
    },
  );

  test.skipIf(program.isMissing).each(cases.filter(({ isSlow }) => isSlow !== true))(
    "gives the same verdict in a simulation if it $odd",
    { tags: "nightly" },
    async ({ odd, conforms, replay: verdict = conforms ? "conforms" : "diverges" }) => {
      const { json, text } = await runReplay(odd, { simulate: 16, depth: 30 });
      // Random behaviours cannot show that a deviation never occurs, and continue from a hidden choice.
      const isTolerated = odd === "reports a stale deviation" || odd === "hides its choice";
      expect(json.verdict, text).toBe(isTolerated ? "conforms" : verdict);
      const { file } = (json as SimulationReplayReport).failures[0] ?? {};
      if (file !== undefined) expect((await runReplay(odd, { path: file })).json.verdict).toBe("diverges");
    },
  );
});

const AMOUNTS = `---- MODULE Amounts ----
EXTENDS Integers
VARIABLE amount
Init == amount = 0
Store(n) == amount' = n
Next == \\E n \\in 0..(2^256 - 1) : Store(n)
====`;

test.for([
  ["is correct", "conforms", 0n],
  ["truncates to 64 bits", "diverges", 2n ** 64n],
  ["rounds through a double", "diverges", 2n ** 53n + 1n],
] as const)(
  "with sampled amounts, a Go driver that %s %s",
  { tags: "nightly" },
  async ([odd, verdict, least], { skip }) => {
    const directory = path.join(root, "amounts");
    const [program] = LANGUAGE_SETUPS.filter(({ name }) => name === "go").map((go) =>
      buildTestProgram(go, "amounts", directory),
    );
    if (program?.isMissing !== false || !toolchain.ok) return skip();
    expect(program.problem).toBe("");
    const [spec, cfg] = [path.join(directory, "Amounts.tla"), path.join(directory, "Amounts.cfg")];
    writeFileSync(spec, AMOUNTS);
    writeFileSync(cfg, "INIT Init NEXT Next");
    const { json, text } = await runDriver(odd, { spec, cfg, driver: program.run, simulate: 10, depth: 30 });
    expect(json.verdict, text).toBe(verdict);
    const amounts = [...text.matchAll(/Store\(n = (\d+)\)/g)].map(([, digits = ""]) => BigInt(digits));
    expect(
      amounts.some((amount) => amount >= least),
      text,
    ).toBe(verdict === "diverges");
  },
);
