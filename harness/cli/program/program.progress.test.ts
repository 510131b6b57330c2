import { expect, test } from "vitest";
import { createProgress } from "./program.ts";

const createOutput = (isTTY: boolean, columns = 30) => {
  const chunks: string[] = [];
  return { output: { isTTY, columns, write: (text: string) => chunks.push(text) }, written: chunks };
};

test("prints each message on its own line when the output is not a terminal", () => {
  const { output, written: chunks } = createOutput(false);
  const progress = createProgress(output);
  progress.show("one");
  progress.show("two");
  progress.clear();
  expect(chunks).toHaveLength(2);
  expect(chunks.every((text) => text.endsWith("\n"))).toBe(true);
});

test("updates a single line on a terminal, truncates it to the width, and clears it at the end", () => {
  const { output, written: chunks } = createOutput(true);
  const progress = createProgress(output);
  progress.show("a step with a name longer than the terminal is wide");
  progress.clear();
  expect(chunks).toHaveLength(2);
  expect(chunks[0]?.replace("\r\u001B[2K", "").length).toBe(29);
  expect(chunks[1]).toBe("\r\u001B[2K");
});

test("prints a message that ends with a newline permanently and in full", () => {
  const [terminal, file] = [createOutput(true), createOutput(false)];
  for (const { output } of [terminal, file])
    createProgress(output).show("copy this long command line:\nls\n");
  expect(terminal.written[0]).toMatch(/ s\] copy this long command line:\n +ls\n$/);
  expect(file.written[0]).toMatch(/ s\] copy this long command line:\n +ls\n$/);
});
