import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import {
  fixtureFile,
  loadFixtureSpec,
  validateFixture,
  validateWithSpec,
  SPEC_CACHE,
  createTestSession,
  createUncachedSession,
} from "../../check/fixtures/validate.ts";
import { loadSpec, type LoadedSpec } from "./loadSpec.ts";
import { withoutDeclarations } from "./declarations.ts";

/**
 * Formats each action as in `Work(k) in Next/Daily`. A leading `-` marks an operator that only combines other
 * actions.
 */
const shapeOf = ({ shape }: LoadedSpec): readonly string[] =>
  shape.occurrences.map(
    ({ name, args, path: ancestors, leaf }) =>
      `${leaf ? "" : "- "}${name}(${args.map(({ parameter }) => parameter).join(", ")})` +
      (ancestors.length === 0 ? "" : ` in ${ancestors.join("/")}`),
  );

const directory = directoryForSuite();

describe("unfolding Next", () => {
  test("handles a top-level IF, LET, tuples, guards next to calls, and an unnamed disjunct", async () => {
    const spec = await loadFixtureSpec("Shapes", path.join(directory, "shapes"));
    expect(shapeOf(spec)).toEqual([
      "- Next()",
      "- Daily() in Next",
      ...["Work(k) in Next/Daily", "Dusk() in Next/Daily", "Rest() in Next", "Dream(x, y) in Next"],
      "Next@24() in Next",
    ]);
    const rest = spec.shape.occurrences.find(({ name }) => name === "Rest");
    expect(rest?.before).toEqual(['~((mode = "day"))', "(n > 3)"]);
    const dream = spec.shape.occurrences.find(({ name }) => name === "Dream");
    expect(dream?.binders.map(({ text }) => text.replace(/b\d+/g, "b"))).toEqual([
      "<<Conf_b, Conf_b>> \\in {<<1, 2>>, <<2, 1>>, <<3, 4>>}",
    ]);
  });

  test("does not expand a chain of LET definitions whose text would grow exponentially", async () => {
    const chain = Array.from({ length: 40 }, (_, index) => `a${index + 1} == a${index} + a${index}`);
    const files = { specFile: path.join(directory, "Chain.tla"), cfgFile: path.join(directory, "Chain.cfg") };
    const step = `Step(k) == LET a0 == k ${chain.join(" ")} IN x' = a40`;
    const lines = ["EXTENDS Naturals", "VARIABLE x", "I == x = 0", step, "N == \\E k \\in {0} : Step(k)"];
    await writeFile(files.specFile, `---- MODULE Chain ----\n${lines.join("\n")}\n====\n`);
    await writeFile(files.cfgFile, "INIT I NEXT N");
    const spec = await loadSpec({ ...files, ...createTestSession(path.join(directory, "chain")) });
    expect(spec.ok && shapeOf(spec.value)).toEqual(["- N()", "Step(k) in N"]);
  });

  test("prefixes the actions of an instance with the instance's name", async () => {
    const spec = await loadFixtureSpec("Instances", path.join(directory, "instances"));
    expect(shapeOf(spec)).toEqual([
      "- Next()",
      ...["- Left!Step() in Next", "Left!Bump() in Next/Left!Step", "Left!Add(k) in Next/Left!Step"],
      ...["- Right!Step() in Next", "Right!Bump() in Next/Right!Step", "Right!Add(k) in Next/Right!Step"],
    ]);
  });

  test("finds Next through SPECIFICATION, and detects domains that depend on the state", async () => {
    const spec = await loadFixtureSpec("Queue", path.join(directory, "queue"));
    expect(shapeOf(spec)).toEqual(["- Next()", "Put(item) in Next", "Take(id) in Next", "Clear() in Next"]);
    expect(spec.behaviour).toMatchObject({ init: "(Init)", nextText: "Next" });
    const [, put, take] = spec.shape.occurrences;
    expect([put, take].map((occurrence) => occurrence?.binders[0]?.constant)).toEqual([true, false]);
  });
});

