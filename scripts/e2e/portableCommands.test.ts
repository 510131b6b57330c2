import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { COMMAND_EXAMPLES } from "../../harness/cli/program/helpExamples.ts";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { blockCommands, parseBlocks } from "./fixtures/readmeCommands.ts";

// The commands for users must mean the same in sh, cmd.exe and PowerShell. A script for Linux is in a `bash` block.

const PROGRAM =
  /^(?:npx|npm|pnpm|node|tla-conformance|pip|pipx|uv|python|go|cargo|mvn|ctest)(?: |$)|^(?:mkdir|cd|echo) \w+$/;
const WORD = /^(?:[\w./][\w./=+:@*-]*|--\w[\w./=-]*|-\w*|>|"[^"$%`]+")$/;

const isPortable = (line: string): boolean =>
  line
    .split(/ \| (?=(?:[^"]*"[^"]*")*[^"]*$)/)
    .every(
      (command) =>
        PROGRAM.test(command) && [...command.matchAll(/(?:"[^"]*"|\S)+/g)].every(([word]) => WORD.test(word)),
    );

test.each([
  "TRACE=a node main.js",
  "npm ci && npm test",
  "npm test    # all tests",
  "npm run conformance -- --all",
  "npx tla-conformance debug --path 'A > B'",
  'npx tla-conformance check "$LOG"',
  "npx tla-conformance run --project a,b",
  "mvn -Da.b=1",
  "mkdir -p a",
  "cp a b",
])("%s is not portable", (command) => expect(isPortable(command)).toBe(false));

test("the commands of the manual are portable", () => {
  const pages = globSync(["README.md", "{docs,languages,traces}/**/*.md"], { cwd: packageRoot() });
  const commands = pages.flatMap((page) =>
    parseBlocks(readFileSync(packageFile(page), "utf8"))
      .filter(({ language }) => language === "sh")
      .flatMap(blockCommands)
      .map(({ command }) => ({ page, command })),
  );
  expect(commands.length).toBeGreaterThan(100);
  expect(commands.filter(({ command }) => !isPortable(command))).toEqual([]);
});

test("the examples of --help are portable", () => {
  const commands = Object.values(COMMAND_EXAMPLES).flatMap(
    (text) => text.match(/(?<=^ {2})(?=\w).*tla-conformance .*/gm) ?? [],
  );
  expect(commands.length).toBeGreaterThan(20);
  expect(commands.filter((command) => !isPortable(command))).toEqual([]);
});
