import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { directoryForSuite, directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { writeFiles } from "../../../../traces/fixtures/writeFiles.ts";
import { ACCEPTABLE_ERRORS, isAcceptableError } from "../../../common/acceptableErrors.ts";
import { packageFile } from "../../../common/files.ts";
import type { CheckOptions } from "./check.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";
import { DOUBT_EXAMPLES, type ExampleCode, type Repetition } from "./fixtures/doubtExamples.ts";
import { DOUBT_FIXES, type Fix } from "./fixtures/doubtFixes.ts";
import { REPETITIONS, ROUTES, SETTINGS, writeExample, type Outcome } from "./fixtures/doubtRoutes.ts";
import {
  CFG,
  DEADLINE,
  EVENTS,
  IDS,
  LIVE,
  OUT,
  PAIRS,
  ROWS,
  SPEC,
  lines,
  tillProject,
  type Files,
} from "./fixtures/till.ts";
import { withThresholds } from "../../../../traces/fixtures/thresholds.ts";

const root = directoryForSuite();

describe.each(Object.keys(DOUBT_EXAMPLES) as ExampleCode[])("%s", (code) => {
  const { raisedBy = "check", verdict = "conforms", keepsRuns, without = [] } = DOUBT_EXAMPLES[code];

  const expectedWith = (setting: (typeof SETTINGS)[number], { runs, stored, text }: Outcome): Outcome => {
    const isOpen = setting === "default";
    const problem = { code, message: "" };
    const error = isAcceptableError(problem) ? ACCEPTABLE_ERRORS[problem.code] : undefined;
    const withheld = error?.scope === "check" ? [] : [error ? "error" : code];
    const results = isOpen && keepsRuns !== true ? withheld : [verdict];
    // A test integration has only one kind of failure.
    const failure = error && runs ? 65 : 2;
    return {
      exitCode: isOpen ? failure : { conforms: 0, diverges: 1 }[verdict],
      warnings: setting === "acknowledged" ? [] : [code],
      text,
      ...(runs && { runs: results }),
      ...(stored && { stored: results }),
    };
  };

  const expectAllSettings = async (route: (typeof ROUTES)["check"]): Promise<void> => {
    for (const setting of SETTINGS) {
      const outcome = await route(writeExample(root, code, setting));
      expect(outcome, setting).toEqual(expectedWith(setting, outcome));
    }
  };

  test("withholds the result until it is acknowledged", { tags: code === "CFG125" ? [] : ["nightly"] }, () =>
    expectAllSettings(ROUTES[raisedBy]),
  );

  const repetitions = (Object.keys(REPETITIONS) as Repetition[]).filter(
    (name) => raisedBy === "check" && !without.includes(name),
  );
  for (const name of repetitions)
    test(`has the same results: ${name}`, { tags: "nightly" }, () => expectAllSettings(REPETITIONS[name]));
});

for (const [code, { printed, apply, right, wrong }] of Object.entries(DOUBT_FIXES) as [ExampleCode, Fix][])
  test(
    `the printed fix of ${code} gives a right and a wrong run their verdicts`,
    { tags: code === "CFG125" ? [] : ["nightly"] },
    async () => {
      const route = ROUTES[DOUBT_EXAMPLES[code].raisedBy ?? "check"];
      const { text, runs } = await route(writeExample(root, code, "default"));
      expect(text).toMatch(printed);
      const fix = apply?.(printed.exec(text)?.[1] ?? "") ?? {};
      const ofRight = await route(writeExample(root, code, "default", [fix, right]));
      expect(ofRight, ofRight.text).toMatchObject({ exitCode: 0, warnings: [] });
      const ofWrong = await route(writeExample(root, code, "default", [fix, wrong]));
      // A test integration has only one kind of failure.
      if (runs === undefined) expect(ofWrong.text).toContain("diverges");
      expect(ofWrong, ofWrong.text).toMatchObject({ exitCode: runs === undefined ? 2 : 1, warnings: [] });
    },
  );

const check = (keys: string, logs: Files, options?: CheckOptions, others?: Files) =>
  checkFiles(root, tillProject(keys, logs, others), ["logs"], options);

const exitCodeIn = async (cwd: string, command: string) =>
  (
    await execa(process.execPath, [packageFile("dist", "cli.js"), ...command.split(" ")], {
      cwd,
      reject: false,
    })
  ).exitCode;

test.for([
  ["", "diverges"],
  ["lateEvents: true", "gap"],
] as const)("a mismatch above a lost line, with %j: %s", async ([keys, expected]) => {
  const { results } = await check(`${EVENTS}, ${keys}`, { "a.log": `${lines(OUT)}{"lost":true}\n` });
  expect(results).toEqual([expected]);
});

const SEPARATE = `${PAIRS}, merge: false`;

const REPEATED = {
  "a.log": "in a=1 a=2\nout a=1 ok\n",
  "b.log": "out a=1 a=2\n",
  "c.log": "in a=1 ok\n",
  "d.log": "out a=1 ok\n",
};

test("a doubt withdraws the verdicts of its own logs, unless its row is acknowledged", async () => {
  const acknowledge = `acknowledge: [{ code: "CFG125", about: ["in a={a} *"], reason: "Known." }]`;
  const { results, traces, counts } = await check(`${SEPARATE}, ${acknowledge}`, REPEATED);
  expect(results).toEqual(["conforms", "CFG125", "conforms", "diverges"]);
  expect(counts).toMatchObject({ inconclusive: 1 });
  expect(traces[1]).toMatchObject({ mismatch: { line: 1 }, search: { decidedBy: null } });
  expect(traces[1]?.reason).toContain('{ "code": "CFG125", "about": ["out a={a} *"], "reason": "..." }');
});

test("a doubt in a later run of a streamed log is not lost", async () => {
  const logs = { "a.log": "r1 in a=1 ok\nr2 in a=1 ok\nr3 in a=1 a=2\n" };
  const { results, streaming, exitCode } = await withThresholds({ smallLogRecords: 0 }, () =>
    check(`patterns: { "{@run} in a={a} *": "In" }`, logs),
  );
  expect([streaming?.streamed, results.at(-1), exitCode]).toEqual([3, "CFG125", 2]);
});

describe("a doubt", { tags: "nightly" }, () => {
  const TIMED = `${EVENTS}, ${DEADLINE}`;

  test.each<[code: string, verdict: string, keys: string, logs: Files, others?: Files]>([
    ["CFG128", "conforms", ROWS, { "a.log": "10:00:02 in 1\n10:00:01 out 1\n" }],
    [
      "CFG128",
      "conforms",
      "merge: true, skew: 5",
      {
        "a.ndjson": lines({ node: "a", at: 2 }, { ...OUT, node: "a", at: 1 }),
        "b.ndjson": lines({ node: "b", at: 9 }),
      },
    ],
    [
      "CFG130",
      "conforms",
      `${IDS}, merge: true, skew: "unknown"`,
      { "n1.log": "in 1\n", "n2.log": "close\n" },
      { "Till.cfg": CFG.replace("{1, 2}", "{1}") },
    ],
    ["TRC005", "conforms", ROWS, { "a.log": "in 1\n", "b.stderr": "out 1\n" }],
    ["TRC005", "conforms", ROWS, { "a.log": "in 1\n", "b.journal": "10:00:00 out 1\n" }],
    [
      "CFG130",
      "diverges",
      IDS,
      { "a.log": "tip 20\n" },
      {
        "Till.tla": SPEC.replace("Tip(a) ==", String.raw`Tip(a) == \E b, c \in Amount : b < a /\ a < c /\ `),
        "Till.cfg": CFG.replace("{1, 2}", "{1, 2, 3}"),
      },
    ],
    ...[{}, { late: 0 }, { late: { ms: 1 } }].map((late): [string, string, string, Files] => [
      "TRC071",
      "conforms",
      "merge: true",
      { "a.ndjson": lines({ at: 5, ...late }), "b.ndjson": lines({ ...OUT, at: 1, ...late }) },
    ]),
    [
      "CFG128",
      "conforms",
      `${EVENTS}, fromRun: (records) => records`,
      { "a.log": lines({ at: 2 }, { ...OUT, at: 1 }) },
    ],
  ])("makes a run with %s inconclusive that otherwise %s", async (code, verdict, ...[keys, logs, others]) => {
    const resultsWith = async (more: string) => (await check(`${keys}, ${more}`, logs, {}, others)).results;
    expect(await resultsWith("")).toEqual([code]);
    expect(await resultsWith(`acknowledge: [{ code: "${code}", reason: "Known." }]`)).toEqual([verdict]);
  });

  test.each([
    [EVENTS, "CFG041"],
    [TIMED, "VAC016"],
  ])("ignores a hint: %s", async (keys, code) => {
    const logs = { "a.log": lines({ at: 1.8e12 }, { ...OUT, at: 1.8e12 + 60 }) };
    const { results, warnings } = await check(keys, logs, {}, LIVE);
    expect([results, warnings.find((warning) => warning.code === code)?.hint]).toEqual([["conforms"], true]);
  });

  test("does not pass if a run has only a timeline, but keeps the verdicts of the others", async () => {
    const fromRun = `fromRun: (events) => ({ events: events.filter(({ skip }) => !skip), timeline: [{ text: "t", at: [] }] })`;
    const keys = `models: {}, traces: ["logs", "other"], ${EVENTS}, maySkip: ["In"], ${fromRun}`;
    const exitCodesWith = async (more: string) => {
      const { directory } = await check(
        `${keys}, ${more}`,
        { "a.log": lines({}) },
        {},
        { "other/a.log": lines({ skip: true }) },
      );
      const codes = [];
      for (const command of [
        "check logs",
        "check logs other --reporter blob=a.blob",
        "merge-shards a.blob",
        "run",
      ])
        codes.push(await exitCodeIn(directory, command));
      return codes;
    };
    expect(await exitCodesWith("")).toEqual([0, 2, 2, 2]);
    const acknowledge = `acknowledge: [{ code: "VAC019", reason: "Known." }]`;
    expect(await exitCodesWith(acknowledge)).toEqual([0, 0, 0, 0]);
  });

  test("refuses the unit of a short run next to a long one with dates", async () => {
    const run = (start: number, count: number) =>
      lines(
        ...Array.from({ length: count }, (_, index) => ({
          ...(index % 2 === 1 && OUT),
          at: start + 400 * index,
        })),
      );
    const logs = { "a.log": run(0, 2), "b.log": run(1.8e12, 4) };
    await expect(check(TIMED, logs, { merge: false }, LIVE)).rejects.toThrow("error VAC016");
  });

  test("fills a set of ids up to its size in another run of the log", async () => {
    const keys = `constants: { Amount: "ids" }, patterns: { "{@run} in {a}": "In", "{@run} close": "Close" }`;
    const logs = { "a.log": "r in 1\nr close\ns in 1\ns in 2\n", "b.log": "r in 1\nr close\ns in 1\n" };
    const { results } = await check(
      keys,
      logs,
      { merge: false },
      { "Till.cfg": CFG.replace("{1, 2}", "{1}") },
    );
    expect(results).toEqual(["CFG130", "conforms", "conforms", "conforms"]);
  });

  test("refuses the unit of short runs in a streamed log", async () => {
    const runs = [0, 1000].map((at) => lines({ run: at, at }, { ...OUT, run: at, at: at + 30 }));
    const checked = withThresholds({ smallLogRecords: 0 }, () =>
      check(TIMED, { "a.log": runs.join("") }, {}, LIVE),
    );
    await expect(checked).rejects.toThrow("error VAC016");
  });

  test("does not let a doubtful divergence kill a mutant", async () => {
    const record = `record: ({ mutant }) => ({ tracePaths: [import.meta.dirname + (mutant ? "/logs/b.log" : "/logs/c.log")] })`;
    for (const [acknowledge, code] of [
      ['acknowledge: [{ code: "CFG125", reason: "Known." }],', 0],
      ["", 1],
    ] as const) {
      const keys = `${acknowledge} models: {}, ${SEPARATE}, mutants: { denies: "refuses" }, ${record}`;
      expect(await exitCodeIn((await check(keys, REPEATED)).directory, "run")).toBe(code);
    }
  });

  test("does not arise for ids that a choice or a derived set supplies", async () => {
    const logs = { "a.log": "in 10\nout 3\n", "b.log": "in 10\nout 11\n", "c.log": "in 10\ntip 3\n" };
    expect((await check(IDS, logs, { merge: false })).results).toEqual(["conforms", "diverges", "ids"]);
  });

  test.each([
    [PAIRS, "in a=1 a=2\n"],
    [IDS, "in 1\nclose\n"],
  ])("applies to every command: %s", async (keys, log) => {
    const { directory } = await check(`models: {}, traces: ["logs"], ${keys}`, {
      "a.log": log,
    });
    for (const command of [
      "run",
      "mutate logs/a.log",
      "check --merge logs",
      "check --witness witnesses logs",
      "check --reporter blob=a.blob",
      "merge-shards a.blob",
      "check --spec Till.tla --cfg Till.cfg --config conformance.config.mjs logs",
    ])
      expect(await exitCodeIn(directory, command), command).toBe(2);
  });

  test.each([
    ["{u1, u2} Boss = u1", ["ids", "ids", "diverges", "diverges", "conforms"]],
    ['{"u1", "u2"} Boss = "u1"', ["diverges", "diverges", "diverges", "diverges", "conforms"]],
  ])(
    "keeps a mismatch with a placeholder inconclusive despite an acknowledgement: User = %s",
    async (constants, expected) => {
      const files = {
        "Till.tla": String.raw`---- MODULE Till ----
CONSTANTS User, Boss
VARIABLES keeper, open
Init == keeper = Boss /\ open = FALSE
Open(u) == u = Boss /\ open' = TRUE /\ UNCHANGED keeper
Count(u) == keeper = u /\ UNCHANGED <<keeper, open>>
Sell(u) == open /\ UNCHANGED <<keeper, open>>
Next == \E u \in User : Open(u) \/ Count(u) \/ Sell(u)
====`,
        "Till.cfg": `INIT Init NEXT Next CONSTANTS User = ${constants}`,
      };
      const keys = `constants: { User: "ids" }, patterns: { "{@run} open {u}": "Open", "{@run} count {u}": "Count", "{@run} sell {u}": "Sell" }`;
      const logs = { "a.log": "a open ann\nb count ann\nc sell ann\nd open u2\ne open u1\ne sell ann\n" };
      expect((await check(keys, logs, { acknowledge: ["CFG131"] }, files)).results).toEqual(expected);
    },
  );

  test("refuses a pass next to a member of the cfg, with ordered ids", async () => {
    const files = {
      "Till.tla": String.raw`---- MODULE Till ----
EXTENDS Naturals
CONSTANTS User, Boss
VARIABLE last
Init == last = {}
Sell(u) == u # Boss /\ (\E v \in User : v <= u) /\ last' = {u}
Next == \E u \in User : Sell(u)
====`,
      "Till.cfg": "INIT Init NEXT Next CONSTANTS User = {1, 2} Boss = 1",
    };
    const keys = `constants: { User: "ids" }, patterns: { "sell {u}": "Sell" }`;
    await expect(check(keys, { "a.log": "sell 7\n" }, {}, files)).rejects.toThrow("error CFG131");
  });

  test("compares the times of a trace file only within each node if skew is set", async () => {
    const at = Date.UTC(2026, 4, 4, 10, 0, 0, 9);
    const logs = { "a.ndjson": lines({ node: "a", at }, { ...OUT, node: "b", at: at - 4 }) };
    expect((await check("skew: 5", logs)).results).toEqual(["conforms"]);
    expect((await check("", logs)).results).toEqual(["CFG128"]);
  });

  test("doubts only those runs of a streamed log whose verdict changes in the order of the times", async () => {
    const logs = { "a.log": "10:00:04 r1 in 1\n10:00:03 r1 out 1\n10:00:02 r2 in 1\n" };
    const { results, streaming } = await withThresholds({ smallLogRecords: 0 }, () =>
      check(`patterns: { "{@run} in {a}": "In", "{@run} out {a}": "Out" }`, logs),
    );
    expect([streaming?.streamed, results]).toEqual([2, ["CFG128", "conforms"]]);
  });

  test("needs no skew for traces that match in the order of their times", async () => {
    const logs = { "a.ndjson": lines({ at: 2 }, { at: 4 }), "b.ndjson": lines({ at: 1 }, { ...OUT, at: 3 }) };
    expect((await check("merge: true", logs)).results).toEqual(["conforms"]);
  });

  test("does not let a doubtful divergence satisfy mustReject", async () => {
    const keys = `${SEPARATE}, mustReject: [{ file: "logs/b.log", line: 1 }]`;
    expect((await check(keys, REPEATED)).traces[1]?.expected?.met).toBe(false);
  });

  test("applies an error in the spec to models and drivers too", async () => {
    const copy = "Till.toolbox/Model_1";
    const files = {
      [`${copy}/Till.tla`]: SPEC,
      [`${copy}/MC.tla`]: "---- MODULE MC ----\nEXTENDS Till\nSmall == cash < 3\n====",
      [`${copy}/MC.cfg`]: `${CFG} CONSTRAINT Small`,
      "Till.tla": SPEC.replace("cash = 0", "cash = 1"),
    };
    for (const [acknowledge, code] of [
      ['acknowledge: [{ code: "SPC065", reason: "Known." }],', 0],
      ["", 65],
    ] as const) {
      const config = `export default { ${acknowledge} spec: "${copy}/MC.tla", cfg: "${copy}/MC.cfg", ${ROWS} };`;
      const directory = directoryForTest();
      writeFiles(
        tillProject("", { "a.log": "in 1\n" }, { ...files, "conformance.config.mjs": config }),
        directory,
      );
      for (const command of ["check logs", "model", "graph"])
        expect(await exitCodeIn(directory, command), command).toBe(code);
    }
  });
});

test(
  "patterns read a word for none as the model value, but its name in quotes as a string too",
  { tags: "nightly" },
  async () => {
    const { keys = "", others } = DOUBT_EXAMPLES.CFG126;
    const resultsFor = async (clerk: string) =>
      (await check(keys, { "a.log": `handed to ${clerk}\nsold\n` }, {}, others)).results;
    const results = [await resultsFor("null"), await resultsFor("None"), await resultsFor('"None"')];
    expect(results.flat()).toEqual(["diverges", "diverges", "conforms"]);
  },
);
