import { expect, test } from "vitest";
import { quoteCommand, userShell } from "../../common/text.ts";
import { runShellCommand } from "./runShellCommand.ts";

test("passes quotes and operators to the platform's shell", async () => {
  const words = ['Put("a b") > Get', "it's", "C:\\my logs\\", "%PATH%", "$PATH", ""];
  const program = [process.execPath, "-p", "JSON.stringify(process.argv.slice(1))", ...words];
  const line = `${quoteCommand(program, userShell(process.platform, {}))} && exit 3`;
  const { status, stdout } = await runShellCommand(line, {
    cwd: ".",
    env: {},
    signal: new AbortController().signal,
  });
  expect(JSON.parse(stdout)).toEqual(words);
  expect(status).toBe(3);
});
