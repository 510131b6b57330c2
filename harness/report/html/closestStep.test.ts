import { expect, it } from "vitest";
import type { Divergence, LikelyCause } from "../../check/checkReport.ts";
import { findClosestStep } from "./closestStep.ts";

const READ = { action: "Read", args: { t: "t3" } };
const RELEASE = { action: "Release", args: { t: "t2" } };

const DIVERGENCE: Divergence = {
  line: 8,
  event: 7,
  action: "Release",
  args: { t: "t4" },
  summary: "",
  frontier: [],
  frontierStates: 1,
  enabled: [READ, RELEASE],
  why: [],
};

const correction = (event: number, args: LikelyCause["args"]): LikelyCause => ({
  kind: "action",
  event,
  line: event + 1,
  text: "",
  action: "Read",
  args,
  rest: 1,
  whole: true,
});

it("ignores the correction of an earlier event", () => {
  expect(findClosestStep({ ...DIVERGENCE, looksLike: [correction(2, { t: "t2" })] })).toBe(RELEASE);
});

it("prefers the correction of the event, with the arguments that the event omits", () => {
  expect(findClosestStep({ ...DIVERGENCE, looksLike: [correction(7, {})] })).toBe(READ);
});

it.each([
  { enabled: [] },
  { initial: true },
  { before: true },
  { merged: { values: [], isReached: false } },
] as const)("finds no step if none is known to be enabled: %j", (fields) => {
  expect(findClosestStep({ ...DIVERGENCE, ...fields, looksLike: [correction(7, {})] })).toBeUndefined();
});
