#!/usr/bin/env node
import module from "node:module";
import "./cli/program/interrupt.ts";
import { tuneCompiler } from "./cli/program/tuneCompiler.ts";
import { startSignalWatchdog } from "./tlc/signalWatchdog.ts";

// Node 22.8 and later can cache compiled code, which makes the next command start faster.
(module as { readonly enableCompileCache?: () => void }).enableCompileCache?.();

tuneCompiler();
startSignalWatchdog();

// Loading the remaining modules takes time, so do it only after the interrupt handler is installed.
const { runCommandLine } = await import("./cli/program/program.ts");
void runCommandLine();
