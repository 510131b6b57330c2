import type { Socket } from "node:net";
import type { Range } from "../../traces/scenario/faults.ts";

export interface LinkState {
  readonly isCut: boolean;
  readonly delay: Range;
}

export const HEALTHY: LinkState = { isCut: false, delay: { min: 0, max: 0 } };

/** Beyond this, the sender is blocked, as by a full TCP window. */
const MAX_HELD_BYTES = 1024 * 1024;

export interface Delayed {
  readonly sentAt: number;
  readonly delayMs: number;
}

export const drawDelay = ({ delay: { min, max } }: LinkState): Delayed => ({
  sentAt: performance.now(),
  delayMs: min + Math.random() * (max - min),
});

/** A delay that is shortened or healed also releases what it holds. */
export const remainingDelay = ({ sentAt, delayMs }: Delayed, { delay }: LinkState): number =>
  sentAt + Math.min(delayMs, delay.max) - performance.now();

export interface FlowHooks {
  /** May return a promise for which the bytes that have just arrived must wait. */
  readonly beforeData?: () => Promise<void> | undefined;
  /** Called when bytes enter the link. Opening and closing the connection count as 0 bytes. */
  readonly onSend?: (bytes: number) => void;
  /** Called when bytes reach a receiver that is still connected. */
  readonly onWrite?: (bytes: number) => void;
}

interface Held extends Delayed {
  readonly bytes: number;
  readonly deliver: () => void;
}

/** Forwards one direction of a connection. A cut link holds the bytes back: dropping them would corrupt the stream. */
export class Flow {
  readonly #source: Socket;
  readonly #link: () => LinkState;
  readonly #hooks: FlowHooks;
  readonly #queue: Held[] = [];
  #sink: Socket | undefined;
  #isWaiting = false;
  #heldBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  /** Call `open` or `attach` next. */
  constructor(source: Socket, link: () => LinkState, hooks: FlowHooks = {}) {
    this.#source = source;
    this.#link = link;
    this.#hooks = hooks;
    source.on("data", (bytes: Buffer) => {
      const ready = hooks.beforeData?.();
      if (ready !== undefined) this.#waitFor(() => ready);
      this.send(() => this.#write(bytes), bytes.length);
    });
    source.on("end", () => this.send(() => this.#sink?.end()));
    source.on("close", () => this.send(() => this.#sink?.destroySoon()));
    source.on("error", () => undefined);
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Connects to the receiver when the link allows it. */
  open(connect: () => Promise<Socket>): void {
    this.#waitFor(async () => this.attach(await connect()));
  }

  attach(sink: Socket): void {
    this.#sink = sink.on("drain", () => this.flush()).on("close", () => this.flush());
    this.flush();
  }

  /** Calls `deliver` when the link allows it, after everything that was sent before. */
  send(deliver: () => void, bytes = 0): void {
    this.#hooks.onSend?.(bytes);
    this.#queue.push({ ...drawDelay(this.#link()), bytes, deliver });
    this.#heldBytes += bytes;
    this.flush();
  }

  flush(): void {
    clearTimeout(this.#timer);
    const link = this.#link();
    while (!link.isCut && !this.#isWaiting && this.#sink?.writableNeedDrain !== true) {
      const [next] = this.#queue;
      if (next === undefined) break;
      const waitMs = remainingDelay(next, link);
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.flush(), waitMs);
        break;
      }
      this.#queue.shift();
      this.#heldBytes -= next.bytes;
      next.deliver();
    }
    if (this.#heldBytes > MAX_HELD_BYTES) this.#source.pause();
    else this.#source.resume();
  }

  #write(bytes: Buffer): void {
    if (this.#sink?.destroyed !== false) return;
    this.#sink.write(bytes);
    this.#hooks.onWrite?.(bytes.length);
  }

  /** Starts a task when the link allows it. Everything that is sent later waits until the task has ended. */
  #waitFor(task: () => Promise<void>): void {
    this.send(() => {
      this.#isWaiting = true;
      void task().then(() => {
        this.#isWaiting = false;
        this.flush();
      });
    });
  }
}
