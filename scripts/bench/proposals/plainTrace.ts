import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { check } from "../../../harness/cli/api/index.ts";
import type { TlaValue } from "../../../harness/spec/values/value.ts";
import type { Observation, ObservedRun } from "./observe.ts";
import type { Model } from "./runs.ts";

/**
 * Validates what the logs show, without the disguise, and returns the verdict of each run. The ticks of a clock
 * are events here, which adds no information because every record shows the clock.
 */
export const plainVerdicts = async (runs: readonly ObservedRun[], model: Model, signal: AbortSignal) => {
  const directory = mkdtempSync(path.join(model.outDir, "plain-"));
  const files = runs.map((run, index) => {
    const file = path.join(directory, `${index}.ndjson`);
    writeFileSync(file, run.map((step) => `${JSON.stringify(toEvent(step))}\n`).join(""));
    return file;
  });
  const { traces, errors } = await check(files, { ...model, jobs: 1, signal });
  if (errors.length > 0) throw new Error(`${model.spec}: ${JSON.stringify(errors[0])}`);
  return files.map((file) => traces.find((trace) => path.resolve(trace.file) === file)?.verdict);
};

const toEvent = ({ action, args, facts }: Observation) => {
  const state: Record<string, unknown> = {};
  const parts = new Map<string, unknown[]>();
  for (const { variable, node, isSize, value } of facts) {
    const encoded = isSize ? { "#size": encode(value) } : encode(value);
    if (node !== undefined) parts.set(variable, [...(parts.get(variable) ?? []), [encode(node), encoded]]);
    state[variable] = node === undefined ? encoded : { "#at": parts.get(variable) };
  }
  return { action, args: encodeFields(Object.entries(args)), state };
};

const encodeFields = (fields: readonly (readonly [string, TlaValue])[]) =>
  Object.fromEntries(fields.map(([name, value]) => [name, encode(value)]));

const encode = (value: TlaValue): unknown => {
  if (value.kind === "model") return value.name;
  if (value.kind === "seq") return value.elements.map(encode);
  if (value.kind === "set") return { "#set": value.elements.map(encode) };
  if (value.kind === "record") return encodeFields(value.fields);
  if (value.kind === "function") return { "#map": value.entries.map((entry) => entry.map(encode)) };
  return value.value;
};
