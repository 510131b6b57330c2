// @module-tag nightly
import { describe, expect, test } from "vitest";
import { formatTrace } from "../../report/text/checkText.ts";
import { NO_LOOKAHEAD, checkRuns, type Line, type Options } from "../fixtures/runs.ts";

const module = String.raw`EXTENDS Naturals
VARIABLES mail, clock
Init == mail = {[from |-> "a", to |-> "b"]} /\ clock = 0
Tick == clock' = clock + 1 /\ UNCHANGED mail
Stop == mail = {} /\ UNCHANGED <<mail, clock>>
Ring == clock * clock = 2 /\ UNCHANGED <<mail, clock>>
Handle(i, m) == mail' = mail \ {m} /\ UNCHANGED clock
Next == Tick \/ Stop \/ Ring \/ \E m \in mail : Handle(m.to, m)`;

const explain = async (event: Line, options: Options = {}) => {
  const { run } = await checkRuns({ run: [[event]] }, { module, reasons: "all", ...options });
  return run && formatTrace(run, { verbose: false }).join("\n");
};

describe("the reason for a mismatch", () => {
  test("names the closest message if it is addressed to another node", async () => {
    const text = await explain({ action: "Handle", args: { i: "c", m: { "#at": [["from", "a"]] } } });
    expect(text).toContain('args.i is "b" (the trace has "c")');
  });

  test("compares the state of an event with alternatives, even if the other actions are not listed", async () => {
    const text = await explain({ action: "Tick | Stop", state: { clock: 5 } }, { reasons: "eventOnly" });
    expect(text).toContain("clock: the spec expects 1, the trace has 5");
  });

  test("is shown if the bound on silent steps makes the verdict inconclusive", async () => {
    const text = await explain({ action: "Ring" }, { ...NO_LOOKAHEAD, declarations: { silent: ["Tick"] } });
    expect(text).toMatch(/^inconclusive[^]*this condition is false: clock \* clock = 2/);
  });
});
