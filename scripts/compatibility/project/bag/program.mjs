// The same driver as a program, which asks for choices in its handshake.
import { createInterface } from "node:readline";
import { perform } from "./driver.mjs";

const send = (line) => console.log(JSON.stringify(line));
send({ protocol: "tla-driver", version: 1, choices: true });
let bag = [];
for await (const line of createInterface({ input: process.stdin })) {
  let { seq, start, steps = [] } = JSON.parse(line);
  if (start) send({ seq: seq++, state: { bag: { "#set": (bag = []) } } });
  for (const step of steps) {
    const result = perform(bag, step);
    send({ seq: seq++, ...(result.world ? { state: { bag: { "#set": (bag = result.world) } } } : { refused: result }) });
  }
}
