import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../common/files.ts";
import { skipsManyan } from "../../oracles/peer/fixtures/manyan.ts";
import { int, model, record, seq, string, type TlaValue } from "../../spec/values/value.ts";
import { createTestSession } from "../fixtures/validate.ts";
import { readZip } from "../../tlc/zip.ts";
import { STATE_CHECK } from "../convert/composition.ts";
import type { WitnessStep } from "../search/witness.ts";
import {
  stepOf,
  createWitnessTarget,
  checkWithManyan,
  checkWithTlc,
  witnessOf,
  writeAndCheck,
} from "./fixtures/witnesses.ts";
import { recheckWitness } from "./recheck.ts";
import {
  addIntegerJarIfNeeded,
  removeWitness,
  writeWitness,
  type WitnessTarget,
} from "./witnessDirectory.ts";

const tempDirectory = mkdtempSync(path.join(os.tmpdir(), "witness "));
afterAll(() => rmSync(tempDirectory, { recursive: true, force: true }));

const NIGHTLY = { tags: "nightly" };

/** Writes a single-module spec, and a cfg that consists of `SPECIFICATION Spec` followed by `cfg`. */
const targetOf = (name: string, lines: readonly string[], cfg = "", libraries: readonly string[] = []) => {
  const [specFile, cfgFile] = [
    path.join(tempDirectory, `${name}.tla`),
    path.join(tempDirectory, `${name}.cfg`),
  ];
  writeFileSync(specFile, [`---- MODULE ${name} ----`, ...lines, "===="].join("\n"));
  writeFileSync(cfgFile, `SPECIFICATION Spec\n${cfg}`);
  return createWitnessTarget({ specFile, cfgFile, libraries }, tempDirectory);
};

test("plain TLC evaluates only the constant definitions that a witness uses", { tags: "slow" }, async () => {
  const printing = (name: string): string => `${name} == IF PrintT("${name} is evaluated") THEN 1 ELSE 0`;
  const writeModule = (name: string, lines: readonly string[]): void =>
    writeFileSync(
      path.join(tempDirectory, `${name}.tla`),
      [`---- MODULE ${name} ----`, "EXTENDS TLC", ...lines, "===="].join("\n"),
    );
  writeModule("Extended", [`LOCAL ${printing("SpareLocal")}`, printing("Assumed"), "ASSUME Assumed = 1"]);
  writeModule("Instantiated", ["CONSTANT C", printing("SpareCopy"), printing("Copied"), "Get == Copied"]);
  const lines = [
    "EXTENDS Extended",
    "CONSTANT Size",
    "VARIABLE x",
    ...["Spare", "Substituted", "Bound"].map(printing),
    "I == INSTANCE Instantiated WITH C <- 0",
    "Step == x' = I!Get",
    "Spec == x = Size /\\ [][Step]_x",
    "Holds == x = Bound",
  ];
  const target = await targetOf("Printing", lines, "CONSTANT Size <- Substituted INVARIANT Holds");
  const steps = [{ state: [int(1)] }, stepOf([int(1)], { action: "Step" })];
  const { javaArguments = [] } = await writeWitness(witnessOf(target.spec, steps), target);
  const { result, output } = await recheckWitness(javaArguments, createTestSession("unused"));
  const evaluated = [...new Set(output.match(/\w+(?= is evaluated)/g))].toSorted();
  expect([result, evaluated]).toEqual(["accepted", ["Assumed", "Bound", "Copied", "Substituted"]]);
});

