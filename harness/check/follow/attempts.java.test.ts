import { describe, expect, test } from "vitest";
import { judge, toolchain } from "../fixtures/judge.ts";

const claiming = (n: number, ...more: readonly string[]) => ({
  name: `ticket-${n}-${more.length}`,
  events: [
    ...["Draw", ...Array<string>(8).fill("Wait")].map((action) => ({ action })),
    { action: "Claim", args: { n } },
    ...more.map((action) => ({ action })),
  ],
});

describe.skipIf(!toolchain.ok)("a log that matches many states", () => {
  test.each([
    ["the first few", 1, 1],
    ["some more", 50, 2],
    ["all of them", 6000, 3],
  ])("conforms if TLC must go on from %s", async (_, ticket, attempts) => {
    const trace = claiming(ticket);
    const judged = await judge([trace], "Lottery");
    expect(judged.of(trace.name)).toMatchObject({ verdict: "conforms", matched: 10 });
    // One more run finds what the log leaves open.
    expect(judged.report.tlc.runs).toBe(attempts + 1);
    expect(judged.report.warnings.find(({ code }) => code === "INC071")?.message).toContain(
      "from event 1, Draw, on 6000 states match",
    );
  });

  test("diverges where the search from all states ends, beside one that conforms", async () => {
    const traces = [claiming(1), claiming(5999, "Draw", "Draw")];
    const judged = await judge(traces, "Lottery", { reasons: "none", looksLike: false });
    expect(traces.map(({ name }) => judged.of(name))).toMatchObject([
      { verdict: "conforms", matched: 10 },
      { verdict: "diverges", matched: 11 },
    ]);
  });
});
