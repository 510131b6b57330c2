// Runs a throwaway PostgreSQL server on the loopback interface.
import { execFile, execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import {
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { openSession } from "./session.mjs";

const HOST = "127.0.0.1";
const PROGRAMS = ["initdb", "postgres", "pg_isready", "psql"];
/** Debian and Ubuntu install each version here, and do not put the server on the PATH. */
const DEBIAN_ROOT = "/usr/lib/postgresql";

const run = promisify(execFile);

/**
 * Starts a server, and calls `workload` with a function that opens a session. Stops the server and deletes its
 * data when the workload ends or fails, or when `signal` is aborted.
 *
 * @param {(connect: () => import("./session.mjs").Session) => Promise<void>} workload
 * @param {AbortSignal} signal
 */
export const withPostgres = async (workload, signal) => {
  const bin = findBinDirectory();
  const owner = findOwner();
  const port = String(await findFreePort());
  // The caller's PG* variables are not passed on, because they could select another server.
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("PG"))),
    ...{ PGHOST: HOST, PGPORT: port, PGUSER: "postgres", PGPASSWORD: randomUUID(), LC_ALL: "C" },
  };
  const directory = mkdtempSync(path.join(os.tmpdir(), "tla-postgres-"));
  const options = { env, cwd: directory, ...owner };
  /** @type {(() => Promise<unknown>)[]} */
  const cleanups = [];
  /** Starts a program that `stopSignal` ends. */
  const start = (
    /** @type {string} */ name,
    /** @type {string[]} */ args,
    /** @type {NodeJS.Signals} */ stopSignal,
  ) => {
    const child = spawn(path.join(bin, name), args, options);
    const closed = once(child, "close");
    cleanups.push(() => {
      child.kill(stopSignal);
      return closed;
    });
    return child;
  };
  try {
    const passwordFile = path.join(directory, "password");
    writeFileSync(passwordFile, env.PGPASSWORD);
    if (owner) for (const file of [directory, passwordFile]) chownSync(file, owner.uid, owner.gid);
    const initArgs = [
      "-D",
      "data",
      "-U",
      "postgres",
      "-A",
      "scram-sha-256",
      "--pwfile=password",
      "--no-sync",
    ];
    await run(path.join(bin, "initdb"), initArgs, options);
    signal.throwIfAborted();
    // SIGINT is PostgreSQL's fast shutdown. The empty -k disables the Unix socket.
    const server = start("postgres", ["-D", "data", "-h", HOST, "-p", port, "-k", ""], "SIGINT");
    await waitUntilReady(server, () => run(path.join(bin, "pg_isready"), [], options), signal);
    const connect = () => openSession(start("psql", ["-X", "-q", "-A", "-t"], "SIGTERM"));
    await Promise.race([workload(connect), once(signal, "abort")]);
    signal.throwIfAborted();
  } finally {
    await Promise.allSettled(cleanups.map((cleanup) => cleanup()));
    rmSync(directory, { recursive: true, force: true });
  }
};

const findBinDirectory = () => {
  const { POSTGRES_BIN, PATH = "" } = process.env;
  const debianDirectories = (existsSync(DEBIAN_ROOT) ? readdirSync(DEBIAN_ROOT) : [])
    .toSorted((left, right) => Number(right) - Number(left))
    .map((version) => path.join(DEBIAN_ROOT, version, "bin"));
  const candidates = POSTGRES_BIN ? [POSTGRES_BIN] : [...PATH.split(path.delimiter), ...debianDirectories];
  const bin = candidates.find((directory) =>
    PROGRAMS.every((name) => existsSync(path.join(directory, name))),
  );
  if (bin !== undefined) return realpathSync(bin);
  throw new Error(
    `PostgreSQL was not found ${POSTGRES_BIN ? `in ${POSTGRES_BIN}` : `on the PATH or in ${DEBIAN_ROOT}`}. ` +
      `Install it (apt install postgresql, brew install postgresql), or set POSTGRES_BIN to the directory that contains ${PROGRAMS.join(", ")}.`,
  );
};

/** PostgreSQL refuses to run as root, so root runs it as `nobody`. */
const findOwner = () => {
  const id = (/** @type {string} */ flag) =>
    Number(execFileSync("id", [flag, "nobody"], { encoding: "utf8" }));
  return process.getuid?.() === 0 ? { uid: id("-u"), gid: id("-g") } : undefined;
};

const findFreePort = async () => {
  const listener = createServer().listen(0, HOST);
  await once(listener, "listening");
  const { port } = listener.address();
  await once(listener.close(), "close");
  return port;
};

/**
 * @param {import("node:child_process").ChildProcessWithoutNullStreams} server
 * @param {() => Promise<unknown>} ping Rejects while the server does not accept connections.
 * @param {AbortSignal} signal
 */
const waitUntilReady = async (server, ping, signal) => {
  let log = "";
  server.stderr.on("data", (chunk) => (log += chunk));
  while (server.exitCode === null && server.signalCode === null) {
    const [{ status }] = await Promise.allSettled([ping()]);
    signal.throwIfAborted();
    if (status === "fulfilled") return;
    await sleep(50);
  }
  throw new Error(`PostgreSQL did not start:\n${log}`);
};
