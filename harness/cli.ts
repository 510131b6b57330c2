#!/usr/bin/env node
import module from "node:module";
import "./cli/program/interrupt.ts";
import { requireNodeVersion } from "./cli/program/requireNodeVersion.ts";
import { startSignalWatchdog } from "./tlc/signalWatchdog.ts";

requireNodeVersion();
module.enableCompileCache();
startSignalWatchdog();

// Loading the remaining modules takes time, so do it only after the interrupt handler is installed.
const { runCommandLine } = await import("./cli/program/program.ts");
void runCommandLine();
