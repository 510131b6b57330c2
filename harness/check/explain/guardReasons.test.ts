import { expect, test } from "vitest";
import type { DivergenceEvidence, FalsePart, MissingArgument } from "./evidence.ts";
import { explainDomains, explainGuards, explainProperty } from "./guardReasons.ts";

const part = (line: number, held: number, value = "v", args = {}): FalsePart => ({
  condition: { conjunct: `line ${line}`, at: { module: "M", line, column: 3 }, args, values: { x: value } },
  held,
  isNegated: false,
  isStepLevel: false,
});

const orderedConjuncts = (...guards: readonly (readonly FalsePart[])[]) =>
  explainGuards(guards, "Act").map(({ conjunct }) => conjunct);

test("lists first the instance with the most true conjuncts, regardless of source position", () => {
  expect(orderedConjuncts([part(50, 0), part(10, 3), part(30, 1)])).toEqual([
    "line 10",
    "line 30",
    "line 50",
  ]);
});

test("breaks ties by the earlier frontier state, then by the later line", () => {
  expect(orderedConjuncts([part(10, 1), part(20, 1)], [part(5, 1)])).toEqual([
    "line 20",
    "line 10",
    "line 5",
  ]);
  expect(orderedConjuncts([part(5, 1)], [part(20, 1)])).toEqual(["line 5", "line 20"]);
});

test("lists each reason once, with its values and the arguments that it depends on", () => {
  const [first, second] = [part(10, 2, "7", { i: "S1" }), part(10, 2, "7", { i: "S2" })];
  expect(explainGuards([[first], [first, second]], "Act")).toEqual(
    [first, second].map(({ condition }) => ({ kind: "guard", action: "Act", held: 2, ...condition })),
  );
});

test("reports a domain that is empty or lacks the event's argument", () => {
  const messages = (missing: Partial<MissingArgument>, args = {}) => {
    const domain = { ...part(10, 0).condition, conjunct: "Client", values: {}, args };
    const evidence = {
      missingArguments: [{ symbol: "c", parameter: "c", isEmpty: false, set: "{1}", domain, ...missing }],
      traceEvent: { line: 2, event: { seq: 1, action: "Act", args: { c: "x", by: 7 } } },
      shape: { variables: [], modelValues: new Set<string>() },
    } as unknown as DivergenceEvidence;
    return explainDomains(evidence).map((reason) =>
      reason.kind === "disabled" ? reason.message : reason.kind,
    );
  };
  expect(messages({ isEmpty: true, set: "{}" })).toEqual(["c ranges over Client = {}"]);
  expect(messages({})).toEqual(['"x" is not in Client = {1}, which c ranges over']);
  expect(messages({ parameter: "by" }, { i: "S1" })).toEqual([
    "7 is not in Client = {1}, which by (bound as c) ranges over, where i = S1",
  ]);
  const [longMessage] = messages({ isEmpty: true, set: `{${"1, ".repeat(500)}1}` });
  expect(longMessage).toHaveLength("c ranges over Client = ".length + 200 + "... (1503 characters)".length);
});

test("lists a limited number of a property's false conjuncts, in a deterministic order", () => {
  expect(explainProperty("Low", [])).toEqual([{ kind: "law", name: "Low" }]);
  expect(explainProperty("Low", [{ ...part(20, 0, "7"), isStepLevel: true }])).toMatchObject([
    { kind: "law", name: "Low", broken: { of: "step", conjunct: "line 20", values: { x: "7" } } },
  ]);
  const parts = ["4", "2", "1", "3"].map((value) => part(10, 0, value));
  const values = explainProperty("Low", [...parts, ...parts]).map(
    (reason) => reason.kind === "law" && reason.broken?.values["x"],
  );
  expect(values).toEqual(["1", "2", "3"]);
});
