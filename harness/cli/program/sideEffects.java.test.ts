import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { fixtureFile, toolchain, validateFixture } from "../../check/fixtures/validate.ts";
import { packageFile } from "../../common/files.ts";
import { canCompileJava, compileJava } from "../../tlc/fixtures/compileJava.ts";
import { emptyCacheEnv } from "../../tlc/fixtures/installedToolchain.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";

// Tests what SECURITY.md says about operators with side effects, and that the cache notices them.

const NIGHTLY = { tags: "nightly", timeout: 300_000 };
const CAN_COMPILE = isNightly && canCompileJava();
const root = directoryForSuite();

const step = (fields: object = {}): object => ({ action: "Step", ...fields });
const where = (name: string, file = "logged"): object => step({ where: { [name]: { file } } });
const atFile = (name: string): object => ({ [name]: { "#at": [["logged", { "#set": [1] }]] } });

const routesOf = (spec: string): readonly string[] =>
  [...readFileSync(fixtureFile(`${spec}.tla`), "utf8").matchAll(/^(Via\w+)\(file\)/gm)].map(
    ([, name = ""]) => name,
  );

/** The last event of each trace must be refused. */
const REFUSED: Readonly<Record<string, readonly object[]>> = {
  ...Object.fromEntries(routesOf("Effects").map((name) => [name, [step(), where(name)]])),
  later: [where("SaveUnlessEmpty", ""), step(), where("SaveUnlessEmpty")],
  state: [step({ state: atFile("Read") })],
  before: [step(), step({ before: atFile("Read") })],
  initial: [{ action: "Init", state: atFile("Read") }],
  lazyResult: [step({ state: atFile("ReadLater") })],
  byState: [step({ state: { ReadByState: 0 } })],
  silent: [step(), step({ state: { x: 3 }, silent: [{ ...where("Save"), times: [0, 1] }] })],
  // The search does not reach these operators, but the explanation or a correction does.
  explained: [step(), { action: "Blocked", state: atFile("Read") }],
  explainedLazyResult: [step({ state: { x: 7, ...atFile("ReadLater") } })],
  explainedPredicate: [{ ...where("Save"), state: { x: 7 } }],
  corrected: [step({ state: { x: 7 } }), where("Save")],
};

const ALLOWED: readonly object[] = [
  step({ where: { IsKnown: { n: 1 }, IsInFile: { n: 1 }, AreInFile: { n: 1 } } }),
  step({ state: { Known: { "#set": [1] }, Parsed: { "#at": [["1", 1]] } } }),
  { action: "Store", args: { name: "stored" }, where: { IsKnown: { n: 1 } } },
];

const refusalsIn = ({ errors }: CheckReport): readonly string[] =>
  errors.map(({ code, file = "", line }) => `${code} ${path.basename(file, ".ndjson")}:${line}`).toSorted();

test("an event that reaches I/O is refused at its line, and other traces are validated", async () => {
  const traces = [ALLOWED, REFUSED["later"], REFUSED["ViaAt"]].map((events = [], index) => ({
    name: `${index}`,
    events,
  }));
  const { report, reportFor } = await validateFixture(traces, "Effects");
  expect(refusalsIn(report)).toEqual(["TRC072 1:4", "TRC072 2:3"]);
  // The Java code of the CommunityModules replaces that of the fixture, and finds no file to read.
  const hasRealIo = toolchain.ok && toolchain.value.jar.support.modules.includes("IOUtils");
  expect(reportFor("0").verdict).toBe(hasRealIo ? "inconclusive" : "conforms");
});

/** Each operator appends its operands to the file `calls`. */
const LOG_CALL = `static void log(Object... operands) throws Exception {
  java.nio.file.Files.writeString(java.nio.file.Path.of(${JSON.stringify(path.join(root, "calls"))}), java.util.Arrays.toString(operands) + "\\n",
    java.nio.file.StandardOpenOption.CREATE, java.nio.file.StandardOpenOption.APPEND);
}`;
const methods = (annotate: (name: string) => string): string => `${LOG_CALL}
  ${annotate("IOSerialize")} public static Value IOSerialize(Value v, Value f, Value c) throws Exception { log(v, f); return BoolValue.ValTrue; }
  ${annotate("IODeserialize")} public static Value IODeserialize(Value f, Value c) throws Exception { log(f); return new IntervalValue(1, 1); }`;

const LIBRARIES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "a class": { "IOUtils.java": `import tlc2.value.impl.*; public class IOUtils { ${methods(() => "")} }` },
  annotations: {
    "TLCOverrides.java": `package tlc2.overrides; import tlc2.value.impl.*; import tlc2.tool.TLCState;
      public class TLCOverrides implements ITLCOverrides {
        public Class[] get() { return new Class[] { TLCOverrides.class }; }
        ${methods((name) => `@TLAPlusOperator(identifier = "${name}", module = "IOUtils")`)}
        @Evaluation(definition = "Serialize", module = "IOUtils")
        public static Value serialize(tlc2.tool.impl.Tool tool, tla2sany.semantic.ExprOrOpArgNode[] args, tlc2.util.Context c,
            TLCState from, TLCState to, int flags, tlc2.tool.coverage.CostModel costs) throws Exception {
          log(tool.eval(args[1], c, from, to, flags, costs));
          return BoolValue.ValTrue;
        }
      }`,
  },
};

