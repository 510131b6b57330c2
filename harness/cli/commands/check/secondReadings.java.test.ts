// @module-tag nightly
// Inputs that the simulation in harness/oracles/truth generates only rarely.

import { expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../../traces/fixtures/thresholds.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";

const root = directoryForSuite();

const SPEC = String.raw`---- MODULE Register ----
EXTENDS Naturals
VARIABLE value
Init == value = 0
Write(v) == value' = v
Read(v) == v = value /\ UNCHANGED value
Next == \E v \in 0..20 : Write(v) \/ Read(v)
Cleared == value # 0 ~> value = 0
====`;

const FROM_TEXT = String.raw`fromLog: (line) => {
  const [, time, action, v, run] = /^(\S+) (Write|Read) (\d+)(?: key (\w+))?/.exec(line) ?? [];
  return action && { action, args: { v: Number(v) }, ...(run && { run }), at: Date.parse(time) };
}`;

const check = async (keys: string, files: Readonly<Record<string, string>>) => {
  const project = {
    "Register.tla": SPEC,
    "Register.cfg": "INIT Init NEXT Next",
    "conformance.config.mjs": `import { fromHistory } from "tla-conformance";
      export default { spec: "Register.tla", cfg: "Register.cfg", merge: true, ${keys} };`,
  };
  return (await checkFiles(root, { ...project, ...files }, ["logs"])).results;
};

const at = (second: number): string => `2026-05-04T10:00:0${second}.500Z`;

test.for<readonly [string, number, string, string]>([
  ["Starting up", 12, 'maySkip: ["*"]', "TRC065"],
  ["Starting up", 12, 'maySkip: ["Starting up"]', "TRC065"],
  ["Starting up", 13, "", "diverges"],
  ["3", 12, 'maySkip: ["Starting up"]', "diverges"],
  ["2", 12, "", "conforms"],
])("a cut line before %j and reads of 12 and %i, with %j, gives %s", async ([rest, value, keys, result]) => {
  const files = {
    "logs/app.log.1": `${at(1)} Read 0\n${at(2)} Write 1`,
    "logs/app.log": `${rest}\n${at(3)} Read 12\n${at(4)} Read ${value}\n`,
  };
  expect(await check(`${FROM_TEXT}, ${keys}`, files)).toEqual([result]);
});

test("the older files of a log share a clock, also in a run that has no event in the newest", async () => {
  const files = {
    "Register.cfg": "INIT Init NEXT Next PROPERTY Cleared",
    "logs/app.2.log": `${at(1)} Write 1 key a\n`,
    "logs/app.1.log": `${at(5)} Write 0 key a\n`,
    "logs/app.log": `${at(6)} Write 1 key b\n${at(7)} Write 0 key b\n`,
  };
  expect(await check(`${FROM_TEXT}, deadlines: { Cleared: { ms: 2500 } }`, files)).toEqual([
    "diverges",
    "conforms",
  ]);
});

test.for<readonly [number, string]>([
  [1, "CFG128"],
  [4, "diverges"],
])("an indeterminate write that is logged late, with the time %i, gives %s", async ([time, result]) => {
  const keys = `fromLog: fromHistory({
    write: ({ input }) => ({ action: "Write", args: { v: input } }),
    read: ({ output }) => ({ action: "Read", args: { v: output } }),
  })`;
  const history = `{:type :invoke, :f :read, :value nil, :process 0, :time 2000000}
{:type :ok, :f :read, :value 1, :process 0, :time 3000000}
{:type :invoke, :f :write, :value 1, :process 1, :time ${time}000000}
`;
  expect(await check(keys, { "logs/history.edn": history })).toEqual([result]);
});

test.for<readonly [number, string]>([
  [1, "CFG128"],
  [3, "conforms"],
])("an array on one line with the times 2 and %i gives %s", async ([second, result]) => {
  const convert = "({ action }) => action && { action, args: { v: 1 } }";
  const records = [
    { time: at(2), action: "Write" },
    { time: at(second), action: "Read" },
  ];
  for (const keys of [
    `fromLog: ${convert}`,
    `fromLog: (list) => list.map(${convert})`,
    `fromLog: ${convert}, fromRun: (events) => events`,
  ])
    expect(await check(keys, { "logs/app.log": `${JSON.stringify(records)}\n` })).toEqual([result]);
});

test.for<readonly [string, string]>([
  ["Write", "CFG125"],
  ["Write\n", "conforms"],
])("a pass that needs the missing value of %j gives %s", async ([last, result]) => {
  const keys = `fromLog: (line) => {
    const [action, v] = line.split(" ");
    return v ? { action, args: { v: Number(v) } } : { action };
  }`;
  expect(
    await check(`${keys}, skew: "unknown"`, { "logs/a.log": `Write 1\n${last}`, "logs/b.log": "Read 7\n" }),
  ).toEqual([result]);
});

const ROUTES = [{}, { smallLogRecords: 0 }];

const FROM_MESSAGE = String.raw`fromLog: (line) => {
  const [, action, v] = /(Write|Read) (\d+)$/.exec(line);
  return { action, args: { v: Number(v) } };
}`;

test.for<readonly [number, string]>([
  [1, "CFG128"],
  [3, "conforms"],
])(
  "in a container, a local time of %i s after a line without a header at 2 s gives %s",
  async ([second, result]) => {
    const log = `${at(2)} stdout F Write 1\n${at(4)} stdout F 2026-05-04 12:00:0${second},500 INFO Read 1\n`;
    for (const thresholds of ROUTES)
      expect(await withThresholds(thresholds, () => check(FROM_MESSAGE, { "logs/app.log": log }))).toEqual([
        result,
      ]);
  },
);
