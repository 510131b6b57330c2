import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { recordTrace } from "../../../../traces/recorder/record.ts";
import { packageFile } from "../../../common/files.ts";
import { CheckHost, type TestResponse } from "./checkHost.ts";
import { SCENARIOS, writeScenarioProject } from "./fixtures/testScenarios.ts";

const directory = directoryForSuite();
const elsewhere = directoryForSuite();
const HEADER = {
  format: "tla-trace",
  version: 1,
  spec: "Chair",
  producer: { name: "tla-conformance/record" },
};

/** Writes the traces of a scenario as a client does. A line `raw INDEX JSON` adds any other event. */
const record = (lines: readonly string[]) => {
  const traceDirectory = mkdtempSync(path.join(directory, "traces-"));
  const traces: { project?: string; node?: string; events: object[] }[] = [];
  for (const [at, line] of lines.entries()) {
    const [verb, first, second, n] = line.split(" ").map((word) => (word === "-" ? undefined : word));
    if (verb === "trace") traces.push({ project: first, node: second, events: [] });
    const { node, events = [] } = traces[Number(first)] ?? {};
    const seq = events.length + 1;
    const ids = node === undefined ? {} : { node, nodeSeq: seq, sent: [`${node}.${seq}`] };
    const fields = verb === "raw" ? (JSON.parse(second ?? "") as object) : { action: second, args: { n } };
    events.push({
      seq,
      ...fields,
      ...("gap" in fields ? {} : "began" in fields ? { node } : { ...ids, at }),
    });
  }
  return traces.map(({ project, events }, index) => {
    const file = path.join(traceDirectory, `${index + 1}.ndjson`);
    writeFileSync(file, [HEADER, ...events].map((line) => `${JSON.stringify(line)}\n`).join(""));
    return { file, options: { project } };
  });
};

const init = (index: number, owner: string): string =>
  `raw ${index} {"action":"Init","state":{"owner":"${owner}"}}`;
const operation = (index: number, action: string, began: number, ended: number): readonly string[] =>
  [{ began }, { began, ended }].map(
    (times) => `raw ${index} ${JSON.stringify({ action, args: { n: "n1" }, id: "call", ...times })}`,
  );

