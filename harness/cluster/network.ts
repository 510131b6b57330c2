import { startThread } from "../replay/driverFile/thread.ts";
import type { Links } from "./links.ts";
import type { ProxyCall } from "./proxyHost.ts";
import { ClusterError } from "./settings.ts";

/** Calls the proxies or the private network in their thread. */
export class Network {
  readonly #thread: ReturnType<typeof startThread>;
  readonly #pending = new Map<number, (result: unknown) => void>();
  readonly #failed: Promise<never>;
  #calls = 0;

  constructor(isPrivate: boolean) {
    this.#thread = startThread("proxyHost", { isPrivate }, import.meta.url);
    const { port, worker } = this.#thread;
    port.on("message", ({ id, result }: { readonly id: number; readonly result: unknown }) => {
      this.#pending.get(id)?.(result);
      this.#pending.delete(id);
    });
    port.ref();
    this.#failed = new Promise((_, reject) => {
      // An error keeps its fields between threads, but not its class.
      worker.on("error", ({ message, repair }: Error & { readonly repair?: string }) =>
        reject(
          new ClusterError(
            repair === undefined ? `the network of the cluster failed: ${message}` : message,
            repair ?? "Allow this process to listen on 127.0.0.1 and to open enough files.",
          ),
        ),
      );
    });
    this.#failed.catch(() => undefined);
  }

  call<Method extends keyof Links>(
    method: Method,
    ...args: Parameters<Links[Method]>
  ): Promise<Awaited<ReturnType<Links[Method]>>> {
    const id = (this.#calls += 1);
    const answered = new Promise((resolve) => void this.#pending.set(id, resolve));
    this.#thread.port.postMessage({ id, method, args } satisfies ProxyCall);
    return Promise.race([answered, this.#failed]) as Promise<Awaited<ReturnType<Links[Method]>>>;
  }

  /** Closes all ports and connections. */
  async close(): Promise<void> {
    await this.call("close").catch(() => undefined);
    this.#thread.port.close();
    await this.#thread.worker.terminate();
  }
}
