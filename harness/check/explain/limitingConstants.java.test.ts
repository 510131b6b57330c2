// @module-tag nightly
import { expect, test } from "vitest";
import { validateFixture } from "../fixtures/validate.ts";

test("names a constant only if it excludes a logged value", async () => {
  const traces = [
    { args: { g: { "#set": ["zoe"] }, q: [] } },
    { args: { q: [] }, state: { past: [{ who: { "#set": ["zoe"] } }] } },
    { args: { q: [], n: 3 } },
    { args: { g: { "#set": ["a"] }, q: [] }, state: { group: { "#set": ["b"] } } },
    { args: { q: [], n: "1" } },
  ].map((event, index) => ({ name: String(index), events: [{ action: "Meet", ...event }] }));
  const { report } = await validateFixture(traces, "Groups", { includeLikelyCauses: false });
  expect(report.traces.map(({ divergence }) => divergence?.limitingConstants)).toEqual([
    ["Person"],
    ["Person"],
    ["Max"],
    undefined,
    undefined,
  ]);
  expect(report.traces.at(-1)?.divergence?.typeHint).toMatch(/^Meet.n at line 2 is the string "1"/);
});
