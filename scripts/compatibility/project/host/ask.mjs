// A test integration of its own. It starts the command in its arguments, and prints the responses by test.
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

const host = spawn(process.argv[2], process.argv.slice(3), { stdio: ["pipe", "pipe", "ignore"] });
const lines = createInterface({ input: host.stdout })[Symbol.asyncIterator]();
const responses = {};
let at = 1767225600000;
const request = async (test, logs, { more, ofTrace } = {}) => {
  mkdirSync(`traces/${test}`, { recursive: true });
  const traces = logs.map(([node, ...steps], index) => {
    const file = `traces/${test}/trace-${"abc"[index]}.ndjson`;
    const header = { format: "tla-trace", version: 1, spec: "Lock", producer: { name: "tla-conformance/record" } };
    const events = steps.map(([action, c], position) => ({ seq: position + 1, node, at: ++at, action, args: { c } }));
    writeFileSync(file, [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join(""));
    return { file, ...ofTrace };
  });
  host.stdin.write(`${JSON.stringify({ version: 1, test, directory: process.cwd(), traces, ...more })}\n`);
  responses[test] = JSON.parse((await lines.next()).value);
};

const first = ["c1", ["Acquire", "c1"]];
await request("nodes", [first, ["c2", ["Wait", "c2"]]]);
await request("wrong", [first, ["c2", ["Acquire", "c2"]]], { ofTrace: { callSites: { "lock.go:12\nmain.go:7": [1] } } });
await request("rows", [first, first]);
await request("instances", [["left", ["Acquire", "c1"]], ["right", ["Acquire", "c2"]]]);
await request("empty", [["c1"]]);
await request("example", [["c1"]], { more: { mayBeEmpty: true } });
await request("flags", [first], { ofTrace: { flags: ["--strict"] } });
host.stdin.end();
console.log(JSON.stringify(responses));
