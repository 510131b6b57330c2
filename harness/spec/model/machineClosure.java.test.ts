// @module-tag slow
import { writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createTestSession } from "../../check/fixtures/validate.ts";
import { parseCfg } from "../load/cfg.ts";
import { parseSpec } from "../load/loadSpec.ts";
import type { SpecModel } from "../syntax/expression.ts";
import { checkModels } from "./checkModels.ts";
import { machineClosureProblems } from "./machineClosure.ts";

const root = directoryForSuite();

/** Each row has a next-state relation, the liveness conditions, and whether they keep the spec machine closed. */
const CASES: readonly (readonly [next: string, liveness: string, isClosed: boolean])[] = [
  ["Next", "TRUE", true],
  ["Next", "WF_x(Next)", true],
  ["Next", String.raw`SF_x(Reset \/ Up) /\ \A n \in 1..2 : WF_x(Put(n))`, true],
  ["Next", String.raw`WF_x(Put(1)) /\ WF_x(\E n \in {2} : Put(n))`, true],
  ["Next", String.raw`WF_x(x = 1 /\ Up)`, true],
  ["Next", "WF_x(x' = 0)", true],
  ["Next", "Fair(Up)", true],
  ["Next", "WF_x(FALSE)", true],
  ["Next", "Limit > 1 => WF_x(Up)", true],
  ["Next", "LET Both == Up \\/ Reset IN WF_x(Both)", true],
  [String.raw`Next /\ log' = x`, "WF_x(Up)", true],
  [String.raw`Next /\ UNCHANGED log`, "WF_x(Next)", true],
  ["Next", "WF_x(<<Up>>_log)", true],
  [String.raw`\E n \in 1..2 : n # 2 /\ Put(n)`, String.raw`\A n \in 1..2 : n # 2 => WF_x(Put(n))`, true],
  [String.raw`\E n \in 1..2 : n # 2 /\ Put(n)`, String.raw`\A n \in 1..2 : n = 2 => WF_x(Put(n))`, false],
  ["Next", "WF_x(Jump)", false],
  ["Next", "Fair(Jump)", false],
  ["Next", String.raw`WF_x(Up) /\ SF_x(Up \/ Jump)`, false],
  ["Next", "WF_x(x' = x + 1)", false],
  [String.raw`x < 1 /\ Next`, "WF_x(Up)", false],
  [String.raw`Next /\ UNCHANGED log`, String.raw`WF_x(Up /\ log' = 1)`, false],
  ["Next", "~WF_x(Up)", false],
  ["Next", "<>[](x = 0)", false],
  ["Next", "x = 1 ~> x = 7", false],
];

const MODULE = String.raw`---- MODULE Fairness ----
EXTENDS Naturals
VARIABLES x, log
Limit == 3
Init == x = 0 /\ log = 0
Up == x < Limit /\ x' = x + 1
Reset == x' = 0
Put(n) == x = 0 /\ x' = n
Jump == x' = 7
Next == Up \/ Reset \/ \E n \in 1..2 : Put(n)
Fair(A) == WF_x(A)
Low == x < 2
Step == Up /\ UNCHANGED log
Closed == Init /\ [][Step]_<<x, log>> /\ WF_x(Up)
Open == Closed /\ WF_x(Jump)
${CASES.map(([next, liveness], index) => String.raw`Spec${index} == Init /\ [][${next}]_x /\ (${liveness})`).join("\n")}
====
`;

const writeFiles = (name: string, cfg: string) => {
  const [specFile, cfgFile] = [path.join(root, "Fairness.tla"), path.join(root, `${name}.cfg`)];
  writeFileSync(specFile, MODULE);
  writeFileSync(cfgFile, cfg);
  return { name, specFile, cfgFile };
};

let model: SpecModel;

beforeAll(async () => {
  const parsed = await parseSpec({
    ...writeFiles("Empty", ""),
    ...createTestSession(path.join(root, "parse")),
  });
  if (!parsed.ok) throw new Error(parsed.problems[0]?.message);
  model = parsed.value;
});

test.for(CASES.map((row, index) => [...row, index] as const))(
  "[][%s]_x with %s is known to be machine closed: %s",
  ([, , isClosed, index]) => {
    const cfg = parseCfg("Fairness.cfg", `SPECIFICATION Spec${index}`);
    expect(cfg.ok && machineClosureProblems(cfg.value, model, "Low")).toHaveLength(isClosed ? 0 : 1);
  },
);

test("only the violation of an invariant or a property depends on machine closure", async () => {
  const requests = [
    writeFiles("Closed", "SPECIFICATION Closed INVARIANT Low"),
    writeFiles("Open", "SPECIFICATION Open INVARIANT Low"),
    writeFiles("Deadlock", "SPECIFICATION Open"),
  ];
  const { models, errors } = await checkModels(requests, createTestSession(path.join(root, "run")));
  expect(models.map(({ violated }) => violated)).toEqual(["Low", null, "deadlock"]);
  expect(errors).toMatchObject([{ code: "CFG045", message: expect.stringContaining("line 15") as unknown }]);
});
