// @module-tag nightly
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createTestSession, SPEC_CACHE } from "../../check/fixtures/validate.ts";
import { parseSpec } from "../../spec/load/loadSpec.ts";
import { catchProblems, orFail } from "../session/command.ts";
import { chooseSpec } from "./chooseSpec.ts";
import { confirmBehaviour } from "./confirmBehaviour.ts";
import { enterProject, type Files } from "./fixtures/enterProject.ts";
import { renderCfg, writeDraftCfg } from "./newCfg.ts";

const tla = String.raw;
const BASE = "VARIABLE x  Init == x = 0  Next == x' = 1";
const SPEC = tla`${BASE}  Spec == Init /\ [][Next]_x`;
const SAFE = tla`Safe == Init /\ [][x = 0 /\ Next]_x`;
const NONE = tla`None == CHOOSE v : v \notin K`;

/** Returns the new cfg, or the refusal. */
const propose = async (modules: Files, spec?: string): Promise<string> => {
  enterProject(
    Object.fromEntries(
      Object.entries(modules).map(([name, text]) => [
        `${name}.tla`,
        `---- MODULE ${name} ----\n${text}\n====\n`,
      ]),
    ),
  );
  const session = createTestSession(directoryForTest());
  const result = await catchProblems(async () => {
    const choice = await chooseSpec(spec === undefined ? {} : { spec });
    const line = choice.newCfgBehaviour ?? "";
    const cfgFile = await writeDraftCfg(line, session.runDir);
    const model = orFail(await parseSpec({ ...choice, cfgFile, ...session, ...SPEC_CACHE }));
    confirmBehaviour(line, model, choice);
    return renderCfg(line, model);
  });
  return result.ok ? result.value : result.problems.map(({ code, message }) => `${code} ${message}`).join();
};

test.each<[RegExp, Files]>([
  [/^USE040.* Spec, Safe$/, { M: SPEC, S: `EXTENDS M  ${SAFE}` }],
  [/^USE040.* Spec, MCInit$/, { M: SPEC, S: "EXTENDS M  MCInit == x = 1" }],
  [/^USE040.* Init with Next, Safe$/, { S: `${BASE}  ${SAFE}` }],
  [/^USE040.* Spec, Small$/, { S: tla`${SPEC}  Small == Spec /\ [](x = 0)` }],
  [/^USE040.* Init with Next, From$/, { S: tla`${BASE}  From(n) == x = n /\ [][Next]_x` }],
  [/^USE040.* Spec is not an operator/, { S: `${BASE}  Z == LET Spec == 1 IN Spec` }],
  [/^USE040.* Spec is not an operator/, { M: BASE, S: `${BASE}  Spec == INSTANCE M` }],
  [/^USE040.* Spec has parameters/, { S: SPEC.replace("Spec", "Spec(n)") }],
  [/^USE040.* Spec is not of the form/, { S: `${BASE}  Spec == {1}` }],
  [/^SPECIFICATION Spec/, { S: tla`${SPEC}  Fair == Spec /\ WF_x(Next)  Stays == [][x' = 1]_x` }],
  [/^SPECIFICATION Spec/, { M: SPEC, S: "VARIABLE x  INSTANCE M" }],
  [/^INIT Init NEXT Next/, { S: tla`${BASE}  Live == Init /\ [][Next]_x /\ WF_x(Next)` }],
  [/^CONSTANT None = None/m, { S: `${BASE}  CONSTANT K  ${NONE}` }],
])("init answers %s for %j", async (expected, modules) => {
  expect(await propose(modules, "S.tla")).toMatch(expected);
});

test.each<Files>([
  { S: tla`${BASE}  K == {1}  ${NONE}  Nil == CHOOSE w : w \notin {1}` },
  { S: tla`${BASE}  None == CHOOSE v : 1 \notin v` },
  { S: tla`${BASE}  None == CHOOSE v : v \notin {v}` },
  { S: tla`${BASE}  None == CHOOSE <<a, b>> : a \notin {1}` },
  {
    M: `CONSTANT K  ${NONE}`,
    S: `${BASE}  I == INSTANCE M WITH K <- {1}  J == INSTANCE M WITH K <- {I!None}`,
  },
  { M: `CONSTANT K  ${NONE}`, S: `EXTENDS M  ${BASE}  I == INSTANCE M WITH K <- {None}` },
])("init leaves the choices of %j open", async (modules) => {
  const cfg = await propose(modules, "S.tla");
  expect(cfg).toMatch(/^\\\* CONSTANT None = .*\?$/m);
  expect(cfg).not.toMatch(/^CONSTANT/m);
});

test("init does not prefer a spec for its usual names", async () => {
  expect(await propose({ Toy: BASE, Real: "VARIABLE y  Start == y = 0  Step == y' = 1" })).toBe(
    "USE040 found several specs: Toy.tla, Real.tla",
  );
});
