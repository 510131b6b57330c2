import { mkdirSync, statSync, truncateSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { FromLog, FromRun } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { recordTrace } from "../../../traces/recorder/record.ts";
import { EventTable } from "../../../traces/table/eventTable.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { findRuns, pathsForRun, groupByDirectory } from "./mergedRuns.ts";
import { runName } from "../read/run.ts";
import { readRuns } from "./runReader.ts";
import { readLogRuns, splitSettings } from "../fixtures/testSpec.ts";

let directory = "";
beforeEach(() => {
  directory = directoryForTest();
});

const writeTrace = (name: string, events: readonly object[], spec = "Net"): string => {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  const lines = [
    { format: "tla-trace", version: 1, spec },
    ...events.map((event, index) => ({ seq: index + 1, ...event })),
  ];
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return file;
};

const SENDER_EVENTS = [
  { node: "a", action: "Send", sent: ["m"] },
  { node: "a", action: "Rest" },
];
const RECEIVER_EVENTS = [{ node: "b", action: "Receive", received: "m" }];

/** These tests have no declarations, so the rest of the spec is irrelevant. */
const spec = EMPTY_SPEC;

describe("runs with several files", () => {
  it("treats the explicitly listed files as one run, and each directory of files as another", async () => {
    const listedFiles = [writeTrace("x.ndjson", SENDER_EVENTS), writeTrace("y.ndjson", RECEIVER_EVENTS)];
    for (const run of ["one", "two/deep"]) {
      writeTrace(`runs/${run}/a.ndjson`, SENDER_EVENTS);
      writeTrace(`runs/${run}/b.ndjson`, RECEIVER_EVENTS);
    }
    const runs = await findRuns([listedFiles[1] ?? "", path.join(directory, "runs"), listedFiles[0] ?? ""]);
    expect(runs).toEqual({
      ok: true,
      value: [
        { files: listedFiles.toReversed() },
        ...["one", "two/deep"].map((run) => ({
          directory: path.join(directory, "runs", run),
          files: ["a", "b"].map((name) => path.join(directory, "runs", run, `${name}.ndjson`)),
        })),
      ],
    });
  });

  it("reads the same run in any file order, and records the source file of each event", async () => {
    const files = [writeTrace("z.ndjson", SENDER_EVENTS), writeTrace("a.ndjson", RECEIVER_EVENTS)];
    const forward = await readRuns([{ files }], spec);
    const reversed = await readRuns([{ files: files.toReversed() }], spec);
    expect(forward).toEqual(reversed);
    const events = forward.traces[0]?.events.map(({ file, line, event }) => [
      file,
      line,
      event.seq,
      event.action,
    ]);
    expect(events?.[0]).toEqual([files[0], 2, 1, "Send"]);
    expect(events).toContainEqual([files[1], 2, expect.any(Number), "Receive"]);
  });

  it("keeps a merged run as a table, from which later readers get its events", async () => {
    const files = [writeTrace("z.ndjson", SENDER_EVENTS), writeTrace("a.ndjson", RECEIVER_EVENTS)];
    const [run, assembled] = [{ files }, new Map()];
    const first = await readRuns([run], spec, { assembled });
    expect(assembled.get(run)).toMatchObject({ traces: [{ events: expect.any(EventTable) as unknown }] });
    for (const file of files) truncateSync(file);
    expect(await readRuns([run], spec, { assembled })).toEqual(first);
    expect(await readRuns([run], spec, { assembled }, runName(run))).toEqual(first);
    expect((await readRuns([run], spec, { assembled }, "another run")).traces).toEqual([]);
  });

  it("names a run, and returns the paths that select it on the command line", async () => {
    const files = ["a", "b", "c"].map((name) => writeTrace(`run/${name}.ndjson`, SENDER_EVENTS));
    const [first = "", second = ""] = files;
    const name = files.join(" + ");
    expect(runName({ files })).toBe(name);
    expect(await pathsForRun(name, { files }, spec)).toEqual(files);
    expect(await pathsForRun(first, { files: [first] }, spec)).toBeUndefined();
    expect(await pathsForRun(`${first} (r1)`, { files: [first] }, spec)).toEqual([first]);
    const run = path.join(directory, "run");
    expect(await pathsForRun(run, { directory: run, files }, spec)).toBeUndefined();
    // A glob pattern has selected only some of the directory's files.
    expect(await pathsForRun(run, { directory: run, files: [first, second] }, spec)).toEqual([first, second]);
  });

  it("still reads the other runs when one run cannot be merged", async () => {
    const validFiles = [
      writeTrace("one/a.ndjson", SENDER_EVENTS),
      writeTrace("one/b.ndjson", RECEIVER_EVENTS),
    ];
    const duplicateSendFiles = [
      writeTrace("two/a.ndjson", SENDER_EVENTS),
      writeTrace("two/c.ndjson", SENDER_EVENTS),
    ];
    const { traces, problems } = await readRuns(
      [
        { directory: "two", files: duplicateSendFiles },
        { directory: "one", files: validFiles },
      ],
      spec,
    );
    expect(traces.map(({ file }) => file)).toEqual(["one"]);
    expect(problems[0]).toMatchObject({ code: "TRC054", file: duplicateSendFiles[1] });
  });

  const record = (name: string, ...actions: readonly string[]): void => {
    const trace = recordTrace({ spec: "Net", file: path.join(directory, name), node: "a" });
    for (const action of actions) trace.step(action);
    trace.close();
  };
  const actionsOf = async (...paths: readonly string[]): Promise<readonly string[]> => {
    const runs = await findRuns(paths.map((relativePath) => path.join(directory, relativePath)));
    if (!runs.ok) return runs.problems.map(({ code }) => code);
    const { traces, problems } = await readRuns(runs.value, spec);
    return [
      ...problems.map(({ code }) => code),
      ...traces.flatMap(({ events, gap }) => [
        ...events.map(({ event }) => event.action ?? ""),
        ...(gap ? [gap.reason] : []),
      ]),
    ];
  };

  it("includes the files that the recorder kept from earlier incarnations of a program", async () => {
    for (let incarnation = 1; incarnation <= 11; incarnation += 1)
      record("run/a.ndjson", `Boot${incarnation}`, "Rest");
    const expectedActions = Array.from({ length: 11 }, (_, index) => [`Boot${index + 1}`, "Rest"]).flat();
    expect(await actionsOf("run")).toEqual(expectedActions);
    expect(await actionsOf("run/a.ndjson")).toEqual(expectedActions);
    expect(await actionsOf("run/a.ndjson", "run/a.ndjson.1")).toEqual(expectedActions);
  });

  it("omits earlier files from a directory's run if their headers do not mark them as incarnations", async () => {
    writeTrace("run/a.ndjson.1", [{ node: "a", action: "Boot" }]);
    writeTrace("run/a.ndjson", [{ node: "a", action: "Rest" }]);
    expect(await actionsOf("run")).toEqual(["Rest"]);
    expect(await actionsOf("run/a.ndjson", "run/a.ndjson.1")).toEqual(["Boot", "Rest"]);
  });

  it("presents a rotated log to fromLog as one log, with its base name and all earlier records", async () => {
    const files = ["logs/old/eva.log.1", "logs/eva.log", "logs/bob.log"].map((name) =>
      path.join(directory, name),
    );
    mkdirSync(path.join(directory, "logs/old"), { recursive: true });
    for (const file of files) writeFileSync(file, "starts\nrests\n");
    const fromLog: FromLog = (record, { file, earlier }) => ({
      action: String(record),
      node: path.basename(file, ".log"),
      args: { n: earlier.length },
    });
    const model = { rootModule: "Net" } as LoadedSpec["model"];
    const specWithFromLog = {
      ...spec,
      model,
      ...splitSettings({ isSkewUnknown: true, fromLog: toConverter(fromLog) }),
    };
    const runs = await groupByDirectory(files);
    expect(runs).toHaveLength(1);
    const { traces, problems } = await readLogRuns(runs, specWithFromLog);
    expect(problems).toEqual([]);
    const evaEvents = traces[0]?.events.filter(({ event }) => event.node === "eva");
    expect(evaEvents?.map(({ file, line, event }) => [file, line, event.args?.["n"]])).toEqual([
      [files[0], 1, 0],
      [files[0], 2, 1],
      [files[1], 1, 2],
      [files[1], 2, 3],
    ]);
    const fromRun: FromRun = (records) => records.map((logRecord) => ({ ...logRecord, args: {} }));
    const specWithFromRun = {
      ...spec,
      model,
      ...splitSettings({ isSkewUnknown: true, fromLog: toConverter(fromLog), fromRun }),
    };
    const [run] = (await readLogRuns(runs, specWithFromRun)).traces;
    expect(run?.events.filter(({ event }) => event.node === "eva").map(({ file }) => file)).toEqual(
      evaEvents?.map(({ file }) => file),
    );
  });

  it("reads the run of a process that was killed in the middle of a line or before its first step", async () => {
    record("run/a.ndjson", "Boot", "Write");
    const file = path.join(directory, "run/a.ndjson");
    truncateSync(file, statSync(file).size - 5);
    expect(await actionsOf("run")).toEqual([
      "Boot",
      expect.stringContaining("a.ndjson ends in the middle of a line"),
    ]);
    record("idle/a.ndjson");
    expect(await actionsOf("idle")).toEqual(["TRC011"]);
    record("idle/a.ndjson", "Boot");
    expect(await actionsOf("idle")).toEqual(["Boot"]);
  });

  it("rejects an empty list of paths, a missing file and an empty directory", async () => {
    for (const paths of [[], [path.join(directory, "nothing")], [directory]])
      expect(await findRuns(paths)).toMatchObject({ ok: false });
  });
});
