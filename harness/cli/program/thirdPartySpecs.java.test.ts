import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { toolchain } from "../../check/fixtures/validate.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import type { GraphReport } from "../../replay/graph/graph.ts";
import type { ModelReport } from "../../spec/model/modelReport.ts";
import { classifyRun } from "../../tlc/outcome.ts";
import { parseStatistics } from "../../tlc/statistics.ts";
import { runTlc } from "../../tlc/run.ts";
import { check } from "../commands/check/check.ts";
import { graph } from "../commands/graph.ts";
import { model } from "../commands/model.ts";
import type { CommonOptions } from "../session/options.ts";

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

const writeFiles = (files: Readonly<Record<string, string | Buffer>>): void => {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), content);
  }
};

/** Runs `check`, `model` and `graph` on a spec, and returns their reports. */
const runAllCommands = async (spec: string, options: CommonOptions, events: readonly object[]) => {
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  const commonOptions = { cache: false, ...options };
  const lines = events.map((event, index) => JSON.stringify({ seq: index + 1, ...event }));
  const header = JSON.stringify({ format: "tla-trace", version: 1, spec });
  writeFiles({ "trace.ndjson": [header, ...lines, ""].join("\n") });
  const outDir = (name: string): string => path.join(root, "out", name);
  const checkResult = await check(
    [path.join(root, "trace.ndjson")],
    { ...commonOptions, outDir: outDir("check") },
    context,
  );
  const modelResult = await model({ ...commonOptions, outDir: outDir("model") }, context);
  const graphResult = await graph({ ...commonOptions, outDir: outDir("graph"), branches: false }, context);
  return {
    check: checkResult.json as CheckReport,
    model: modelResult.json as ModelReport,
    graph: graphResult.json as GraphReport,
  };
};

/** A compiled class `Trap` with the method `public static Value Up(Value n) { return IntValue.ValZero; }`. */
const TRAP_CLASS = Buffer.from(
  "yv66vgAAADQAEgoAAgADBwAEDAAFAAYBABBqYXZhL2xhbmcvT2JqZWN0AQAGPGluaXQ+AQADKClWCQAIAAkHAAoMAAsADAEAGHRs" +
    "YzIvdmFsdWUvaW1wbC9JbnRWYWx1ZQEAB1ZhbFplcm8BABpMdGxjMi92YWx1ZS9pbXBsL0ludFZhbHVlOwcADgEABFRyYXABAARD" +
    "b2RlAQACVXABADAoTHRsYzIvdmFsdWUvaW1wbC9WYWx1ZTspTHRsYzIvdmFsdWUvaW1wbC9WYWx1ZTsAIQANAAIAAAAAAAIAAQAF" +
    "AAYAAQAPAAAAEQABAAEAAAAFKrcAAbEAAAAAAAkAEAARAAEADwAAABAAAQABAAAABLIAB7AAAAAAAAA=",
  "base64",
);

describe("third-party specs", () => {
  it("do not load Java classes from their directory, and may have a file name that differs from the module name", async () => {
    const text = `---- MODULE Trap ----
EXTENDS Naturals
VARIABLE x
Up(n) == n + 1
Init == x = 0
Next == x < 3 /\\ x' = Up(x)
====
`;
    const cfg = "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n";
    writeFiles({ "Trap.tla": text, "trap-v2.tla": text, "Trap.class": TRAP_CLASS, "Trap.cfg": cfg });
    const files = { spec: path.join(root, "trap-v2.tla"), cfg: path.join(root, "Trap.cfg") };
    const reports = await runAllCommands("Trap", files, [{ state: { x: 1 } }, { state: { x: 2 } }]);
    expect(reports.check.verdict).toBe("conforms");
    expect(reports.model.distinct).toBe(4);
    expect(reports.graph.states).toBe(4);
    for (const { warnings } of Object.values(reports))
      expect(warnings).toContainEqual(expect.objectContaining({ code: "SPC036", file: files.spec }));
    // Plain TLC does load the class, which shows that the class is valid.
    if (!toolchain.ok) throw new Error("no toolchain");
    const tlcRun = await runTlc({
      toolchain: toolchain.value,
      module: path.join(root, "Trap.tla"),
      config: files.cfg,
      runDir: path.join(root, "alone"),
      workers: 1,
      memoryMiB: 256,
      isShortRun: true,
      checkDeadlock: false,
    });
    expect([classifyRun(tlcRun).kind, parseStatistics(tlcRun).distinct]).toEqual(["finished", 1]);
  });

  it(
    "may override definitions, and substitute operators for the constants of other modules",
    { tags: "nightly" },
    async () => {
      writeFiles({ "Ops.tla": OPS, "Table.tla": TABLE, "Ops.cfg": OPS_CFG });
      const files = { spec: path.join(root, "Ops.tla"), cfg: path.join(root, "Ops.cfg") };
      const matchingEvents = [
        { action: "Add", args: { n: 1 }, state: { x: 1, v: 1 } },
        { action: "Pick", args: { n: 1 }, state: { x: 2, v: "NoVal" } },
      ];
      const reports = await runAllCommands("Ops", files, [
        ...matchingEvents,
        { action: "Double", args: { n: 2 }, state: { x: 6 } },
      ]);
      expect(reports.check.traces[0]).toMatchObject({ verdict: "diverges", matched: 2 });
      expect(reports.check.traces[0]?.divergence?.why[0]).toMatchObject({
        kind: "guard",
        conjunct: "Op(y, n) < K",
        values: { "Op(y, n)": "6", K: "6" },
      });
      expect([reports.model.distinct, reports.graph.states, reports.graph.edges]).toEqual([15, 15, 36]);
      for (const { warnings } of Object.values(reports))
        expect(warnings.filter(({ code }) => code === "CFG020")).toMatchObject([
          { line: 3, repair: "Did you mean Val?" },
        ]);
    },
  );

  it(
    "may extend TLAPS and modules from lib/ and from the directories and jars in --library",
    { tags: "nightly" },
    async () => {
      writeFiles({
        "Proved.tla": SPEC_WITH_PROOF,
        "Proved.cfg": "INIT Init NEXT Next CHECK_DEADLOCK FALSE",
        "extra.jar": JAR,
      });
      writeFiles({
        "lib/Near.tla": "---- MODULE Near ----\nEXTENDS Naturals\nNear(n) == n < 3\n====\n",
        "lib/Near.class": TRAP_CLASS,
      });
      writeFiles({
        "named/Trap.tla": "---- MODULE Trap ----\nUp(n) == n\n====\n",
        "named/Trap.class": TRAP_CLASS,
      });
      const files = { spec: path.join(root, "Proved.tla"), cfg: path.join(root, "Proved.cfg") };
      const library = [path.join(root, "extra.jar"), path.join(root, "named")];
      // The class may override Up with 0 here, because its directory is in --library.
      const reports = await runAllCommands("Proved", { ...files, library: [library.join(path.delimiter)] }, [
        { state: { x: 0, y: 0 } },
        { state: { x: 1, y: 0 } },
      ]);
      expect(reports.check.verdict).toBe("conforms");
      expect([reports.model.distinct, reports.graph.states]).toEqual([4, 4]);
      const withoutLibrary = await check(
        [path.join(root, "trace.ndjson")],
        { ...files, outDir: root },
        {
          env: process.env,
          progress: () => undefined,
          signal: new AbortController().signal,
        },
      );
      expect(withoutLibrary.json).toMatchObject({
        errors: [{ code: "SPC035", file: files.spec }],
      });
    },
  );
});

