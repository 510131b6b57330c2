#!/usr/bin/env node
import module from "node:module";
import "./cli/program/interrupt.ts";

// Node 22.8 and later can cache compiled code, which makes the next command start faster.
(module as { readonly enableCompileCache?: () => void }).enableCompileCache?.();

// Node 20 optimizes code so eagerly that a command of a few seconds spends a third of its CPU time on the
// JIT, competing with TLC for the core. Later versions do not have this flag. It is set after a delay because
// it slows down module loading.
const setFlagsAfter = (milliseconds: number, flags: string): void => {
  const setFlags = async () => (await import("node:v8")).setFlagsFromString(flags);
  if (process.versions.node.startsWith("20.")) setTimeout(() => void setFlags(), milliseconds).unref();
};
setFlagsAfter(300, "--interrupt-budget=1000000");
// A long `run` spreads its time over thousands of functions. It is faster to optimize them early, but cheaply.
// oxlint-disable-next-line no-restricted-properties -- The parser of the command line is not loaded yet.
if ((process.argv[2] ?? "run") === "run")
  setFlagsAfter(2000, "--interrupt-budget=132000 --max-inlined-bytecode-size-cumulative=100");

// Loading the remaining modules takes time, so do it only after the interrupt handler is installed.
const { runCommandLine } = await import("./cli/program/program.ts");
void runCommandLine();
