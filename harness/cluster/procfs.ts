import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, readSync } from "node:fs";
import { endianness } from "node:os";
import { tryOrNull } from "../common/files.ts";

// Reads Linux's /proc. On other systems, these functions find nothing.

/** Identifies the processes of a node. */
export interface ProcessSet {
  /** The process groups that were started for it. */
  readonly groups: readonly number[];
  /** The file that its processes inherit as descriptor 3 and as a variable, which marks those that leave their group. */
  readonly marker: string;
  /** The process that holds its private network. All others in that network belong to the node, except for this one's group. */
  readonly gateway?: number | undefined;
}

export const MARKER_VARIABLE = "CONFORMANCE_MARKER";

/** Returns the name of the network namespace of a process. */
export const networkOf = (pid: number): string | null => tryOrNull(() => readlinkSync(`/proc/${pid}/ns/net`));

const START_TIME = 19;

/** Returns the fields that follow the program's name, which is in parentheses and may contain any character. */
const readStatus = (pid: string): readonly string[] => {
  const stat = tryOrNull(() => readFileSync(`/proc/${pid}/stat`, "utf8"));
  return stat?.slice(stat.lastIndexOf(")") + 2).split(" ") ?? [];
};

/** Returns the live processes of each set, including their descendants. */
export const listProcesses = (sets: readonly ProcessSet[]): readonly (readonly number[])[] => {
  const ownStart = Number(readStatus("self")[START_TIME]);
  const processes = (tryOrNull(() => readdirSync("/proc")) ?? []).flatMap((name) => {
    const status = /^\d+$/u.test(name) ? readStatus(name) : [];
    const [state, parent, group] = status;
    if (state === undefined || state === "Z" || Number(status[START_TIME]) < ownStart) return [];
    return {
      pid: Number(name),
      parent: Number(parent),
      group: Number(group),
      marker: tryOrNull(() => readlinkSync(`/proc/${name}/fd/3`)),
      environment: tryOrNull(() => readFileSync(`/proc/${name}/environ`)),
    };
  });
  return sets.map(({ groups, marker, gateway }) => {
    const network = gateway === undefined ? null : networkOf(gateway);
    const isPrivate = network !== null && network !== networkOf(process.pid);
    const pids = new Set(
      processes
        .filter(
          (entry) =>
            entry.marker === marker ||
            groups.includes(entry.group) ||
            entry.environment?.includes(`${MARKER_VARIABLE}=${marker}\0`) === true ||
            (isPrivate && entry.group !== gateway && networkOf(entry.pid) === network),
        )
        .map(({ pid }) => pid),
    );
    // The set grows during iteration.
    for (const pid of pids) for (const child of processes) if (child.parent === pid) pids.add(child.pid);
    return [...pids];
  });
};

/** Returns the inodes of the sockets that some processes have open. */
export const listSockets = (pids: readonly number[]): readonly string[] =>
  pids.flatMap((pid) =>
    (tryOrNull(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap(
      (descriptor) =>
        /^socket:\[(\d+)\]$/u.exec(
          tryOrNull(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`)) ?? "",
        )?.[1] ?? [],
    ),
  );

export interface SocketEntry {
  /** The local address. An IPv4 address of an IPv6 socket has its IPv4 form. */
  readonly address: string;
  readonly localPort: number;
  readonly remotePort: number;
  readonly inode: string;
}

/** Lists the TCP sockets that some process has open. Java connects to IPv4 addresses from IPv6 sockets. */
export const listConnections = (): readonly SocketEntry[] => readSocketTables(process.pid, "tcp");

/** Lists the UDP sockets in the network of a process. */
export const listUdpSockets = (pid: number): readonly SocketEntry[] => readSocketTables(pid, "udp");

/** Lists the listening TCP sockets in the network of a process. */
export const listListeners = (pid: number): readonly SocketEntry[] =>
  readSocketTables(pid, "tcp", readListenerRows).filter(({ remotePort }) => remotePort === 0);

/** Returns the number of listening and connected TCP sockets in the network of a process. No table is searched. */
export const countTcpSockets = (pid: number): number =>
  ["sockstat", "sockstat6"]
    .map((name) => tryOrNull(() => readFileSync(`/proc/${pid}/net/${name}`, "utf8")) ?? "")
    .reduce((sum, text) => sum + Number(/^TCP6?: inuse (\d+)/mu.exec(text)?.[1] ?? 0), 0);

const readSocketTables = (
  pid: number,
  protocol: "tcp" | "udp",
  read = (file: string): string => readFileSync(file, "utf8"),
): readonly SocketEntry[] =>
  [protocol, `${protocol}6`].flatMap((table) =>
    (tryOrNull(() => read(`/proc/${pid}/net/${table}`)) ?? "")
      .split("\n")
      .slice(1)
      .flatMap((row) => {
        const fields = row.trim().split(/ +/u);
        const portAt = (column: number): number => Number.parseInt(fields[column]?.slice(-4) ?? "", 16);
        const inode = fields[9] ?? "0";
        if (inode === "0") return [];
        return {
          address: parseAddress(fields[1]?.slice(0, -5) ?? ""),
          localPort: portAt(1),
          remotePort: portAt(2),
          inode,
        };
      }),
  );

const CONNECTED_ROW = /^ *\d+: \S+ \S+:(?!0000)\w{4} /mu;

/** Listening sockets come first in a table, so the rows of the connections, which may be thousands, are not read. */
const readListenerRows = (file: string): string => {
  const descriptor = openSync(file, "r");
  const buffer = Buffer.alloc(2048);
  try {
    for (let text = ""; ;) {
      const length = readSync(descriptor, buffer);
      text += buffer.toString("latin1", 0, length);
      if (length === 0 || CONNECTED_ROW.test(text)) return text.slice(0, text.lastIndexOf("\n") + 1);
    }
  } finally {
    closeSync(descriptor);
  }
};

/** The kernel prints an address as 32-bit words in the byte order of the machine. */
const parseAddress = (hex: string): string => {
  const bytes = Buffer.from(hex, "hex");
  const text = (endianness() === "LE" ? bytes.swap32() : bytes).toString("hex");
  return bytes.length === 4 || /^0{20}ffff/u.test(text)
    ? bytes.subarray(-4).join(".")
    : text.replaceAll(/.{4}(?!$)/gu, "$&:");
};
