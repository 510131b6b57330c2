import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { readLog } from "../../../traces/logs/fixtures/readLog.ts";
import { readConfig } from "./readConfig.ts";

const root = directoryForSuite();

/** Reads a log using a config file whose `fromLog` is the external program `command`. */
const readWithProgram = async (log: string, command: readonly string[]) => {
  const config = path.join(root, "conformance.config.json");
  writeFileSync(config, JSON.stringify({ fromLog: { command }, maySkip: ["starts", "statistics"] }));
  const configResult = await readConfig(config);
  if (!configResult.ok) throw new Error(JSON.stringify(configResult.problems));
  const fromLog = configResult.value.projectFor("Spec.tla")?.converters.fromLog;
  if (fromLog === undefined) throw new Error("no fromLog");
  return readLog(log, { spec: "Lock", fromLog });
};

const writeProgram = (name: string, handlerSource: string): readonly string[] => {
  const source = `require("node:readline").createInterface({ input: process.stdin }).on("line", (text) => {
    const { record, line, isLast } = JSON.parse(text);
    ${handlerSource}
  });`;
  writeFileSync(path.join(root, name), source);
  return [process.execPath, name];
};

const LOG = path.join(root, "run.log");
writeFileSync(LOG, 'starts\n{"took":"c1"}\n{"took":"c2"}\n');

it("gives each system its own process of a program", async () => {
  const handlerSource = `console.log(JSON.stringify({ action: "A", args: { n: (globalThis.n = (globalThis.n ?? 0) + 1) } }));`;
  const system = {
    spec: "A.tla",
    cfg: "A.cfg",
    fromLog: { command: writeProgram("count.cjs", handlerSource) },
  };
  const config = path.join(root, "systems.json");
  writeFileSync(config, JSON.stringify({ projects: ["a", "b"].map((name) => ({ ...system, name })) }));
  const read = await readConfig(config);
  const [a, b] = read.ok ? read.value.projects.map(({ converters }) => converters.fromLog) : [];
  const firstCounts: unknown[] = [];
  for (const fromLog of [a, b, a]) {
    const traces = fromLog && (await readLog(LOG, { spec: "A", fromLog }));
    firstCounts.push(traces?.ok === true && traces.value[0]?.events[0]?.event.args);
  }
  expect(firstCounts).toEqual([{ n: 1 }, { n: 1 }, { n: 4 }]);
});

it("converts each record to events with an external program", async () => {
  const handlerSource = `console.log(JSON.stringify(typeof record === "string" ? null :
    [{ action: "Acquire", args: { c: record.took, line } }, ...(isLast ? [{ action: "Stop" }] : [])]));`;
  const traces = await readWithProgram(LOG, writeProgram("events.cjs", handlerSource));
  expect(traces.ok && traces.value.flatMap(({ events }) => events.map(({ event }) => event))).toMatchObject([
    { action: "Acquire", args: { c: "c1", line: 2 } },
    { action: "Acquire", args: { c: "c2", line: 3 } },
    { action: "Stop" },
  ]);
});

it("keeps the digits of 64-bit integers in both directions", async () => {
  const log = path.join(root, "ids.log");
  writeFileSync(log, '{"action":"Use","args":{"id":18446744073709551615}}\n');
  const echo = writeProgram("echo.cjs", 'console.log(text.slice(text.indexOf("{", 1), -1));');
  expect(await readWithProgram(log, echo)).toMatchObject({
    value: [{ events: [{ event: { args: { id: { "#bigint": "18446744073709551615" } } } }] }],
  });
});

it("reports the log line at which the program fails, and the cause", async () => {
  const failingSource =
    'if (line === 2) { console.error("no client"); process.exit(3); } console.log("null");';
  const nonJsonSource = 'console.log("no event");';
  for (const [name, handlerSource, line, message] of [
    ["fails.cjs", failingSource, 2, /it exited with code 3\s+no client/],
    ["odd.cjs", nonJsonSource, 1, /it must respond with JSON, but wrote: no event/],
  ] as const)
    expect(await readWithProgram(LOG, writeProgram(name, handlerSource))).toMatchObject({
      problems: [{ code: "CFG073", line, message: expect.stringMatching(message) as unknown }],
    });
  expect(await readWithProgram(LOG, ["no-such-program"])).toMatchObject({
    problems: [{ message: expect.stringMatching(/failed to start/) as unknown }],
  });
});

