import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import path from "node:path";
import { thresholds } from "../../../traces/thresholds.ts";
import type { FinalTrace } from "./decide.ts";

/** The name of the file in a run directory that has one line for each run. */
export const VERDICTS_FILE = "verdicts.ndjson";

const CHUNK_LENGTH = 1 << 16;

/** Replaces the verdicts in a run directory. */
export const writeVerdicts = (runDir: string, traces: readonly FinalTrace[]): void => {
  mkdirSync(runDir, { recursive: true });
  const descriptor = openSync(path.join(runDir, VERDICTS_FILE), "w");
  try {
    // The millions of runs in a large log share a few outcomes.
    const texts = new Map<FinalTrace["outcome"], string>();
    let chunk = "";
    for (const { file, outcome } of traces) {
      const text = texts.get(outcome) ?? JSON.stringify(outcome.report).slice(1);
      if (texts.size < thresholds.sharedOutcomes) texts.set(outcome, text);
      chunk += `{"file":${JSON.stringify(file)},${text}\n`;
      if (chunk.length < CHUNK_LENGTH) continue;
      writeFileSync(descriptor, chunk);
      chunk = "";
    }
    writeFileSync(descriptor, chunk);
  } finally {
    closeSync(descriptor);
  }
};
