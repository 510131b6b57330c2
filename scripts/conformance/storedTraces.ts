import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { packageRoot } from "../../harness/files.ts";
import type { ExampleFile } from "../examples/exampleFiles.ts";
import { CLI, runNode } from "./cli.ts";

/** The directories that contain only generated traces, each with the project that validates them. */
export const TRACE_DIRECTORIES = {
  "traces/valid": "election",
  "traces/invalid": "election",
  "traces/deviations/election": "election",
  "traces/deviations/published": "published",
} as const;

/** Records the stored traces again, without replacing them. Throws unless each has its expected verdict. */
export const recordValidTraces = async (): Promise<readonly ExampleFile[]> => {
  const { exampleFiles } = await import("../examples/exampleFiles.ts");
  const { deviationFiles } = await import("../examples/deviationFiles.ts");
  const traces = [...exampleFiles(), ...deviationFiles()];
  // The files are kept, because a failure refers to them.
  const root = path.join("runs", "recorded-again");
  writeTraces(traces, root);
  for (const project of new Set(Object.values(TRACE_DIRECTORIES))) {
    const directories = Object.entries(TRACE_DIRECTORIES).flatMap(([directory, owner]) =>
      owner === project ? path.join(root, directory) : [],
    );
    const { exitCode, output } = await runNode([CLI, "check", ...directories, "--project", project], {
      capturesOutput: true,
    });
    if (exitCode !== 0) throw new Error(output);
  }
  return traces;
};

export const readTraces = (root = packageRoot()): readonly ExampleFile[] =>
  globSync(Object.keys(TRACE_DIRECTORIES), { cwd: root }).map((name) => ({
    path: name,
    text: readFileSync(path.join(root, name), "utf8"),
  }));

/** Returns the paths that `writeTraces` would add, change or remove. */
export const findChangedTraces = (
  traces: readonly ExampleFile[],
  root = packageRoot(),
): readonly string[] => {
  const stored = readTraces(root);
  const names = new Set([...traces, ...stored].map((trace) => trace.path));
  return [...names].filter((name) => textOf(name, traces) !== textOf(name, stored));
};

const textOf = (name: string, traces: readonly ExampleFile[]): string | undefined =>
  traces.find((trace) => trace.path === name)?.text;

/** Also removes all other files from the directories. */
export const writeTraces = (traces: readonly ExampleFile[], root = packageRoot()): void => {
  for (const name of findChangedTraces(traces, root)) {
    const file = path.join(root, name);
    const text = textOf(name, traces);
    mkdirSync(path.dirname(file), { recursive: true });
    if (text === undefined) rmSync(file);
    else writeFileSync(file, text);
  }
};
