import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { NO_DECLARATIONS, type DeclaredSpec } from "../../spec/load/declarations.ts";
import { checkEventNames, checkHeaderNames, checkTraceNames } from "./checkNames.ts";

// This stub has only the fields that the checks read.
const spec = {
  model: {
    rootModule: "Post",
    variables: [{ name: "box" }],
    constants: [],
    modules: ["Post"],
    exported: new Map(),
  },
  modules: {},
  shape: { occurrences: [{ name: "Take", args: [] }] },
  behaviour: { initConjuncts: [] },
  declarations: {
    ...NO_DECLARATIONS,
    compose: new Map([
      ["Clear", [{ action: "Take", times: [1, 3] }]],
      ["Swap", [{ action: "Take" }, { action: "Take" }]],
      ["Fetch", [{ action: "Take" }]],
    ]),
  },
} as unknown as DeclaredSpec;

const problemCodes = (event: Omit<TraceEvent, "seq">): readonly string[] =>
  checkEventNames({ file: "t.ndjson" }, { line: 3, event: { seq: 2, ...event } }, spec).map(
    ({ code }) => code,
  );

test("rejects a relative state change in an event that is composed of several steps", () => {
  const change = { box: { "#removed": ["letter"] } };
  const nestedChange = { box: { "#at": [["S1", { "#appended": ["letter"] }]] } };
  expect(problemCodes({ action: "Clear", state: change })).toEqual(["TRC045"]);
  expect(problemCodes({ action: "Swap", state: nestedChange })).toEqual(["TRC045"]);
  expect(problemCodes({ action: "Swap", state: { box: { "#at": [["S1", []]] } } })).toEqual([]);
  for (const action of ["Take", "Fetch"]) expect(problemCodes({ action, state: change })).toEqual([]);
  expect(problemCodes({ state: change })).toEqual([]);
});

test("accepts a trace that names the module that the model extends, as with Toolbox models", () => {
  const model = { rootModule: "MC", modules: ["MC", "Queue", "Naturals"], constants: [] };
  const problemCodes = (spec: string): readonly string[] =>
    checkHeaderNames({ file: "t", header: { format: "tla-trace", version: 1, spec } }, {
      model,
      modules: {},
    } as unknown as DeclaredSpec).map(({ code }) => code);
  expect(["MC", "Queue", "Naturals", "Stack"].map(problemCodes)).toEqual([[], [], ["TRC044"], ["TRC044"]]);
});

test("accepts the initial predicate only in the first event, because a later one would start a second run", () => {
  const checkInitAt = (seq: number) =>
    checkEventNames({ file: "a.log" }, { line: 7, event: { seq, action: "Init", state: { box: 1 } } }, spec);
  expect(checkInitAt(1)).toEqual([]);
  expect(checkInitAt(2)).toMatchObject([{ code: "TRC023", line: 7 }]);
});

test("lets an event on line 2 set the initial state only if it starts its file", () => {
  const codesWith = (file: string): readonly string[] => {
    const events = [
      { file: "a.log", line: 1, event: { seq: 1, action: "Take" } },
      { file, line: 2, event: { seq: 2, action: "Init" } },
    ];
    const header = { format: "tla-trace", version: 1, spec: "Post" } as const;
    return checkTraceNames({ file: "run", header, events }, spec).map(({ code }) => code);
  };
  expect(["a.log", "b.ndjson"].map(codesWith)).toEqual([["TRC023"], []]);
});
