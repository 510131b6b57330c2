// @module-tag nightly
import { readFileSync } from "node:fs";
import path from "node:path";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { runPageCommand } from "./fixtures/builtCommand.ts";
import { pageCommands, parseBlocks } from "./fixtures/readmeCommands.ts";

// Tests the output that readme.java.test.ts cannot: that of an npm script, and that of an interactive session.

const TIMEOUT_MS = 900_000;
const WALKTHROUGH = "docs/blazingmq/README.md";

const read = (page: string): string => readFileSync(packageFile(page), "utf8");

/** Returns the lines of the block that follows a command, without the marks of omissions. */
const linesAfter = (page: string, command: RegExp): readonly string[] => {
  const blocks = parseBlocks(read(page));
  const output = blocks.find(
    ({ language }, index) =>
      language === "text" && blocks[index - 1]?.lines.some((line) => command.test(line)) === true,
  );
  if (output === undefined) throw new Error(`${page} shows no output for ${command.source}`);
  return output.lines.filter((line) => line !== "...");
};

const expectPrinted = async (
  lines: readonly string[],
  args: readonly string[],
  input = "",
): Promise<void> => {
  const { stdout } = await execaNode(packageFile("dist", "cli.js"), args, {
    cwd: packageRoot(),
    input,
    timeout: TIMEOUT_MS,
  });
  expect(lines).not.toEqual([]);
  expect(stdout.split("\n")).toEqual(expect.arrayContaining([...lines]));
};

test(
  "the README shows the report of `run`, which `npm run conformance` prints",
  { timeout: TIMEOUT_MS },
  () => expectPrinted(linesAfter("README.md", /^npm run conformance$/u), ["run"]),
);

test("the walkthrough shows a real session of the debugger", { timeout: TIMEOUT_MS }, async () => {
  const session = linesAfter(WALKTHROUGH, /^npx tla-conformance debug /u);
  const isInput = (line: string): boolean => line.startsWith("> ");
  const trace = path.join(directoryForTest(), "bug.ndjson");
  const record = pageCommands(read(WALKTHROUGH)).find(({ command }) => command.includes(" record "));
  // The last --out wins. Another test may be writing the page's own file.
  expect(runPageCommand(`${record?.command ?? ""} --out ${trace}`).status).toBe(0);
  await expectPrinted(
    session.filter((line) => !isInput(line)),
    ["debug", trace, "--terminal"],
    session
      .filter(isInput)
      .map((line) => line.slice(2))
      .join("\n"),
  );
});
