import { appendFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { recordTrace } from "../../../traces/recorder/record.ts";
import type { CheckReport } from "../checkReport.ts";
import { loadFixtureSpec, withTempDir, createTestSession } from "../fixtures/validate.ts";
import {
  log,
  operation,
  sequential,
  loadTestSpec,
  traceText,
  type Log,
  type Options,
} from "../fixtures/runs.ts";
import { decide } from "../decide/decide.ts";
import { GrowingLogs } from "../read/logSource.ts";
import type { RunSession } from "../validateTraces.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { splitSettings, type TestSpec } from "../fixtures/testSpec.ts";
import { RunStore } from "../runStore.ts";

const validateLive = (
  findFiles: () => Promise<readonly string[]>,
  spec: TestSpec,
  { signal, ...session }: RunSession,
) =>
  new RunStore(new GrowingLogs({ findFiles }, signal)).validate(
    { spec, converters: spec.converters ?? {} },
    session,
  );

/**
 * Writes the logs of two Workshop.tla processes, one `[process, action]` step at a time, during live
 * checking.
 */
const validateWhileWriting = (
  steps: readonly (readonly [process: number, action: string])[],
  shouldStop: (text: string) => boolean,
) =>
  withTempDir(async (directory): Promise<CheckReport> => {
    const spec = await loadFixtureSpec("Workshop", directory);
    const abortController = new AbortController();
    const remaining = [...steps];
    const files = ["1.log", "2.log"].map((name) => path.join(directory, name));
    const writeNext = (): void => {
      const [processId = 0, action = ""] = remaining.shift() ?? [];
      if (processId > 0) appendFileSync(files[processId - 1] ?? "", `${processId} ${action}\n`);
    };
    writeNext();
    const session = {
      ...createTestSession(path.join(directory, "run")),
      signal: abortController.signal,
      progress: (text: string): void => {
        if (remaining.length > 0) writeNext();
        else if (shouldStop(text)) abortController.abort();
      },
    };
    const fromLog = (record: unknown) => {
      const [processId, action] = String(record).split(" ");
      return { action, args: { p: Number(processId) } };
    };
    const specWithFromLog = {
      ...spec,
      ...splitSettings({ isSkewUnknown: true, fromLog: toConverter(fromLog) }),
    };
    return decide(await validateLive(() => Promise.resolve(files), specWithFromLog, session));
  });

describe("live checking of growing logs", () => {
  test("reports that the logs conform when it is stopped", async () => {
    const run = [
      [1, "Take"],
      [2, "Make"],
      [1, "Return"],
      [2, "Take"],
    ] as const;
    const report = await validateWhileWriting(run, (text) => text === "4 events fit the spec so far");
    expect(report).toMatchObject({ verdict: "conforms", errors: [], traces: [{ events: 4, matched: 4 }] });
  }, 120_000);

  test("counts each record of a rotated log once", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Workshop", directory);
      const files = ["app.log.1", "app.log"].map((name) => path.join(directory, name));
      for (const file of files) appendFileSync(file, "noise\nTake\n");
      const fromLog = (record: unknown) => (record === "Take" ? { action: "Take", args: { p: 1 } } : null);
      const result = await validateLive(
        () => Promise.resolve(files),
        {
          ...spec,
          ...splitSettings({ fromLog: toConverter(fromLog, { maySkip: ["noise"] }) }),
        },
        createTestSession(path.join(directory, "run")),
      );
      expect(decide(result)).toMatchObject({
        verdict: "diverges",
        traces: [{ records: { read: 4, mapped: 2 } }],
      });
    }),
  );

  test("rejects recorded operations, whose responses may arrive too late", () =>
    withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Workshop", directory);
      const file = path.join(directory, "run.ndjson");
      recordTrace({ spec: "Workshop", file }).begin("Take", { p: 1 });
      const result = await validateLive(
        () => Promise.resolve([file]),
        spec,
        createTestSession(path.join(directory, "run")),
      );
      expect(decide(result).errors).toMatchObject([{ code: "TRC067", line: 2 }]);
    }));

  test("stops at the first event that the spec does not allow", async () => {
    const run = [
      [1, "Take"],
      [1, "Make"],
      [2, "Return"],
    ] as const;
    const report = await validateWhileWriting(run, () => false);
    expect(report).toMatchObject({
      verdict: "diverges",
      errors: [],
      traces: [{ matched: 2, divergence: { event: 3, line: 1, action: "Return" } }],
    });
    expect(report.traces[0]?.divergence?.file).toMatch(/2\.log$/);
  }, 120_000);
});

