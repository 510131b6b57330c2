import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { decodeTrace } from "./decode.ts";
import { TRACE_CODES, traceProblem } from "./codes.ts";

const README = new URL("../README.md", import.meta.url);

test("the example in README.md is a valid trace", async () => {
  const example = /^```json\n([^`]*)```/mu.exec(await readFile(README, "utf8"))?.[1] ?? "";
  const decoded = await decodeTrace("README.md", example);
  expect(decoded.ok && decoded.value.events.map(({ event }) => event.action)).toEqual([
    "StartScouting",
    "ApplyScoutingRequestEvent",
  ]);
});

test("every code has a unique meaning, and a suggested fix that is a sentence", () => {
  const entries = Object.values(TRACE_CODES);
  expect(new Set(entries.map(({ meaning }) => meaning)).size).toBe(entries.length);
  for (const { meaning, repair } of entries) {
    expect(meaning).not.toBe("");
    expect(repair).toMatch(/^[A-Z].*\.$/u);
  }
});

test("a problem has a location and a suggested fix", () => {
  expect(traceProblem("TRC040", { file: "t.ndjson", line: 3 }, "found Nxet")).toEqual({
    code: "TRC040",
    message: "found Nxet",
    file: "t.ndjson",
    line: 3,
    repair: TRACE_CODES.TRC040.repair,
  });
});
