// Records a trace configured by environment variables, between two stdout lines.
import { recordTrace } from "./record.js";

const { TLA_TRACE: file, STEPS, SIZE, MAX_BYTES, KEEP } = process.env;

console.log("before");
const trace = recordTrace({
  spec: "Lock",
  file,
  ...(MAX_BYTES && { maxBytes: Number(MAX_BYTES) }),
  ...(KEEP && { keep: Number(KEEP) }),
});
for (let step = 0; step < Number(STEPS); step += 1) trace.step("Acquire", { c: "c".repeat(Number(SIZE)) });
for (const word of process.env.NUMBERS?.split(" ") ?? []) trace.step("Acquire", { c: BigInt(word) });
if (process.env.CALLS) {
  const first = trace.begin("Acquire", { c: "a" });
  trace.begin().end("Acquire", { c: "b" });
  trace.step("Acquire", { c: "c" });
  first.end();
  trace.begin("Acquire", { c: "d" }).hadNoEffect();
  trace.begin().end(undefined, {}, { holder: "a" });
  trace.begin("Acquire", { c: "f" }).end(undefined, undefined, { holder: "f" });
  trace.begin("Acquire", { c: "x" }).end(undefined, { c: "g" });
  trace.begin("Acquire", { c: "e" });
}
if (process.env.INHERIT) {
  const key = ["a"];
  const read = trace.begin(undefined, { k: key, v: 0 });
  key[0] = "changed";
  read.end("Read", { v: 1 });
  trace.begin(undefined, { k: "b" }).end("Read");
  trace.begin(undefined, { k: "c" }).end(undefined, {}, { holder: "c" });
  trace.begin(undefined, { k: "d" }).end();
  trace.begin(undefined, { k: "e" }).hadNoEffect();
  trace.begin(undefined, { k: null }).end("Read", { v: 2 });
  trace.begin().end(undefined, { v: 3 });
}
trace.close();
console.log("after");