describe("the witness of a lock", () => {
  let target: WitnessTarget;
  beforeAll(async () => {
    const example = (name: string): string => packageFile("docs", "example", name);
    target = await createWitnessTarget(
      { specFile: example("Lock.tla"), cfgFile: example("Lock.cfg") },
      tempDirectory,
    );
  });
  const state = (holder: string, ...waiting: readonly string[]) => [model(holder), seq(waiting.map(model))];
  const steps: readonly WitnessStep[] = [
    { state: state("Nobody") },
    stepOf(state("c1"), { action: "Acquire", args: { c: "c1" }, state: { holder: "c1" } }),
    { state: state("c1", "c3"), silent: { action: "Wait", args: { c: "c3" } } },
    stepOf(state("c1", "c3"), { action: STATE_CHECK, state: { waiting: ["c3"] } }),
    stepOf(state("c3"), { action: "Release" }),
    stepOf(state("Nobody"), { state: { holder: "Nobody" } }),
  ];
  const write = () => writeWitness(witnessOf(target.spec, steps), target);

  test("is accepted by plain TLC", NIGHTLY, async () => {
    expect(await checkWithTlc(await write())).toBe("accepted");
  });

  const checkTampered = async (from: string | RegExp, to: string, check = checkWithTlc): Promise<string> => {
    const writeResult = await write();
    const { data = "" } = writeResult.report;
    const text = readFileSync(data, "utf8");
    expect(text.replace(from, to)).not.toBe(text);
    writeFileSync(data, text.replace(from, to));
    return check(writeResult);
  };

  test("is rejected with a changed value", async () => {
    expect(await checkTampered("holder |-> c3", "holder |-> c1")).toMatch(
      /^rejected: .*(FollowsNext|module Witness)/,
    );
  });

  const falsifications: readonly (readonly [string, string | RegExp, string, RegExp])[] = [
    ["a wrong first state", "holder |-> Nobody_", "holder |-> c3", /^rejected: Invariant StartsInInit/],
    ["a removed state", / {2}\\\* 3:[^]*(?= {2}\\\* 4:)/, "", /^rejected: Assumption/],
    ["a removed last state", /,\n {2}\\\* 6:[^]*(?=\n>>)/, "", /^rejected: Assumption/],
    [
      "a removed state and a new length",
      / {2}\\\* 2:[^]*( {2}\\\* 3:[^]*== )6/,
      "$15",
      /^rejected: Action property/,
    ],
    ["a different action", '"Release"', '"Acquire"', /^rejected: Action property/],
    ["an unknown action", '"Release"', '"Other"', /^rejected: Action property/],
    ["a different argument", "c |-> c3", "c |-> c1", /^rejected: Action property/],
    ["a step that is mislabeled as stuttering", '"Release"', '"(stuttering)"', /^rejected: Action property/],
    [
      "a different logged value",
      "logged |-> [holder |-> c1]",
      "logged |-> [holder |-> c3]",
      /^rejected: Invariant HasLoggedValues/,
    ],
  ];

  test.each(falsifications)("is rejected with %s", NIGHTLY, async (_, from, to, error) => {
    expect(await checkTampered(from, to)).toMatch(error);
  });

  describe.skipIf(skipsManyan)("checked by Manyan", { tags: "slow" }, () => {
    test("is accepted", async () => {
      expect(await checkWithManyan(await write())).toBe("accepted");
    });

    test.each(falsifications)("is rejected with %s", async (_, from, to, error) => {
      expect(await checkTampered(from, to, checkWithManyan)).toMatch(error);
    });
  });

  test("exports every state as ITF", async () => {
    const { itf = "" } = (await write()).report;
    const { vars, states } = JSON.parse(readFileSync(itf, "utf8")) as { vars: string[]; states: object[] };
    expect([vars, states.length]).toEqual([["holder", "waiting"], 6]);
    expect(states[1]).toEqual({
      "#meta": { index: 1, origin: "run.ndjson:2", action: "Acquire", args: { c: "c1" } },
      holder: "c1",
      waiting: [],
    });
  });

  test("has a separate directory for each run and project", async () => {
    const itfOf = async (file: string, name = "test") =>
      (
        await writeWitness(
          { ...witnessOf(target.spec, steps), file },
          { ...target, project: { name, libraries: [] } },
        )
      ).report.itf;
    const files = [
      await itfOf("a/run.ndjson"),
      await itfOf("b/run.ndjson"),
      await itfOf("b/run.ndjson", "other"),
      await itfOf("../.."),
    ];
    expect(new Set(files).size).toBe(4);
    expect(files.map((file = "") => path.dirname(path.dirname(file)))).toEqual(
      files.map(() => target.directory),
    );
  });

  test("replaces and removes only its own files", async () => {
    const { module = "", itf = "" } = (await write()).report;
    const witnessDirectory = path.dirname(module);
    writeFileSync(path.join(witnessDirectory, "Copy.tla"), readFileSync(module));
    writeFileSync(module, "mine");
    expect((await write()).problem).toMatchObject({
      code: "USE002",
      message: expect.stringContaining("Witness.tla already exists") as string,
    });
    await removeWitness("run.ndjson", target);
    expect([readdirSync(witnessDirectory).toSorted(), readFileSync(module, "utf8")]).toEqual([
      ["Copy.tla", "Witness.tla"],
      "mine",
    ]);
    rmSync(witnessDirectory, { recursive: true });
    await write();
    expect((await writeWitness(witnessOf(target.spec, []), target)).report.reason).toMatch(/too large/);
    expect(existsSync(path.dirname(itf))).toBe(false);
  });

  test("is exported only as ITF if its states are too large for a module", NIGHTLY, async () => {
    const largeSteps = steps.map((step) => ({ ...step, state: [string("x".repeat(3_000_000)), seq([])] }));
    const {
      itf = "",
      reason,
      module,
    } = (await writeWitness(witnessOf(target.spec, largeSteps), target)).report;
    expect([readdirSync(path.dirname(itf)), module]).toEqual([["witness.itf.json"], undefined]);
    expect(reason).toMatch(/too many for a TLA\+ module/);
  });
});

