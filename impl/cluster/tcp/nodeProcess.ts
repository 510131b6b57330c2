import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { CoreTypes } from "../core.ts";
import type { Membership } from "./handshake.ts";
import { SERVER_LIMITS } from "./limits.ts";
import type { Ports } from "./node.ts";
import { NodeFiles } from "./nodeFiles.ts";
import { realPlatform } from "./platform.ts";
import {
  countIncarnation,
  type NodeProgram,
  openServer,
  POLL_INTERVAL_MS,
  type ServerOptions,
} from "./server.ts";

export interface ProcessContext extends Membership {
  /** The content of config.json in the working directory. */
  readonly config: unknown;
  /** The directory for traces. */
  readonly folder: string;
}

const USAGE = "usage: CLUSTER_TOKEN=SECRET NODE --name NAME --port PORT [--max-events N] NAME=PORT ...";

/** Runs this process as one node, until it is killed. README.md describes the command line and the files. */
export const serveNode = async <T extends CoreTypes>(
  open: (context: ProcessContext) => NodeProgram<T>,
): Promise<void> => {
  const options = readCommandLine(process.env);
  const { incarnation, minAgeMs } = countIncarnation(realPlatform.files, options.limits);
  await sleep(Math.max(0, minAgeMs - performance.now()));
  const files = new NodeFiles<T>(".");
  const folder = process.env["CONFORMANCE_FOLDER"] ?? ".";
  const program = open({ ...options, config: files.readConfig(), folder });
  const server = await openServer({ ...options, incarnation, platform: realPlatform }, program);
  server.begin();
  for (let isFirst = true; ; isFirst = false) {
    files.writeStatus({ pid: process.pid, ...server.poll() });
    if (isFirst) process.stdout.write(`${options.self} is listening on port ${server.port}\n`);
    await sleep(POLL_INTERVAL_MS);
  }
};

/** `args` defaults to the arguments of this process. */
export const readCommandLine = (env: NodeJS.ProcessEnv, args?: string[]): Omit<ServerOptions, "platform"> => {
  const { values, positionals } = parseArgs({
    args,
    options: { name: { type: "string" }, port: { type: "string" }, "max-events": { type: "string" } },
    allowPositionals: true,
  });
  const ports: Ports = Object.fromEntries(
    positionals.map((word) => word.split("=")).map(([name = "", port]) => [name, Number(port)]),
  );
  const { name: self = "" } = values;
  const { CLUSTER_TOKEN: token = "", CONFORMANCE_SEED: seed = "1" } = env;
  const port = Number(values.port);
  if (token === "" || ![port, ports[self], ...Object.values(ports)].every(Number.isInteger))
    throw new Error(USAGE);
  const maxEvents = Number(values["max-events"] ?? Infinity);
  const nodes = Object.keys(ports);
  return { self, nodes, token, port, ports, maxEvents, seed: Number(seed), limits: SERVER_LIMITS };
};
