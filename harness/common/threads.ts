import { Worker, type WorkerOptions } from "node:worker_threads";
import { packageFile } from "./files.ts";

/** The modules that run in worker threads. Each is an entry point in scripts/build.js. */
export type HostName =
  "driverHost" | "commandHost" | "logHost" | "proxyHost" | "quintHost" | "stateFunctionHost";

/** In this repository's scripts, these modules are also TypeScript. The tests use the build, which loads faster. */
const IS_SOURCE = import.meta.filename.endsWith(".ts") && process.env["VITEST"] === undefined;

const importSource = (name: string, from: string): string => {
  const url = JSON.stringify(from);
  return `require("node:module").createRequire(${url})("jiti").createJiti(${url}).import("./${name}.ts")`;
};

/** Runs a module in a worker thread. `from` is the URL of a module in the same source directory. */
export const startHost = (name: HostName, from: string, options: WorkerOptions): Worker => {
  const script = IS_SOURCE ? importSource(name, from) : packageFile("dist", `${name}.js`);
  return new Worker(script, { ...options, eval: IS_SOURCE });
};

/** Returns the command that runs a module in a process. scripts/executable.js must know the module. */
export const hostCommand = (name: "gatewayHost", from: string): readonly string[] =>
  IS_SOURCE
    ? [process.execPath, "--eval", importSource(name, from)]
    : [process.execPath, packageFile("dist", `${name}.js`)];
