import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { tryOrNull } from "../files.ts";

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

export interface Connection {
  readonly localPort: number;
  readonly remotePort: number;
  readonly inode: string;
}

/** Lists the TCP sockets that some process has open. Java connects to IPv4 addresses from IPv6 sockets. */
export const listConnections = (): readonly Connection[] =>
  ["tcp", "tcp6"].flatMap((table) =>
    (tryOrNull(() => readFileSync(`/proc/net/${table}`, "utf8")) ?? "")
      .split("\n")
      .slice(1)
      .flatMap((row) => {
        const fields = row.trim().split(/ +/u);
        const portAt = (column: number): number => Number.parseInt(fields[column]?.slice(-4) ?? "", 16);
        const inode = fields[9] ?? "0";
        return inode === "0" ? [] : { localPort: portAt(1), remotePort: portAt(2), inode };
      }),
  );