it("rejects output lines that do not correspond to a record", async () => {
  const printEvent = 'console.log(JSON.stringify({ action: "Acquire" }));';
  for (const line of [1, 3]) {
    const duplicatingProgram = writeProgram(
      `twice${line}.cjs`,
      `${printEvent} if (line === ${line}) ${printEvent}`,
    );
    expect(await readWithProgram(LOG, duplicatingProgram)).toMatchObject({
      problems: [
        { code: "CFG073", message: expect.stringMatching(/more lines than it received/) as unknown },
      ],
    });
  }
});

it("rejects an extra output line after the last element of a list", async () => {
  const log = path.join(root, "list.log");
  const printEvent = 'console.log(JSON.stringify({ action: "Acquire" }));';
  writeFileSync(log, '[{"n":1},{"n":2}]\n');
  const handlerSource = `if (isLast) console.log('null\\n{"action":"Acquire"}'); else ${printEvent}`;
  expect(await readWithProgram(log, writeProgram("list.cjs", handlerSource))).toMatchObject({
    problems: [{ code: "CFG073", message: expect.stringMatching(/more lines than it received/) as unknown }],
  });
});

it("sends each record to a slow program only once", async () => {
  const log = path.join(root, "slow.log");
  writeFileSync(log, '[{"a":1},{"a":2}]\n[1,2]\n');
  const handlerSource = `const args = { n: (globalThis.asked = (globalThis.asked ?? 0) + 1) };
    setTimeout(() => console.log(JSON.stringify(Array.isArray(record) ? null : { action: "A", args })), 120);`;
  const traces = await readWithProgram(log, writeProgram("slow.cjs", handlerSource));
  expect(traces.ok && traces.value[0]?.events.map(({ event }) => event.args)).toEqual([
    { n: 1 },
    { n: 2 },
    { n: 3 },
    { n: 4 },
  ]);
});

it.skipIf(process.platform === "win32")("stops waiting and terminates the program on a signal", async () => {
  const handlerSource = `require("node:fs").writeFileSync("pid", String(process.pid));
    setInterval(() => undefined, 1000); process.kill(process.ppid, "SIGTERM");`;
  // Install a signal handler, as the command line does.
  const onSignal = vi.fn();
  process.on("SIGTERM", onSignal);
  try {
    await expect(readWithProgram(LOG, writeProgram("silent.cjs", handlerSource))).rejects.toThrow(/abort/);
  } finally {
    process.off("SIGTERM", onSignal);
  }
  const pid = readFileSync(path.join(root, "pid"), "utf8");
  // The process may remain a zombie, because the thread that would reap it has exited too.
  const processState = (): string =>
    spawnSync("ps", ["-o", "stat=", "-p", pid], { encoding: "utf8" }).stdout.trim();
  await vi.waitFor(() => expect(processState()).toMatch(/^(Z|$)/), 5000);
});

it("treats a null field as omitted or empty", async () => {
  const handlerSource =
    'console.log(JSON.stringify({ action: "Stop", args: null, state: null, order: null }));';
  const traces = await readWithProgram(LOG, writeProgram("nulls.cjs", handlerSource));
  expect(traces.ok && traces.value[0]?.events[0]?.event).toEqual({
    seq: 1,
    action: "Stop",
    args: {},
    state: {},
  });
});

it.skipIf(spawnSync("python3", ["--version"]).status !== 0)(
  "runs the example program in docs/reference/logs.md",
  async () => {
    const page = readFileSync(packageFile("docs/reference/logs.md"), "utf8");
    const [, code = ""] = /```python\n([^]*?)```/.exec(page) ?? [];
    writeFileSync(path.join(root, "events.py"), code);
    const traces = await readWithProgram(packageFile("docs", "example", "pino", "run.jsonl"), [
      "python3",
      "events.py",
    ]);
    expect(traces.ok && traces.value[0]?.events[0]?.event).toMatchObject({
      action: "Acquire",
      args: { c: "c1" },
    });
  },
);