describe("loading a spec and its cfg", () => {
  const MODULE = `---- MODULE Forms ----
EXTENDS Sequences, Naturals
CONSTANT C
VARIABLE x
A == x = 0
B == x < 5
N == x' = x + 1
Three == A /\\ [][N]_x /\\ B
Inner == (A /\\ B) /\\ [][N \\/ UNCHANGED x]_x
Fair == Inner /\\ WF_x(N)
Twice == A /\\ [][N]_x /\\ [][B']_x
NoNext == A /\\ B
NoInit == [][N]_x
====
`;
  const loadForms = async (cfg: string) => {
    const specFile = path.join(directory, "Forms.tla");
    const cfgFile = path.join(directory, "Forms.cfg");
    await mkdir(directory, { recursive: true });
    await writeFile(specFile, MODULE);
    await writeFile(cfgFile, cfg);
    return loadSpec({ specFile, cfgFile, ...createTestSession(path.join(directory, "run")), ...SPEC_CACHE });
  };
  const load = async (cfg: string) => {
    const result = await loadForms(cfg);
    return result.ok ? result.value.behaviour : result.problems.map(({ code, line }) => [code, line]);
  };

  test.each([
    ["SPECIFICATION Three", { init: "(A) /\\ (B)", nextText: "N" }],
    ["SPECIFICATION Fair", { init: "(A) /\\ (B)", nextText: "(N \\lor (UNCHANGED x))" }],
    ["INIT A NEXT N", { init: "A", nextText: "N" }],
    ["SPECIFICATION Twice", [["CFG012", undefined]]],
    ["SPECIFICATION NoNext", [["CFG012", undefined]]],
    ["SPECIFICATION NoInit", [["CFG012", undefined]]],
    ["SPECIFICATION Missing", [["CFG011", undefined]]],
    ["INIT A NEXT Missing", [["CFG011", undefined]]],
    ["INIT A", [["CFG010", undefined]]],
    ["INIT A NEXT N\nCONSTANTS C = 1\nD <- A", [["CFG020", 3]]],
    ["INIT A B", [["CFG001", 1]]],
  ])("%s", async (cfg, expected) => {
    expect(await load(cfg)).toMatchObject(expected);
  });

  test.each([
    ["D", /neither declares/, /Replace D with one of: C, /],
    ["[Form]Nat", /in module Form, which the spec does not use/, /Did you mean Forms\?/],
    ["[Sequences]N", /in module Sequences, which neither defines/, /Specify a module that does: Forms\./],
    ["[Forms]Natt", /in module Forms, which neither defines/, /Did you mean Nat\?/],
  ])("CFG020 explains why %s cannot be overridden", async (...[target, message, repair]) => {
    const [, module = "", name = ""] = /^(\[\w+\])?(\w+)$/.exec(target) ?? [];
    const result = await loadForms(`INIT A NEXT N\nCONSTANTS C = 1\n${name} <- ${module}A`);
    expect(result.ok ? [] : result.problems).toMatchObject([
      {
        code: "CFG020",
        line: 3,
        message: expect.stringMatching(message) as unknown,
        repair: expect.stringMatching(repair) as unknown,
      },
    ]);
  });

  test("reports missing files", async () => {
    const session = createTestSession(path.join(directory, "none"));
    const request = {
      specFile: path.join(directory, "No.tla"),
      cfgFile: path.join(directory, "No.cfg"),
      ...session,
    };
    expect(await loadSpec(request)).toMatchObject({ ok: false, problems: [{ code: "CFG002" }] });
  });

  test("rejects a module with the name of a standard module", async () => {
    const specFile = path.join(directory, "Bags.tla");
    const cfgFile = path.join(directory, "Bags.cfg");
    await writeFile(specFile, "---- MODULE Bags ----\nVARIABLE x\nI == x = 1\nN == x' = 1\n====\n");
    await writeFile(cfgFile, "INIT I NEXT N");
    const result = await loadSpec({ specFile, cfgFile, ...createTestSession(path.join(directory, "run")) });
    expect(result).toMatchObject({ ok: false, problems: [{ code: "SPC020", file: specFile }] });
  });

  test("rejects names that are reserved for tla-conformance", async () => {
    const specFile = path.join(directory, "Own.tla");
    const cfgFile = path.join(directory, "Own.cfg");
    await writeFile(
      specFile,
      "---- MODULE Own ----\nVARIABLE Conf_l\nI == Conf_l = 1\nN == Conf_l' = 1\n====\n",
    );
    await writeFile(cfgFile, "INIT I NEXT N");
    const result = await loadSpec({ specFile, cfgFile, ...createTestSession(path.join(directory, "run")) });
    expect(result).toMatchObject({ ok: false, problems: [{ code: "SPC020" }] });
  });
});

