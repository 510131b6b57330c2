import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { doctor } from "../doctor.ts";
import { canCompileJava, compileJava } from "../fixtures/compileJava.ts";
import { installedToolchain as found, SHARED_MEMORY_MIB } from "../fixtures/installedToolchain.ts";
import { classifyRun } from "../outcome.ts";
import { runTlc } from "../run.ts";
import { findToolchain, type Toolchain } from "../toolchain.ts";
import { readZip, writeZip } from "../zip.ts";
import { generatedFormulas, LAWS } from "./fixtures/formulas.ts";

const root = directoryForSuite();

const installed = (): Toolchain => {
  if (!found.ok) throw new Error("no toolchain");
  return found.value;
};

const check = async (
  body: string,
  cfg = "",
  { toolchain = installed(), workers = 1, classPath = [] as readonly string[] } = {},
) => {
  const runDir = mkdtempSync(path.join(root, "run-"));
  const [module, config] = [path.join(runDir, "Large.tla"), path.join(runDir, "Large.cfg")];
  writeFileSync(
    module,
    `---- MODULE Large ----\nEXTENDS Integers, Sequences, FiniteSets, Bags, TLC\n${body}\n====\n`,
  );
  writeFileSync(config, cfg);
  const limits = { workers, memoryMiB: SHARED_MEMORY_MIB, isShortRun: true, checkDeadlock: false };
  const run = await runTlc({ toolchain, runDir, module, config, classPath, ...limits });
  return { outcome: classifyRun(run), output: readFileSync(run.outFile, "utf8") };
};

const expectTrue = async (formulas: readonly string[]): Promise<void> => {
  const definitions = "INSTANCE Randomization\nCONSTANTS none, FromCfg\nB == 2^64\nMax == 2^31 - 1";
  const assumptions = formulas.map(
    (formula, index) => `ASSUME (${formula}) \\/ PrintT(<<"false", ${index}>>)`,
  );
  const { outcome, output } = await check(
    [definitions, ...assumptions].join("\n"),
    "CONSTANTS none = none FromCfg = {{4294967296, 7}, {2147483647, 2147483648}}",
  );
  expect([...output.matchAll(/<<"false", (\d+)>>/g)].map(([, index]) => formulas[Number(index)])).toEqual([]);
  expect(outcome).toEqual({ kind: "finished" });
};

const errorOf = async (...job: Parameters<typeof check>): Promise<string> =>
  JSON.stringify((await check(...job)).outcome);

/** Has the same states for every unit, and enough of them that TLC's queue goes to disk. */
const wallet = (unit: string): string => `CONSTANT Owners
VARIABLES balance, near
Unit == ${unit}
Init == balance \\in [Owners -> {Unit * n : n \\in -20 .. 20}] /\\ near = Unit .. (Unit + 1)
Next == \\E o \\in Owners : balance[o] < 21 * Unit /\\ balance' = [balance EXCEPT ![o] = @ + Unit] /\\ near' = {Unit + 1, Unit}
Whole == \\A o \\in Owners : balance[o] % Unit = 0 /\\ Unit \\in near
Symmetry == Permutations(Owners)`;

/** Overrides `Read` in the module Large with a class Json that truncates like the one in the CommunityModules. */
const JSON_LIBRARY = {
  "JsonNode.java": `package com.fasterxml.jackson.databind;
    public class JsonNode { public long value; public String toString() { return "" + value; } }`,
  "LongNode.java": "package com.fasterxml.jackson.databind; public class LongNode extends JsonNode {}",
  "Json.java": `package fork; import com.fasterxml.jackson.databind.*; import tlc2.value.impl.*;
    public class Json {
      public static Value read(String text) { JsonNode node = new LongNode(); node.value = Long.parseLong(text); return getValue(node); }
      private static Value getValue(JsonNode node) { return IntValue.gen((int) node.value); }
    }`,
  "Large.java": `package tlc2.module; import tlc2.value.impl.*;
    public class Large { public static Value Read(StringValue text) { return fork.Json.read(text.val.toString()); } }`,
};