const write = (name: string, text: string): string => {
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), text);
  return name;
};

const writeTrace = (name: string, events: readonly object[] = []): string =>
  write(`${name}.ndjson`, events.map((event) => `${JSON.stringify(event)}\n`).join(""));

/** Runs the command, and returns the calls of `log` too. */
const runWithInput = (input: string, ...args: readonly string[]) => {
  const calls = path.join(root, "calls");
  rmSync(calls, { force: true });
  const env = { ...process.env, ...emptyCacheEnv(path.join(root, "cache")) };
  const options = { cwd: root, env, input, encoding: "utf8", timeout: 280_000 } as const;
  const command = [packageFile("dist", "cli.js"), ...args, "--memory", "512", "--jobs", "1"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, options);
  return {
    status,
    stdout,
    output: stdout + stderr,
    calls: existsSync(calls) ? readFileSync(calls, "utf8") : "",
  };
};

const run = (...args: readonly string[]) => runWithInput("", ...args);

const filesOf = (spec: string): readonly string[] => ["--spec", `${spec}.tla`, "--cfg", `${spec}.cfg`];

describe.runIf(CAN_COMPILE)("I/O operators in Java", NIGHTLY, () => {
  const effects = (library = "a class"): readonly string[] => [...filesOf("Effects"), "--library", library];
  beforeAll(() => {
    for (const name of ["Effects.tla", "Effects.cfg", "IOUtils.tla"])
      cpSync(fixtureFile(name), path.join(root, name));
    for (const [name, files] of Object.entries(LIBRARIES)) compileJava(path.join(root, name), files);
  });

  test.each([...Object.keys(LIBRARIES), "none"])(
    "are refused on every route, before the call: %s",
    (library) => {
      mkdirSync(path.join(root, library), { recursive: true });
      const files = Object.entries({ allowed: ALLOWED, ...REFUSED }).map(([name, events]) =>
        writeTrace(name, events),
      );
      // A refusal ends an explanation, so each trace that needs one is checked alone.
      const isAlone = (file: string): boolean => /^(?:explained|corrected)/.test(file);
      const runs = [
        files.filter((file) => !isAlone(file)),
        ...files.filter(isAlone).map((file) => [file]),
      ].map((group) => run("check", ...group, ...effects(library), "--json"));
      const reports = runs.map(({ stdout }) => JSON.parse(stdout) as CheckReport);
      const expected = Object.entries(REFUSED).map(([name, { length }]) => `TRC072 ${name}:${length}`);
      expect(reports.flatMap(refusalsIn).toSorted()).toEqual(expected.toSorted());
      expect(reports[0]?.traces).toMatchObject([{ file: "allowed.ndjson", verdict: "conforms" }]);
      expect(new Set(runs.map(({ status }) => status))).toEqual(new Set([65]));
      const calls = runs.map((result) => result.calls).join("");
      expect(calls).not.toMatch(/logged|"\d"/);
      expect(calls.includes("stored")).toBe(library !== "none");
    },
  );

  test.each([
    "check --search exhaustive",
    "check --follow",
    "check --witness witnesses",
    "check --coverage",
    "mutate",
    "shrink",
    "debug --terminal",
  ])("are refused by %j", (command) => {
    const { status, output, calls } = run(
      ...command.split(" "),
      writeTrace("mode", REFUSED["later"]),
      ...effects(),
    );
    expect(output).toMatch(/mode\.ndjson\W+(?:line\W+)?3\b/);
    expect(output).toContain("TRC072");
    expect(calls).not.toContain("logged");
    expect(status).toBe(65);
  });

  describe("with a constant as an argument", () => {
    const check = (...files: readonly string[]) => {
      const result = run(
        "check",
        ...files,
        ...filesOf(fixtureFile("SharedEffects")),
        "--library",
        "a class",
        "--json",
      );
      return { ...result, refusals: refusalsIn(JSON.parse(result.stdout) as CheckReport) };
    };
    const READERS = ["InCopy", "InFile", "InPath", "InSame"];
    const withHeader = (name: string, constants: object): string =>
      writeTrace(name, [
        { format: "tla-trace", version: 1, spec: "SharedEffects", constants },
        step({ where: { [name]: { n: 1 } } }),
      ]);

    test("are refused if an INSTANCE substitutes a logged value for it", () => {
      const names = routesOf("SharedEffects");
      const { refusals, calls } = check(...names.map((name) => writeTrace(name, [where(name)])));
      expect(refusals).toEqual(names.map((name) => `TRC072 ${name}:1`).toSorted());
      expect(calls).toBe("");
    });

    test("get the constant value that an INSTANCE substitutes", () => {
      const { calls } = check(withHeader("InFixed", { File: "other.bin" }));
      expect(new Set(calls.trim().split("\n"))).toEqual(new Set(['["fixed.bin"]']));
    });

    test("run if the cfg or the header sets it", () => {
      expect(check(...READERS.map((name) => withHeader(name, { File: "known.bin" }))).status).toBe(0);
    });
  });

  test("are refused in a log that is streamed", () => {
    const stored = Array.from({ length: 30_000 }, () => ({ action: "Store", args: { name: "stored" } }));
    const { status, output, calls } = run(
      "check",
      writeTrace("long", [...stored, where("ViaAt")]),
      ...filesOf("Effects"),
    );
    expect([status, calls]).toEqual([65, ""]);
    expect(output).toContain("long.ndjson:30001");
  });

  test("run in the definitions of the config file", () => {
    const settings = {
      spec: "Effects.tla",
      cfg: "Effects.cfg",
      libraries: ["a class"],
      definitions: 'Data == Read("defined")\nASSUME Data = Data',
    };
    const config = write("definitions.json", JSON.stringify(settings));
    const { status, calls } = run("check", writeTrace("one", [step()]), "--config", config);
    expect([status, calls]).toEqual([0, expect.stringContaining("defined")]);
  });

  test("run if the debugger evaluates a definition that calls one, but not if it names one", () => {
    const evaluate = (text: string) =>
      runWithInput(`print ${text}\n`, "debug", writeTrace("one", [step()]), ...effects(), "--terminal");
    expect(evaluate('Save("asked")').calls).toContain("asked");
    const { calls, output } = evaluate('IOSerialize(1, "asked", FALSE)');
    expect(calls).not.toContain("asked");
    expect(output).toContain("may have side effects");
  });
});

