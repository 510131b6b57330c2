import { rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readTrace } from "../../../traces/format/decode.ts";
import { withEventObjects } from "../../../traces/table/eventTable.ts";
import { type DeclaredSpec, NO_DECLARATIONS } from "../../spec/load/declarations.ts";
import { openFileSource } from "./traceSource.ts";

const directory = directoryForSuite();

const SPEC = {
  behaviour: { initConjuncts: [] },
  shape: { occurrences: [{ name: "A", args: [] }] },
  modules: {},
  model: {
    rootModule: "S",
    modules: ["S"],
    constants: [],
    variables: [],
    definitions: new Map(),
    exported: new Map(),
  },
  declarations: NO_DECLARATIONS,
} as unknown as DeclaredSpec;

/** Opens a history of 1,500 operations, of which those from `firstOverlap` on overlap. */
const open = async (firstOverlap: number) => {
  const lines = Array.from({ length: 1500 }, (_, index) => {
    const began = 1_800_000_000_000_000_001n + 10n * BigInt(index) * 1000n;
    const ended = began + (index < firstOverlap ? 5000n : 15_000n);
    return `{"seq":${index + 1},"action":"A","began":${began},"ended":${ended}}\n`;
  });
  const file = path.join(directory, `${firstOverlap}.ndjson`);
  await writeFile(file, `{"format":"tla-trace","version":1,"spec":"S"}\n${lines.join("")}`);
  const source = await openFileSource(file, SPEC);
  if (!source.ok || "table" in source.value) throw new Error("expected a run to merge");
  return { file, run: source.value };
};

test.each([3, 1200])(
  "a history that overlaps from operation %d on is read once, with its exact times",
  async (first) => {
    const { file, run } = await open(first);
    const read = await readTrace(file);
    await rm(file);
    const traces = "logs" in run && run.logs.ok ? run.logs.value.traces : [];
    expect(traces.map(withEventObjects)).toStrictEqual([read.ok && read.value]);
  },
);
