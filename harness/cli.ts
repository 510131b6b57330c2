import "./cli/program/interrupt.ts";
import { startSignalWatchdog } from "./tlc/signalWatchdog.ts";

startSignalWatchdog();

// Loading the remaining modules takes time, so do it only after the interrupt handler is installed.
void import("./cli/program/program.ts").then(({ runCommandLine }) => runCommandLine());
