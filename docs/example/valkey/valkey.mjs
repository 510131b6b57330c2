// Starts three nodes, each with a Valkey server and a Sentinel. The first node is the initial primary.
import { on } from "node:events";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";

/** The idle connections to each port. */
const idle = {};

/** Sends commands, and returns the lines of the replies without their lengths. */
export const send = async (port, commands, signal) => {
  idle[port] = (idle[port] ?? []).filter((socket) => socket.readyState === "open");
  const socket = idle[port].pop() ?? connect(port, "127.0.0.1").on("error", () => {});
  socket.write([...commands, "PING end", ""].join("\r\n"));
  let text = "";
  for await (const [chunk] of on(socket, "data", { signal, close: ["close"] })) {
    text += chunk;
    if (/^-/m.test(text)) break;
    if (!text.endsWith("\nend\r\n")) continue;
    idle[port].push(socket);
    return text.match(/^[^*$\r\n].*/gm).slice(0, -1);
  }
  socket.destroy();
  throw new Error(text || "the connection was closed");
};

/** Returns the primary according to the Sentinel of a node. */
export const primaryOf = async (node, nodes, signal) => {
  const [, port] = await send(node.listen.sentinel, ["SENTINEL GET-MASTER-ADDR-BY-NAME main"], signal);
  return nodes.find(({ listen }) => listen.data === Number(port));
};

/** Returns the primary if all Sentinels name it and both replicas follow it, and otherwise null. */
export const settledPrimary = async (nodes, signal) => {
  const [primary, ...others] = await Promise.all(nodes.map((node) => primaryOf(node, nodes, signal)));
  const info = await send(primary.listen.data, ["INFO replication"], signal);
  const replicas = info.filter((line) => line.includes("state=online"));
  return replicas.length === 2 && others.every((other) => other === primary) ? primary : null;
};

const knowsAllSentinels = async ({ listen }) =>
  (await send(listen.sentinel, ["INFO sentinel"])).some((line) => line.endsWith("sentinels=3"));

export const valkey = {
  network: "private",
  nodes: ["a", "b", "c"],
  ports: ["data", "sentinel"],
  // Both programs rewrite their config files, and so remember a failover when they restart.
  setup({ name, dir, listen }, [first, ...replicas]) {
    const write = (file, lines) => writeFileSync(`${dir}/${file}`, ["bind 127.0.0.1", ...lines].join("\n"));
    write("data.conf", [
      `port ${listen.data}`,
      "appendonly yes",
      "repl-diskless-sync-delay 0",
      name === first.name ? "" : `replicaof 127.0.0.1 ${first.listen.data}`,
    ]);
    write("sentinel.conf", [
      `port ${listen.sentinel}`,
      `sentinel monitor main 127.0.0.1 ${first.listen.data} 2`,
      "sentinel down-after-milliseconds main 1500",
      "sentinel failover-timeout main 3000",
      ...replicas.map((replica) => `sentinel known-replica main 127.0.0.1 ${replica.listen.data}`),
    ]);
  },
  command: () => [
    ["valkey-server", "data.conf"],
    ["valkey-server", "sentinel.conf", "--sentinel"],
  ],
  async ready(nodes) {
    const primary = await primaryOf(nodes[0], nodes);
    // A replica is reported as online before it receives writes.
    await send(primary.listen.data, ["SET ready 1", "WAIT 2 0"]);
    return (await Promise.all(nodes.map(knowsAllSentinels))).every(Boolean) && settledPrimary(nodes);
  },
  roles: { leader: (nodes) => primaryOf(nodes[0], nodes) },
  events: { promoted: /\+promoted-slave/ },
};
