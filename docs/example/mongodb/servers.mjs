// Starts a replica set of three unmodified mongod servers, with client.py as its workload.
import { execFile, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { cluster } from "tla-conformance";

const CLIENT = fileURLToPath(new URL("client.py", import.meta.url));
const VERBOSITY = { replication: { verbosity: 3, heartbeats: { verbosity: 0 } } };
const TIMEOUT_MS = 90_000;

/** @typedef {readonly import("tla-conformance").ClusterNode<"db">[]} Nodes */

/** @type {(mode: string, nodes: Nodes) => string[]} */
const clientArgs = (mode, nodes) => [CLIENT, mode, ...nodes.map(({ listen }) => String(listen.db))];

/** @type {(mode: string, nodes: Nodes) => Promise<unknown>} */
const runClient = (mode, nodes) =>
  promisify(execFile)("python3", clientArgs(mode, nodes), { timeout: TIMEOUT_MS });

const requirePrograms = () => {
  if (spawnSync("mongod", ["--version"]).status !== 0) {
    throw new Error("Cannot run mongod. Install MongoDB 8, and put mongod on the PATH.");
  }
  if (spawnSync("python3", ["-c", "import pymongo"]).status !== 0) {
    throw new Error("python3 cannot import MongoDB's driver. Run: pip install pymongo");
  }
};

/** @param {"write" | "reconfigure"} workload */
export const replicaSet = (workload) =>
  cluster({
    network: "private",
    nodes: ["n1", "n2", "n3"],
    ports: ["db"],
    setup({ name }) {
      if (name === "n1") requirePrograms();
    },
    command: ({ dir, listen }) => [
      "mongod",
      "--replSet=rs",
      "--bind_ip=127.0.0.1",
      `--port=${listen.db}`,
      "--nounixsocket",
      `--dbpath=${dir}`,
      "--oplogSize=50",
      "--wiredTigerCacheSizeGB=0.25",
      "--setParameter=diagnosticDataCollectionEnabled=false",
      "--setParameter=shutdownTimeoutMillisForSignaledShutdown=100",
      `--setParameter=logComponentVerbosity=${JSON.stringify(VERBOSITY)}`,
    ],
    ready: (nodes) => runClient("initiate", nodes),
    clients: 1,
    client: ({ nodes }) => ["python3", ...clientArgs(workload, nodes)],
    // Restarts and rollbacks outlast the schedule.
    finish: ({ nodes }) => runClient("settle", nodes),
    minOperations: 0,
    timeout: TIMEOUT_MS,
    readyTimeout: TIMEOUT_MS,
    events: { elected: /"Election succeeded/, written: /^written$/ },
  });