describe("rejects a spec that would get a wrong verdict or no verdict", () => {
  const spec = (body: string): string =>
    `---- MODULE Odd ----\nEXTENDS Naturals\nVARIABLES x, y\n${body}\nI == x = 0 /\\ y = 0\n====\n`;
  const stutteringNext = "N == UNCHANGED <<x, y>>";

  test.each([
    {
      name: "an initial predicate that leaves a variable unassigned",
      code: "SPC054",
      line: 4,
      text: spec(`J == x = 0\n${stutteringNext}`),
      cfg: "INIT J NEXT N",
    },
    {
      name: "a reserved TLC register",
      code: "SPC022",
      line: 5,
      cfg: "INIT I NEXT N",
      text: spec("T == INSTANCE TLC\nN == y' = 1 /\\ x' = T!TLCGet(1000)"),
    },
    {
      name: "a variable that TLC mistakes for an operator",
      code: "SPC020",
      line: 2,
      cfg: "INIT I NEXT N",
      text: "---- MODULE Odd ----\nVARIABLE Head\nI == Head = 1\nN == Head' = 1\n====\n",
    },
    {
      name: "a missing property",
      code: "CFG011",
      text: spec(stutteringNext),
      cfg: "INIT I NEXT N INVARIANT Low",
    },
    {
      name: "an action used as an invariant",
      code: "CFG037",
      text: spec(stutteringNext),
      cfg: "INIT I NEXT N INVARIANT N",
    },
    {
      name: "a property with parameters",
      code: "CFG037",
      cfg: "INIT I NEXT N PROPERTY L",
      text: spec(`L(a) == a = 1\n${stutteringNext}`),
    },
    {
      name: "an override that is LOCAL",
      code: "CFG021",
      line: 2,
      text: spec("LOCAL S == {1}\nD == {2}\nN == x' \\in D /\\ y' = 1"),
      cfg: "INIT I NEXT N\nCONSTANT D <- S",
    },
  ])("$name: $code", async ({ text, cfg, code, ...location }) => {
    const specFile = path.join(directory, "Odd.tla");
    const cfgFile = path.join(directory, "Odd.cfg");
    await writeFile(specFile, text);
    await writeFile(cfgFile, cfg);
    const result = await loadSpec({ specFile, cfgFile, ...createTestSession(path.join(directory, "run")) });
    const problems = result.ok ? [] : result.problems;
    expect(problems).toHaveLength(1);
    expect(problems).toMatchObject([{ code, ...("line" in location && { line: location.line }) }]);
  });
});

