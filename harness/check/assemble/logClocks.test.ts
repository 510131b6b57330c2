import { expect, test } from "vitest";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import type { FromLog } from "../../../traces/logs/logEvent.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import { readLogRuns, splitSettings, type TestSettings } from "../fixtures/testSpec.ts";
import { checkLogClocks } from "./logClocks.ts";

const step = (fields = {}) => ({ action: "Step", ...fields });

const fromLog = toConverter(((record) => record) as FromLog);
const fromRun: TestSettings = { fromRun: (records) => records };

const [SEND, RECEIVE] = [step({ node: "a", clock: { a: 1 } }), step({ node: "b", clock: { a: 1, b: 1 } })];
const HEADER = { format: "tla-trace", version: 1, spec: "Net" };
const ACCEPTED = [{ code: "VAC015", reason: "A crash has no time." }];

type Case = readonly [name: string, isRefused: boolean, TestSettings, ...logs: (readonly object[])[]];

const CASES: readonly Case[] = [
  ["two logs", true, {}, [step()], [step()]],
  ["two logs with unknown clocks", false, { isSkewUnknown: true }, [step()], [step()]],
  ["two logs with vector clocks", false, {}, [SEND], [RECEIVE]],
  ["a third log without them", true, {}, [SEND], [RECEIVE], [step()]],
  ["vector clocks within one of two logs", true, {}, [SEND, RECEIVE], [step()]],
  ["two trace files", false, {}, [HEADER, step({ seq: 1 })], [HEADER, step({ seq: 1 })]],
  ["a step without a time", true, { skew: 0 }, [step({ at: 1 }), step()], [step({ at: 2 })]],
  ["the same, acknowledged", false, { skew: 0, acknowledge: ACCEPTED }, [step()], [step({ at: 2 })]],
  ["two nodes that fromRun finds in one file", true, fromRun, [step({ node: "a" }), step({ node: "b" })]],
  ["logs that fromRun only concatenates", true, { ...fromRun, isSkewUnknown: true }, [step()], [step()]],
  ["logs that fromRun has sorted", false, fromRun, [step({ order: 1 })], [step({ order: 2 })]],
];

test.for(CASES)("%s: refused is %s", async ([, isRefused, declared, ...logs]) => {
  const texts = logs.map(
    (events, index) =>
      [`${"abc"[index]}.log`, events.map((event) => `${JSON.stringify(event)}\n`).join("")] as const,
  );
  const files = writeFiles(Object.fromEntries(texts));
  const model = { ...EMPTY_SPEC.model, rootModule: "Net" };
  const spec = { ...EMPTY_SPEC, model, ...splitSettings({ fromLog, ...declared }) };
  const { problems } = await readLogRuns([{ files }], spec);
  expect(problems.map(({ code }) => code)).toEqual(isRefused ? ["CFG134"] : []);
});

test.for([
  ["tla-conformance/record", []],
  ["another program", ["CFG134"]],
] as const)("a system with a converter has traces from %s, with the problems %j", ([name, codes]) => {
  const header = { format: "tla-trace", version: 1, spec: "Net", producer: { name, version: "1" } } as const;
  const traces = ["a", "b"].map((file) => ({
    file,
    header,
    events: [{ line: 2, event: { seq: 1, action: "Step" } }],
  }));
  const problems = checkLogClocks(traces, { ...EMPTY_SPEC.declarations, conversion: "fromLog" });
  expect(problems.map(({ code }) => code)).toEqual(codes);
});
