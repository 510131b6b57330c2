import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { normalizeOutput, pageCommands, withCaptures } from "./fixtures/readmeCommands.ts";
import { COMMAND_TIMEOUT_MS, runPageCommand } from "./fixtures/builtCommand.ts";

// Runs the commands shown in the docs, and checks their exit codes and captured output. The commands run from
// source, because a build may be older than the docs.

// Separate tests cover tutorial.md, which needs a new project, and findings.md, whose commands take minutes.
const TESTED_SEPARATELY = new Set(["tutorial.md", path.join("blazingmq", "findings.md")]);
const PAGES = [
  "README.md",
  "impl/README.md",
  ...readdirSync(packageFile("docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md") && !TESTED_SEPARATELY.has(name))
    .map((name) => path.join("docs", name)),
].filter((name) => pageCommands(readFileSync(packageFile(name), "utf8")).length > 0);
/** Pages that are always tested. The remaining pages are tested nightly. */
const QUICK_PAGES = ["README.md"];
const UPDATE = process.env["UPDATE_GOLDEN"] === "1";

const testPage = (name: string): void => {
  const file = packageFile(name);
  const page = readFileSync(file, "utf8");
  const captures = new Map<number, string>();

  test.each(pageCommands(page))(
    "line $line: $command",
    ({ command, exitCode, captured }) => {
      const { status, stdout, stderr } = runPageCommand(command);
      expect(status, `${stdout}\n${stderr}`).toBe(exitCode);
      if (captured === undefined) return;
      // Strip the repository's absolute path, which differs between machines.
      const output = stdout.trimEnd().replaceAll(`${packageRoot()}${path.sep}`, "");
      if (captured.isExcerpt) {
        const printed = normalizeOutput(output);
        const missing = normalizeOutput(captured.text).filter((line) => !printed.includes(line));
        expect(missing, output).toEqual([]);
        return;
      }
      captures.set(captured.line, output);
      if (!UPDATE) expect(normalizeOutput(captured.text)).toEqual(normalizeOutput(output));
    },
    COMMAND_TIMEOUT_MS + 10_000,
  );

  afterAll(() => {
    if (UPDATE) writeFileSync(file, withCaptures(page, captures));
  });
};

describe.each(QUICK_PAGES)("commands in %s", testPage);

const nightlyPages = PAGES.filter((name) => !QUICK_PAGES.includes(name));
describe.each(nightlyPages)("commands in %s", { tags: "nightly" }, testPage);
