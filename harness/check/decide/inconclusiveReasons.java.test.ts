// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { checkRuns, loadTestSpec, log, wrongVerdicts, type Line } from "../fixtures/runs.ts";
import { createTestSession, validateRunsToReport, withTempDir } from "../fixtures/validate.ts";

const step = (action: string, x: unknown, fields: Line = {}): Line => ({ action, state: { x }, ...fields });

describe("a mismatch is inconclusive", () => {
  const chain = Array.from({ length: 10 }, (_, n) => `a${n + 1} == IF a${n} > 0 THEN a${n} ELSE a${n}`);
  const longLet = `LET a0 == x + 6 ${chain.join(" ")} IN Add(a10)`;

  test.each([longLet, "Far"])("if a call of its action cannot be inlined (%#)", async (disjunct) => {
    const module = String.raw`EXTENDS Integers
VARIABLE x
Init == x = 0
Add(n) == x = 0 /\ x' = n
Double == x' = 2 * x
Far == ${longLet}
Next == Add(1) \/ Double \/ ${disjunct}`;
    const runs = {
      "conforms: the listed call": [log(step("Add", 1))],
      "evaluation: the other call": [log(step("Add", 6))],
      "evaluation: at a later event": [log("Add", step("Double", 12))],
      "evaluation: as an alternative": [log(step("Add|Double", 6))],
      "evaluation: in a silent rule": [
        log(step("Double", 12, { silent: [{ action: "Add", times: [0, 1] }] })),
      ],
      "diverges: without the action": [log(step("Double", 12))],
    };
    expect(wrongVerdicts(await checkRuns(runs, { module }))).toEqual([]);
    expect(wrongVerdicts(await checkRuns(runs, { module, segmentEvents: 1 }))).toEqual([]);
    const silent = { "evaluation: silent": [log(step("Double", 12))] };
    expect(wrongVerdicts(await checkRuns(silent, { module, declarations: { silent: ["Add"] } }))).toEqual([]);
  });

  test("if an event without an action logs no exact value for a variable outside the subscript", async () => {
    const module = String.raw`EXTENDS Integers
CONSTANT M
VARIABLES x, y
Next == y' = y + 1 /\ x' = x
Spec == x = <<"m">> /\ y = 0 /\ [][Next]_y`;
    const runs = {
      "open-state: a string or a model value": [log("Next", { state: { x: ["m", "m"] } })],
      "open-state: a partial value": [log("Next", { state: { x: { "#size": 2 } } })],
      "conforms: an exact value": [log("Next", { state: { x: ["a", "b"] } })],
      "diverges: with an action": [log(step("Next", ["m", "m"]))],
    };
    expect(
      wrongVerdicts(await checkRuns(runs, { module, cfg: "SPECIFICATION Spec\nCONSTANT M = m" })),
    ).toEqual([]);
  });

  test("if the spec is too large to infer whether an array is a set", () =>
    withTempDir(async (directory) => {
      const module = String.raw`EXTENDS Integers
VARIABLE x
Leaf == 0
Row == <<${Array(320).fill("Leaf").join()}>>
Table == <<${Array(320).fill("Row").join()}>>
Init == x = {}
Put(v) == x' = x \cup v
Next == Table[1][1] = 0 /\ \E v \in SUBSET (1..3) : Put(v)`;
      const fromLog = (record: unknown): LogEvent => ({ action: "Put", args: record as LogEvent["args"] });
      const spec = await loadTestSpec(directory, { module, declarations: { fromLog: toConverter(fromLog) } });
      const files = [[1], { "#set": [1] }, { "#set": [4] }, { "#tup": [1] }].map((v, index) => {
        const file = path.join(directory, `${index}.log`);
        writeFileSync(file, `${JSON.stringify({ v })}\n`);
        return file;
      });
      const session = { ...createTestSession(path.join(directory, "out")), reasons: "conforms" } as const;
      const { traces } = await validateRunsToReport(files, spec, session);
      expect(traces.map(({ cause, verdict }) => cause ?? verdict)).toEqual([
        "value-mapping",
        "conforms",
        "diverges",
        "diverges",
      ]);
    }));

  test("if TLC cannot tell whether an element is a candidate of CHOOSE", async () => {
    const module = String.raw`EXTENDS Integers
CONSTANT Given
VARIABLES pairs, x
Some(S) == (CHOOSE p \in S : p[1] = 0 \/ \E n \in Nat : n = p[1])[2]
Leader == Some(Given)
Init == pairs = {} /\ x = "none"
Add(n, k) == pairs' = pairs \cup {<<n, k>>} /\ UNCHANGED x
Pick == x' = Some(pairs) /\ UNCHANGED pairs
Lead == x' = Leader /\ UNCHANGED pairs
Idle == UNCHANGED <<pairs, x>>
Next == Pick \/ Lead \/ Idle \/ \E k \in STRING, n \in 0..1 : Add(n, k)`;
    const added = ["aa", "bb"].map((k, n) => ({ action: "Add", args: { k, n } }));
    const header = { constants: { Given: { "#set": added.map(({ args }) => [args.n, args.k]) } } };
    const runs = {
      "conforms: a known candidate": [log(added, step("Pick", "aa"))],
      "evaluation: an unknown one": [log(added, step("Pick", "bb"))],
      "evaluation: at a later event": [log(added, "Pick", step("Idle", "bb"))],
      "evaluation: in a constant": [log(step("Lead", "bb"))],
      "diverges: all are known": [log(added.slice(0, 1), step("Pick", "bb"))],
    };
    for (const silent of [[], ["Idle"]]) {
      const options = {
        module,
        header,
        cfg: "CONSTANT Given = {}",
        declarations: { silent },
        lookaheadMoves: 1,
      };
      expect(wrongVerdicts(await checkRuns(runs, options))).toEqual([]);
    }
  });
});
