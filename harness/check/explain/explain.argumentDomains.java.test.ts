import { beforeAll, describe, expect, test } from "vitest";
import { formatDivergence } from "../../report/text/divergenceText.ts";
import { validateFixture, type FixtureReport, type TestTrace } from "../fixtures/validate.ts";

// Only the batch with these constants has more steps than are examined.
const constants = { Client: { "#set": [] }, Size: 85 };
const say = { action: "Say", args: { text: "hi" }, state: { n: 1 } };
const TRACES: readonly TestTrace[] = [
  { name: "empty", events: [{ action: "Wake", args: { c: "c1" } }], constants },
  { name: "filtered", events: [{ action: "Own" }] },
  {
    name: "not ready",
    events: [
      { action: "Wake", args: { c: "c2" } },
      { action: "Own", args: { by: "c1" } },
    ],
  },
  { name: "pass to self", events: [{ action: "Pass", args: { from: "c1", to: "c1" } }] },
  { name: "unknown", events: [{ action: "Pass", args: { from: "c7", to: "c1" } }] },
  { name: "unknown text", events: [{ action: "Say", args: { text: "c2" } }] },
  { name: "property violation", events: [say, { action: "Say", args: { text: 'b"c' } }] },
  { name: "without an action", events: [{ state: { n: 1 } }, { state: { n: 3 } }] },
  { name: "many", events: [{ action: "Many", state: { n: 2 } }], constants },
];

describe("explanations of arguments outside their domain", () => {
  let validation: FixtureReport;
  beforeAll(async () => {
    validation = await validateFixture(TRACES, "Takes");
  });
  const divergence = (name: string) => {
    const result = validation.reportFor(name).divergence;
    if (result === undefined) throw new Error(`${name} does not diverge`);
    return result;
  };
  const lines = (name: string): readonly string[] =>
    formatDivergence("t", divergence(name), { verbose: false });

  test.each([
    ["empty", "c ranges over Client = {} (Takes.tla:18:21)"],
    ["filtered", "by (bound as c) ranges over Owners = {} (Takes.tla:19:21)"],
    ["not ready", "c1 is not in Owners = {c2}, which by (bound as c) ranges over (Takes.tla:19:21)"],
    [
      "pass to self",
      "c1 is not in Client \\ {i} = {c2}, which to (bound as j) ranges over, where {i} = {c1} and i = c1 (Takes.tla:20:39)",
    ],
    ["unknown", '"c7" is not in Client = {c1, c2}, which from (bound as i) ranges over (Takes.tla:20:21)'],
    ["unknown text", 'c2 is not in {"hi", "b\\"c"}, which text ranges over (Takes.tla:21:24)'],
  ])("reports the domain: %s", (name, reason) => {
    expect(divergence(name).why).toHaveLength(1);
    expect(lines(name)[1]).toBe(`    ${reason}`);
  });

  test("quotes strings but not model values", () => {
    expect(lines("unknown")[0]).toContain('Pass(from = "c7", to = c1) is not allowed by the spec');
    expect(lines("filtered")).toContain('    Say(text = "hi")');
  });

  test("reports the property that a step would violate", () => {
    const output = lines("property violation");
    expect(output[1]).toBe(
      "    the step would violate Short: in the next state, this condition is false: n < 2, where n = 2 (Takes.tla:24:10)",
    );
    expect(output.find((line) => line.startsWith("  enabled, but would violate Short: "))).toMatch(
      /: Say\(text = "hi"\), Many \(25 instances\), such as Many\(a = 1, b = 1\)$/u,
    );
  });

  test("finds a wrong value in an event without an action, and in an event with more successors than are examined", () => {
    expect(divergence("without an action").looksLike?.[0]).toMatchObject({ kind: "value", event: 2 });
    expect(divergence("many").why).toEqual([{ kind: "state", path: "n", expected: "1", logged: "2" }]);
    const { incomplete = [] } = divergence("many");
    expect(incomplete.map(({ what }) => what)).toEqual(["successors", "enabled"]);
    expect(incomplete[0]?.reason).toMatch(/^there are more than (\d+) successors; \1 were examined$/u);
  });
});
