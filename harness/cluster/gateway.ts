import { spawn, type ChildProcess } from "node:child_process";
import type { Socket as UdpSocket } from "node:dgram";
import type { EventEmitter } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { networkInterfaces } from "node:os";
import { errorCode } from "../common/files.ts";
import { errorToString } from "../common/text.ts";
import { hostCommand } from "../common/threads.ts";
import type { GatewayMessage, GatewayRequest } from "./gatewayHost.ts";
import { networkOf } from "./procfs.ts";
import { ClusterError } from "./settings.ts";

/** What a program needs to join the network of a node. */
export interface Namespace {
  /** The process that holds the namespace. Its group does not belong to the node. */
  readonly pid: number;
  readonly nsenter: string;
}

/** What the scripts print about a program that is not installed. */
const MISSING = "is missing";

/** Each script has the runner's network as `$0`, which it must never take for its own. */
const REQUIRE_OWN_NETWORK = `own=$(readlink /proc/self/ns/net) && [ "$own" != "$0" ] || exit`;

/**
 * Runs in an outer network, whose setting gives the node's network its own table of sockets (Linux 6.1). Listing the
 * node's ports then takes 0.2 ms, where a search of the machine's table takes 10 ms.
 */
const OUTER_SCRIPT = `${REQUIRE_OWN_NETWORK}
echo 4096 2>/dev/null >/proc/sys/net/ipv4/tcp_child_ehash_entries
exec unshare --net "$@"`;

/**
 * Runs in the node's network. It waits for its user ids and addresses, and runs the gateway. When the gateway ends, as it
 * does with the runner, it kills all that use the network.
 */
const SCRIPT = `${REQUIRE_OWN_NETWORK}
PATH=$PATH:/usr/sbin:/sbin
command -v ip >/dev/null || { echo "ip ${MISSING}" >&2; exit; }
command -v nsenter || { echo "nsenter ${MISSING}" >&2; exit; }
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
const ADD_CAPABILITIES = `Root needs the capabilities SETUID, SETGID and SETFCAP for this: add them (docker run --cap-add ...), or run as an ordinary user. ${USE_PROXIES}`;

/** Owns the network namespace of one node, and obtains sockets in it. */
export class Gateway {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (socket: unknown) => void>();
  /** The open sockets from `listen` and `bind`, by the id of their request. */
  readonly #sockets = new Map<number, EventEmitter>();
  readonly #ended: Promise<unknown>;
  #requests = 0;
  #isClosing = false;
  hasOwnSocketTable: boolean = false;

  constructor() {
    if (process.platform !== "linux") throw unavailable("it needs Linux");
    const gateway = hostCommand("gatewayHost", import.meta.url);
    const runner = networkOf(process.pid) ?? "";
    const shell = ["sh", "-c", OUTER_SCRIPT, runner, "sh", "-c", SCRIPT, runner, ...gateway];
    this.#child = spawn("unshare", ["--user", "--keep-caps", "--net", ...shell], {
      cwd: "/",
      env: { ...process.env, NODE_OPTIONS: undefined },
      stdio: ["pipe", "pipe", "pipe", "ipc"],
      detached: true,
    });
    let errors = "";
    this.#child.stdin?.on("error", () => undefined);
    this.#child.stderr?.on("data", (text: Buffer) => (errors += text.toString()));
    this.#child.on("error", () => (errors ||= `unshare ${MISSING}`));
    this.#child.on("message", (message: GatewayMessage, socket) => {
      // The caller of the request must first get the chance to add its listener.
      if ("earlyFor" in message) return void setImmediate(() => this.#emitEarly(message, socket));
      if ("hasOwnSocketTable" in message) this.hasOwnSocketTable = message.hasOwnSocketTable;
      const id = "id" in message ? message.id : 0;
      this.#pending.get(id)?.(socket);
      this.#pending.delete(id);
    });
    this.#ended = new Promise((resolve) => void this.#child.on("close", resolve));
    this.#child.on("close", () => {
      // This ends the thread, which network.ts reports.
      if (!this.#isClosing) throw unavailable(errors.trim() || "its gateway has ended");
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Resolves when the namespace can be used. */
  async open(): Promise<Namespace> {
    const { pid = 0, stdin, stdout } = this.#child;
    const started = new Promise((resolve) => void this.#pending.set(0, resolve));
    const line = await new Promise((resolve) => void stdout?.once("data", resolve));
    try {
      mapIds(pid);
    } catch (error) {
      const lacksCapability = process.geteuid?.() === 0 && errorCode(error) === "EPERM";
      throw unavailable(errorToString(error), lacksCapability ? ADD_CAPABILITIES : ALLOW);
    }
    stdin?.end(`${machineAddresses().join(" ")}\n`);
    await started;
    return { pid, nsenter: String(line).trim() };
  }

  listen(port: number): Promise<Server> {
    return this.#occupy("listen", port) as Promise<Server>;
  }

  /** Opens a UDP socket. */
  bind(port: number, address: string | undefined): Promise<UdpSocket> {
    return this.#occupy("bind", port, address) as Promise<UdpSocket>;
  }

  /** Returns undefined if the connection is refused. */
  connect(port: number, address: string | undefined): Promise<Socket | undefined> {
    return this.#request("connect", port, address) as Promise<Socket | undefined>;
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    // `disconnect()` would keep the event "close" from being emitted.
    this.#child.send("exit", () => undefined);
    await this.#ended;
  }

  async #occupy(kind: "listen" | "bind", port: number, address?: string): Promise<EventEmitter> {
    const reply = this.#request(kind, port, address);
    const id = this.#requests;
    const socket = (await reply) as EventEmitter | undefined;
    if (socket === undefined) throw new Error(`a node uses the port ${port} of another node`);
    this.#sockets.set(id, socket);
    return socket.on("close", () => this.#sockets.delete(id));
  }

  #emitEarly(
    { earlyFor, datagram }: Extract<GatewayMessage, { earlyFor: number }>,
    connection: unknown,
  ): void {
    const socket = this.#sockets.get(earlyFor);
    if (datagram !== undefined) socket?.emit("message", Buffer.from(datagram[0], "base64"), datagram[1]);
    else if (socket?.emit("connection", connection) !== true)
      (connection as Socket | undefined)?.resetAndDestroy();
  }

  #request(kind: GatewayRequest["kind"], port: number, address?: string): Promise<unknown> {
    const id = (this.#requests += 1);
    this.#child.send({ id, kind, port, address } satisfies GatewayRequest, () => undefined);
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

const unavailable = (
  reason: string,
  repair = reason.includes(MISSING) || reason.includes("keep-caps") ? INSTALL : ALLOW,
): ClusterError =>
  new ClusterError(
    `cannot give the nodes a private network: ${reason}`,
    process.platform === "linux" ? repair : `Run the test in a Linux container. ${USE_PROXIES}`,
  );