describe("the witness of a spec whose Next cannot be enumerated", NIGHTLY, () => {
  let target: WitnessTarget;
  beforeAll(async () => {
    const fixture = (name: string): string => path.join(import.meta.dirname, "fixtures", name);
    target = await createWitnessTarget(
      { specFile: fixture("Store.tla"), cfgFile: fixture("Store.cfg") },
      tempDirectory,
    );
  });
  const state = (a: number, note = "", clock = 0, other = "b"): readonly TlaValue[] => {
    const position = record([
      ["a", int(a)],
      [other, int(0)],
    ]);
    const values: Record<string, TlaValue> = { position, note: string(note), clock: int(clock) };
    return target.spec.model.variables.flatMap(({ name }) => values[name] ?? []);
  };
  const put = (v: number, to = v): WitnessStep => stepOf(state(to), { action: "Put", args: { v } });
  const witness = (...steps: readonly WitnessStep[]) =>
    witnessOf(target.spec, [{ state: state(0) }, ...steps]);

  test("checks the individual actions, and reports that limitation", async () => {
    const tick = stepOf(state(-5, "", 1), {
      action: "Tick",
      state: { entry: -5, position: { "#at": [["a", -5]] } },
    });
    const outsideSubscript = stepOf(state(-5, "", 9), { action: "Init" });
    const writeResult = await writeWitness(witness(put(-(2 ** 31)), put(-5), tick, outsideSubscript), target);
    expect(await checkWithTlc(writeResult)).toBe("accepted");
    expect(writeResult.report.notCovered?.join("\n")).toMatch(
      /quantifies over an infinite set[^]*\{13\}\) is not empty[^]*in 1 of 5 entries[^]*parts of Bounds/,
    );
  });

  test.each([
    ["a step that does not satisfy its action", 1, 2, /^rejected: Action property/],
    ["an argument outside its set", 13, 13, /^rejected: Action property/],
    ["a state that violates a property", 100, 100, /^rejected: Invariant BoundsInEachState/],
    ["a step that violates a property", 7, 7, /^rejected: Action property/],
  ])("%s is rejected", async (_, v, to, error) => {
    expect(await writeAndCheck(witness(put(v, to)), target)).toMatch(error);
  });

  test("text from a log is escaped", async () => {
    const texts = [
      '"\\',
      "\n====\nASSUME FALSE",
      "(* --algorithm x",
      "*)",
      "ü€😀`\0\\u000a",
      "---- MODULE X ----",
      "Conf_b1",
      "y".repeat(9000),
    ];
    const steps = texts.map((text) => ({
      state: state(0, text),
      event: { line: 2, file: text, event: { seq: 1, action: "Note", args: { text } } },
    }));
    const writeResult = await writeWitness(
      { ...witness(...steps), file: texts.slice(0, -1).join(" ") },
      target,
    );
    expect(await checkWithTlc(writeResult)).toBe("accepted");
    expect(readFileSync(writeResult.report.itf ?? "", "utf8")).toContain("ü€😀");
  });

  test("the constants in the header override those in the cfg", async () => {
    const steps = [{ state: state(0, "", 0, "not a name") }];
    expect(
      await writeAndCheck(witnessOf(target.spec, steps, { Key: { "#set": ["a", "not a name"] } }), target),
    ).toBe("accepted");
    expect(await writeAndCheck(witnessOf(target.spec, steps), target)).toMatch(
      /^rejected: Invariant StartsInInit/,
    );
  });
});

