import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { Server } from "node:net";
import { errorCode } from "../common/files.ts";

export const HOST = "127.0.0.1";

export const isAnyAddress = (address: string): boolean => /^[0.:]+$/u.test(address);

/** Above the ports to which `fetch` and browsers refuse to connect. The highest of them is 10080. */
export const FIRST_PORT = 10_081;
/** Below the ephemeral ports, where an outgoing connection could take the port of a crashed server. */
export const LAST_PORT = 32_000;
const ATTEMPTS = 100;

/** Makes a server listen on a port of the loopback interface that is free for TCP and UDP, and returns the port. */
export const listenOnFreePort = async (server: Server): Promise<number> => {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(FIRST_PORT, LAST_PORT);
    const probe = createSocket("udp4");
    try {
      await once(probe.bind(port, HOST), "listening");
      await once(server.listen(port, HOST), "listening");
      return port;
    } catch (error) {
      if (errorCode(error) !== "EADDRINUSE" || attempt === ATTEMPTS) throw error;
    } finally {
      probe.close();
    }
  }
};
