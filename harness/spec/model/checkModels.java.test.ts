import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { fixtureFile, withTempDir, createTestSession } from "../../check/fixtures/validate.ts";
import { isOldBuild } from "../../tlc/patches/fixtures/checkModule.ts";
import { checkModels, type ModelCheckRequest } from "./checkModels.ts";
import type { ModelReport } from "./modelReport.ts";

const request = (
  name: string,
  spec: string,
  overrides: Partial<ModelCheckRequest> = {},
): ModelCheckRequest => ({
  name,
  specFile: fixtureFile(`${spec}.tla`),
  cfgFile: fixtureFile(`${spec}.cfg`),
  ...overrides,
});
const LOW = { cfgFile: fixtureFile("Laws.low.cfg"), violates: "Low" };
const HAPPENS = { cfgFile: fixtureFile("Laws.happens.cfg") };
const STATISTICS = { generated: 2837, distinct: 441, depth: 6 };

describe("checkModels", () => {
  let report: ModelReport;
  beforeAll(async () => {
    const requests = [
      request("holds", "Slots", { figures: STATISTICS }),
      request("unexpected statistics", "Slots", { figures: { ...STATISTICS, distinct: 440 } }),
      request("violated", "Laws", { cfgFile: fixtureFile("Laws.low.cfg") }),
      request("violated as expected", "Laws", { cfgFile: fixtureFile("Laws.low.cfg"), violates: "Low" }),
      request("violates another invariant", "Laws", {
        cfgFile: fixtureFile("Laws.low.cfg"),
        violates: "Even",
      }),
      request("not violated", "Slots", { violates: "Sane" }),
      request("through Set", "Laws", { ...LOW, through: ["Set"] }),
      request("through Give", "Laws", { ...LOW, through: ["Give"] }),
      request("deadlock allowed", "Rests", { cfgFile: fixtureFile("Rests.never.cfg"), checkDeadlock: false }),
      request("deadlock by default", "Rests"),
      request("deadlock expected", "Rests", {
        cfgFile: fixtureFile("Rests.never.cfg"),
        violates: "deadlock",
      }),
      request("lasso as expected", "Laws", { ...HAPPENS, violates: "Happens", lasso: true }),
      request("no lasso", "Laws", { ...LOW, lasso: true }),
      request("no such file", "Slots", { cfgFile: fixtureFile("Nowhere.cfg") }),
    ];
    report = await withTempDir((directory) =>
      checkModels(requests, createTestSession(path.join(directory, "run"))),
    );
  });
  const resultOf = (name: string) => report.models.find((model) => model.name === name);

  test("reports the statistics of the first model at the top level", () => {
    expect(report).toMatchObject({ command: "model", ...STATISTICS, violated: null, counterexample: [] });
    expect(report.tlc.runs).toBe(14);
  });

  // A run with coverage needs its own JVM.
  test(
    "counts the steps of each action with coverage, and finds the same violation",
    { tags: "slow" },
    async () => {
      const requests = [
        request("holds", "Slots"),
        request("through Set", "Laws", { ...LOW, through: ["Set"] }),
      ];
      const covered = await withTempDir((directory) =>
        checkModels(requests, createTestSession(path.join(directory, "run")), { coverage: true }),
      );
      expect(covered).toMatchObject({ verdict: "conforms", ...STATISTICS });
      expect(covered.actions["Fill"]?.generated).toBeGreaterThan(0);
    },
  );

  test.each([
    ["holds", "conforms"],
    ["unexpected statistics", "diverges"],
    ["violated", "diverges"],
    ["violated as expected", "conforms"],
    ["violates another invariant", "diverges"],
    ["not violated", "diverges"],
    ["through Set", "conforms"],
    ["through Give", "diverges"],
    ["deadlock allowed", "conforms"],
    ["deadlock by default", "diverges"],
    ["deadlock expected", "conforms"],
    ["lasso as expected", "conforms"],
    ["no lasso", "diverges"],
    ["no such file", null],
  ])("%s: %s", (name, verdict) => {
    expect(resultOf(name)?.verdict).toBe(verdict);
  });

  test("reports the name of the violated invariant and the counterexample", () => {
    const { violated, counterexample } = resultOf("violated") ?? {};
    expect(violated).toBe("Low");
    expect(counterexample?.at(0)?.action).toBe("initial state");
    expect(Number(counterexample?.at(-1)?.state["x"])).toBeGreaterThanOrEqual(5);
  });

  test("lists what the cfg checks", () => {
    expect(resultOf("violated")?.checked).toMatchObject({ invariants: ["Low"], properties: [] });
    expect(resultOf("lasso as expected")?.checked?.properties).toEqual(["Happens"]);
    expect(resultOf("deadlock expected")?.checked?.deadlock).toBe(true);
    expect(resultOf("deadlock allowed")?.checked?.deadlock).toBe(false);
  });

  test("reports the worst verdict overall, and lists file problems as errors", () => {
    expect(report.verdict).toBe("diverges");
    expect(report.errors).toMatchObject([{ code: "CFG002" }]);
  });
});

