import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { packageFile } from "../../common/files.ts";
import { withTempDir, SPEC_CACHE, createTestSession, validateRunsToReport } from "../fixtures/validate.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

const state = (holder: string, ...waiting: readonly string[]) => ({ holder, waiting });
const actionMetadata = (action: string, client: string) => ({
  "mbt::actionTaken": action,
  "mbt::nondetPicks": { c: { tag: "Some", value: client } },
});

const freeState = state("Nobody");
const constants = { Client: { "#set": ["a_OF_C", "b_OF_C"] }, Nobody: "n_OF_C" };

/** ITF documents with their expected verdicts. Each diverging document has a single error. */
const DOCUMENTS: Readonly<Record<string, readonly [verdict: string, document: object]>> = {
  plain: ["conforms", { states: [freeState, state("c1"), state("c1", "c2"), state("c2")] }],
  "wrong initial state": ["diverges", { states: [state("c1"), freeState] }],
  actions: [
    "conforms",
    { states: [freeState, { ...state("c1"), ...actionMetadata("lock::Acquire", "c1") }] },
  ],
  "wrong action": [
    "diverges",
    { states: [freeState, { ...state("c1"), ...actionMetadata("Release", "c1") }] },
  ],
  "wrong argument": [
    "diverges",
    { states: [freeState, { ...state("c1"), ...actionMetadata("Acquire", "c2") }] },
  ],
  qualified: [
    "conforms",
    { states: [{ "l::holder": "Nobody" }, { "l::holder": "c1" }, { "l::holder": "Nobody" }] },
  ],
  "wrong state with qualified names": [
    "diverges",
    { states: [{ "l::holder": "Nobody" }, { "l::holder": "c1" }, { "l::holder": "c2" }] },
  ],
  constants: ["conforms", { states: [{ ...constants, ...state("n_OF_C") }, state("b_OF_C")] }],
  "value outside the constants": [
    "diverges",
    { states: [{ ...constants, ...state("n_OF_C") }, state("c1")] },
  ],
  loop: ["conforms", { states: [freeState, state("c1"), freeState, state("c2")], loop: 0 }],
  "loop to the same state": ["conforms", { states: [freeState, state("c1"), freeState], loop: 0 }],
  "loop step not allowed": ["diverges", { states: [freeState, state("c1"), state("c1", "c2")], loop: 0 }],
};

/** A spec in the form that `quint compile` generates for actions with nondeterministic choices. */
const PURSE_SPEC = `---- MODULE purse ----
EXTENDS Integers
VARIABLES purse_sum, purse_last
earn == \\E part_7 \\in 1..3 : purse_sum' = purse_sum + part_7 /\\ purse_last' = "earn"
spend(who_8) ==
  purse_sum > 0 /\\ purse_last' = who_8 /\\ (\\E part_9 \\in 1..3 : part_9 <= purse_sum /\\ purse_sum' = purse_sum - part_9)
q_init == purse_sum = 0 /\\ purse_last = ""
q_step == earn \\/ (\\E who \\in {"ann", "bob"} : spend(who))
====
`;

const purseState = (
  sum: number,
  last: string,
  action = "init",
  picks: Readonly<Record<string, unknown>> = {},
) => ({
  "purse::sum": sum,
  "purse::last": last,
  "mbt::actionTaken": action,
  "mbt::nondetPicks": Object.fromEntries(
    Object.entries(picks).map(([name, value]) => [name, { tag: "Some", value }]),
  ),
});

const stateAfterEarn = purseState(3, "earn", "earn", { part: 3 });

/** Traces of `PURSE_SPEC`, each with the expected number of matched states. */
const CHOICES: Readonly<Record<string, readonly [matched: number, states: readonly object[]]>> = {
  correct: [3, [purseState(0, ""), stateAfterEarn, purseState(1, "bob", "spend", { who: "bob", part: 2 })]],
  "wrong amount earned": [1, [purseState(0, ""), purseState(3, "earn", "earn", { part: 2 })]],
  "wrong amount spent": [
    2,
    [purseState(0, ""), stateAfterEarn, purseState(1, "bob", "spend", { who: "bob", part: 1 })],
  ],
  "wrong spender": [
    2,
    [purseState(0, ""), stateAfterEarn, purseState(1, "bob", "spend", { who: "ann", part: 2 })],
  ],
};

describe("ITF traces from Apalache and Quint", () => {
  it("are checked against the nondeterministic choices inside actions", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const [specFile, cfgFile] = ["purse.tla", "purse.cfg"].map((name) => path.join(directory, name));
      writeFileSync(specFile ?? "", PURSE_SPEC);
      writeFileSync(cfgFile ?? "", "INIT q_init NEXT q_step");
      const session = createTestSession(path.join(directory, "out"));
      const spec = await loadPlainSpec({ specFile: specFile ?? "", cfgFile: cfgFile ?? "", ...session });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const files = Object.entries(CHOICES).map(([name, [, states]]) => {
        const file = path.join(directory, `${name}.itf.json`);
        writeFileSync(file, JSON.stringify({ states }));
        return file;
      });
      const { traces, warnings } = await validateRunsToReport(files, spec.value, {
        ...session,
        includeLikelyCauses: false,
      });
      const actual = traces.map(({ file, matched }) => [path.basename(file, ".itf.json"), matched]);
      expect(actual).toEqual(Object.entries(CHOICES).map(([name, [matched]]) => [name, matched]));
      expect(warnings.map(({ code }) => code)).not.toContain("VAC011");
    }),
  );

  it("are validated with their states, actions, arguments, constants and loops", () =>
    withTempDir(async (directory) => {
      const [specFile, cfgFile] = ["Lock.tla", "Lock.cfg"].map((name) =>
        packageFile("docs", "example", name),
      );
      const session = createTestSession(path.join(directory, "out"));
      const spec = await loadPlainSpec({
        specFile: specFile ?? "",
        cfgFile: cfgFile ?? "",
        ...session,
        ...SPEC_CACHE,
      });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const files = Object.entries(DOCUMENTS).map(([name, [, document]]) => {
        const file = path.join(directory, `${name}.itf.json`);
        writeFileSync(file, JSON.stringify(document));
        return file;
      });
      const { traces, errors } = await validateRunsToReport(files, spec.value, {
        ...session,
        includeLikelyCauses: false,
      });
      expect(errors).toEqual([]);
      const actual = traces.map(({ file, verdict }) => [path.basename(file, ".itf.json"), verdict]);
      expect(actual).toEqual(Object.entries(DOCUMENTS).map(([name, [verdict]]) => [name, verdict]));
    }));
});
