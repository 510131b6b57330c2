import { spawn, type ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { networkInterfaces } from "node:os";
import { errorToString } from "../text.ts";
import { hostCommand } from "../threads.ts";
import type { GatewayRequest } from "./gatewayHost.ts";
import { networkOf } from "./procfs.ts";
import { ClusterError } from "./settings.ts";

/** What a program needs to join the network of a node. */
export interface Namespace {
  /** The process that holds the namespace. Its group does not belong to the node. */
  readonly pid: number;
  readonly nsenter: string;
}

/**
 * Runs in the new namespaces, with the runner's network as `$0`, which it must never take for its own. It waits for its
 * user ids and addresses, and runs the gateway. When the gateway ends, as it does with the runner, it kills all that use the network.
 */
const SCRIPT = `own=$(readlink /proc/self/ns/net) && [ "$own" != "$0" ] || exit
PATH=$PATH:/usr/sbin:/sbin
command -v ip >/dev/null || { echo "ip is missing" >&2; exit; }
command -v nsenter || { echo "nsenter is missing" >&2; exit; }
read -r addresses && ip link set lo up || exit
for address in $addresses; do ip address add "$address" dev lo 2>/dev/null; done
"$@"
for attempt in $(seq 500); do
  found=
  for process in /proc/[0-9]*; do
    [ $process != /proc/$$ ] && [ $process/ns/net -ef /proc/$$/ns/net ] && kill -KILL \${process#/proc/} && found=yes
  done 2>/dev/null
  [ "$found" ] || break
  sleep 0.01
done`;

const USE_PROXIES = `Or set network: "proxies", and give the nodes each other's advertise ports.`;
const INSTALL = `Install the packages util-linux (2.35 or newer) and iproute2. ${USE_PROXIES}`;
const ALLOW = [
  "Allow user namespaces.",
  "On Ubuntu, and as a step in GitHub Actions: echo 0 | sudo tee /proc/sys/kernel/apparmor_restrict_unprivileged_userns",
  "In Docker: docker run --security-opt seccomp=unconfined ...",
  USE_PROXIES,
].join("\n         ");

/** Owns the network namespace of one node, and obtains sockets in it. */
export class Gateway {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (socket: unknown) => void>();
  readonly #ended: Promise<unknown>;
  #requests = 0;
  #isClosing = false;

  constructor() {
    if (process.platform !== "linux") throw unavailable("it needs Linux");
    const gateway = hostCommand("gatewayHost", import.meta.url);
    const shell = ["sh", "-c", SCRIPT, networkOf(process.pid) ?? "", ...gateway];
    this.#child = spawn("unshare", ["--user", "--keep-caps", "--net", ...shell], {
      cwd: "/",
      env: { ...process.env, NODE_OPTIONS: undefined },
      stdio: ["pipe", "pipe", "pipe", "ipc"],
      detached: true,
    });
    let errors = "";
    this.#child.stdin?.on("error", () => undefined);
    this.#child.stderr?.on("data", (text: Buffer) => (errors += text.toString()));
    this.#child.on("error", () => (errors ||= "unshare is missing"));
    this.#child.on("message", (id: number, socket) => {
      this.#pending.get(id)?.(socket);
      this.#pending.delete(id);
    });
    this.#ended = new Promise((resolve) => void this.#child.on("close", resolve));
    this.#child.on("close", () => {
      // This ends the thread, which network.ts reports.
      if (!this.#isClosing) throw unavailable(errors.trim() || "its gateway has ended");
    });
  }

  /** Resolves when the namespace can be used. */
  async open(): Promise<Namespace> {
    const { pid = 0, stdin, stdout } = this.#child;
    const started = new Promise((resolve) => void this.#pending.set(0, resolve));
    const line = await new Promise((resolve) => void stdout?.once("data", resolve));
    try {
      mapIds(pid);
    } catch (error) {
      throw unavailable(errorToString(error));
    }
    stdin?.end(`${machineAddresses().join(" ")}\n`);
    await started;
    return { pid, nsenter: String(line).trim() };
  }

  async listen(port: number): Promise<Server> {
    const server = await this.#request("listen", port);
    if (server === undefined) throw new Error(`a node uses the port ${port} of another node`);
    return server as Server;
  }

  /** Returns undefined if the connection is refused. */
  connect(port: number): Promise<Socket | undefined> {
    return this.#request("connect", port) as Promise<Socket | undefined>;
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    // `disconnect()` would keep the event "close" from being emitted.
    this.#child.send("exit", () => undefined);
    await this.#ended;
  }

  #request(kind: GatewayRequest["kind"], port: number): Promise<unknown> {
    const id = (this.#requests += 1);
    this.#child.send({ id, kind, port } satisfies GatewayRequest, () => undefined);
    return new Promise((resolve) => void this.#pending.set(id, resolve));
  }
}

/** A server may announce the machine's name or address. Inside a namespace, these addresses lead nowhere else. */
export const machineAddresses = (): readonly string[] =>
  Object.values(networkInterfaces())
    .flatMap((entries) => entries ?? [])
    .flatMap(({ address, internal, scopeid = 0 }) => (internal || scopeid !== 0 ? [] : address));

/** Every id means the same inside the namespace, so an ordinary user is not root there, and root can become any user. */
const mapIds = (pid: number): void => {
  const isRoot = process.geteuid?.() === 0;
  if (!isRoot) writeFileSync(`/proc/${pid}/setgroups`, "deny");
  for (const [map, id] of Object.entries({ uid_map: process.geteuid?.(), gid_map: process.getegid?.() }))
    writeFileSync(
      `/proc/${pid}/${map}`,
      isRoot
        ? readFileSync(`/proc/self/${map}`, "utf8").replaceAll(/^ *(\d+) +\d+/gmu, "$1 $1")
        : `${id ?? ""} ${id ?? ""} 1`,
    );
};

const unavailable = (reason: string): ClusterError => {
  const repair = /is missing|keep-caps/u.test(reason) ? INSTALL : ALLOW;
  return new ClusterError(
    `cannot give the nodes a private network: ${reason}`,
    process.platform === "linux" ? repair : `Run the test in a Linux container. ${USE_PROXIES}`,
  );
};
