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

  test("diverges where the search from all states ends, beside others that conform", async () => {
    const traces = [claiming(1), claiming(6001), claiming(5999, "Draw", "Draw"), claiming(5998, "Draw")];
    const judged = await judge(traces, "Lottery");
    expect(traces.map(({ name }) => judged.of(name))).toMatchObject([
      { verdict: "conforms", matched: 10 },
      { verdict: "diverges", matched: 9 },
      { verdict: "diverges", matched: 11 },
      { verdict: "conforms", matched: 11 },
    ]);
  });
});
