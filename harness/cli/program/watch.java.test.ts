// @module-tag nightly
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../files.ts";

const root = directoryForSuite();

const write = (file: string, text: string): void => {
  mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
  writeFileSync(path.join(root, file), text);
};

const SPEC = `---- MODULE Door ----
VARIABLE open
Init == open = FALSE
Open == ~open /\\ open' = TRUE
Close == open /\\ open' = FALSE
Next == Open \\/ Close
====`;

const CONFIG = `import fs from "node:fs";
import { first } from "../common/first.mjs";
const second = fs.readFileSync("second.txt", "utf8");
fs.writeFileSync("loaded.txt", String(Date.now()));
const fromLog = (line) => ({ action: line === "one" ? first : second });
export default { spec: "Door.tla", cfg: "Door.cfg", traces: ["a.log"], fromLog };`;

it("reruns when a file that the config file imports or reads changes, but does not loop on a file that it writes", async () => {
  write("app/Door.tla", SPEC);
  write("app/Door.cfg", "INIT Init\nNEXT Next\n");
  write("app/a.log", "one\ntwo\n");
  write("app/second.txt", "Close");
  write("app/conformance.config.mjs", CONFIG);
  write("common/first.mjs", 'export const first = "Open";');
  const args = [packageFile("dist", "cli.js"), "check", "--watch"];
  const child = spawn(process.execPath, args, { cwd: path.join(root, "app") });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  /** Waits until the command has printed `verdict` and is idle. */
  const waitForVerdict = async (verdict: string): Promise<void> => {
    const isIdle = async (): Promise<boolean> => {
      const before = output;
      await sleep(1000);
      return output === before && output.includes(verdict) && output.endsWith("press Ctrl-C to stop\n");
    };
    await expect.poll(isIdle, { timeout: 40_000 }).toBe(true);
    output = "";
  };
  try {
    await waitForVerdict("2 of 2 events");
    write("app/second.txt", "Open");
    await waitForVerdict("1 of 2 events");
    write("common/first.mjs", 'export const first = "Close";');
    await waitForVerdict("0 of 2 events");
  } finally {
    child.kill("SIGINT");
    await once(child, "exit");
  }
});
