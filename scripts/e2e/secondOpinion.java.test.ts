// @module-tag slow
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { describe, expect, test } from "vitest";
import type { CheckReport, WitnessReport } from "../../harness/check/checkReport.ts";
import { checkWithManyan } from "../../harness/check/witness/fixtures/witnesses.ts";
import { callCommand } from "../../harness/cli/fixtures/callCommand.ts";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { runManyan, skipsManyan } from "../../harness/oracles/peer/fixtures/manyan.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { blockCommands, pageCommands, parseBlocks } from "./fixtures/readmeCommands.ts";

// A witness is plain TLA+, so a checker that shares no code with TLC must accept it too.

const NIGHTLY = { tags: "nightly", timeout: 600_000 };

const readPage = (page: string): string => readFileSync(packageFile(page), "utf8");

const run = async (args: readonly string[]): Promise<string> => {
  const { status, stdout, stderr } = await callCommand(
    [...args, "--out-dir", directoryForTest()],
    packageRoot(),
  );
  expect(status, stdout + stderr).toBe(0);
  return stdout;
};

/** Runs a `check` command, and returns the witnesses that it has written. */
const witnessesOf = async (
  args: readonly string[],
  directory = directoryForTest(),
): Promise<readonly WitnessReport[]> => {
  const { traces } = JSON.parse(await run([...args, "--witness", directory, "--json"])) as CheckReport;
  return traces.flatMap(({ witness }) => witness ?? []);
};

/** Claims that no step changes the state. */
const falsify = (data: string): string =>
  data.replaceAll(/\[action \|-> "[^"]*"/gu, '[action |-> "(stuttering)"');

const expectSecondOpinion = async (witnesses: readonly WitnessReport[]): Promise<void> => {
  const falsified: string[] = [];
  for (const { command = "", data = "", module } of witnesses) {
    const written = { javaArguments: command.split(" ") };
    expect(await checkWithManyan(written), module).toBe("accepted");
    writeFileSync(data, falsify(readFileSync(data, "utf8")));
    falsified.push(await checkWithManyan(written));
  }
  // The claim is true of a run that only reads.
  expect(falsified).toContainEqual(expect.stringMatching(/^rejected: Action property/u));
};

describe.skipIf(skipsManyan)("Manyan", () => {
  test("accepts the witness with the commands of the manual", async () => {
    const [check = "", install, recheck = ""] = parseBlocks(readPage("docs/reference/witnesses.md"))
      .flatMap(blockCommands)
      .map(({ command }) => command);
    expect(install).toBe(`pip install ${readPage("harness/oracles/peer/requirements.txt").trim()}`);
    const directory = directoryForTest();
    const argumentsOf = (command: string, program: string): readonly string[] =>
      command.replace(program, "").replaceAll('"', "").replace("runs/witnesses", directory).split(" ");
    await run(argumentsOf(check, "npx tla-conformance "));
    const { status, stdout } = await runManyan(argumentsOf(recheck, "python -m manyan "), packageRoot());
    expect(status, stdout).toBe(0);
  });

  describe("accepts the witnesses, and rejects them once they are falsified, of", () => {
    test("a stored trace of the election", async () => {
      await expectSecondOpinion(
        await witnessesOf(["check", "--project=election", "traces/valid/split-vote.ndjson"]),
      );
    });

    const examples = globSync("docs/**/*.md", { cwd: packageRoot() })
      .flatMap((page) => pageCommands(readPage(page)))
      .filter(({ command, exitCode }) => exitCode === 0 && / check .*docs\/example\//u.test(command))
      .map(({ command }) => command.replace("npx tla-conformance ", "").replace(/ --witness \S+/u, ""));

    test.each([...new Set(examples)].toSorted())("%s", NIGHTLY, async (command) => {
      await expectSecondOpinion(await witnessesOf(command.split(" ")));
    });

    // The other projects of conformance.config.js have the same specs.
    const projects = ["election", "election/servers", "ledger", "ledger/servers", "published"];

    test.each(projects)("the first recorded runs of the project %s", NIGHTLY, async (project) => {
      const directory = directoryForTest();
      await run(["record", "--project", project, "--out", directory]);
      const traces = globSync("**/*.ndjson", { cwd: directory }).toSorted().slice(0, 3);
      const files = traces.map((file) => path.join(directory, file));
      await expectSecondOpinion(await witnessesOf(["check", "--project", project, ...files]));
    });
  });
});