test("an expected violation is told apart from those of other temporal properties", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const [specFile, cfgFile] = [path.join(directory, "Once.tla"), path.join(directory, "Once.cfg")];
    const body = String.raw`VARIABLE x
Spec == x = 0 /\ [][x' = 1]_x /\ WF_x(x' = 1)
Holds == <>(x = 1)
Fails == <>(x = 2)
FailsToo == []<>(x = 0)`;
    writeFileSync(specFile, `---- MODULE Once ----\n${body}\n====\n`);
    writeFileSync(cfgFile, "PROPERTIES Holds Fails SPECIFICATION Spec PROPERTY FailsToo \\* no newline");
    const requests = ["Holds", "Fails", "FailsToo"].map((name) => ({
      name,
      violates: name,
      specFile,
      cfgFile,
    }));
    const { models } = await checkModels(requests, createTestSession(path.join(directory, "run")));
    expect(models.map(({ verdict }) => verdict)).toEqual(["diverges", "conforms", "conforms"]);
  }),
);

/** Checks one module with several cfg files. */
const checkCfgs = (
  body: string,
  cfgs: readonly string[],
  entry: Partial<ModelCheckRequest> = {},
): Promise<ModelReport> =>
  withTempDir((directory) => {
    const specFile = path.join(directory, "Count.tla");
    writeFileSync(specFile, `---- MODULE Count ----\nEXTENDS Naturals\nVARIABLE x\n${body}\n====\n`);
    const requests = cfgs.map((text, index) => {
      const cfgFile = path.join(directory, `${index}.cfg`);
      writeFileSync(cfgFile, text);
      return { name: String(index), specFile, cfgFile, ...entry };
    });
    return checkModels(requests, createTestSession(path.join(directory, "run")));
  });

test("a model's entry can ask for the deadlock check that its cfg turns off", { tags: "slow" }, async () => {
  const body = "Init == x = 0\nNext == x = 0 /\\ x' = 1";
  const report = await checkCfgs(body, ["INIT Init NEXT Next CHECK_DEADLOCK FALSE"], { checkDeadlock: true });
  expect(report).toMatchObject({ verdict: "diverges", violated: "deadlock" });
});

test("a counterexample is refused if TLC has ignored a conjunct of the SPECIFICATION", async () => {
  const body = String.raw`Spec == x = 0 /\ [][x' = (x + 1) % 4]_x /\ [](x < 2)
Low == x < 2
Typed == x < 4
Leaves == <>(x = 1)`;
  const sections = ["INVARIANT Low", "INVARIANT Typed", "PROPERTY Leaves"];
  const { models, errors } = await checkCfgs(
    body,
    sections.map((section) => `SPECIFICATION Spec ${section}`),
  );
  // The current TLC refuses such a spec itself.
  const isRefused = !isOldBuild;
  expect(models.map(({ verdict }) => verdict)).toEqual(
    isRefused ? [null, null, null] : [null, "conforms", "diverges"],
  );
  if (isRefused) expect(errors[0]).toMatchObject({ code: "SPC038" });
  else expect(errors).toMatchObject([{ code: "CFG045" }]);
});

describe("a cfg with generated text between its words", () => {
  const body = String.raw`CONSTANTS Limit, Name
Init == x = 0
Next == x < Limit /\ x' = x + 1
Typed == x \in Nat /\ Name = "é"
Low == x < 2`;
  const WORDS =
    'CONSTANTS Limit = 2 Name = "é" INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANTS Typed Low'.split(" ");
  const SEPARATORS = [
    ..." \t\n\r\f\v\u0085\u00a0\u2003\u2028\u202f\u3000\ufeff".split(""),
    ...[
      "\r\n",
      "\\* ж ? (* \n",
      '(* " (* 😀 *) \\* *)',
      "(*)*)",
      "(*. --algorithm *)",
      "\\* a\r",
      "\\* a\u2028",
    ],
  ];
  const generateCfgs = async (separator: fc.Arbitrary<string>, numRuns: number) =>
    (
      await fc.sample(fc.array(separator, { minLength: WORDS.length, maxLength: WORDS.length }), {
        seed: 1,
        numRuns,
      })
    ).map((separators) => WORDS.map((word, index) => `${separators[index] ?? ""}${word}`).join(""));

  test("is checked whole if that text is white space or a comment", { tags: "slow" }, async () => {
    const { models } = await checkCfgs(body, await generateCfgs(fc.constantFrom(...SEPARATORS), 4));
    expect(models.map(({ violated }) => violated)).toEqual(Array(4).fill("Low"));
  });

  test("is checked whole or refused if it has any other text", { tags: "nightly" }, async () => {
    const character = fc.oneof(
      fc.string({ unit: "binary-ascii", minLength: 1, maxLength: 2 }),
      fc.string({ unit: "binary", minLength: 1, maxLength: 1 }),
    );
    const separator = fc.oneof(
      { weight: 15, arbitrary: fc.constant(" ") },
      character.map((text) => ` ${text} `),
    );
    const { models } = await checkCfgs(body, await generateCfgs(separator, 300));
    expect(new Set(models.map(({ verdict, violated }) => violated ?? verdict))).toEqual(
      new Set(["Low", null]),
    );
  });
});