/** Checks a growing trace of Registers.tla, appending each part once all earlier parts have been accepted. */
const validateInParts = (parts: readonly Log[], options: Options = {}): Promise<CheckReport> =>
  withTempDir(async (directory) => {
    const spec = await loadTestSpec(directory, options);
    const file = path.join(directory, "run.ndjson");
    const abortController = new AbortController();
    let writtenCount = 0;
    const textOfParts = (count: number): string =>
      count === 0 ? "" : traceText(parts.slice(0, count).flat());
    const writeNext = (): void =>
      appendFileSync(file, textOfParts(writtenCount + 1).slice(textOfParts(writtenCount++).length));
    writeNext();
    const progress = (line: string): void => {
      if (!/^\d+ events? fits? the spec so far$/u.test(line)) return;
      if (writtenCount < parts.length) writeNext();
      else abortController.abort();
    };
    const session = createTestSession(path.join(directory, "run"), {
      signal: abortController.signal,
      progress,
    });
    return decide(await validateLive(() => Promise.resolve([file]), spec, session));
  });

describe("a later part of a growing log", { tags: "nightly" }, () => {
  const moveOptions = {
    declarations: { compose: new Map([["Move", [{ action: "IncX" }, { action: "IncY" }]]]) },
  };
  const temporalOptions = { cfg: "PROPERTY ExclusiveForEver" };
  const overlapping = log(operation("SetX 1", 1, 3), operation("SetX 2", 2, 4));

  test.for<readonly [name: string, verdict: string, parts: readonly Log[], options?: Options]>([
    ["requires the opposite order of two operations", "conforms", [overlapping, sequential(5, "GetX 1")]],
    [
      "requires both orders of two operations",
      "diverges",
      [overlapping, sequential(5, "GetX 1"), sequential(7, "GetX 2")],
    ],
    [
      "observes an indeterminate operation at the end of an earlier part",
      "conforms",
      [log(operation("SetX 1", 1)), sequential(5, "GetX 1")],
    ],
    [
      "observes an indeterminate operation that had not yet taken effect",
      "conforms",
      [log(operation("SetX 1", 1), sequential(2, "GetX 0")), sequential(5, "GetX 1")],
    ],
    [
      "observes all steps of a composed operation",
      "conforms",
      [log(operation("Move", 1)), sequential(5, "GetX 1", "GetY 1")],
      moveOptions,
    ],
    [
      "observes only half of a composed operation",
      "diverges",
      [log(operation("Move", 1)), sequential(5, "GetX 1", "GetY 0")],
      moveOptions,
    ],
    [
      "has a write that precedes an earlier read of the old value",
      "diverges",
      [sequential(5, "GetX 0"), sequential(1, "SetX 1")],
    ],
    [
      "violates a temporal property",
      "diverges",
      [log("SetX 1"), log("SetX 0"), log("SetY 1")],
      temporalOptions,
    ],
    [
      "satisfies a temporal property in one of the possible states",
      "conforms",
      [log("SetX"), log("SetX 0"), log("SetY 1")],
      temporalOptions,
    ],
  ])("%s: %s", async ([, verdict, parts, options]) => {
    const events = parts.flat().length;
    expect(await validateInParts(parts, options)).toMatchObject({
      verdict,
      errors: [],
      traces: [{ events, matched: verdict === "conforms" ? events : events - 1 }],
    });
  });
});
