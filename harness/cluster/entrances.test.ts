import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { Entrances } from "./entrances.ts";
import { HOST, listenOnFreePort } from "./ports.ts";

test.skipIf(!existsSync("/proc/net/tcp")).for([true, false])(
  "an entrance is open while its node listens and is up (own table of sockets: %s)",
  { timeout: 60_000 },
  async (hasOwnSocketTable) => {
    const node = createServer();
    const port = await listenOnFreePort(node);
    let openCount = 0;
    const open = (): Promise<readonly Server[]> => {
      openCount += 1;
      return Promise.resolve([{ close: () => (openCount -= 1) } as unknown as Server]);
    };
    const entrances = new Entrances({ pid: process.pid, hasOwnSocketTable }, [port], open);
    onTestFinished(() => entrances.stop().finally(() => node.close()));
    const becomes = (count: number) =>
      expect.poll(() => openCount, { timeout: 20_000, interval: 5 }).toBe(count);
    entrances.start(1);
    await becomes(1);
    expect(entrances.addressOf(port)).toBe(HOST);
    node.close();
    await becomes(0);
    await once(node.listen(port, HOST), "listening");
    await becomes(1);
    await entrances.stop();
    expect(openCount).toBe(0);
  },
);
