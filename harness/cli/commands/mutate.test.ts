import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { mutate, type MutateCommandOptions } from "./mutate.ts";
import { shrink } from "./shrink.ts";

const context = { env: {}, progress: () => undefined, signal: new AbortController().signal };
const spec = { spec: "Queue.tla", cfg: "Queue.cfg" };
const errorCodes = (json: unknown): readonly string[] =>
  (json as { readonly errors: readonly { readonly code: string }[] }).errors.map(({ code }) => code);

test.each<[string, MutateCommandOptions, readonly string[]]>([
  ["an unknown operator", { operators: "delete,guess" }, ["USE020"]],
  ["a score above 100", { minScore: "101" }, ["USE001"]],
  ["a limit of zero", { limit: "0" }, ["USE001"]],
  [
    "several invalid options together",
    { operators: "x", minScore: "a", seed: "-1" },
    ["USE001", "USE020", "USE001"],
  ],
])("mutate rejects %s before it starts", async (_, options, codes) => {
  const { json, exitCode, text } = await mutate(["nowhere"], { ...spec, ...options }, context);
  expect(errorCodes(json)).toEqual(codes);
  expect(exitCode).toBe(64);
  expect(text).toContain("try:");
});

test("mutate and shrink do not overwrite existing files", async () => {
  const directory = await mkdtemp(path.join(os.tmpdir(), "mutate-"));
  const file = path.join(directory, "old.ndjson");
  await writeFile(file, "kept");
  const mutateResult = await mutate([file], { ...spec, out: directory }, context);
  const shrinkResult = await shrink([file], { ...spec, out: file }, context);
  expect([errorCodes(mutateResult.json), errorCodes(shrinkResult.json)]).toEqual([["USE023"], ["USE091"]]);
  await rm(directory, { recursive: true });
});