describe("the witnesses of other specs", NIGHTLY, () => {
  const countingSteps = (to: number): readonly WitnessStep[] =>
    Array.from({ length: to + 1 }, (_, x) =>
      x === 0 ? { state: [int(0)] } : stepOf([int(x)], { action: "Up" }),
    );

  test("a string of the cfg keeps its escapes", async () => {
    const spec = ["CONSTANT Path", "VARIABLE x", "Spec == x = Path /\\ [][x' = x]_x"];
    const escapes = await targetOf("Escapes", spec, String.raw`CONSTANT Path = "D:\\data"`);
    const check = (text: string) =>
      writeAndCheck(witnessOf(escapes.spec, [{ state: [string(text)] }]), escapes);
    expect(await check(String.raw`D:\data`)).toBe("accepted");
    expect(await check(String.raw`D:\\data`)).toMatch(/^rejected/);
  });

  test("an invariant of the cfg is checked, with a module from a library", async () => {
    const library = path.join(tempDirectory, "some library");
    mkdirSync(library);
    writeFileSync(path.join(library, "Bound.tla"), "---- MODULE Bound ----\nMost == 2\n====");
    const lines = [
      "EXTENDS Naturals, Bound",
      "VARIABLE x",
      "Up == x' = x + 1",
      "Spec == x = 0 /\\ [][Up]_x",
      "Small == x <= Most",
    ];
    const target = await targetOf("Counter", lines, "INVARIANT Small", [library]);
    expect(await writeAndCheck(witnessOf(target.spec, countingSteps(2)), target)).toBe("accepted");
    expect(await writeAndCheck(witnessOf(target.spec, countingSteps(3)), target)).toMatch(
      /^rejected: Invariant Small/,
    );
  });

  test("a nested temporal property is checked, or reported if TLC cannot check it", async () => {
    const lines = ["EXTENDS Naturals", "VARIABLE x", "Up == x' = x + 1", "Spec == x = 0 /\\ [][Up]_x"];
    const properties = [
      "Stable == \\A v \\in {1} : [](x = v => [](x # 3))",
      "Frozen == [](x = 1 => [][x' > x]_x)",
    ];
    const target = await targetOf("Nested", [...lines, ...properties], "PROPERTIES Stable Frozen");
    const writeResult = await writeWitness(witnessOf(target.spec, countingSteps(2)), target);
    expect([await checkWithTlc(writeResult), writeResult.report.notCovered?.at(-1)]).toEqual([
      "accepted",
      expect.stringMatching(/^The parts of Frozen that/),
    ]);
    expect(await writeAndCheck(witnessOf(target.spec, countingSteps(3)), target)).toMatch(
      /^rejected: Temporal propert/,
    );
  });

  test.each([
    ["1..3", false],
    ["1..Most", true],
    ["SUBSET (1..40)", true],
    ["[1..9 -> 1..9]", true],
    ["UNION {Nat, {0}}", true],
  ])("Next is skipped only if it has too many choices: %s", async (set, isSkipped) => {
    const lines = [
      "EXTENDS Naturals",
      "CONSTANT Most",
      "VARIABLE x",
      "Up == x' = x + 1",
      `Other(S) == \\E v \\in S : x' = v`,
    ];
    const target = await targetOf(
      "Choice",
      [...lines, `Next == Other(${set}) \\/ Up`, "Spec == x = 0 /\\ [][Next]_x"],
      "CONSTANT Most = 1000000000",
    );
    const writeResult = await writeWitness(witnessOf(target.spec, countingSteps(5)), target);
    expect(writeResult.report.notCovered?.[0]?.startsWith("The next-state relation")).toBe(isSkipped);
    expect(await checkWithTlc(writeResult)).toBe("accepted");
  });

  test("a CHOOSE among logged strings is marked as not reproducible", async () => {
    const lines = [
      "VARIABLE x",
      'Pick(s) == x\' = CHOOSE v \\in {s, "own"} : TRUE',
      'Spec == x = "own" /\\ [][\\E s \\in STRING : Pick(s)]_x',
    ];
    const target = await targetOf("Picks", lines);
    const pickWitness = (s: string) =>
      witnessOf(target.spec, [
        { state: [string("own")] },
        stepOf([string("own")], { action: "Pick", args: { s } }),
      ]);
    expect((await writeWitness(pickWitness("own"), target)).isReproducible).toBe(true);
    const writeResult = await writeWitness(pickWitness("new"), target);
    expect([writeResult.isReproducible, await checkWithTlc(writeResult)]).toEqual([false, "accepted"]);
  });
});

