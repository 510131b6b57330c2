import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { TraceOutcome } from "./traceOutcome.ts";
import { createVerdictStore } from "./verdictStore.ts";
import { openStore } from "../../tlc/cache/store.ts";

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

const valueStats = { events: 2, varies: false, whole: "1", points: { '"a"': "1" } };
const OUTCOME: TraceOutcome = {
  report: {
    verdict: "diverges",
    events: 4,
    matched: 2,
    divergence: {
      line: 4,
      event: 3,
      action: "Take",
      args: { c: "c1" },
      summary: "Take is not allowed by the spec",
      part: { event: "Both", step: 1, of: 2 },
      silent: { max: 3, boundReached: false },
      frontier: [{ x: "1" }],
      frontierStates: 1,
      enabled: [{ action: "Put", args: {} }],
      why: [
        {
          kind: "guard",
          action: "Take",
          args: { c: '"c1"' },
          conjunct: "x > 1",
          values: { x: "1" },
          at: { module: "M", line: 3, column: 1 },
          held: 1,
        },
        { kind: "state", path: "x", expected: "1", logged: "2" },
        { kind: "law", name: "Inv" },
        { kind: "disabled", action: "Put", message: "no" },
        { kind: "evaluation", message: "no" },
      ],
      looksLike: [
        {
          kind: "missing",
          event: 2,
          line: 3,
          text: "missing",
          action: "Put",
          args: {},
          rest: 1,
          whole: true,
          others: [{ action: "Put", args: {} }],
          events: [1],
          leaves: [{ path: "x", expected: "1", logged: "2" }],
        },
      ],
    },
    silent: { steps: 1, boundReached: true, taken: [{ before: 1, line: 2, action: "Lose", args: { c: 1 } }] },
    expected: { line: 4, mistake: "takes twice", met: true },
  },
  facts: {
    traces: 1,
    events: 4,
    withoutAction: 0,
    withoutArgs: 0,
    withoutState: 0,
    actions: { Take: 2 },
    args: { "Take.c": valueStats },
    variables: { x: valueStats },
    content: "ab",
  },
  idle: false,
  expected: true,
  actions: { Take: { matched: 2, silent: 1 } },
  silentSteps: 1,
  circles: [{ line: 2, event: 1, actions: ["Lose"] }],
  coverage: {
    steps: 3,
    refused: false,
    taken: [[1, 2]],
    possible: [[1, 2]],
    owners: [[0, 2]],
    silentOwners: [],
  },
};

