import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  cpSync,
  mkdirSync,
  openSync,
  closeSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { check } from "./check.ts";
import type { CommonOptions } from "../../session/options.ts";

// Tests of unusual and malformed input. Each input is either handled, or rejected with a problem code and a
// location.

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

const runCheck = async (paths: readonly string[], options: CommonOptions) => {
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  const result = await check(paths, { outDir: path.join(root, "out"), cache: false, ...options }, context);
  return { ...result, report: result.json as CheckReport };
};

const writeInRoot = (name: string, text: string | Uint8Array): string => {
  const file = path.join(root, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
};

const SPEC = `---- MODULE Echo ----
EXTENDS Integers, TLC
CONSTANTS Word, Depth
VARIABLES said, log
Init == said = "" /\\ log = <<>>
Say(word) == said' = word /\\ log' = [w \\in {word} |-> word]
Grow(n) == said' = n * 1000000 /\\ UNCHANGED log
Lie == /\\ PrintT(<<"Conf", "at", 1, 4>>) /\\ PrintT("<<\\"Conf\\", \\"at\\", 1, 4>>")
       /\\ said' = "lie" /\\ UNCHANGED log
Next == (\\E word \\in Word : Say(word)) \\/ (\\E n \\in {7, 3000} : Grow(n)) \\/ Lie
====
`;
const CFG = 'INIT Init\nNEXT Next\nCONSTANTS Word = {"a"} Depth = 1\n';
const writeSpecFiles = (): CommonOptions => ({
  spec: writeInRoot("Echo.tla", SPEC),
  cfg: writeInRoot("Echo.cfg", CFG),
});

const HEADER = { format: "tla-trace", version: 1, spec: "Echo" };
const writeTrace = (name: string, events: readonly object[], header: object = {}): string =>
  writeInRoot(
    name,
    [{ ...HEADER, ...header }, ...events.map((event, index) => ({ seq: index + 1, ...event }))]
      .map((line) => `${JSON.stringify(line)}\n`)
      .join(""),
  );

const HOSTILE_STRINGS = [
  "====",
  '"',
  '\\" \\/ TRUE \\/ \\"',
  "line\nbreak\r\n====\n---- MODULE Conf_Lib ----",
  "*)",
  "(*",
  "\\* x",
  "naïve 名 😀 \u0000\u001b[31m",
  "$(id) `id` ; rm",
  "__proto__",
  "Conf_u0041_",
  "[x |-> 1]",
  "`id`",
];

describe("TLA+ injection", () => {
  it("treats strings, keys, fields, node names and constant values as plain text", async () => {
    const constants = { Word: { "#set": HOSTILE_STRINGS }, Depth: 1 };
    const conforming = writeTrace(
      "all.ndjson",
      HOSTILE_STRINGS.map((word) => ({
        action: "Say",
        node: word,
        args: { word },
        at: 1,
        state: { said: word, log: { "#map": [[word, word]] } },
      })),
      { constants, producer: { name: HOSTILE_STRINGS.join(" ") }, purpose: HOSTILE_STRINGS.join(" ") },
    );
    const diverging = HOSTILE_STRINGS.map((word, index) =>
      writeTrace(
        `${index}.ndjson`,
        [{ action: "Say", args: { word }, state: { log: { [`${word}!`]: word } } }],
        {
          constants,
        },
      ),
    );
    const { report } = await runCheck([conforming, ...diverging], writeSpecFiles());
    expect(report.errors).toEqual([]);
    expect(report.traces.map(({ verdict, matched }) => [verdict, matched])).toEqual([
      ["conforms", HOSTILE_STRINGS.length],
      ...HOSTILE_STRINGS.map(() => ["diverges", 0]),
    ]);
  });

  it("rejects invalid names of actions, arguments, variables and constants", async () => {
    const invalidTraces = HOSTILE_STRINGS.map((name, index) => {
      const event = { action: name, args: { [name]: 1 }, state: { [name]: 1 } };
      return writeTrace(`${index}.ndjson`, [event], { constants: { [name]: 1 } });
    });
    const { report, exitCode } = await runCheck(invalidTraces, writeSpecFiles());
    for (const file of invalidTraces) {
      const codes = report.errors
        .filter((error) => error.file === file)
        .map(({ code, line }) => `${code} ${line ?? 0}`);
      expect([...codes].sort()).toEqual(["TRC040 2", "TRC042 2", "TRC043 1"]);
    }
    expect(exitCode).toBe(65);
  });

  it(
    "ignores output of the spec that imitates the output of the trace spec",
    { tags: "nightly" },
    async () => {
      const file = writeTrace(
        "lie.ndjson",
        [{ action: "Lie" }, { action: "Say", args: { word: "b" } }, {}, {}].slice(0, 2),
      );
      const { report } = await runCheck([file], writeSpecFiles());
      expect(report.traces).toMatchObject([{ verdict: "diverges", matched: 1, divergence: { line: 3 } }]);
    },
  );
});

describe("directories and files with unusual names", () => {
  const checkInDirectory = async (name: string, outDirName: string) => {
    const directory = path.join(root, name);
    mkdirSync(directory);
    for (const [name, text] of [
      ["Echo.tla", SPEC],
      ["Echo.cfg", CFG],
    ] as const)
      writeFileSync(path.join(directory, name), text);
    const options = {
      spec: path.join(directory, "Echo.tla"),
      cfg: path.join(directory, "Echo.cfg"),
      outDir: path.join(directory, outDirName),
    };
    return runCheck([writeTrace("t.ndjson", [{ action: "Say", args: { word: "a" } }])], options);
  };

  it("accepts a spec directory and an output directory with quotes and comment delimiters in their names", async () => {
    const { report, exitCode } = await checkInDirectory('a b "c" (* ==== \\ é', "*) run");
    expect(report.errors).toEqual([]);
    expect(exitCode).toBe(0);
  });

  it.each([
    [`a${path.delimiter}b`, "run"],
    ["line\nbreak", "run"],
    ["a", `run${path.delimiter}1`],
  ])("rejects paths that TLC cannot read: %j, %j", async (name, outDirName) => {
    const { report, exitCode } = await checkInDirectory(name, outDirName);
    expect(report.errors).toMatchObject([{ code: "SPC039" }]);
    expect(exitCode).toBe(65);
  });

  it.each(['Ec "ho.tla', "====é.tla"])(
    "loads a spec file named %j under its module name",
    { tags: "nightly" },
    async (name) => {
      const { cfg = "" } = writeSpecFiles();
      const file = writeTrace("t.ndjson", [{ action: "Lie" }]);
      const { report } = await runCheck([file], { spec: writeInRoot(name, SPEC), cfg });
      expect(report.warnings[0]).toMatchObject({ code: "SPC036", file: path.join(root, name) });
      expect(report).toMatchObject({ errors: [], verdict: "conforms" });
    },
  );
});

describe("numbers", { tags: "nightly" }, () => {
  it("validates integers beyond 32 bits, and finds one that has wrapped around", async () => {
    const big = writeTrace("big.ndjson", [
      { action: "Grow", args: { n: 3000 }, state: { said: 3_000_000_000 } },
    ]);
    const wrapped = writeTrace("wrapped.ndjson", [
      { action: "Grow", args: { n: 3000 }, state: { said: -1_294_967_296 } },
    ]);
    const good = writeTrace("good.ndjson", [{ action: "Grow", args: { n: 7 }, state: { said: 7_000_000 } }]);
    const { report, exitCode } = await runCheck([big, wrapped, good], writeSpecFiles());
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(["conforms", "diverges", "conforms"]);
    expect(exitCode).toBe(1);
  });
});

/** Returns the JSON for a value nested in `depth` sequences. */
const nested = (depth: number): string => `${"[".repeat(depth)}1${"]".repeat(depth)}`;

describe("size limits", () => {
  it("validates values nested up to the limit, and rejects deeper nesting", { tags: "nightly" }, async () => {
    const writeNestedTrace = (name: string, depth: number): string => {
      const event = `{"seq":1,"action":"Lie","state":{"said":${nested(depth)}}}`;
      return writeInRoot(name, `${JSON.stringify(HEADER)}\n${event}\n`);
    };
    const { report } = await runCheck(
      [writeNestedTrace("60.ndjson", 60), writeNestedTrace("5000.ndjson", 5000)],
      writeSpecFiles(),
    );
    expect(report.traces).toMatchObject([{ verdict: "diverges", matched: 0 }]);
    expect(report.errors).toMatchObject([{ code: "TRC015", line: 2 }]);
  });

  it("rejects a 100 MB line without loading it into memory", { tags: "nightly" }, async () => {
    const file = writeInRoot("long.ndjson", `${JSON.stringify(HEADER)}\n{"seq":1,"action":"`);
    const handle = openSync(file, "a");
    const chunk = Buffer.alloc(1024 * 1024, "x");
    for (let count = 0; count < 100; count += 1) writeSync(handle, chunk);
    closeSync(handle);
    const rssBefore = process.memoryUsage().rss;
    const { report } = await runCheck([file], writeSpecFiles());
    expect(report.errors).toMatchObject([{ code: "TRC014", line: 2 }]);
    expect(process.memoryUsage().rss - rssBefore).toBeLessThan(100 * 1024 * 1024);
  });

  it("rejects a cfg or a spec that is too large", async () => {
    const file = writeTrace("t.ndjson", [{ action: "Lie" }]);
    const { spec = "", cfg = "" } = writeSpecFiles();
    const largeCfgResult = await runCheck([file], {
      spec,
      cfg: writeInRoot("Large.cfg", `${CFG}\\* ${"x".repeat(2_000_000)}\n`),
    });
    expect(largeCfgResult.report.errors).toMatchObject([
      { code: "CFG002", file: path.join(root, "Large.cfg") },
    ]);
    const largeSpecResult = await runCheck([file], {
      spec: writeInRoot("Large.tla", " ".repeat(5_000_000)),
      cfg,
    });
    expect(largeSpecResult.report.errors).toMatchObject([
      { code: "SPC001", file: path.join(root, "Large.tla") },
    ]);
  });
});

describe("paths that are not readable regular files", () => {
  const createFifo = (name: string): string => {
    const file = path.join(root, name);
    execFileSync("mkfifo", [file]);
    return file;
  };
  const createSymlinkLoop = (name: string): string => {
    const file = path.join(root, name);
    symlinkSync(file, file);
    return file;
  };
  const createDirectory = (name: string): string => {
    mkdirSync(path.join(root, name));
    return path.join(root, name);
  };

  it.each([
    ["a named pipe", createFifo],
    ["a directory", createDirectory],
    ["a symbolic link to itself", createSymlinkLoop],
    ["a missing file", (name: string) => path.join(root, name)],
  ])("rejects %s as a trace, spec, cfg or config file", async (_label, create) => {
    const validFiles = writeSpecFiles();
    const file = writeTrace("t.ndjson", [{ action: "Lie" }]);
    const outcomeOf = async (paths: readonly string[], options: CommonOptions) => {
      const { report, exitCode } = await runCheck(paths, options);
      return [exitCode, report.errors.map((problem) => problem.code.slice(0, 4))];
    };
    expect(await outcomeOf([create("x.ndjson")], validFiles)).toEqual([65, ["TRC0"]]);
    expect(await outcomeOf([file], { ...validFiles, spec: create("X.tla") })).toEqual([65, ["SPC0"]]);
    expect(await outcomeOf([file], { ...validFiles, cfg: create("X.cfg") })).toEqual([65, ["CFG0"]]);
    expect(await outcomeOf([file], { config: create("x.json") })).toEqual([65, ["CFG0"]]);
  });

  it.skipIf(process.getuid?.() === 0)("rejects a spec without read permission", async () => {
    const { spec = "", cfg = "" } = writeSpecFiles();
    chmodSync(spec, 0);
    const { report } = await runCheck([writeTrace("t.ndjson", [{ action: "Lie" }])], { spec, cfg });
    expect(report.errors).toMatchObject([{ code: "SPC001" }]);
  });
});

describe("changing files and malformed cfg files", () => {
  it.each([
    ["grows", (file: string) => appendFileSync(file, `${JSON.stringify({ seq: 200_001, action: "Lie" })}\n`)],
    ["shrinks", (file: string) => truncateSync(file, 1000)],
  ])(
    "gives no verdict for a trace that %s while it is being read",
    { tags: "nightly" },
    async (_label, change) => {
      const options = writeSpecFiles();
      const events = Array.from({ length: 200_000 }, () => ({ action: "Lie" }));
      const file = writeTrace("t.ndjson", events);
      const pendingResult = runCheck([file], options);
      const timer = setInterval(() => change(file), 5);
      const { report, exitCode } = await pendingResult;
      clearInterval(timer);
      expect(report.traces.filter(({ verdict }) => verdict !== "inconclusive")).toEqual([]);
      expect(report.errors.length).toBeGreaterThan(0);
      expect(exitCode).toBe(65);
    },
  );

  it.each([
    ["NUL bytes", "INIT Init\nNEXT\0 Next\n", "CFG001"],
    ["invalid UTF-8", Buffer.from([0x49, 0xff, 0xfe, 0x0a]), "CFG002"],
    ["an unterminated string", 'INIT Init\nNEXT Next\nCONSTANT Word = "a', "CFG001"],
    ["a negative number", "INIT Init\nNEXT Next\nCONSTANTS Word = {}\nDepth = -1", "CFG001"],
  ])("rejects a cfg with %s", async (_label, text, code) => {
    const { spec = "" } = writeSpecFiles();
    const file = writeTrace("t.ndjson", [{ action: "Lie" }]);
    const { report, exitCode } = await runCheck([file], { spec, cfg: writeInRoot("Odd.cfg", text) });
    expect(report.errors).toMatchObject([{ code, file: path.join(root, "Odd.cfg") }]);
    expect(exitCode).toBe(65);
  });

  it("reports a constant without a value as an error in the cfg", async () => {
    const { spec = "" } = writeSpecFiles();
    const file = writeTrace("t.ndjson", [{ action: "Lie" }]);
    const cfg = writeInRoot("Few.cfg", "INIT Init\nNEXT Next\nCONSTANT Depth = 1\n");
    const { report, exitCode } = await runCheck([file], { spec, cfg });
    expect(report.errors).toMatchObject([{ code: "CFG033", file: cfg }]);
    expect(exitCode).toBe(65);
  });

  it(
    "ignores modules next to the spec that have the names of generated modules",
    { tags: "nightly" },
    async () => {
      const options = writeSpecFiles();
      for (const name of ["Conf_Lib", "Conf_Data", "Conf_Check", "Conf_View"])
        writeInRoot(`${name}.tla`, `---- MODULE ${name} ----\nConf_Print(v) == TRUE\n====\n`);
      cpSync(path.join(root, "Echo.tla"), path.join(root, "Copy.tla"));
      const { report } = await runCheck(
        [writeTrace("t.ndjson", [{ action: "Say", args: { word: "b" } }])],
        options,
      );
      expect(report.traces).toMatchObject([{ verdict: "diverges", matched: 0 }]);
    },
  );
});
