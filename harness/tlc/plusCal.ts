import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { digestOf } from "./cache/store.ts";
import { collectOutput, runProgram, shortRunJavaArguments } from "./program.ts";
import { withScratch } from "./shutdown.ts";
import type { Toolchain } from "./toolchain.ts";

/** The module with its translation, or an error. `isInput` is false if the translator itself has failed. */
type Translation =
  | { readonly text: string }
  | { readonly error: string; readonly isInput: boolean; readonly line?: number; readonly column?: number };

const TIMEOUT_SECONDS = 120;

/** Runs the PlusCal translator on a copy of a module, because it rewrites the file and adds others next to it. */
export const runTranslator = async (toolchain: Toolchain, text: string): Promise<Translation> => {
  const { java, jar, outputCache } = toolchain;
  const key = digestOf("pcal", jar.support.digest, text);
  const cached = outputCache?.get(key);
  if (cached !== undefined) return { text: (await collectOutput(cached)).stdout };
  return withScratch(async (scratch) => {
    const file = path.join(scratch, "Copy.tla");
    await writeFile(file, text);
    const args = [
      ...shortRunJavaArguments(toolchain, scratch),
      "pcal.trans",
      "-nocfg",
      "-unixEOL",
      "Copy.tla",
    ];
    const run = await runProgram({ file: java.path, args, cwd: scratch, timeoutSeconds: TIMEOUT_SECONDS });
    const translated = await readFile(file, "utf8").catch(() => text);
    if (run.status !== 0 || translated === text)
      return parseError(`${run.stdout}\n${run.stderr}${run.failure ?? ""}`);
    outputCache?.put(key, run.status, file);
    return { text: translated };
  });
};

const parseError = (output: string): Translation => {
  const message = /Unrecoverable error:\s*--([^]*)/.exec(output)?.[1];
  const error = (message ?? output).replaceAll(/\s+/g, " ").trim().replace(/\.$/, "").slice(0, 400);
  const [, line, column] = /\bline (\d+)(?:, column (\d+))?/.exec(message ?? "") ?? [];
  return {
    error,
    isInput: message !== undefined,
    ...(line !== undefined && { line: Number(line) }),
    ...(column !== undefined && { column: Number(column) }),
  };
};