describe("cached verdicts", () => {
  const openCache = () =>
    openStore(path.join(root, "cache"), {
      maxEntries: 100,
      maxTotalBytes: 1e6,
      maxEntryBytes: 1e6,
      isSharded: true,
    });
  const openVerdicts = async (context = "context", isUnchanged = () => true) =>
    createVerdictStore(await openCache(), { context, isUnchanged });
  const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
  const entries = (): readonly string[] =>
    readdirSync(path.join(root, "cache"), { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".json"))
      .map((name) => path.join(root, "cache", name));

  it("are keyed by file content and context, not by file name", async () => {
    (await openVerdicts()).save(sha256("trace"), OUTCOME);
    const [file, otherFile] = [path.join(root, "a.ndjson"), path.join(root, "b.ndjson")];
    writeFileSync(file, "trace");
    writeFileSync(otherFile, "trace ");
    expect(await (await openVerdicts()).find(file)).toEqual(OUTCOME);
    expect(await (await openVerdicts()).find(otherFile)).toBeUndefined();
    expect(await (await openVerdicts("another context")).find(file)).toBeUndefined();
    writeFileSync(file, "changed");
    expect(await (await openVerdicts()).find(file)).toBeUndefined();
  });

  it("ignore the process id of the recorder, and nothing else", async () => {
    const file = path.join(root, "a.ndjson");
    const text = (producer: string, constant = "x", event = "y") =>
      `{"constants":{"driver":"${constant}"},"producer":{"name":"n","driver":"${producer}"}}\n{"driver":"${event}"}\n`;
    const isFoundAfter = async (saved: string, wanted: string) => {
      const verdicts = await openVerdicts(saved);
      writeFileSync(file, saved);
      await verdicts.find(file);
      verdicts.save(sha256(saved), OUTCOME);
      writeFileSync(file, wanted);
      return (await (await openVerdicts(saved)).find(file)) !== undefined;
    };
    expect(await isFoundAfter(text("process 1"), text("process 23.4"))).toBe(true);
    expect(await isFoundAfter(text("process 1"), text("process 1", "z"))).toBe(false);
    expect(await isFoundAfter(text("process 1", "process 1"), text("process 1", "process 2"))).toBe(false);
    expect(await isFoundAfter(text("a", "x", "process 1"), text("a", "x", "process 2"))).toBe(false);
    const long = (id: number, end: string) => text(`process ${id}`, "x", " ".repeat(2 ** 20) + end);
    expect(await isFoundAfter(long(1, "a"), long(22, "a"))).toBe(true);
    expect(await isFoundAfter(long(1, "a"), long(1, "b"))).toBe(false);
  });

  it("are ignored and deleted if the entry is corrupt, truncated or belongs to another key", async () => {
    const trace = path.join(root, "a.ndjson");
    writeFileSync(trace, "trace");
    (await openVerdicts()).save(sha256("trace"), OUTCOME);
    (await openVerdicts("another context")).save(sha256("trace"), { ...OUTCOME, idle: true });
    const [entry = "", foreign = ""] = entries();
    const validBytes = readFileSync(entry);
    const offsets = fc.nat(validBytes.length - 1);
    const corrupted = fc
      .tuple(offsets, fc.integer({ min: 1, max: 127 }))
      .map(([offset, bits]) => validBytes.with(offset, (validBytes[offset] ?? 0) ^ bits));
    const truncated = offsets.map((length) => validBytes.subarray(0, length));
    const foreignBytes = fc.constantFrom(readFileSync(foreign), Buffer.from(JSON.stringify(OUTCOME)));
    await fc.assert(
      fc.property(fc.oneof(corrupted, truncated, foreignBytes), async (bytes) => {
        writeFileSync(entry, bytes);
        const contexts = ["context", "another context"];
        const outcomes = await Promise.all(
          contexts.map(async (context) => (await openVerdicts(context)).find(trace)),
        );
        expect(outcomes.filter((outcome) => outcome !== undefined)).toHaveLength(1);
        expect(existsSync(entry)).toBe(false);
      }),
      { numRuns: 300 },
    );
  });

  it("are found for large trace files", async () => {
    const text = "line of a trace\n".repeat(300_000);
    const file = path.join(root, "large.ndjson");
    writeFileSync(file, text);
    (await openVerdicts()).save(sha256(text), OUTCOME);
    expect(await (await openVerdicts()).find(file)).toEqual(OUTCOME);
  });

  it("are not found for pipes, directories or missing files, and the lookup does not block", async () => {
    const [pipe, directory] = [path.join(root, "pipe"), path.join(root, "directory")];
    execFileSync("mkfifo", [pipe]);
    mkdirSync(directory);
    const { find } = await openVerdicts();
    for (const name of [pipe, directory, path.join(root, "absent")]) expect(await find(name)).toBeUndefined();
  });

  it("are not stored if they are inconclusive or the spec has changed", async () => {
    const report = { verdict: "inconclusive", events: 4, matched: 2, reason: "TLC timed out" } as const;
    (await openVerdicts()).save(sha256("a"), { ...OUTCOME, report });
    (await openVerdicts("context", () => false)).save(sha256("a"), OUTCOME);
    expect(entries()).toHaveLength(0);
    (await openVerdicts()).save(sha256("a"), OUTCOME);
    expect(entries()).toHaveLength(1);
  });

  it("are no longer stored once the spec changes during the run", async () => {
    let unchanged = true;
    const { save } = await openVerdicts("context", () => unchanged);
    save(sha256("a"), OUTCOME);
    unchanged = false;
    await new Promise((resolve) => setImmediate(resolve));
    save(sha256("b"), OUTCOME);
    expect(entries()).toHaveLength(1);
  });
});