const DISK_CLASS = `import tlc2.value.impl.*;
  public class Disk {
    ${LOG_CALL}
    public static Value Size(Value name) throws Exception {
      log(name);
      return IntValue.gen((int) new java.io.File(${JSON.stringify(root)}, ((StringValue) name).val.toString()).length());
    }
  }`;

/** Writes a spec that counts up to `limit`, and returns the options for it. */
const writeCounter = (directory: string, limit: string): readonly string[] => {
  write(`${directory}/Disk.tla`, "---- MODULE Disk ----\nSize(name) == 0 \n====\n");
  write(`${directory}/Count.cfg`, "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n");
  const body = `VARIABLE x\nLimit == ${limit}\nFits(file) == Size(file) >= 0\nInit == x = 0\nStep == x < Limit /\\ x' = x + 1\nNext == Step`;
  write(`${directory}/Count.tla`, `---- MODULE Count ----\nEXTENDS Naturals, Disk\n${body}\n====\n`);
  return filesOf(`${directory}/Count`);
};

describe.runIf(CAN_COMPILE)("an unknown Java operator", NIGHTLY, () => {
  const classes = path.join(root, "classes");
  const jar = ["--tla2tools", path.join(root, "extended.jar")];
  beforeAll(() => {
    compileJava(classes, { "Disk.java": DISK_CLASS });
    if (toolchain.ok) cpSync(toolchain.value.jar.path, path.join(root, "extended.jar"));
    execFileSync("jar", ["uf", path.join(root, "extended.jar"), "-C", classes, "Disk.class"]);
  });

  test("of a library is not checked", () => {
    const options = [...writeCounter("own", "1"), "--library", classes];
    const { status, calls } = run("check", writeTrace("fits", [where("Fits")]), ...options);
    expect([status, calls]).toEqual([0, expect.stringContaining("logged")]);
  });

  test("does not run from the spec's directory, or from lib, library or modules in it", () => {
    // With a library that has classes, TLC's working directory is that of the spec.
    const unrelated = compileJava(path.join(root, "unrelated"), { "Other.java": "class Other {}" });
    const options = writeCounter("copies", 'Size("limit") + 1');
    for (const name of [".", "lib", "library", "modules"])
      cpSync(classes, path.join(root, "copies", name), { recursive: true });
    for (const command of [["check", writeTrace("fits", [where("Fits")])], ["model"]])
      for (const library of [[], ["--library", unrelated]])
        expect(run(...command, ...options, ...library)).toMatchObject({ status: 0, calls: "" });
  });

  test("of TLC's jar is refused", () => {
    const { status, calls } = run(
      "check",
      writeTrace("fits", [where("Fits")]),
      ...writeCounter("fits", "1"),
      ...jar,
    );
    expect([status, calls]).toEqual([65, ""]);
  });

  test.each([
    ["in a constant", 'Size("limit")'],
    ["in a step", 'Size(IF x < 0 THEN "" ELSE "limit")'],
  ])("keeps verdicts, answers, graphs and models out of the cache: %s", (name, limit) => {
    const options = [...writeCounter(name, limit), ...jar, "--json"];
    const resultsFor = (size: number): readonly unknown[] => {
      write("limit", "x".repeat(size));
      return [
        run("check", writeTrace("two", [step(), step()]), ...options).status,
        (JSON.parse(run("graph", ...options).stdout) as { states: number }).states,
        (JSON.parse(run("model", ...options).stdout) as { distinct: number }).distinct,
      ];
    };
    expect(resultsFor(3)).toEqual([0, 4, 4]);
    expect(resultsFor(1)).toEqual([1, 2, 2]);
  });
});
