import { expect, test } from "vitest";
import { validateFixture } from "../fixtures/validate.ts";

test("a set that is too large to list cannot be passed on to the next segment", async () => {
  const traces = [3, 13].map((n) => ({
    name: String(n),
    events: [
      { action: "Subsets", args: { n } },
      { action: "Wait", state: { s: { "#size": 2 ** n } } },
    ],
  }));
  const { reportFor } = await validateFixture(traces, "Unlisted", { segmentEvents: 1 });
  expect(reportFor("3").verdict).toBe("conforms");
  expect(reportFor("13")).toMatchObject({ verdict: "inconclusive", cause: "state-too-large" });
});
