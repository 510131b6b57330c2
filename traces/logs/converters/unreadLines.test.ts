import { expect, test } from "vitest";
import { UnreadLines } from "./unreadLines.ts";

test.each(["run", "node", "sent"])("a converter reads its lines if they differ in %s", (key) => {
  const lines = new UnreadLines();
  for (const line of [1, 2])
    lines.add({ action: "A", args: { x: undefined }, [key]: `v${line}` }, { file: "a.log", line }, "text");
  expect(lines.findProblem(true)).toBeUndefined();
});

test.each([
  [99, undefined],
  [100, "CFG102"],
])("a growing log with %i equal steps gets %s", (count, code) => {
  const lines = new UnreadLines();
  for (let line = 1; line <= count; line += 1)
    lines.add({ action: "A", args: { x: undefined } }, { file: "a.log", line }, "text");
  expect(lines.findProblem(false)?.code).toBe(code);
});
