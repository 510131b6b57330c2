import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo, Server } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { FileSystem, Platform, Socket } from "../cluster/tcp/platform.ts";
import { locate } from "./repository.ts";

// The simulator replaces the platform, and a short run of real processes survives many of its bugs. These checks compare it
// with the operating system. A busy machine can make them miss a bug, but not report one.

type Violation = readonly [member: keyof Platform, text: string];

/** Returns how a real platform breaks the promises of its interface. */
export const findPlatformViolations = async (platform: Platform): Promise<readonly string[]> =>
  [
    ...clockViolations(platform),
    ...fileViolations(platform.files).map((text): Violation => ["files", text]),
    ...(await timerViolations(platform)).map((text): Violation => ["setTimer", text]),
    ...(await socketViolations(platform)),
  ].map(([member, text]) => `${locate("impl/cluster/tcp/platform.ts", `  ${member}:`)}: ${member} ${text}`);

const MAX_POLLS = 500;

/** Returns whether a condition comes true. */
const eventually = async (condition: () => boolean): Promise<boolean> => {
  for (let polls = 0; polls < MAX_POLLS && !condition(); polls++) await sleep(10);
  return condition();
};

const CLOCKS = [
  ["now", "the process", () => performance.now()],
  ["machineTime", "the machine", () => Number(process.hrtime.bigint()) / 1e6],
] as const;

const clockViolations = (platform: Platform): readonly Violation[] =>
  CLOCKS.flatMap(([member, owner, read]): readonly Violation[] => {
    const [before, actual, after] = [Math.floor(read()), platform[member](), Math.ceil(read())];
    if (Number.isInteger(actual) && before <= actual && actual <= after) return [];
    return [
      [
        member,
        `returns ${actual}, expected ${before}, the whole milliseconds on the monotonic clock of ${owner}`,
      ],
    ];
  });

const TIMER_MS = 40;
/** Node rounds the start of a timer to a millisecond. */
const TOLERANCE_MS = 3;

const timerViolations = async ({ setTimer }: Platform): Promise<readonly string[]> => {
  const [start, firings, cancelledFirings] = [performance.now(), [] as number[], [] as number[]];
  const cancel = setTimer(() => firings.push(Math.round(performance.now() - start)), TIMER_MS);
  setTimer(() => cancelledFirings.push(0), 0)();
  // Node fires the timers that are due earlier before it runs an immediate, however late that is.
  await sleep(TIMER_MS + TOLERANCE_MS).then(() => setImmediate());
  const isLate = firings.length === 0;
  await eventually(() => firings.length > 0);
  await sleep(TIMER_MS + TOLERANCE_MS);
  cancel();
  const [first] = firings;
  if (first === undefined) return [`does not fire a timer of ${TIMER_MS} ms`];
  return [
    ...(isLate || first < TIMER_MS - TOLERANCE_MS
      ? [`fires after ${first} ms, expected ${TIMER_MS} ms`]
      : []),
    ...(firings.length > 1 ? ["fires a timer more than once"] : []),
    ...(cancelledFirings.length > 0 ? ["fires a timer that was cancelled"] : []),
  ];
};

const throws = (call: () => void): boolean => {
  try {
    call();
    return false;
  } catch {
    return true;
  }
};

const UNUSED_DESCRIPTOR = 2 ** 30;

/** Only a power failure shows whether a sync has worked, but a call that cannot fail has not reached the system. */
const fileViolations = (files: FileSystem): readonly string[] => {
  const directory = mkdtempSync(path.join(tmpdir(), "platform-"));
  const file = path.join(directory, "file");
  try {
    files.writeFileSync(file, "whole, torn");
    files.truncateSync(file, "whole".length);
    const text = files.readFileSync(file).toString();
    const syncs = {
      fdatasyncSync: throws(() => files.fdatasyncSync(UNUSED_DESCRIPTOR)),
      syncDirectory: process.platform === "win32" || throws(() => files.syncDirectory(`${file}.missing`)),
    };
    return [
      ...(text === "whole" ? [] : [`leaves "${text}" after truncateSync, expected "whole"`]),
      ...Object.entries(syncs).flatMap(([name, hasFailed]) =>
        hasFailed ? [] : `reports no error from ${name} for a file that does not exist`,
      ),
    ];
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

/** Node publishes each server that has bound its port. */
const LISTENING = "tracing:net.server.listen:asyncEnd";

const socketViolations = async (platform: Platform): Promise<readonly Violation[]> => {
  const [accepted, addresses] = [[] as WatchedSocket[], [] as AddressInfo[]];
  const noteAddress = (message: unknown): void =>
    void addresses.push((message as { readonly server: Server }).server.address() as AddressInfo);
  subscribe(LISTENING, noteAddress);
  const listener = await platform.listen(0, (socket) => accepted.push(watch(socket)));
  unsubscribe(LISTENING, noteAddress);
  if ("reason" in listener) return [["listen", `cannot bind a free port: ${listener.reason}`]];
  const checkConnection = async (sender: "dialer" | "acceptor"): Promise<readonly Violation[]> => {
    const dialer = watch(platform.connect(listener.port));
    await eventually(() => accepted.length > 0);
    const acceptor = accepted.pop();
    if (acceptor === undefined) {
      dialer.socket.destroy();
      return [["connect", "does not reach a port on which listen accepts"]];
    }
    return sender === "dialer"
      ? closingViolations(dialer, acceptor, "listen")
      : closingViolations(acceptor, dialer, "connect");
  };
  try {
    const { address = "another port" } = addresses.find(({ port }) => port === listener.port) ?? {};
    if (address !== "127.0.0.1") return [["listen", `binds ${address}, expected 127.0.0.1`]];
    return [...(await checkConnection("dialer")), ...(await checkConnection("acceptor"))];
  } finally {
    listener.close();
  }
};

interface WatchedSocket {
  readonly socket: Socket;
  readonly chunks: unknown[];
  isClosed: boolean;
}

const watch = (socket: Socket): WatchedSocket => {
  const watched: WatchedSocket = { socket, chunks: [], isClosed: false };
  socket.on("error", () => undefined);
  socket.on("data", (chunk) => watched.chunks.push(chunk));
  socket.on("close", () => (watched.isClosed = true));
  return watched;
};

/** It is not valid as text. */
const BYTE = Buffer.of(0xff);

/** Sends a byte, and closes the connection. `member` has created the receiving socket. */
const closingViolations = async (
  sender: WatchedSocket,
  receiver: WatchedSocket,
  member: keyof Platform,
): Promise<readonly Violation[]> => {
  sender.socket.write(BYTE);
  await eventually(() => receiver.chunks.length > 0);
  sender.socket.destroy();
  const hasNoticed = await eventually(() => receiver.isClosed);
  receiver.socket.destroy();
  const [chunk] = receiver.chunks;
  if (!Buffer.isBuffer(chunk) || !chunk.equals(BYTE))
    return [[member, "creates a socket that does not deliver the bytes that its peer has written"]];
  return hasNoticed ? [] : [[member, "creates a socket that does not close when its peer has closed it"]];
};
