import { appendFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { openTail } from "./tail.ts";

const openEmptyLog = async () => {
  const file = path.join(directoryForTest(), "app.log");
  writeFileSync(file, "");
  const tail = await openTail(file);
  if (!tail.ok) throw new Error("cannot open the log");
  onTestFinished(tail.value.close);
  return async (bytes: string | Buffer, isFinished = false) => {
    appendFileSync(file, bytes);
    return (await tail.value.read({ isFinished })).text;
  };
};

test("copies a line that arrives in many pieces only a few times", async () => {
  const append = await openEmptyLog();
  const concat = vi.spyOn(Buffer, "concat");
  onTestFinished(() => concat.mockRestore());
  const piece = "x".repeat(20_000);
  for (let count = 0; count < 50; count++) expect(await append(piece)).toBe("");
  expect(await append("\nnext")).toHaveLength(1_000_001);
  const copied = concat.mock.results.reduce((total, { value }) => total + (value as Buffer).length, 0);
  expect(copied).toBeLessThan(5_000_000);
  expect(await append(" line\n")).toBe("next line\n");
});

test("returns the bytes of a character that the end of a file has cut", async () => {
  const append = await openEmptyLog();
  const cut = Buffer.from("café").subarray(0, -1);
  expect(await append("first line\n")).toBe("first line\n");
  expect(await append(cut, true)).toEqual(cut);
});
