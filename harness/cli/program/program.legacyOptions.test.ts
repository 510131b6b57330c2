import { Command } from "commander";
import { describe, expect, it } from "vitest";
import type { Report } from "../../report/report.ts";
import { addCommands } from "./commands.ts";
import { addLegacyOptions, withLegacyWarnings, renameLegacyOptions } from "./program.ts";

const parseCommandLine = async (line: string) => {
  let options: unknown;
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  addCommands(program, () => (...actionArgs) => {
    options = actionArgs.at(-2);
    return Promise.resolve();
  });
  for (const command of program.commands)
    command.exitOverride().configureOutput({ writeErr: () => undefined });
  addLegacyOptions(program);
  await program.parseAsync(renameLegacyOptions(["node", "tla-conformance", ...line.split(" ")]));
  return { options: options as object, program };
};

describe("legacy options", () => {
  it.each([
    "run --quick --target election --seed 7",
    "check a.ndjson --seed 7 --verbose",
    "explain a.ndjson --seed 7",
    "shrink a.ndjson --seed 7",
    "model --seed 7",
    "graph --verbose --cover states --walks 10",
    "replay --verbose --emit vitest --out suites --force",
    "replay --baseline a.baseline --impl-version 7 --behind 200 --max-steps 1000 --suite a.suite.txt",
    "doctor --spec a.tla --cfg a.cfg --config c.json --out-dir d --jobs 1 --timeout 9 --memory 512 --no-cache --verbose",
  ])("accepts %s", async (line) => {
    await expect(parseCommandLine(line)).resolves.toBeDefined();
  });

  it.each([
    ["replay --random 5 --length 20", { random: 5, depth: 20 }],
    ["replay --random 5 --length=20", { random: 5, depth: 20 }],
    ["check a --target=mail", { project: "mail" }],
  ])("maps %s to the new option name", async (line, expected) => {
    expect((await parseCommandLine(line)).options).toMatchObject(expected);
  });

  it.each([
    ["replay --random 5", { random: 5 }],
    ["model --distributed", { distributed: true }],
    ["check a --coverage-out all.json", { coverageOut: "all.json" }],
  ])("passes on the hidden option of %s", async (line, expected) => {
    expect((await parseCommandLine(line)).options).toMatchObject(expected);
  });

  it.each([
    "run --quik",
    "check a --sed 7",
    "check a --quick",
    "replay --baselin a",
    "graph --length 3",
    "merge a --seed 1",
  ])("rejects %s", async (line) => {
    await expect(parseCommandLine(line)).rejects.toThrow(/unknown option/);
  });

  it("are hidden from --help", async () => {
    const { program } = await parseCommandLine("replay");
    const help = program.commands.map((command) => command.helpInformation()).join("\n");
    expect(help).not.toMatch(
      /--(quick|target|cover |walks|behind|max-steps|baseline|impl-version|suite|length)/,
    );
  });

  it("add a warning to the command's result if they no longer have an effect", async () => {
    const result = {
      json: { command: "replay", verdict: "conforms", warnings: [] } as object as Report,
      text: "conforms",
      exitCode: 0,
    };
    const { options } = await parseCommandLine("replay --cover states --max-steps 10");
    const resultWithWarnings = withLegacyWarnings(result, options);
    expect(resultWithWarnings.json).toMatchObject({
      verdict: "conforms",
      warnings: [{ code: "USE004" }, { code: "USE004" }],
    });
    expect(resultWithWarnings.text).toMatch(/^conforms\nwarning USE004: --cover no longer has any effect/);
    expect(withLegacyWarnings(result, { depth: 3 })).toBe(result);
  });
});
