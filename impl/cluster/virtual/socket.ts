import { EventEmitter } from "node:events";
import type { Link, Range } from "../../../traces/scenario/faults.ts";
import type { NodeId } from "../core.ts";
import type { Random } from "../prng.ts";
import type { Socket } from "../tcp/platform.ts";
import type { Scheduler, TaskOwner } from "./scheduler.ts";

/** The process that holds a socket. */
export interface SocketOwner extends TaskOwner {
  readonly node: NodeId;
  readonly beforeSend: () => void;
  /** Called when the process has read all that the other end has written to an open connection. */
  readonly onDrained: (sender: SocketOwner) => void;
  /** Called if the process closes a connection that has no fault. */
  readonly onNeedlessClose: (peer: NodeId) => void;
}

/** What a socket needs of its network. */
export interface Medium {
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** The sockets that have not been destroyed. */
  readonly sockets: Set<VirtualSocket>;
  readonly delayOf: (link: Link) => Range;
  readonly isCut: (link: Link) => boolean;
}

/** No timeout may end a handshake that is faster than this. */
const FAST_HANDSHAKE_MS = 300;

/** Node reads at most this much at a time. */
const MAX_READ_BYTES = 65_536;

/** One end of a TCP connection in memory. Bytes arrive in order, but reads split and join the writes at random. */
export class VirtualSocket extends EventEmitter implements Socket {
  readonly owner: SocketOwner;
  /** The other end, which is absent if the connection was refused. */
  peer: VirtualSocket | undefined;
  writableLength = 0;
  firstWrite: Buffer | undefined;
  isDestroyed = false;
  isReset = false;
  readonly #medium: Medium;
  readonly #openedAt: number;
  /** The writes that the peer has not read, with their times of arrival. */
  #unread: { readonly at: number; bytes: Buffer }[] = [];
  #deliveredBytes = 0;
  #isDelivering = false;
  #sendsClose = false;

  constructor(owner: SocketOwner, medium: Medium) {
    super();
    this.owner = owner;
    this.#medium = medium;
    this.#openedAt = medium.scheduler.now;
    medium.sockets.add(this);
  }

  /** Whether each end has read the other's first write, and has then stayed open. */
  get isEstablished(): boolean {
    return [this, this.peer].every(
      (end) => end?.firstWrite !== undefined && end.#deliveredBytes >= end.firstWrite.length,
    );
  }

  write(bytes: Buffer): void {
    this.owner.beforeSend();
    const { peer } = this;
    if (this.isDestroyed || this.isReset || peer === undefined) return;
    const { scheduler, random } = this.#medium;
    // Most handshakes are fast even on a slow link, which would otherwise never connect.
    const isFast = this.firstWrite === undefined && !random.oneIn(4);
    const { min, max } = this.#medium.delayOf({ from: this.owner.node, to: peer.owner.node });
    this.firstWrite ??= bytes;
    this.#unread.push({ at: scheduler.now + (isFast ? 1 : random.integer(min, max)), bytes });
    this.writableLength += bytes.length;
    this.transmit();
  }

  destroy(): void {
    if (this.isDestroyed) return;
    const isSlow = !this.isEstablished && this.#medium.scheduler.now - this.#openedAt > FAST_HANDSHAKE_MS;
    if (this.peer?.isDestroyed === false && !this.isReset && !isSlow)
      this.owner.onNeedlessClose(this.peer.owner.node);
    this.abandon();
    this.#sendsClose = true;
    this.transmit();
    this.#medium.scheduler.after(0, () => this.emit("close"), this.owner);
  }

  /** Closes this end without telling the peer, which may still read what has been written. */
  abandon(): void {
    // In the specs, no node completes a connection whose other end is gone. Real processes can, and the merge of their
    // traces then orders the two steps the other way round. A virtual cluster has one trace, so it loses these bytes.
    if (!this.isEstablished) this.#unread = [];
    this.isDestroyed = true;
    this.#medium.sockets.delete(this);
  }

  /** Lets the owner detect after a delay that the connection is broken. Bytes that arrive later are lost. */
  breakAfter({ min, max }: Range): void {
    const { scheduler, random } = this.#medium;
    this.isReset = true;
    scheduler.after(random.integer(min, max), () => this.#end(new Error("ECONNRESET")), this.owner);
  }

  /** Schedules the peer's next read. Call it again when a cut link is restored. */
  transmit(): void {
    const { peer } = this;
    const [next] = this.#unread;
    if (this.#isDelivering || peer?.isDestroyed !== false || (next === undefined && !this.#sendsClose))
      return;
    this.#isDelivering = true;
    const { scheduler } = this.#medium;
    scheduler.after((next?.at ?? 0) - scheduler.now, () => this.#deliver(peer), peer.owner);
  }

  #deliver(peer: VirtualSocket): void {
    this.#isDelivering = false;
    if (peer.isDestroyed || this.#medium.isCut({ from: this.owner.node, to: peer.owner.node })) return;
    if (this.#unread.length === 0) {
      if (this.#sendsClose) peer.#end();
      return;
    }
    const chunk = this.#takeChunk();
    peer.emit("data", chunk);
    if (!this.#medium.sockets.has(peer)) return;
    this.#deliveredBytes += chunk.length;
    if (this.writableLength === 0 && this.isEstablished && !this.isDestroyed && !this.isReset)
      peer.owner.onDrained(this.owner);
    this.transmit();
  }

  #takeChunk(): Buffer {
    const { scheduler, random } = this.#medium;
    let room = random.integer(1, random.oneOf([4, 200, MAX_READ_BYTES, MAX_READ_BYTES]));
    const parts: Buffer[] = [];
    for (
      let [next] = this.#unread;
      next !== undefined && next.at <= scheduler.now && room > 0;
      [next] = this.#unread
    ) {
      const part = next.bytes.subarray(0, room);
      parts.push(part);
      room -= part.length;
      this.writableLength -= part.length;
      next.bytes = next.bytes.subarray(part.length);
      if (next.bytes.length === 0) this.#unread.shift();
    }
    return Buffer.concat(parts);
  }

  #end(error?: Error): void {
    if (this.isDestroyed) return;
    this.abandon();
    if (error !== undefined) this.emit("error", error);
    this.emit("close");
  }
}
