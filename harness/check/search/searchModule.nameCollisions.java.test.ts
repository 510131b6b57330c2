// @module-tag nightly
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { mutate, type MutateReport } from "../mutate/mutate.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  withTempDir,
  validateWithSpec,
  createTestSession,
  writeTraces,
  type FixtureReport,
} from "../fixtures/validate.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

const letters = (first: string): readonly string[] =>
  Array.from({ length: 26 }, (_, index) => String.fromCharCode(first.charCodeAt(0) + index));

/** The variable names: every single letter, and words that a generated module is likely to use. */
const NAMES = [
  ...letters("a"),
  ...letters("A"),
  ..."own args state step key value left right low high xs ys seq set elem acc rest index idx event trace".split(
    " ",
  ),
  ..."tid register first last item items name names text where when found variant depth now then next past".split(
    " ",
  ),
];
const OTHER_NAMES = NAMES.filter((name) => name !== "a" && name !== "b");

const SPEC = [
  "---- MODULE Short ----",
  "EXTENDS Naturals",
  `VARIABLES ${NAMES.join(", ")}`,
  `Init == ${NAMES.map((name) => `${name} = 0`).join(" /\\ ")}`,
  `Same == UNCHANGED <<${OTHER_NAMES.join(", ")}>>`,
  "Grow(by) == a < 3 /\\ a' = a + by /\\ b' = b /\\ Same",
  "Turn == IF a > 0 THEN b' = 1 - b /\\ a' = a /\\ Same ELSE FALSE",
  "Next == (\\E by \\in 1..2 : Grow(by)) \\/ Turn",
  "Low == a < 4",
  "Slow == [][b' # b => a' = a]_<<a, b>>",
  "====",
  "",
].join("\n");
const CFG = "INIT Init\nNEXT Next\nINVARIANT Low\nPROPERTY Slow\n";

const grow = (by: number, a: number) => ({ action: "Grow", args: { by }, state: { a } });
const turn = { action: "Turn", state: { b: 1 } };
const VALID_EVENTS = [grow(1, 1), turn, grow(2, 3)];
const TRACES = [
  { name: "valid", events: VALID_EVENTS },
  { name: "guard", events: [...VALID_EVENTS, { action: "Grow", args: { by: 1 } }] },
  { name: "law", events: [grow(2, 2), { action: "Grow", args: { by: 2 } }] },
  { name: "value", events: [grow(1, 2), turn] },
];

const writeAndLoadSpec = async (directory: string): Promise<DeclaredSpec> => {
  const [specFile, cfgFile] = [path.join(directory, "Short.tla"), path.join(directory, "Short.cfg")];
  await mkdir(directory, { recursive: true });
  await writeFile(specFile, SPEC);
  await writeFile(cfgFile, CFG);
  const loadResult = await loadPlainSpec({
    specFile,
    cfgFile,
    ...createTestSession(path.join(directory, "load")),
  });
  if (!loadResult.ok) throw new Error(JSON.stringify(loadResult.problems));
  return loadResult.value;
};

/**
 * If generated modules used these names for bound variables or parameters, they would shadow the spec's
 * variables or SANY would reject them.
 */
describe("a spec whose variables have short, common names", () => {
  let result: FixtureReport;
  let mutationReport: MutateReport;
  beforeAll(() =>
    withTempDir(async (directory) => {
      const spec = await writeAndLoadSpec(directory);
      const session = { ...createTestSession(path.join(directory, "run")), coverage: true };
      result = await validateWithSpec(TRACES, spec, { directory, session });
      const files = await writeTraces(
        [{ name: "valid", events: VALID_EVENTS }],
        "Short",
        path.join(directory, "valid"),
      );
      const options = { operators: ["drop", "duplicate"], limit: 20, seed: 1 } as const;
      mutationReport = await mutate({ runs: files }, spec, {
        session: createTestSession(path.join(directory, "mutate")),
        ...options,
      });
    }),
  );

  test("gets reasons and likely causes without a warning", () => {
    expect(result.report.errors).toEqual([]);
    expect(result.report.warnings.filter(({ code }) => code === "INC070")).toEqual([]);
    expect(TRACES.map(({ name }) => result.reportFor(name).verdict)).toEqual([
      "conforms",
      ...["diverges", "diverges", "diverges"],
    ]);
    expect(result.reportFor("guard").divergence?.why).toMatchObject([
      { kind: "guard", conjunct: "a < 3", values: { a: "3" } },
    ]);
    expect(result.reportFor("law").divergence?.why).toMatchObject([
      { kind: "law", name: "Low", broken: { conjunct: "a < 4", values: { a: "4" } } },
    ]);
    expect(result.reportFor("value").divergence?.looksLike?.[0]).toMatchObject({ kind: "value", event: 1 });
    for (const name of ["guard", "law", "value"]) {
      const { looksLike = [], enabled, incomplete } = result.reportFor(name).divergence ?? {};
      expect(looksLike.length).toBeGreaterThan(0);
      expect(enabled?.length).toBeGreaterThan(0);
      expect(incomplete).toBeUndefined();
    }
  });

  test("gets correct coverage counts", () => {
    expect(result.report.coverage?.actions).toMatchObject([
      { action: "Grow", taken: 5 },
      { action: "Turn", taken: 2 },
    ]);
  });

  test("has its equivalent trace mutations proven equivalent", () => {
    expect(mutationReport.errors).toEqual([]);
    expect(mutationReport.survivors.filter(({ meaning }) => meaning === "unknown")).toEqual([]);
    expect(mutationReport.total.equivalent).toBeGreaterThan(0);
  });
});
