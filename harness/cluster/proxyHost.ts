import { workerData } from "node:worker_threads";
import type { Channel } from "../replay/driverFile/thread.ts";
import type { Links } from "./links.ts";
import { PrivateNetwork } from "./privateNetwork.ts";
import { Proxies } from "./proxies.ts";

// The thread that forwards all traffic. In the thread of the clients it would be starved, which is a fault of its own.

export interface ProxyCall {
  readonly id: number;
  readonly method: keyof Links;
  readonly args: readonly unknown[];
}

const { port, isPrivate } = workerData as Channel & { readonly isPrivate: boolean };
const links: Links = isPrivate ? new PrivateNetwork() : new Proxies();

const answer = async ({ id, method, args }: ProxyCall): Promise<void> => {
  const result: unknown = await Reflect.apply(links[method], links, args);
  port.postMessage({ id, result });
};

// A failure ends the thread, which network.ts reports.
port.on("message", (call: ProxyCall) => void answer(call));
