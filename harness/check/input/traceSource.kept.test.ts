import { writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readTrace } from "../../../traces/format/decode.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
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
} as unknown as LoadedSpec;

/** Opens a history of 1,500 operations, of which those from `firstOverlap` on overlap. */
const open = async (firstOverlap: number, mayKeepEvents: boolean) => {
  const lines = Array.from({ length: 1500 }, (_, index) => {
    const began = 1_800_000_000_000_000_001n + 10n * BigInt(index) * 1000n;
    const ended = began + (index < firstOverlap ? 5000n : 15_000n);
    return `{"seq":${index + 1},"action":"A","began":${began},"ended":${ended}}\n`;
  });
  const file = path.join(directory, `${firstOverlap}-${mayKeepEvents}.ndjson`);
  await writeFile(file, `{"format":"tla-trace","version":1,"spec":"S"}\n${lines.join("")}`);
  const source = await openFileSource(file, SPEC, { mayKeepEvents });
  if (!source.ok || "read" in source.value) throw new Error("expected a run to merge");
  return { file, kept: "logs" in source.value ? source.value.logs : undefined };
};

test("the events that a scan keeps are those of a second read, including their exact times", async () => {
  const { file, kept } = await open(3, true);
  const read = await readTrace(file);
  expect(kept).toStrictEqual({ ok: true, value: { traces: [read.ok && read.value] } });
});

test("a scan keeps no events if it may not, or if the file has long been in order", async () => {
  expect((await open(3, false)).kept).toBeUndefined();
  expect((await open(1200, true)).kept).toBeUndefined();
});