describe("the host of the test integrations", () => {
  const host = new CheckHost(directory, {
    env: process.env,
    progress: () => undefined,
    signal: new AbortController().signal,
  });
  const validate = (lines: readonly string[], more = {}) =>
    host.validate({ test: lines.join(), directory, traces: record(lines), ...more });
  beforeAll(() => writeScenarioProject(directory));
  afterAll(() => host.close());

  for (const [name, { lines, passes, says = "", doubt }] of SCENARIOS) {
    // Each further project starts a JVM.
    const tags = /^trace (?:timed|apart)/.test(lines[0] ?? "") ? ["nightly"] : [];
    test(`decides the scenario ${name}`, { tags }, async () => {
      const { passed, text } = await validate(lines);
      expect(passed, text).toBe(passes);
      expect(text).toContain(says);
      expect(/(?:--acknowledge |^error (?=TRC075))(\w+)/.exec(text)?.[1], text).toBe(doubt);
    });
  }

  test.each([
    ["Leave n2", undefined],
    ["Leave n1", "diverges"],
    ["Break n1", "inconclusive"],
    ["Sit n1", "other"],
  ])("after %s, gives the reason %s", async (step, reason) => {
    expect((await validate(["trace - -", "step 0 Claim n2", `step 0 ${step}`])).reason).toBe(reason);
  });

  test("passes a scenario in doubt only in a test that acknowledges it", { tags: "nightly" }, async () => {
    const project = mkdtempSync(path.join(directory, "acknowledged-"));
    writeScenarioProject(project);
    const file = path.join(project, "conformance.config.json");
    const { projects } = JSON.parse(readFileSync(file, "utf8")) as { projects: object[] };
    const acknowledge = [
      { code: "TRC075", about: ["known"], reason: "Independent." },
      { code: "TRC071", reason: "Separate clocks." },
      { code: "CFG112", reason: "The first system is meant." },
    ];
    writeFileSync(file, JSON.stringify({ projects: projects.map((system) => ({ ...system, acknowledge })) }));
    for (const [name, { lines, passes, doubt }] of SCENARIOS) {
      const known = await validate(lines, { directory: project, test: "known" });
      expect(known.passed, name).toBe(passes || doubt !== undefined);
      if (doubt === "TRC075")
        expect((await validate(lines, { directory: project })).passed, name).toBe(false);
    }
  });

  test.each(["TRC075", "TRC077", "TRC078"])(
    "without a config file, fails for %s unless an option acknowledges it",
    { tags: "nightly" },
    async (code) => {
      const [spec, cfg] = ["Chair.tla", "Chair.cfg"].map((name) => path.join(directory, name));
      for (const acknowledge of [[], [code]]) {
        const traces = record(["trace - n1", "step 0 Claim n1", "trace - n1", "step 1 Claim n1"]).map(
          ({ file }) => ({ file, options: { spec, cfg, acknowledge } }),
        );
        const response = await host.validate({ test: code, directory: elsewhere, traces });
        const { passed, text } = response.doubts?.[code] ?? response;
        expect([passed, text]).toEqual(
          acknowledge.length > 0 ? [true, ""] : [false, expect.stringContaining(code)],
        );
      }
    },
  );

  test("repeats an acknowledgement in the debug command", { tags: "nightly" }, async () => {
    const traces = record(["trace - -", "step 0 Leave n1"]).map(({ file }) => ({
      file,
      options: { acknowledge: ["SPC057"] },
    }));
    expect((await validate([], { traces })).text).toMatch(/ debug .* --acknowledge SPC057/);
  });

  test("doubts a pass of two traces that one node writes at the same time", async () => {
    const lines = ["trace - n1", "trace - n1", "step 0 Claim n1", "step 1 Leave n1", "step 0 Claim n2"];
    const { passed, text } = await validate(lines);
    expect([passed, text]).toEqual([false, expect.stringContaining("but not as independent instances")]);
  });

  test.each([
    ["n2", true],
    ["n1", false],
  ])(
    "with other constants for %s than for n1, doubts the separate runs: %s",
    { tags: "nightly" },
    async (node, isDoubt) => {
      const traces = record(["trace - n1", "step 0 Claim n1", `trace - ${node}`, "step 1 Claim n2"]);
      const project = mkdtempSync(path.join(directory, "constants-"));
      writeScenarioProject(project);
      const edit = (file: string, from: string, to: string) =>
        writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
      edit(path.join(project, "Chair.tla"), "VARIABLE", "CONSTANT Size VARIABLE");
      edit(path.join(project, "Chair.cfg"), "INIT", "CONSTANT Size = 1 INIT");
      edit(traces[1]?.file ?? "", "{", '{"constants":{"Size":2},');
      const { passed, text } = await host.validate({ test: node, directory: project, traces });
      expect([passed, text.includes("constants or options differ")]).toEqual([!isDoubt, isDoubt]);
    },
  );

  test("doubts separate runs of two nodes if one has another option", { tags: "nightly" }, async () => {
    const traces = record(["trace - n1", "step 0 Claim n1", "trace - n2", "step 1 Claim n2"]).map(
      (trace, index) => (index === 0 ? trace : { ...trace, options: { timeout: "60" } }),
    );
    const { passed, text } = await host.validate({ test: "options", directory, traces });
    expect([passed, text.includes("constants or options differ")]).toEqual([false, true]);
  });

  test("fails every test that does not choose between two systems", { tags: "nightly" }, async () => {
    const project = mkdtempSync(path.join(directory, "group-"));
    writeScenarioProject(project);
    const projects = ["g/a", "g/b"].map((name, skew) => ({
      name,
      spec: "Chair.tla",
      cfg: "Chair.cfg",
      skew,
    }));
    writeFileSync(path.join(project, "conformance.config.json"), JSON.stringify({ projects }));
    for (const attempt of ["first", "second"])
      expect(
        (await validate(["trace - -", "step 0 Claim n1"], { directory: project })).text,
        attempt,
      ).toContain("CFG112");
  });

  test.each([
    ["an Init for each", [init(0, "none"), "step 0 Claim n1", init(1, "none")], /^$/],
    ["a wrong second Init", [init(0, "none"), init(1, "n1")], /diverges/],
    [
      "an Init after a restart",
      ["step 0 Claim n1", "trace - n1", init(2, "n1"), "step 1 Leave n1"],
      /conform as one run, but not as separate runs/,
    ],
    ["a gap", ["step 0 Claim n1", 'raw 0 {"gap":"lost"}', "step 1 Claim n2"], /inconclusive/],
    ["overlapping operations", [...operation(0, "Leave", 1, 3), ...operation(1, "Claim", 2, 4)], /^$/],
    [
      "operations in the wrong order",
      [...operation(0, "Leave", 1, 2), ...operation(1, "Claim", 3, 4)],
      /diverges/,
    ],
  ])("joins nodes with %s", async (_, lines, expected) => {
    expect((await validate(["trace - n1", "trace - n2", ...lines])).text).toMatch(expected);
  });

  test("validates each of the traces that a test has recorded to one file", async () => {
    const file = path.join(directory, "table.ndjson");
    const validateRows = (...actions: string[]) => {
      for (const action of actions) {
        const trace = recordTrace({ spec: "Chair", file });
        trace.step(action, { n: "n1" });
        trace.close();
      }
      return validate([], { traces: actions.map(() => ({ file, options: {} })) });
    };
    expect((await validateRows("Leave", "Claim")).text).toContain("table.ndjson.1:2");
    expect(await validateRows("Claim", "Claim")).toMatchObject({ passed: true });
  });

  /** Each event has the call site `app/INDEX-OF-TRACE.java:SEQ`. */
  const findCode = async (lines: readonly string[]) => {
    const traces = record(lines).map((trace, index) => ({
      ...trace,
      callSites: Object.fromEntries([1, 2, 3].map((seq) => [`app/${index}.java:${seq}\nmain.java:9`, [seq]])),
    }));
    const { text } = await validate([], { traces });
    return text.match(/\S+\.java:.*/g)?.join("\n");
  };

  test.each(["-", "merged"])("names the call site in one of several nodes of project %s", async (project) => {
    const nodes = [`trace ${project} n1`, `trace ${project} n2`, init(0, "none"), 'raw 1 {"action":"Init"}'];
    expect(await findCode([...nodes, "step 0 Claim n1", "step 1 Leave n2"])).toMatch(
      /^app.1\.java:2 +recorded the event\nmain\.java:9 +called that function$/,
    );
  });

  test("names both call sites of an operation, and finds their file below a source root", async () => {
    mkdirSync(path.join(directory, "src", "app"), { recursive: true });
    writeFileSync(path.join(directory, "src", "app", "0.java"), "");
    expect(await findCode(["trace - -", ...operation(0, "Leave", 1, 2)])).toMatch(
      /src.app.0\.java:2 +recorded the event\n.*\n.*0\.java:1 +recorded the invocation$/,
    );
  });

  test.each([7, { "a:1": 1 }, { a: [1] }])("ignores the invalid call sites %j", async (callSites) => {
    const traces = record(["trace - -", "step 0 Leave n1"]).map((trace) => ({ ...trace, callSites }));
    expect((await validate([], { traces })).text).toMatch(/^the trace diverges(?![^]*recorded the event)/);
  });

  test("accepts an empty example only if it may be empty", async () => {
    expect(await validate([])).toMatchObject({ passed: false });
    expect(await validate(["trace - -"], { mayBeEmpty: true })).toMatchObject({ passed: true, events: 0 });
  });

  test.each([true, false])("operations without an effect are an empty example: %s", async (isEmpty) => {
    const file = path.join(mkdtempSync(path.join(directory, "traces-")), "1.ndjson");
    const trace = recordTrace({ spec: "Chair", file });
    if (!isEmpty) trace.begin("Leave", { n: "n1" }).end();
    trace.begin("Claim", { n: "n1" }).hadNoEffect();
    trace.close();
    const traces = [{ file, options: {} }];
    expect(await validate([], { traces })).toMatchObject({ passed: false });
    expect(await validate([], { traces, mayBeEmpty: true })).toMatchObject({
      passed: isEmpty,
      events: isEmpty ? 0 : 4,
    });
  });

  test("joins the traces of a directory with merge, even without nodes", async () => {
    const lines = ["trace merged -", "step 0 Claim n1"];
    expect(await validate([...lines, "trace merged -", "step 1 Claim n2"])).toMatchObject({ passed: false });
    expect(await validate([], { traces: [...record(lines), ...record(lines)] })).toMatchObject({
      passed: true,
    });
  });

  test.each(["-", "merged"])(
    "prints a debug command for the nodes of project %s",
    { tags: "nightly" },
    async (project) => {
      const nodes = [`trace ${project} n1`, `trace ${project} n2`, init(0, "none"), init(1, "none")];
      const { text } = await validate([...nodes, "step 0 Claim n1", "step 1 Claim n2"]);
      const command = /through the trace, run: (.*)/.exec(text)?.[1] ?? "";
      const { stdout } = await execa(command, { shell: true, input: "", cwd: elsewhere });
      expect(stdout).toMatch(/event 4\b.*Claim/);
    },
  );

  test("names its inputs, and notices a change to them", { tags: "nightly" }, async () => {
    const changed = path.join(directory, "changed");
    writeScenarioProject(changed);
    const claim = () => validate(["trace - -", "step 0 Claim n1"], { directory: changed });
    const inputs = ["conformance.config.json", "Chair.tla", "Chair.cfg"].map((name) =>
      path.join(changed, name),
    );
    expect(await claim()).toMatchObject({ passed: true, inputs });
    const spec = path.join(changed, "Chair.tla");
    writeFileSync(spec, readFileSync(spec, "utf8").replace('"none"', '"n1"'));
    expect(await claim()).toMatchObject({ passed: false });
  });

  test("answers each request of check-host, goes on after an error, and leaves no file", async () => {
    const temporary = path.join(directory, "tmp");
    mkdirSync(temporary);
    const child = execa(process.execPath, [packageFile("dist", "cli.js"), "check-host"], {
      cwd: elsewhere,
      env: { TMPDIR: temporary },
    });
    const responses = child[Symbol.asyncIterator]();
    const send = async (request: unknown): Promise<TestResponse> => {
      child.stdin.write(`${JSON.stringify(request)}\n`);
      return JSON.parse(String((await responses.next()).value)) as TestResponse;
    };
    const file = record(["trace - -", "step 0 Claim n1"])[0]?.file;
    const check = (...flags: string[]) => send({ version: 1, directory, traces: [{ file, flags }] });
    try {
      expect((await send([])).text).toContain("invalid request");
      expect((await send({ version: 2 })).text).toContain("older than this client");
      expect((await check("--nonsense")).text).toContain("unknown option");
      expect((await check("--follow")).text).toContain("cannot use --follow");
      expect((await check()).warnings).toMatch(/^warning CFG042.*\nwarning VAC006.*$/);
      expect(await check()).toMatchObject({ passed: true, events: 1, warnings: "" });
      expect((await check("--spec", "Chair.tla", "--cfg", "Chair.cfg", "--strict")).text).toContain("VAC006");
    } finally {
      child.stdin.end();
      await responses.next();
    }
    expect(readdirSync(temporary).filter((name) => name.startsWith("tla-"))).toEqual([]);
  });
});
