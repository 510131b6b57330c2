import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { PathFileReport } from "../../../replay/simulation/replayPathFile.ts";
import type { SimulationReplayReport } from "../../../replay/simulation/simulationReport.ts";
import type { CommandResult } from "../../session/options.ts";
import { context } from "./fixtures/vault.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";
import { replay } from "./replay.ts";

const NIGHTLY = { tags: "nightly" };

const createProject = (specName: string, files: Readonly<Record<string, string>> = {}) => {
  const root = directoryForTest();
  const file = (name: string): string => path.join(root, name);
  cpSync(path.join(import.meta.dirname, "fixtures", "wallet"), root, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(file(name), text);
  const run = (bug: string, options: ReplayCommandOptions) => {
    // Node caches modules by their names.
    const driver = file(`driver ${bug}.mjs`);
    writeFileSync(driver, readFileSync(file("driver.txt"), "utf8").replace("BUG", JSON.stringify(bug)));
    const model = { spec: file(specName), ...(specName.endsWith(".tla") && { cfg: file("Wallet.cfg") }) };
    return replay({ ...model, driver, jobs: "1", outDir: file("runs"), ...options }, context);
  };
  return {
    file,
    run,
    simulate: async (bug: string) =>
      (await run(bug, { simulate: 12, depth: 12 })) as CommandResult<SimulationReplayReport>,
    repeat: async (bug: string, pathFile = "") =>
      (await run(bug, { path: pathFile })) as CommandResult<PathFileReport>,
  };
};

const expectSmallestFailure = async (specName: string, bug: string, amount: bigint): Promise<void> => {
  const project = createProject(specName);
  const [failure] = (await project.simulate(bug)).json.failures;
  expect(failure?.shortest).toEqual(["Open", expect.stringMatching(`^Deposit.*amount = ${amount}\\)$`)]);
  expect((await project.repeat(bug, failure?.file)).json).toMatchObject({
    verdict: "diverges",
    failures: [{ path: failure?.shortest, why: failure?.why }],
  });
  expect((await project.repeat("none", failure?.file)).json.verdict).toBe("conforms");
};

const specWith = (definitions: string): string =>
  `---- MODULE Ids ----\nEXTENDS Integers\nVARIABLES id, shown\n${definitions}\n====`;

/** The implementation draws an id, which it may keep to itself until it is asked to show it. */
const IDS = {
  "Ids.tla": specWith(`Init == id = 0 /\\ shown = 0
Draw == \\E gap \\in Nat \\ {0} : id' = id + gap /\\ UNCHANGED shown
Show == shown' = id /\\ UNCHANGED id
Next == Draw \\/ Show`),
  "driver.txt": `const bug = BUG;
let id, shown;
export default {
  kind: "stateful",
  chooses: ["Draw"],
  start: () => void ([id, shown] = [0n, 0n]),
  perform: ({ action }) => {
    if (action === "Draw") id += bug === "decreases" ? -5n : 987654321987654321n;
    else shown = bug === "shows more" ? id + 1n : id;
    return true;
  },
  project: () => (bug === "hides" ? { shown } : { id, shown }),
};`,
};

describe("replay --simulate with ranges that cannot be listed", () => {
  test("finds a truncation to 64 bits, and saves the smallest amount", { tags: "slow" }, () =>
    expectSmallestFailure("Wallet.tla", "truncates", 2n ** 64n),
  );

  test.each([
    ["Wallet.tla", "rounds", 2n ** 53n + 1n],
    ["wallet.qnt", "truncates", 2n ** 64n],
    ["wallet.qnt", "rounds", 2n ** 53n + 1n],
  ])("finds with %s an implementation that %s", NIGHTLY, expectSmallestFailure);

  test.each([
    ["Wallet.tla", "Wallet.tla:25 in Deposit: amount from Nat \\ {0}", { action: "Withdraw", line: 19 }],
    [
      "wallet.qnt",
      "wallet.qnt:26 in Deposit, Withdraw: amount from 1.to(MAX)",
      { action: "Deposit", line: 26 },
    ],
  ])(
    "passes a correct implementation of %s, and lists the sampled choices",
    NIGHTLY,
    async (name, line, choice) => {
      const { json, text } = await createProject(name).simulate("none");
      expect(json).toMatchObject({ verdict: "conforms", steps: 144 });
      expect(json.simulated.sampled[0]).toMatchObject({ ...choice, symbol: "amount" });
      expect(text).toContain(line);
    },
  );

  test("still runs negative tests of an action that ignores a sampled pick", NIGHTLY, async () => {
    const [failure] = (await createProject("wallet.qnt").simulate("reopens")).json.failures;
    expect(failure).toMatchObject({ shortest: ["Open", "Open"], why: [{ kind: "forbidden" }] });
  });

  test("suggests --simulate if the graph cannot be built", NIGHTLY, async () => {
    expect((await createProject("Wallet.tla").run("none", {})).text).toMatch(/INC050.*With --simulate/s);
  });

  test.each([
    ["none", "conforms"],
    ["shows more", "diverges"],
    ["decreases", "inconclusive"],
    ["hides", "inconclusive"],
  ])("blames no outcome on the sample if the implementation chooses (%s)", NIGHTLY, async (bug, verdict) => {
    const { json } = await createProject("Ids.tla", IDS).simulate(bug);
    expect(json.verdict).toBe(verdict);
    expect(json.warnings.some(({ code }) => code === "INC096")).toBe(verdict === "inconclusive");
    if (verdict === "conforms") expect(json.steps).toBe(144);
  });

  test("does not take a wrong outcome for that of another sampled argument", NIGHTLY, async () => {
    const project = createProject("Wallet.tla");
    const driver = readFileSync(project.file("driver.txt"), "utf8")
      .replace("start:", 'chooses: ["Deposit"], start:')
      .replace("const next =", 'if (action === "Deposit" && change > 1n) balance[owner] -= 1n; const next =');
    writeFileSync(project.file("driver.txt"), driver);
    expect((await project.simulate("none")).text).toMatch(/^inconclusive.*INC096/s);
  });

  test("shrinks and repeats samples of Init, and samples that are no arguments", NIGHTLY, async () => {
    const project = createProject("Ids.tla", {
      "Ids.tla": specWith(`Init == shown = 0 /\\ \\E n \\in 1000..2^80 : id = 3 * n
Add(amount) == shown' = amount /\\ UNCHANGED id
Next == \\E n \\in Nat : Add(7 * n + 1)`),
      "driver.txt": `const bug = BUG;
const exact = (value) => BigInt(value["#bigint"] ?? value);
let id, shown;
export default {
  kind: "stateful",
  start: (state) => void ([id, shown] = [exact(state.id), 0n]),
  perform: ({ args }) => ((shown = bug === "none" || exact(args.amount) < 70000n ? exact(args.amount) : 0n), true),
  project: () => ({ id, shown }),
};`,
    });
    const [failure] = (await project.simulate("drops")).json.failures;
    expect(JSON.parse(readFileSync(failure?.file ?? "", "utf8"))).toMatchObject({
      initial: { id: "3000" },
      initialSamples: ["1000"],
      steps: [{ args: { amount: "70001" }, samples: ["10000"] }],
    });
    expect((await project.repeat("drops", failure?.file)).json.failures[0]?.path).toEqual(failure?.shortest);
  });

  test(
    "runs a path file without samples, but trusts no claim that a sampled step is disabled",
    NIGHTLY,
    async () => {
      const project = createProject("Wallet.tla");
      const step = (action: string, amount: bigint) => ({
        action,
        args: { owner: '"a"', amount: `${amount}` },
      });
      const steps = [
        { action: "Open" },
        step("Deposit", 10n ** 30n + 7n),
        step("Withdraw", 123456789n ** 2n),
      ];
      const repeat = (extra: object) => {
        const content = {
          format: "tla-path",
          version: 1,
          spec: "Wallet.tla",
          cfg: "Wallet.cfg",
          initial: {},
          steps,
        };
        writeFileSync(project.file("a.path.json"), JSON.stringify({ ...content, ...extra }));
        return project.repeat("none", project.file("a.path.json"));
      };
      expect((await repeat({})).json.verdict).toBe("conforms");
      const { text } = await repeat({ disabled: step("Deposit", 4242424242n) });
      expect(text).toMatch(/RPL011.*too large to show that it is disabled/);
    },
  );

  test(
    "lists a range that TLC can enumerate, if a path file without samples needs that",
    NIGHTLY,
    async () => {
      const content = {
        format: "tla-path",
        version: 1,
        spec: "Ids.tla",
        cfg: "Wallet.cfg",
        initial: {},
        steps: [{ action: "Draw", changes: { id: "7" } }],
        disabled: { action: "Draw" },
      };
      const project = createProject("Ids.tla", {
        "Ids.tla": specWith(`Init == id = 0 /\\ shown = 0
Draw == \\E n \\in 0..120000 : n = 54321 + id * n /\\ id' = n % 54314 /\\ UNCHANGED shown
Next == Draw`),
        "Wallet.cfg": "INIT Init NEXT Next",
        "driver.txt": `export default {
  initial: () => 0,
  perform: (id) => (id === 0 || BUG === "twice" ? { world: 7 } : "drawn"),
  project: (id) => ({ id }),
};`,
        "a.path.json": JSON.stringify(content),
      });
      const verdictOf = async (bug: string) =>
        (await project.repeat(bug, project.file("a.path.json"))).json.verdict;
      expect([await verdictOf("none"), await verdictOf("twice")]).toEqual(["conforms", "diverges"]);
    },
  );
});
