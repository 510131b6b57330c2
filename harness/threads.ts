import { Worker, type WorkerOptions } from "node:worker_threads";
import { packageFile } from "./files.ts";

/** The modules that run in worker threads. Each is an entry point in scripts/build.js. */
export type HostName = "driverHost" | "commandHost" | "logHost" | "proxyHost" | "quintHost";

/** Runs a module in a worker thread. `from` is the URL of a module in the same source directory. */
export const startHost = (name: HostName, from: string, options: WorkerOptions): Worker => {
  // In this repository's scripts, the worker module is also TypeScript. The tests build it first, which is faster.
  const isSource = import.meta.filename.endsWith(".ts") && process.env["VITEST"] === undefined;
  const source = `require("jiti").createJiti(${JSON.stringify(from)}).import("./${name}.ts")`;
  return new Worker(isSource ? source : packageFile("dist", `${name}.js`), { ...options, eval: isSource });
};