describe(
  "a spec that TLC accepts, but that may fail to evaluate or depends on randomness",
  { tags: "nightly" },
  () => {
    test("produces warnings, and a trace that does not match is inconclusive", async () => {
      const drawEvent = { action: "Draw", state: { x: 1, y: 0 } };
      const { report } = await validateFixture(
        [
          { name: "matches", events: [drawEvent, { action: "Half", state: { x: 1, y: 1 } }] },
          { name: "another value", events: [{ action: "Draw", state: { x: 2, y: 0 } }] },
          { name: "x is unassigned", events: [drawEvent, { action: "Half", state: { y: 1 } }] },
        ],
        "Doubts",
      );
      expect(report.traces.map(({ verdict }) => verdict)).toEqual(Array(3).fill("inconclusive"));
      expect(report.traces[0]).toMatchObject({ cause: "error", matched: 2 });
      expect(report.traces[1]?.reason).toContain("depends on");
      const specWarnings = [...report.errors, ...report.warnings].filter(({ code }) =>
        code.startsWith("SPC"),
      );
      expect(specWarnings.map(({ code, line }) => [code, line])).toEqual([
        ["SPC054", 10],
        ["SPC022", 9],
        ["SPC022", 9],
      ]);
    });
  },
);

describe("a PlusCal translation whose checksums do not match its algorithm", () => {
  const loadStaleSpec = async (name: string, memoryMiB = 1024) => {
    const specFile = path.join(directory, name, "Calls.tla");
    const text = await readFile(fixtureFile("Calls.tla"), "utf8");
    await mkdir(path.dirname(specFile));
    await writeFile(
      specFile,
      text.replace("BEGIN TRANSLATION", String.raw`$& (chksum(pcal) = "1" /\ chksum(tla) = "2")`),
    );
    const session = createTestSession(path.join(directory, name, "load"), { memoryMiB });
    const result = await loadSpec({ specFile, cfgFile: fixtureFile("Calls.cfg"), ...session });
    return { specFile, spec: result.ok ? result.value : expect.unreachable(JSON.stringify(result.problems)) };
  };

  test.each([
    ["a resident JVM", 1024],
    ["a dedicated JVM", 256],
  ])("is reported by SANY in %s", async (name, memoryMiB) => {
    const { specFile, spec } = await loadStaleSpec(name, memoryMiB);
    expect(spec.warnings).toMatchObject([{ code: "SPC057", file: specFile }]);
  });

  test("is not parsed again in TLC runs", async () => {
    const { spec } = await loadStaleSpec("calls");
    const session = createUncachedSession(path.join(directory, "calls", "run"));
    await validateWithSpec([{ name: "call", events: [{ action: "m1" }] }], withoutDeclarations(spec), {
      directory,
      session,
    });
    const output = await readFile(path.join(session.runDir, "batch-1", "search-1", "tlc.out"), "utf8");
    expect(output).toContain("Calls.tla");
    expect(output).not.toContain("PlusCal");
  });
});

describe("names that the spec does not define", () => {
  test("are rejected before TLC starts, with the line and the closest name", async () => {
    const traces = [
      { name: "action", events: [{ action: "Works" }] },
      { name: "argument", events: [{ action: "Dusk" }, { action: "Work", args: { kk: 1 } }] },
      { name: "variable", events: [{ state: { modes: "day" } }] },
      { name: "constant", events: [{ action: "Dusk" }], constants: { Nowhere: 1 } },
      { name: "spec", events: [{ action: "Dusk" }], spec: "Shape" },
      { name: "far", events: [{ action: "SomethingElse" }] },
    ];
    const { report } = await validateFixture(traces, "Shapes");
    expect(report.errors.map(({ code, line, repair }) => [code, line, repair])).toEqual([
      ["TRC040", 2, "Did you mean Work?"],
      ["TRC041", 3, "Did you mean k?"],
      ["TRC042", 2, "Did you mean mode?"],
      ["TRC043", 1, "The spec has none."],
      ["TRC044", 1, 'If it is a trace of Shapes, replace "spec":"Shape" with "spec":"Shapes".'],
      ["TRC040", 2, "Replace SomethingElse with one of: Next, Daily, Work, Dusk, Rest, Dream, Next@24."],
    ]);
    expect(report).toMatchObject({ verdict: null, traces: [], tlc: { runs: 0 } });
  });
});
