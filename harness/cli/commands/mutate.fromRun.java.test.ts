// @module-tag nightly
import { readdirSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import type { MutateReport } from "../../check/mutate/mutate.ts";
import { check } from "./check/check.ts";
import { INPUT_KINDS, writeInput } from "./fixtures/inputKinds.ts";
import { mutate } from "./mutate.ts";

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const STEPS = [
  { node: "a", action: "Add", args: { n: 1 } },
  { node: "b", action: "See", args: { n: 1 } },
  { node: "a", action: "Add", args: { n: 2 } },
  { node: "b", action: "See", args: { n: 2 } },
];

const WITHOUT_ARGUMENTS = `{"format":"tla-trace","version":1,"spec":"Turns"}
{"seq":1,"action":"Add"}
{"seq":2,"action":"See"}
{"seq":3,"action":"Add"}
`;

test.each([
  ["logs", INPUT_KINDS.fromRun(STEPS)],
  ["a trace that it converts", INPUT_KINDS["a trace for fromRun"](STEPS)],
  [
    "a trace that it cannot read",
    {
      files: { "t.ndjson": WITHOUT_ARGUMENTS },
      path: "t.ndjson",
      config: "fromLog: () => null, fromRun: (records) => records",
    },
  ],
])("with fromRun and %s, mutate --out writes survivors that conform with the same config file", (_, form) =>
  withTempDir(async (directory) => {
    const { input, options } = writeInput(directory, form);
    const out = path.join(directory, "survivors");
    const { survivors, errors } = (await mutate([input], { ...options, out }, context)).json as MutateReport;
    expect(errors).toEqual([]);
    expect(survivors.length).toBeGreaterThan(1);
    const files = readdirSync(out).map((name) => path.join(out, name));
    expect(new Set(survivors.map(({ written }) => written))).toEqual(new Set(files));
    // Each survivor is a run of its own, which must not be converted again.
    for (const paths of [files, [out]])
      expect((await check(paths, options, context)).json).toMatchObject({
        errors: [],
        traces: files.map(() => ({ verdict: "conforms" })),
      });
  }),
);