describe("integers outside 32 bits", () => {
  it("agree with BigInt, and obey the laws of sets, functions, ranges and bags", async () =>
    expectTrue([...LAWS, ...(await generatedFormulas(1, 25))]));

  it.each([2, 3, 4, 5])("agree with BigInt, with seed %i", { tags: "nightly" }, async (seed) =>
    expectTrue(await generatedFormulas(seed, 200)),
  );

  it.each([
    ["a power", "ASSUME 2^(2^30) > 0", ""],
    ["a power with a large exponent", "ASSUME 3^(2^2000) > 0", ""],
    ["a sum", "ASSUME -(2^65535) - 2^65535 < 0", ""],
    ["repeated squaring", "VARIABLE x\nInit == x = 3\nNext == x' = x * x", "INIT Init NEXT Next"],
    ["a numeral", `ASSUME ${"9".repeat(20_000)} > 0`, ""],
    ["a numeral in the cfg", "CONSTANT N", `CONSTANT N = ${"9".repeat(20_000)}`],
  ])("end at the limit: %s", async (_, body, cfg) => {
    expect(await errorOf(body, cfg)).toContain("the limit is 65,536 bits");
  });

  it.each([
    ["Cardinality(0 .. 2^64) > 0", /cardinality.*0\.\.18446744073709551616/],
    ["Cardinality(0 .. 2147483647) > 0", /exceeds the maximum/],
    ["\\A x \\in 0 .. 2^64 : x >= 0", /non-enumerable/],
    ["{2^64} = 2^64 .. (2^64 + 10^9)", /too large to list/],
    ["<<1>>[2^32 + 1] = 1", /4294967297/],
    ["SubSeq(<<1>>, 1, 2^32 + 1) = <<1>>", /SubSeq.*4294967297/],
    ["TLCSet(2^32 + 1, 0)", /TLCSet.*4294967297/],
    ['2^64 + "a" > 0', /second argument of \+ should be an integer/],
    ['2^64 = "a"', /equality of integer 18446744073709551616/],
    ["7 \\div (-2) = -4", /second argument of \\+div should be a positive number/],
    ["2^64 \\div 0 = 0", /second argument of \\+div is 0/],
    ["1 % -(2^64) = 0", /positive number/],
  ])("fail in %s", { tags: "nightly" }, async (formula, message) => {
    expect(await errorOf(`ASSUME ${formula}`)).toMatch(message);
  });

  it.runIf(found.ok && found.value.jar.support.modules.includes("Json"))("are read from JSON", async () => {
    const file = path.join(root, "numbers.json");
    writeFileSync(file, '[4294967297, -1e20, 7, "4294967297"]');
    const formula = `JsonDeserialize(${JSON.stringify(file)}) = <<2^32 + 1, -(10^20), 7, "4294967297">>`;
    await expectTrue([`LET J == INSTANCE Json IN J!${formula}`]);
  });

  it("are read by the module Json of a library", { tags: "nightly" }, async ({ skip }) => {
    if (!canCompileJava()) skip("there is no Java compiler");
    const library = compileJava(mkdtempSync(path.join(root, "library-")), JSON_LIBRARY);
    const jar = path.join(root, "library.jar");
    const names = globSync("**/*.class", { cwd: library });
    writeFileSync(
      jar,
      writeZip(new Map(names.map((name) => [name, readFileSync(path.join(library, name))]))),
    );
    const body = 'Read(text) == 0\nASSUME Read("4294967297") = 2^32 + 1 /\\ Read("-7") = -7';
    for (const entry of [library, jar])
      expect((await check(body, "", { classPath: [entry] })).outcome).toEqual({ kind: "finished" });
  });

  it.each([
    ["", 42 ** 3],
    ["SYMMETRY Symmetry", (42 * 43 * 44) / 6],
  ])("survive the disk queue and two workers %s", { tags: "nightly" }, async (symmetry, states) => {
    const cfg = `CONSTANT Owners = {a, b, c} INIT Init NEXT Next INVARIANT Whole ${symmetry}`;
    const { outcome, output } = await check(wallet("7^30"), cfg, { workers: 2 });
    expect(outcome).toEqual({ kind: "finished" });
    expect(output).toContain(` ${states} distinct states found, 0 states left`);
  });

  it("appear in the counterexample to a liveness property", async () => {
    const { outcome, output } = await check(
      "VARIABLE x\nNext == x' = -x\nSpec == x = 2^70 /\\ [][Next]_x /\\ WF_x(Next)\nLive == <>[](x > 0)",
      "SPECIFICATION Spec PROPERTY Live",
    );
    expect(outcome).toMatchObject({ kind: "violated", violationKind: "property" });
    expect(output).toContain(`x = ${-(2n ** 70n)}`);
  });
});

/** Returns a request for a copy of TLC in which a text is replaced in the classes that `classes` matches. */
const alteredTlc = async (classes: RegExp, from: string, to: string) => {
  const directory = mkdtempSync(path.join(root, "jar-"));
  const filter = (name: string): boolean => !name.startsWith("META-INF");
  const entries = new Map(await readZip(installed().jar.path, { filter, maxBytes: Infinity }));
  for (const [name, bytes] of entries)
    if (classes.test(name))
      entries.set(name, Buffer.from(bytes.toString("latin1").replaceAll(from, to), "latin1"));
  const tla2tools = path.join(directory, "altered.jar");
  writeFileSync(tla2tools, writeZip(entries));
  return { tla2tools, env: { ...process.env, XDG_CACHE_HOME: directory } };
};

describe("a build of TLC without large integers", { tags: "nightly" }, () => {
  it.each([
    ["a patch cannot be applied", /ModelConfig\.class$/, "parseValue", "parseVa1ue"],
    // `useVal` then always returns true, so every patch applies, but a long numeral would be 0.
    ["the probe fails", /\/NumeralNode\.class$/, "\x04\xa7\0\x04\x03\xac", "\x04\xa7\0\x04\x04\xac"],
  ])("refuses them, and keeps working, if %s", async (_, classes, from, to) => {
    const request = await alteredTlc(classes, from, to);
    expect((await doctor(request)).checks).toContainEqual(
      expect.objectContaining({ name: "integers", state: "note" }),
    );
    const cached = await findToolchain(request);
    if (!cached.ok) throw new Error(JSON.stringify(cached.problems));
    const job = { toolchain: cached.value };
    const small = "ASSUME 2^30 - 1 + 2^30 = 2147483647 /\\ BagCardinality(<<2>> (+) <<3>>) = 5";
    expect((await check(small, "", job)).outcome).toEqual({ kind: "finished" });
    expect(await errorOf("ASSUME 2^31 > 0", "", job)).toContain("Overflow");
    expect(await errorOf("ASSUME 4294967296 = 0", "", job)).toContain("this big");
    expect(await errorOf("ASSUME BagCardinality(<<2^30, 2^30>>) < 0", "", job)).toContain("at most 32 bits");
  });
});
