import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { Flow, HEALTHY } from "./flow.ts";
import { HOST, listenOnFreePort } from "./ports.ts";

const socketPair = async (): Promise<readonly [Socket, Socket]> => {
  const server = createServer({ allowHalfOpen: true });
  const dialer = connect({ port: await listenOnFreePort(server), host: HOST, allowHalfOpen: true });
  const [accepted] = (await once(server, "connection")) as [Socket];
  server.close();
  onTestFinished(() => void [dialer, accepted].map((socket) => socket.destroy()));
  return [dialer, accepted];
};

test("a cut blocks the sender, and healing delivers every byte in order, and then the end", async () => {
  const [[sender, source], [sink, receiver]] = await Promise.all([socketPair(), socketPair()]);
  let link = { ...HEALTHY, isCut: true };
  const flow = new Flow(source, () => link);
  flow.attach(sink);
  const chunks = Array.from({ length: 64 }, (_, index) => Buffer.alloc(64 * 1024, index));
  for (const chunk of chunks) sender.write(chunk);
  sender.end();
  const received = receiver.toArray();
  await expect.poll(() => source.isPaused()).toBe(true);
  await sleep(20);
  expect(receiver.bytesRead).toBe(0);
  link = { isCut: false, delay: { min: 0, max: 10 } };
  flow.flush();
  expect(Buffer.concat((await received) as Buffer[]).equals(Buffer.concat(chunks))).toBe(true);
});

test("a delay postpones the bytes", async () => {
  const [[sender, source], [sink, receiver]] = await Promise.all([socketPair(), socketPair()]);
  new Flow(source, () => ({ isCut: false, delay: { min: 60, max: 60 } })).attach(sink);
  sender.write("x");
  expect(await Promise.race([once(receiver, "data"), sleep(30, "late")])).toBe("late");
  await expect.poll(() => receiver.bytesRead).toBe(1);
});

test("the end of a delay releases the bytes that it holds", async () => {
  const [[sender, source], [sink, receiver]] = await Promise.all([socketPair(), socketPair()]);
  let link = { isCut: false, delay: { min: 3_600_000, max: 3_600_000 } };
  const flow = new Flow(source, () => link);
  flow.attach(sink);
  sender.write("x");
  await once(source, "data");
  link = HEALTHY;
  flow.flush();
  expect(String(await once(receiver, "data"))).toBe("x");
});