describe("a witness with large integers", () => {
  const write = async (name: string, next: string, value: number | bigint, cfg = "CONSTANT N = 1") => {
    const lines = ["EXTENDS Integers, Bags", "CONSTANT N", "VARIABLE x", `Next == ${next}`];
    const target = await targetOf(name, [...lines, "Spec == x = 0 /\\ [][Next]_x"], cfg);
    const steps = [{ state: [int(0)] }, stepOf([int(value)], { action: "Next" })];
    const plain = await writeWitness(witnessOf(target.spec, steps), target);
    const written = await addIntegerJarIfNeeded(plain, target, createTestSession("unused"));
    return { target, written, ranTlc: plain.mayOverflow === true };
  };

  test(
    "comes with a jar that has no class of the search, and that is removed with it",
    { tags: "slow" },
    async () => {
      const { target, written, ranTlc } = await write("Logged", "x' \\in Int /\\ x' < x", -(2n ** 70n));
      const { integerJar = "", command } = written.report;
      expect({ ranTlc, command }).toEqual({
        ranTlc: false,
        command: expect.stringContaining(integerJar) as unknown,
      });
      const names = [
        ...((await readZip(integerJar, { filter: () => true, maxBytes: Infinity }))?.keys() ?? []),
      ];
      expect(
        names.filter(
          (name) => !/^(?:tlc2|tla2sany)\/|^integers/.test(name) || /Conf_(?!Big|Override)/.test(name),
        ),
      ).toEqual([]);
      expect(await checkWithTlc(written)).toBe("accepted");
      await removeWitness("run.ndjson", target);
      expect(existsSync(path.dirname(integerJar))).toBe(false);
    },
  );

  test.each([
    { name: "Constant", next: "x' = N % 10", cfg: "CONSTANT N = 4294967296" },
    { name: "Numeral", next: "x' = 6 /\\ x < 4294967296" },
    { name: "Hexadecimal", next: "x' = 6 /\\ x < \\hFFFFFFFFF" },
    { name: "Product", next: "x' = (100000 * 100000 + 6) % 10" },
    { name: "OtherBranch", next: "(2^40 < x /\\ x' = 1) \\/ x' = 6" },
    { name: "WrappedSum", next: "x' = 6 /\\ BagCardinality(<<N, N>>) > 0", cfg: "CONSTANT N = 2000000000" },
    { name: "SmallProduct", next: "x' = 2 * 3", needsJar: false },
    { name: "Least", next: "x' = -2147483647 - 1", value: -(2 ** 31), needsJar: false },
  ])("$name has a command that works", NIGHTLY, async ({ name, next, value = 6, cfg, needsJar = true }) => {
    const { written } = await write(name, next, value, cfg);
    expect(written.report.command?.includes("integers.jar")).toBe(needsJar);
    expect(await checkWithTlc(written)).toBe("accepted");
  });

  test.skipIf(skipsManyan)("needs no jar with Manyan", { tags: "slow" }, async () => {
    const check = async (name: string, value: bigint) =>
      checkWithManyan((await write(name, "x' = 2^70", value)).written);
    expect(await check("Exact", 2n ** 70n)).toBe("accepted");
    expect(await check("Inexact", 2n ** 70n + 1n)).toMatch(/^rejected/);
  });

  test("is rejected if it is wrong by 1", NIGHTLY, async () => {
    expect(await checkWithTlc((await write("Wrong", "x' = 2^70", 2n ** 70n + 1n)).written)).toMatch(
      /^rejected/,
    );
  });

  test("is not looked for with TLC if the spec only counts", NIGHTLY, async () => {
    const { written, ranTlc } = await write("Counter", "x' = x + 1", 1);
    expect([ranTlc, written.report.integerJar]).toEqual([false, undefined]);
  });
});
