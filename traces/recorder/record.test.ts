import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeEach, describe, expect, it, vi } from "vitest";
import { directoryForTest } from "../fixtures/temporaryDirectory.ts";
import { readTrace } from "../format/decode.ts";
import { at, recordTrace, RUNNER, type TraceOptions } from "./record.ts";

let directory = "";
const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
afterAll(() => warnings.mockRestore());
beforeEach(() => {
  directory = directoryForTest();
});

const tracePath = (): string => path.join(directory, "run.ndjson");
const createRecorder = (options: Partial<TraceOptions> = {}) =>
  recordTrace({ spec: "Lock", file: tracePath(), ...options });
const readLines = (): readonly unknown[] =>
  readFileSync(tracePath(), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);

describe("the recorder", () => {
  it("numbers events, and encodes JavaScript values as trace values", async () => {
    const trace = createRecorder({ purpose: "a test", constants: { Client: new Set(["c1"]) } });
    trace.step(
      "Acquire",
      { c: "c1", unknown: undefined },
      { holder: at("c1", 5n), waiting: [new Map([["a", new Set([true])]])] },
    );
    trace.step("Release");
    trace.close();
    expect(readLines()).toEqual([
      expect.objectContaining({ spec: "Lock", purpose: "a test", constants: { Client: { "#set": ["c1"] } } }),
      {
        seq: 1,
        action: "Acquire",
        args: { c: "c1" },
        state: { holder: { "#at": [["c1", 5]] }, waiting: [{ "#map": [["a", { "#set": [true] }]] }] },
      },
      { seq: 2, action: "Release" },
    ]);
    expect(await readTrace(tracePath())).toMatchObject({ ok: true });
  });

  it("numbers the steps of each node, and assigns message ids", async () => {
    const trace = createRecorder({ node: "a" });
    const id = trace.step("Send");
    trace.step("Receive", {}, {}, { node: "b", received: id });
    trace.close();
    expect(readLines().slice(1)).toEqual([
      { seq: 1, node: "a", nodeSeq: 1, action: "Send", sent: ["a.1"] },
      {
        seq: 2,
        node: "b",
        nodeSeq: 1,
        action: "Receive",
        args: {},
        state: {},
        received: "a.1",
        sent: ["b.1"],
      },
    ]);
    expect(await readTrace(tracePath())).toMatchObject({ ok: true });
  });

  it("does nothing without a file, and does not call the state function", () => {
    const trace = createRecorder({ file: undefined });
    expect(
      trace.step("Acquire", {}, () => {
        throw new Error("unexpected call");
      }),
    ).toBe("");
    expect(readdirSync(directory)).toEqual([]);
  });

  it("records a gap for a step that it cannot encode, and never throws", async () => {
    const trace = createRecorder();
    const circular: Record<string, unknown> = {};
    circular["self"] = circular;
    for (const value of [null, NaN, 2 ** 60, new WeakMap(), () => 1, Symbol("s"), [undefined], circular])
      trace.step("Acquire", { value });
    trace.step("Acquire", {}, () => {
      throw new Error("no state");
    });
    trace.close();
    expect(
      readLines()
        .slice(1)
        .every((line) => Object.keys(line as object).join() === "seq,gap"),
    ).toBe(true);
    expect(readLines()[1]).toEqual({ seq: 1, gap: expect.stringContaining("value is null") as unknown });
    expect(await readTrace(tracePath())).toMatchObject({ ok: true, value: { events: [], gap: { line: 2 } } });
  });

  it("warns and records nothing if a constant is not a TLA+ value", () => {
    createRecorder({ constants: { Leader: null } }).step("Acquire");
    expect(readdirSync(directory)).toEqual([]);
    expect(warnings).toHaveBeenCalledWith(expect.stringContaining("Leader is null"), "TraceWarning");
  });

  it("writes a decodable trace for any input", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.string({ minLength: 1 }), fc.dictionary(fc.string(), fc.anything()))),
        async (steps) => {
          const trace = createRecorder({ keep: 0 });
          for (const [action, args] of steps) trace.step(action, args);
          trace.step("Last");
          trace.close();
          const result = await readTrace(tracePath());
          // Keys that start with # are reserved by the format. Validation reports them if a program uses such
          // names.
          const codes = result.ok ? [] : result.problems.map(({ code }) => code);
          expect(codes.filter((code) => !["TRC027", "TRC032", "TRC015"].includes(code))).toEqual([]);
        },
      ),
      { numRuns: 200 },
    );
  });

  it("encodes the values of an operation in the same way as those of a step", async () => {
    const valueArbitrary = fc.oneof(
      fc.string({ unit: "binary" }),
      fc.maxSafeInteger(),
      fc.integer(),
      fc.anything(),
    );
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), valueArbitrary, { maxKeys: 3 }), (fields) => {
        const trace = createRecorder({ keep: 0 });
        trace.step("Put", fields, fields);
        trace.begin().end("Put", fields, fields);
        trace.close();
        const [, step, operation] = readLines() as readonly Readonly<Record<string, unknown>>[];
        for (const name of ["args", "state", "gap"]) expect(operation?.[name]).toEqual(step?.[name]);
      }),
      { numRuns: 300 },
    );
  });

  it("gives a response the arguments that its invocation had, even without an action", () => {
    const trace = createRecorder();
    const args = { key: ["a"], limit: 1, from: new Set([1]) };
    const [read, write] = [trace.begin(undefined, args), trace.begin("Write", args)];
    args.key[0] = "changed";
    read.end("Read", { limit: 2, from: undefined, v: 3 });
    write.end();
    trace.begin(undefined, { key: null }).end("Read");
    trace.close();
    const invoked = { key: ["a"], limit: 1, from: { "#set": [1] } };
    expect(readLines().slice(2)).toMatchObject([
      { args: { ...invoked, limit: 2, v: 3 } },
      { args: invoked },
      { gap: expect.stringContaining("key is null") as unknown },
    ]);
  });

  it.for([0, 7, "", true, () => ({ v: 1 }), Promise.resolve({ v: 1 }), new Map([["v", 1]])])(
    "records a gap for %o in place of named values",
    (fields) => {
      const trace = createRecorder();
      trace.begin().end("Read", fields as never);
      trace.begin().end(undefined, fields as never);
      trace.begin().end("Read", {}, fields as never);
      trace.close();
      const gap = { gap: expect.stringContaining("must be an object") as unknown };
      expect(readLines().slice(1)).toMatchObject([gap, gap, gap]);
    },
  );

  it("records a gap for the state of an async function", () => {
    const trace = createRecorder();
    trace.step("Acquire", {}, (() => Promise.resolve({ x: 1 })) as never);
    trace.close();
    expect(readLines()[1]).toHaveProperty("gap");
  });

  it("keeps a limited number of earlier files, under names that a directory search skips", () => {
    for (let run = 1; run <= 5; run += 1) {
      const trace = createRecorder({ keep: 2, purpose: String(run) });
      trace.step("Acquire");
      trace.close();
    }
    expect(readdirSync(directory).sort()).toEqual(["run.ndjson", "run.ndjson.1", "run.ndjson.2"]);
    expect(readFileSync(`${tracePath()}.2`, "utf8")).toContain('"purpose":"3"');
  });

  it("stops at the size limit, and records a gap with the reason", async () => {
    const trace = createRecorder({ maxBytes: 10_000 });
    for (let step = 0; step < 5000; step += 1) trace.step("Acquire", { c: "c1" });
    trace.close();
    expect(readLines().at(-1)).toMatchObject({
      gap: expect.stringContaining("limit of 10000 bytes") as unknown,
    });
    expect(await readTrace(tracePath())).toMatchObject({ ok: true });
  });

  it("writes a separate trace for each test under a test runner", () => {
    let test: string | null = "first";
    let fileCount = 0;
    const runner = { test: () => test, file: () => path.join(directory, `${(fileCount += 1)}.ndjson`) };
    Object.assign(globalThis, { [RUNNER]: runner });
    try {
      const trace = createRecorder({ file: undefined });
      trace.step("Acquire");
      test = "second";
      trace.step("Acquire");
      trace.step("Release");
      // This step cannot be attributed to any test.
      test = null;
      trace.step("Steal");
    } finally {
      Reflect.deleteProperty(globalThis, RUNNER);
    }
    const texts = ["1", "2"].map((name) => readFileSync(path.join(directory, `${name}.ndjson`), "utf8"));
    expect(texts[0]).toContain('"purpose":"first"');
    expect(texts[1]).toMatch(/"purpose":"second".*\n.*Acquire.*\n.*Release.*\n$/);
    expect(fileCount).toBe(2);
  });

  it("keeps the durations in a test after another test has advanced the clock", async () => {
    let test = "";
    const runner = { test: () => test, file: () => path.join(directory, `${test}.ndjson`) };
    Object.assign(globalThis, { [RUNNER]: runner });
    try {
      for (test of ["earlier", "later"]) {
        vi.useFakeTimers();
        const call = createRecorder({ file: undefined }).begin();
        vi.advanceTimersByTime(60_000);
        call.end("Acquire");
        vi.useRealTimers();
      }
    } finally {
      Reflect.deleteProperty(globalThis, RUNNER);
    }
    const trace = await readTrace(path.join(directory, "later.ndjson"));
    const { began = 0, ended = 0 } = (trace.ok ? trace.value.events[0]?.event : undefined) ?? {};
    expect(ended - began).toBeCloseTo(60_000);
  });

  it("writes the nodes of a test into one trace, in the order of their steps", async () => {
    let fileCount = 0;
    const run = {};
    const runner = {
      run: () => run,
      test: () => "test",
      file: () => path.join(directory, `${(fileCount += 1)}.ndjson`),
    };
    Object.assign(globalThis, { [RUNNER]: runner });
    try {
      const [a, b] = ["a", "b"].map((node) => createRecorder({ file: undefined, node }));
      a?.step("Init", {}, { x: 0 });
      const id = a?.step("Acquire", { c: "a" });
      b?.step("Init", {}, () => ({ y: 1 }));
      b?.step("Release", { c: "a" }, {}, { received: id });
      // Node a restarts.
      createRecorder({ file: undefined, node: "a" }).step("Init");
      a?.step("Acquire", { c: "a" });
      // A recorder with other constants and a recorder without a node each get a separate trace.
      createRecorder({ file: undefined, node: "a", constants: { N: 2 } }).step("Init");
      createRecorder({ file: undefined }).step("Init");
    } finally {
      Reflect.deleteProperty(globalThis, RUNNER);
    }
    expect(fileCount).toBe(3);
    expect(await readTrace(path.join(directory, "1.ndjson"))).toMatchObject({
      value: {
        events: [
          { event: { node: "a", nodeSeq: 1, action: "Init" } },
          { event: { node: "a", nodeSeq: 2, action: "Acquire", sent: ["a.2"] } },
          { event: { node: "b", nodeSeq: 1, state: { y: 1 } } },
          { event: { node: "b", nodeSeq: 2, action: "Release", received: "a.2" } },
          { event: { node: "a", nodeSeq: 3, action: "Acquire" } },
        ],
      },
    });
  });

  it.skipIf(process.platform === "win32")(
    "lets the program continue after a write error, and records a gap",
    async () => {
      const program = path.join(directory, "program.mts");
      writeFileSync(
        program,
        `import { recordTrace } from ${JSON.stringify(path.join(import.meta.dirname, "./record.ts"))};
const trace = recordTrace({ spec: "Lock", file: ${JSON.stringify(tracePath())} });
for (let step = 0; step < 5000; step += 1) {
  trace.step("Acquire", { c: "c1" });
  if (step % 100 === 0) trace.flush();
}
console.log("still running");
`,
      );
      // Files are limited to 50 KB, after which writes fail as they do on a full disk.
      const command = `ulimit -f 100; exec ${process.execPath} --import tsx ${program}`;
      const run = spawnSync("sh", ["-c", command], { encoding: "utf8", cwd: import.meta.dirname });
      expect(run.stdout, run.stderr).toBe("still running\n");
      expect(run.stderr).toContain("stopped recording to");
      expect(await readTrace(tracePath())).toMatchObject({
        ok: true,
        value: { gap: { reason: expect.stringContaining("write") as unknown } },
      });
    },
  );
});
