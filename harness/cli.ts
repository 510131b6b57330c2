#!/usr/bin/env node
import module from "node:module";
import "./cli/cliInterrupt.ts";

// From Node 22.8 on: keeps the compiled code, so that the next command starts sooner.
(module as { readonly enableCompileCache?: () => void }).enableCompileCache?.();

// Node 20 optimises code so early that a command of a few seconds spends a third of its processor time on that, while
// TLC needs the core. Later versions do not have this flag. We set it late, because it slows the loading of modules.
const optimiseLater = async () => (await import("node:v8")).setFlagsFromString("--interrupt-budget=1000000");
if (process.versions.node.startsWith("20.")) setTimeout(() => void optimiseLater(), 300).unref();

// Everything else is loaded after the interrupt listener is in place: loading takes time.
const { runCommandLine } = await import("./cli/cliProgram.ts");
void runCommandLine();
