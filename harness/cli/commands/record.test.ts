import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { RecordFunction } from "../config/defineConfig.ts";
import { hasPython } from "../../tlc/fixtures/installedPrograms.ts";
import { record, recordTraces } from "./record.ts";

const tempDir = directoryForSuite();

const recordOutcome = async (record: string | RecordFunction, signal: AbortSignal) => {
  const request = {
    folder: path.join(tempDir, String(Math.random())),
    seed: 1,
    all: false,
    args: [],
    signal,
  };
  const result = await recordTraces(
    { record, declaredIn: { file: path.join(tempDir, "conformance.config.mjs") } },
    { ...request, progress: () => undefined },
  );
  return result.ok ? "recorded" : result.problems.map(({ code }) => code).join(" ");
};

describe("a recorder that fails or stops early", () => {
  const failingRecorder = (): never => {
    throw new Error("no");
  };
  const writingRecorder: RecordFunction = (request) => {
    writeFileSync(path.join(request.folder, "a.ndjson"), "");
    return Promise.resolve({});
  };

  it("causes an error if it was not interrupted", async () => {
    const { signal } = new AbortController();
    expect(await recordOutcome(failingRecorder, signal)).toBe("CFG070");
    expect(await recordOutcome("exit 3", signal)).toBe("CFG070");
    expect(await recordOutcome(() => Promise.resolve({}), signal)).toBe("CFG071");
  });

  it("is inconclusive if it was interrupted, unless it already wrote traces", async () => {
    expect(await recordOutcome(failingRecorder, AbortSignal.abort())).toBe("INC061");
    expect(await recordOutcome(() => Promise.resolve({}), AbortSignal.abort())).toBe("INC061");
    expect(await recordOutcome("sleep 60", AbortSignal.timeout(200))).toBe("INC061");
    expect(await recordOutcome(writingRecorder, AbortSignal.abort())).toBe("recorded");
  });
});

it("passes a mutant in the environment on to a command", async () => {
  vi.stubEnv("CONFORMANCE_MUTANT", "stuck");
  onTestFinished(() => void vi.unstubAllEnvs());
  const command = 'test "$CONFORMANCE_MUTANT" = stuck && touch "$CONFORMANCE_FOLDER/a.ndjson"';
  expect(await recordOutcome(command, new AbortController().signal)).toBe("recorded");
});

it("writes the traces of all incarnations of the implementation to --out", async () => {
  const config = path.join(tempDir, "twice.config.mjs");
  writeFileSync(
    config,
    `import { writeFileSync } from "node:fs";
const lines = (start, action) =>
  [
    { format: "tla-trace", version: 1, spec: "Lock", producer: { name: "tla-conformance/record", details: { start } } },
    { seq: 1, action },
  ]
    .map((line) => JSON.stringify(line) + "\\n")
    .join("");
export default {
  spec: "Lock.tla",
  cfg: "Lock.cfg",
  record: ({ folder }) => {
    writeFileSync(folder + "/c1.ndjson.1", lines(1, "Take"));
    writeFileSync(folder + "/c1.ndjson", lines(2, "Drop"));
  },
};
`,
  );
  const out = path.join(tempDir, "out");
  const context = { env: {}, signal: new AbortController().signal, progress: () => undefined };
  const { json } = await record([], { config, out, outDir: path.join(tempDir, "runs") }, context);
  expect(json).toMatchObject({ errors: [], traces: [{ file: path.join(out, "c1.ndjson"), events: 2 }] });
  expect(readdirSync(out)).toEqual(["c1.ndjson", "c1.ndjson.1"]);
});

it.each<[unknown, readonly string[]]>([
  [
    [new Error("boom"), "lost"],
    ["boom", "lost"],
  ],
  [[{ key: 1 }], ["{ key: 1 }"]],
  ["lost", ["lost"]],
  [new Error("boom"), ["boom"]],
  [[false, undefined], []],
  [0, []],
])("does not ignore the failures %j", async (failures, expected) => {
  const folder = path.join(tempDir, String(Math.random()));
  const recorder = () => {
    writeFileSync(path.join(folder, "a.ndjson"), "");
    return { failures, inconclusive: failures } as never;
  };
  const request = {
    folder,
    seed: 1,
    all: false,
    args: [],
    signal: new AbortController().signal,
    progress: () => undefined,
  };
  expect(await recordTraces({ record: recorder, declaredIn: {} }, request)).toMatchObject({
    value: { failures: expected, problems: expected.map((message) => ({ message })) },
  });
});

it.each([{ traces: 3 }, { traces: ["other.ndjson"] }, { inconclusive: 0 }])(
  "keeps the failures and the files of a recorder that also returns %j",
  async (fields) => {
    const folder = path.join(tempDir, String(Math.random()));
    const file = path.join(folder, "a.ndjson");
    const recorder = () => {
      writeFileSync(file, "");
      return { failures: ["lost a write"], ...fields };
    };
    const { signal } = new AbortController();
    const request = { folder, seed: 1, all: false, args: [], signal, progress: () => undefined };
    expect(await recordTraces({ record: recorder, declaredIn: {} }, request)).toMatchObject({
      value: { files: [file], failures: ["lost a write"] },
    });
  },
);

it.runIf(hasPython)("replaces {python} in a command, but not a variable of the shell", async () => {
  const command = `python=a; {python} -c "open('$CONFORMANCE_FOLDER/\${python}.ndjson', 'w')"`;
  expect(await recordOutcome(command, new AbortController().signal)).toBe("recorded");
});

it.each([
  ["one/logs/a.log", "a.log schedule.scenario timeline.txt"],
  ["one/history.ndjson two/history.ndjson", "one/schedule.scenario one/timeline.txt two/timeline.txt"],
])("copies the schedules and timelines of %s to --out", async (files, expected) => {
  const out = path.join(tempDir, String(Math.random()));
  const config = `${out}.config.json`;
  const command = `cd "$CONFORMANCE_FOLDER"; for r in one two; do mkdir -p $r/logs; touch $r/schedule.scenario $r/timeline.txt; done; touch ${files}`;
  writeFileSync(config, JSON.stringify({ spec: "Lock.tla", cfg: "Lock.cfg", record: command }));
  const context = { env: {}, signal: new AbortController().signal, progress: () => undefined };
  await record([], { config, out, outDir: path.join(tempDir, "runs") }, context);
  expect(readdirSync(out, { recursive: true })).toEqual(expect.arrayContaining(expected.split(" ")));
});
