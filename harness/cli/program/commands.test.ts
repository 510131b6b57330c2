import { readFileSync } from "node:fs";
import path from "node:path";
import { Command } from "commander";
import { describe, expect, test } from "vitest";
import { LANGUAGES } from "../../../languages/languages.ts";
import { packageFile } from "../../common/files.ts";
import { addCommands } from "./commands.ts";

const program = new Command();
addCommands(program, () => () => Promise.resolve());

/**
 * Returns the source of a file and of every file under harness/cli that it imports, directly or indirectly.
 */
const sourceWithImports = (file: string, seen = new Set<string>()): string => {
  if (seen.has(file) || !file.startsWith(packageFile("harness", "cli"))) return "";
  seen.add(file);
  const text = readFileSync(file, "utf8");
  const importedFiles = [...text.matchAll(/(?:from |import\()"(\.{1,2}\/[^"]+)"/g)].map(([, name = ""]) =>
    path.join(path.dirname(file), name),
  );
  return [text, ...importedFiles.map((importedFile) => sourceWithImports(importedFile, seen))].join("\n");
};

/** Returns the path of the module that implements a command. */
const commandModulePath = (command: string): string => {
  const text = readFileSync(path.join(packageFile("harness", "cli"), "program", "commands.ts"), "utf8");
  const [, file = ""] =
    new RegExp(`name: "${command}",[^]*?import\\("\\.\\./([\\w/]+\\.ts)"`).exec(text) ?? [];
  return path.join(packageFile("harness", "cli"), file);
};

/** The options that program.ts handles for all commands. */
const GLOBAL_OPTIONS = new Set(["json", "compact", "watch", "reporter"]);

test("the help lists each command on one line, under a heading, with the main commands first", () => {
  const help = program.helpInformation();
  expect(help).toMatch(/\n\nMain commands:\n {2}init .*\n {2}run .*\n {2}check .*\n {2}replay .*\n\n/);
  expect(help).not.toMatch(/^(?:Commands:| {3})/m);
});

test("the help shows the Quint options as one group", () => {
  const help = program.commands.find((command) => command.name() === "check")?.helpInformation() ?? "";
  const group = help.split("\n\n").find((paragraph) => paragraph.startsWith("Quint specs:"));
  expect(group?.match(/(?<=^ {2})--\S+/gm)?.join(" ")).toBe(
    "--main --init --step --invariant --invariants --no-invariant",
  );
});

test("the help of replay starts with the option that every user needs", () => {
  const replay = program.commands.find((command) => command.name() === "replay");
  expect(replay?.helpInformation()).toMatch(/\(see\s\S+\n\nCommon options:\n {2}--driver /);
});

describe.each(program.commands.map((command) => [command.name(), command] as const))(
  "%s",
  (name, command) => {
    const source = sourceWithImports(commandModulePath(name));

    test("uses every option that it declares", () => {
      const names = command.options
        .map((option) => option.attributeName())
        .filter((optionName) => !GLOBAL_OPTIONS.has(optionName));
      const unusedOptions = names.filter(
        (optionName) => !new RegExp(`(options\\??\\.|[{,]\\s*)${optionName}\\b`).test(source),
      );
      expect(unusedOptions).toEqual([]);
    });

    test("has every option under a heading", () => {
      expect(command.helpInformation()).not.toMatch(/^Options:/m);
    });

    test("has a description for itself and for each option", () => {
      expect(command.description()).not.toBe("");
      for (const { description } of command.options) expect(description).not.toBe("");
    });
  },
);

test.each([
  ["init", LANGUAGES],
  ["types", LANGUAGES.filter(({ types }) => types !== undefined)],
])("%s offers every language that supports it", (name, languages) => {
  const command = program.commands.find((candidate) => candidate.name() === name);
  const option = command?.options.find(({ long }) => long === "--language");
  expect(option?.argChoices).toEqual(languages.map((language) => language.name));
});
