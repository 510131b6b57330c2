// @module-tag nightly
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execaNode } from "execa";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

const root = directoryForSuite();

const TIMEOUT_MS = 1_800_000;

type Edit = readonly [file: string, before: string, after: string];

/** A new rule: a candidate refuses a scouting request. */
const CODE_RULE: Edit = [
  "impl/elector/actions.ts",
  "const willVote = ",
  'const willVote = state.role !== "Candidate" && ',
];
const SPEC_RULE: Edit = [
  "spec/election/BlazingMQLeaderElection.tla",
  "WouldVote(i, j) ==\n",
  "WouldVote(i, j) ==\n    /\\ state[i] # Candidate\n",
];

const PUBLISHED_RULE: Edit = [
  "spec/published/BlazingMQLeaderElection.tla",
  "/\\ Reply(Message(ScoutingResponse",
  "/\\ state[i] # Candidate\n        /\\ Reply(Message(ScoutingResponse",
];

const copyRepository = (name: string) => {
  const cwd = path.join(root, name);
  const directories = ["dist", "docs", "harness", "impl", "languages", "scripts", "spec", "traces"];
  for (const entry of [...directories, ...globSync("*.{js,json,ts}", { cwd: packageRoot() })])
    cpSync(packageFile(entry), path.join(cwd, entry), { recursive: true });
  symlinkSync(packageFile("node_modules"), path.join(cwd, "node_modules"), "junction");
  const read = (file: string): string => readFileSync(path.join(cwd, file), "utf8");
  const edit = ([file, before, after]: Edit): void => {
    expect(read(file)).toContain(before);
    writeFileSync(path.join(cwd, file), read(file).replace(before, after));
  };
  const start = (script: string, ...args: readonly string[]) =>
    execaNode(script, args, {
      cwd,
      nodeOptions: script.endsWith(".ts") ? ["--import", "tsx"] : [],
      env: { GITHUB_ACTIONS: undefined, CONFORMANCE_FULL: undefined },
      all: true,
      reject: false,
    });
  return { cwd, read, edit, start };
};

it("--watch tests a source file as it is after each edit", { timeout: TIMEOUT_MS }, async () => {
  const { edit, start } = copyRepository("watch");
  const child = start("dist/cli.js", "run", "--watch", "--project=published", "--no-mutation");
  let output = "";
  child.all.on("data", (chunk) => (output += String(chunk)));
  const nextResult = async (change?: Edit): Promise<string> => {
    output = "";
    if (change !== undefined) edit(change);
    await expect.poll(() => output, { timeout: TIMEOUT_MS / 6 }).toContain("watching for changes");
    return output;
  };
  const [file, correct] = ["impl/elector/actions.ts", "const term = state.term + 1;"];
  try {
    expect(await nextResult()).toMatch(/^conforms in/mu);
    expect(await nextResult([file, correct, "const term = state.term + 2;"])).toMatch(/^diverges in/mu);
    expect(output).not.toContain("no check that loads");
    expect(await nextResult([file, "state.term + 2;", "?;"])).toMatch(/CFG060.*actions\.ts:\d+/u);
    expect(await nextResult([file, "const term = ?;", correct])).toMatch(/^conforms in/mu);
    expect(await nextResult(["impl/elector/protocol.test.ts", "import", "\nimport"])).toContain(
      "no check that loads",
    );
    expect(await nextResult(["spec/published/models.js", "holds(", "holds(1"])).toMatch(/^outdated in/mu);
  } finally {
    child.kill("SIGINT");
    await child;
  }
});

it("any command rebuilds the recorders, the node programs and the broker config", async () => {
  const { cwd, read, edit, start } = copyRepository("commands");
  const record = async (): Promise<string> => {
    const { exitCode, all } = await start("dist/cli.js", "record", "--random", "--out=a.ndjson", "--force");
    expect(exitCode, all).toBe(0);
    return read("a.ndjson");
  };
  edit(["impl/elector/actions.ts", "const term = state.term + 1;", "const term = state.term + 4321;"]);
  edit(["impl/blazingmqLogs/logs.ts", "skew: 100", "skew: 4321"]);
  expect(await record()).toContain('"mterm":4321');
  for (const name of ["election/tcpNode", "ledger/tcpNode", "election/replayDriver", "broker/logs"])
    expect(read(`dist/systems/${name}.js`)).toContain("4321");
  rmSync(path.join(cwd, "dist/systems/election/recorder.js"));
  expect(await record()).toContain('"mterm":4321');
});

it("the update names a failing scenario before it starts the job", async () => {
  const { edit, start } = copyRepository("scenario");
  edit([
    "impl/election/scenarios/late-answer-at-a-candidate.scenario",
    "expect leader S1",
    "expect leader S2",
  ]);
  const { exitCode, all } = await start("scripts/conformance/update.ts");
  expect(all).toMatch(/late-answer-at-a-candidate[^]*Nothing was rewritten, because a scenario fails/u);
  expect(exitCode).toBe(1);
});

it("a new rule is accepted only if both specs and the code have it", { timeout: TIMEOUT_MS }, async () => {
  const { cwd, read, edit, start } = copyRepository("update");
  const stored = (): readonly string[] =>
    globSync(["spec/*/models.js", "{impl,traces}/**/*.{ndjson,expected,txt}"], { cwd }).sort().map(read);
  const runJob = () =>
    start(
      "node_modules/jiti/lib/jiti-cli.mjs",
      "scripts/conformance/run.ts",
      "--project=election",
      "--no-mutation",
    );
  const before = stored();
  edit(SPEC_RULE);
  const { stdout } = await runJob();
  expect(stdout).toMatch(
    /WouldVote computes the field mvote[^]*^diverges in[^]*-- --project election --seed/mu,
  );
  expect(stdout).not.toContain("conformance:update");
  edit(CODE_RULE);
  expect((await start("scripts/conformance/update.ts")).stdout).toContain("Nothing was rewritten");
  expect(stored()).toEqual(before);
  edit(PUBLISHED_RULE);
  const outdated = await runJob();
  expect(outdated.stdout).toMatch(/^outdated:[^]*npm run conformance:update/u);
  expect(outdated.exitCode).toBe(1);
  expect((await start("scripts/conformance/update.ts")).stdout).toMatch(
    /The specs and the code agree[^]*election-two-servers\.suite\.txt/u,
  );
  expect((await runJob()).exitCode).toBe(0);
});
