import type { Socket } from "node:net";
import type { Range } from "../../traces/scenario/faults.ts";

export interface LinkState {
  readonly isCut: boolean;
  readonly delay: Range;
}

export const HEALTHY: LinkState = { isCut: false, delay: { min: 0, max: 0 } };

/** Beyond this, the sender is blocked, as by a full TCP window. */
const MAX_HELD_BYTES = 1024 * 1024;

interface Held {
  readonly sentAt: number;
  readonly delayMs: number;
  readonly bytes: number;
  readonly deliver: () => void;
}

/** Forwards one direction of a connection. A cut link holds the bytes back: dropping them would corrupt the stream. */
export class Flow {
  readonly #source: Socket;
  readonly #link: () => LinkState;
  readonly #queue: Held[] = [];
  #sink: Socket | undefined;
  #isConnecting = false;
  #heldBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  /** Call `open` or `attach` next. */
  constructor(source: Socket, link: () => LinkState) {
    this.#source = source;
    this.#link = link;
    source.on("data", (bytes: Buffer) =>
      this.send(() => this.#sink?.destroyed === true || this.#sink?.write(bytes), bytes.length),
    );
    source.on("end", () => this.send(() => this.#sink?.end()));
    source.on("close", () => this.send(() => this.#sink?.destroySoon()));
    source.on("error", () => undefined);
  }

  /** Connects to the receiver when the link allows it. */
  open(connect: () => Promise<Socket>): void {
    this.send(() => {
      this.#isConnecting = true;
      void connect().then((sink) => this.attach(sink));
    });
  }

  attach(sink: Socket): void {
    this.#sink = sink.on("drain", () => this.flush()).on("close", () => this.flush());
    this.#isConnecting = false;
    this.flush();
  }

  /** Calls `deliver` when the link allows it, after everything that was sent before. */
  send(deliver: () => void, bytes = 0): void {
    const { min, max } = this.#link().delay;
    this.#queue.push({
      sentAt: performance.now(),
      delayMs: min + Math.random() * (max - min),
      bytes,
      deliver,
    });
    this.#heldBytes += bytes;
    this.flush();
  }

  flush(): void {
    clearTimeout(this.#timer);
    const { isCut, delay } = this.#link();
    while (!isCut && !this.#isConnecting && this.#sink?.writableNeedDrain !== true) {
      const [next] = this.#queue;
      if (next === undefined) break;
      // A delay that is shortened or healed also releases the bytes that it holds.
      const waitMs = next.sentAt + Math.min(next.delayMs, delay.max) - performance.now();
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
}
