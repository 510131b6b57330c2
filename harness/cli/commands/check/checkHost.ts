/* oxlint-disable no-restricted-properties -- This is a program of its own, and its requests contain no numbers. */
import path from "node:path";
import { createInterface } from "node:readline";
import { escapeCiCommands } from "../../../text.ts";
import { adaptToInstallation } from "../../session/installation.ts";
import { reserveStdout } from "../../session/reserveStdout.ts";
import { createWarmChecker, type TraceRequest } from "./warmChecker.ts";

// The process that the pytest plugin starts, with the directory for TLC's files as its argument. It answers each line
// of JSON on stdin with one on stdout. The protocol is private, because the plugin is in the same wheel.

const { write } = reserveStdout();
const check = createWarmChecker(path.resolve(process.argv[2] ?? "runs"), {
  env: process.env,
  progress: () => undefined,
  signal: new AbortController().signal,
});

// The handlers of the `exit` event end the JVMs.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(0));
process.stdin.once("end", () => process.exit(0));

for await (const line of createInterface({ input: process.stdin })) {
  const { exitCode, text } = await check(JSON.parse(line) as TraceRequest);
  write(`${JSON.stringify({ exitCode, text: escapeCiCommands(adaptToInstallation(text)) })}\n`);
}