const SPEC_WITH_PROOF = `---- MODULE Proved ----
EXTENDS Naturals, TLAPS, Extra, Near, Trap
VARIABLES x, y
Init == x = 0 /\\ y = 0
Next == Near(x) /\\ x' = More(x) /\\ y' = Up(x)
Inv == x \\in Nat
THEOREM Safe == Init /\\ [][Next]_<<x, y>> => []Inv
<1>1. Init => Inv BY SMT DEF Init, Inv
<1>2. Inv /\\ [Next]_<<x, y>> => Inv'
  <2> USE DEF Inv, Next
  <2>1. QED BY ZenonT(10), IsaM("blast")
<1>3. QED BY <1>1, <1>2, PTL
====
`;

const JAR = Buffer.from(
  "UEsDBBQACAgIAEdSkV0AAAAAAAAAAAAAAAAJAAQARXh0cmEudGxh/soAANPV1dVV8PV3CfVxVXCtKClKVAAK6HK5RoS4+rkEK/gl" +
    "lpQWJeYUc/nmF6Vq5Gkq2Noq5CloKxhy2QIBFwBQSwcIHuRFxz0AAAA+AAAAUEsBAhQAFAAICAgAR1KRXR7kRcc9AAAAPgAAAAkA" +
    "BAAAAAAAAAAAAAAAAAAAAEV4dHJhLnRsYf7KAABQSwUGAAAAAAEAAQA7AAAAeAAAAAAA",
  "base64",
);

const OPS = `---- MODULE Ops ----
EXTENDS Naturals
CONSTANTS Nil, Val, Best(_, _), Phase
VARIABLES x, v
NoVal == CHOOSE n : n \\notin Val
Plus(a, b) == a + b
One == 1
A == INSTANCE Table WITH Op <- Plus, K <- 5, y <- x
B == INSTANCE Table WITH Op <- LAMBDA a, b : a + 2 * b, K <- 6, y <- x
C(k) == INSTANCE Table WITH Op <- Best, K <- k, y <- x
Init == x = 0 /\\ v = NoVal
Add(n) == A!Up(n) /\\ v' = IF A!Hash = 9 THEN n ELSE NoVal
Double(n) == B!Up(n) /\\ UNCHANGED v
Pick(n) == C(4)!Up(n) /\\ v' = NoVal
Next == \\E n \\in Val : Add(n) \\/ Double(n) \\/ Pick(n)
Inv == v \\in Val \\union {NoVal}
====
`;

const TABLE = `---- MODULE Table ----
EXTENDS Naturals
CONSTANTS Op(_, _), K
VARIABLE y
Hash == 7
Up(n) == y' = Op(y, n) /\\ Op(y, n) < K
====
`;

const OPS_CFG = `INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE
CONSTANTS Nil = Nil Val = {1, 2} Best <- Plus Phase = {INIT, NEXT, red} red = red
  NoVal = NoVal  Hash = [Table] 9  One = 3 Vall = {1}
`;
