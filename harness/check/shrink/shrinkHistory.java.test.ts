import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { decodeTrace } from "../../../traces/format/decode.ts";
import {
  loadTestSpec,
  log,
  operation,
  sequential,
  traceText,
  type Log,
  type Options,
} from "../fixtures/runs.ts";
import { createTestSession, withTempDir } from "../fixtures/validate.ts";
import { shrink } from "./shrink.ts";

const NIGHTLY = { tags: "nightly" };

const shrinkLog = (lines: Log, options: Options = {}) =>
  withTempDir(async (root) => {
    const spec = await loadTestSpec(root, options);
    const [input, output] = [path.join(root, "in.ndjson"), path.join(root, "out.ndjson")];
    await writeFile(input, traceText(lines, spec.model.rootModule));
    let kept: readonly string[] = [];
    const write = async (text: string) => {
      const trace = await decodeTrace(output, text);
      if (trace.ok)
        kept = trace.value.events.map(({ event }) => `${event.action} ${JSON.stringify(event.args?.["v"])}`);
      return null;
    };
    const report = await shrink({ runs: [input] }, spec, {
      session: createTestSession(root),
      output: { file: output, write },
    });
    return { report, kept };
  });

const module = String.raw`EXTENDS Naturals
VARIABLE x
Init == x = 0
Set(v) == x' = v
Get(v) == x = v /\ UNCHANGED x
Next == \E v \in Nat : Set(v) \/ Get(v)
Reset == <>[](x = 0)`;

describe("shrinking a history", () => {
  test("keeps the conflict of a history that only value merging refutes", NIGHTLY, async () => {
    const values = Array.from({ length: 40 }, (_, index) => index + 1);
    const puts = values.map((value) => operation(`Put ${value}`, 2 * value, 2 * value + 5));
    const queue = String.raw`EXTENDS Naturals, Sequences
      VARIABLE q
      Init == q = <<>>
      Put(v) == q' = Append(q, v)
      Take(v) == q # <<>> /\ Head(q) = v /\ q' = Tail(q)
      Next == \E v \in Nat : Put(v) \/ Take(v)`;
    const { kept } = await shrinkLog(log(puts, sequential(100, "Take 30")), { module: queue });
    expect(kept).toEqual([expect.stringMatching(/^Put /u), "Put 30", "Take 30"]);
  });

  test("keeps the write that a stale read observed", async () => {
    const { report, kept } = await shrinkLog(
      log(
        operation("SetY 1", 0, 99),
        sequential(1, "SetX 5", "GetX 5", "SetX 1", "SetX 2", "SetX 3", "GetX 1", "SetX 4"),
      ),
    );
    expect(kept).toEqual(["SetX 1", "SetX 2", "GetX 1"]);
    expect(report.shrunk).toMatchObject({ checkedAgain: true, divergence: { action: "GetX" } });
  });

  test("keeps the enqueue of an item that was taken twice", NIGHTLY, async () => {
    const { kept } = await shrinkLog(sequential(1, "Put 9", "Take 9", "Put 1", "Take 1", "Put 2", "Take 1"));
    expect(kept).toEqual(["Put 1", "Take 1", "Take 1"]);
  });

  test("reports and writes mapped values as they were logged", NIGHTLY, async () => {
    const lines = sequential(1, "Set 7", "Set 5000000001", "Set 5000000002", "Get 5000000001");
    const { report, kept } = await shrinkLog(lines, { module, declarations: { values: { v: "id" } } });
    expect(kept.join()).toMatch(/^Set \D*5000000001\D*Set \D*5000000002\D*Get \D*5000000001\D*$/);
    expect(report.original?.divergence.anomaly?.operations.at(-1)?.blockedAfter?.why).toMatchObject({
      values: { x: "5000000002" },
    });
  });

  test("does not remove events from a trace with an unmet obligation", NIGHTLY, async () => {
    const { report } = await shrinkLog(log("Set 1", "Set 0", "Set 2"), {
      module,
      cfg: "PROPERTY Reset",
      declarations: { complete: true },
    });
    expect(report).toMatchObject({ verdict: "diverges", shrunk: null });
    expect(report.warnings.map(({ code }) => code)).toContain("INC072");
  });
});
