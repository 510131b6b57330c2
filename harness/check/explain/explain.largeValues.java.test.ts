// @module-tag nightly
import { beforeAll, describe, expect, test } from "vitest";
import { formatDivergence } from "../../report/text/divergenceText.ts";
import { validateFixture, type Event, type FixtureReport } from "../fixtures/validate.ts";

const list = [
  ...Array.from({ length: 150 }, (_, index) => index + 1).filter((n) => n !== 17 && n !== 133),
  999,
];
const v = { "#set": list };
const BOTH = "is missing 17, 133 and has extra 999";

const CASES: readonly (readonly [string, Event, string])[] = [
  ["an argument", { action: "Read", args: { v } }, `v = s, because v ${BOTH} (`],
  ["a superset", { action: "AtLeast", args: { v } }, "because v is missing 17, 133 ("],
  ["a subset", { action: "AtMost", args: { v } }, "because v has extra 999 ("],
  [
    "a sequence",
    { action: "List", args: { k: "a", v: list } },
    `v ${BOTH} (first difference at index 17), where k = "a" (`,
  ],
  [
    "a small part of a large state",
    { action: "List", args: { k: "b", v: [1] } },
    'where At(lists, k) = <<>> and v = <<1>> and k = "b" (',
  ],
  [
    "the state",
    { action: "Add", args: { n: 1 }, state: { s: v } },
    `s: the trace ${BOTH}, compared with the closest`,
  ],
  ["the state before", { before: { lists: { a: list, b: [] } } }, `lists.a: the trace ${BOTH} (first`],
];

const linesOf = (validation: FixtureReport, name: string): readonly string[] => {
  const { divergence } = validation.reportFor(name);
  if (divergence === undefined) throw new Error(`${name} does not diverge`);
  return [...formatDivergence("t", divergence, { verbose: false }), divergence.summary];
};

describe("explanations with large values", () => {
  let validation: FixtureReport;
  beforeAll(async () => {
    validation = await validateFixture(
      CASES.map(([name, event]) => ({ name, events: [event] })),
      "Collections",
    );
  });

  test.each(CASES)("name the differing elements of %s", (name, _, text) => {
    const lines = linesOf(validation, name);
    expect(lines[1]).toContain(text);
    expect(validation.reportFor(name).divergence?.why).toHaveLength(1);
    expect(lines.filter((line) => line.length > 400)).toEqual([]);
  });

  test("keep the elements as data", () => {
    const differences = [{ path: "v", missing: ["17", "133"], extra: ["999"] }];
    expect(validation.reportFor("an argument").divergence?.why).toMatchObject([
      { comparison: { logged: "v", expected: "s", differences } },
    ]);
  });

  test("do not claim that nothing was enabled if only the logged arguments were tried", async () => {
    const traces = [{ name: "read", events: [{ action: "Read", args: { v } }] }];
    const lines = linesOf(
      await validateFixture(traces, "Collections", { cfg: "Collections.read.cfg" }),
      "read",
    );
    expect(lines.filter((line) => / action/u.test(line))).toEqual([
      "  could not determine all enabled actions: their arguments range over an infinite or very large set",
    ]);
  });
});
