import { expect, it } from "vitest";
import { markDuplicates } from "./actionGroups.ts";
import { selectDistinctFailures, type Case } from "./case.ts";

const toCase = (suite: string, name: string, subject: object) =>
  ({ suite, name, verdict: "diverges", message: "", details: [], subject }) as Case;

const trace = (name: string, matched: number, action: string, why: readonly object[] = []) =>
  toCase("traces", name, { kind: "trace", trace: { matched, divergence: { action, why } } });

it("lists the shortest failure of each action or property, shortest first", () => {
  const cases = markDuplicates([
    trace("get", 9, "Get"),
    trace("put", 5, "Put"),
    trace("property", 7, "Put", [{ kind: "law", name: "NothingLost" }]),
    toCase("replay", "test", {
      kind: "replay",
      failure: { path: ["Get", "Put(key = 1)"], why: [], count: 3 },
    }),
  ]);
  expect(selectDistinctFailures(cases).map(({ name }) => name)).toEqual(["test", "property", "get"]);
  expect(cases[1]).toMatchObject({ duplicateOf: "test", duplicateSuite: "replay" });
});
