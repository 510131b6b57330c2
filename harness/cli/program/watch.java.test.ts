// @module-tag nightly
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";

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

const whileWatching = async (
  directory: string,
  use: (waitForVerdict: (verdict: string) => Promise<void>) => Promise<void>,
): Promise<void> => {
  const args = [packageFile("dist", "cli.js"), "check", "--watch"];
  const child = spawn(process.execPath, args, { cwd: path.join(root, directory) });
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
    await use(waitForVerdict);
  } finally {
    child.kill("SIGINT");
    await once(child, "exit");
  }
};

it("reruns when a file that the config file imports or reads changes, but does not loop on a file that it writes", async () => {
  write("app/Door.tla", SPEC);
  write("app/Door.cfg", "INIT Init\nNEXT Next\n");
  write("app/a.log", "one\ntwo\n");
  write("app/second.txt", "Close");
  write("app/conformance.config.mjs", CONFIG);
  write("common/first.mjs", 'export const first = "Open";');
  await whileWatching("app", async (waitForVerdict) => {
    await waitForVerdict("2 of 2 events");
    write("app/second.txt", "Open");
    await waitForVerdict("1 of 2 events");
    write("common/first.mjs", 'export const first = "Close";');
    await waitForVerdict("0 of 2 events");
  });
});

it.each(["mjs", "cjs", "ts"])(
  "reloads a .%s config file in the same process unless it has side effects",
  async (type) => {
    const edit = (action: string, fields = "", code = ""): void =>
      write(
        `${type}/conformance.config.${type}`,
        `${type === "cjs" ? 'const fs = require("node:fs")' : 'import fs from "node:fs"'};
      fs.writeFileSync(["..", "${type}-pid"].join("/"), String(process.pid));
      ${code}
      const fromLog = () => ({ action: process.env.DOOR_ACTION ?? "${action}" });
      ${type === "cjs" ? "module.exports =" : "export default"} { spec: "Door.tla", cfg: "Door.cfg", traces: ["a.log"], fromLog, ${fields} };`,
      );
    const workerId = (): string => readFileSync(path.join(root, `${type}-pid`), "utf8");
    write(`${type}/Door.tla`, SPEC);
    write(`${type}/Door.cfg`, "INIT Init\nNEXT Next\n");
    write(`${type}/a.log`, "one\ntwo\n");
    edit("Open");
    await whileWatching(type, async (waitForVerdict) => {
      await waitForVerdict("1 of 2 events");
      const first = workerId();
      edit("Close");
      await waitForVerdict("0 of 2 events");
      edit("Close", 'silent: ["Open"]');
      await waitForVerdict("2 of 2 events");
      write(`${type}/Door.cfg`, "INIT Init\nNEXT Next\nINVARIANT Init\n");
      await waitForVerdict("0 of 2 events");
      write(`${type}/Door.cfg`, "INIT Init\nNEXT Next\n");
      await waitForVerdict("2 of 2 events");
      edit("Close", "", 'process.env.DOOR_ACTION = "Open";');
      await waitForVerdict("1 of 2 events");
      expect(workerId()).toBe(first);
      edit("Close");
      await waitForVerdict("0 of 2 events");
      edit("Close", "", "(");
      await waitForVerdict("CFG060");
      edit("Open", "", "setInterval(() => {}, 1000);");
      await waitForVerdict("1 of 2 events");
      const withTimer = workerId();
      edit("Close");
      await waitForVerdict("0 of 2 events");
      expect(workerId()).not.toBe(withTimer);
    });
  },
);

it.each([
  ["cjs", 'module.exports = Object.assign(require("./base.mjs").base'],
  ["ts", 'import { base } from "./base.mjs"; await 0; export default Object.assign(base'],
])("keeps no state of a module that a .%s config file imports", async (type, start) => {
  const put = (name: string, text: string): void => write(`state-${type}/${name}`, text);
  put("Door.tla", SPEC);
  put("Door.cfg", "INIT Init\nNEXT Next\n");
  put("a.ndjson", '{"action":"Close"}\n');
  put("base.mjs", 'export const base = { spec: "Door.tla", cfg: "Door.cfg", traces: ["a.ndjson"] };');
  put(`conformance.config.${type}`, `${start}, { silent: ["Open"] });`);
  await whileWatching(`state-${type}`, async (waitForVerdict) => {
    await waitForVerdict("1 conform");
    put(`conformance.config.${type}`, `${start}, {});`);
    await waitForVerdict("1 diverge");
  });
});

it.each(["{ count: 0 }", "(globalThis.lines ??= { count: 0 })"])(
  "keeps no state of a converter in %s",
  async (state) => {
    const put = (name: string, text: string): void => write(`converter-${state.length}/${name}`, text);
    put("Door.tla", SPEC);
    put("Door.cfg", "INIT Init\nNEXT Next\n");
    put("a.log", "one\n");
    put(
      "conformance.config.mjs",
      `const lines = ${state};
    const fromLog = () => ({ action: lines.count++ % 2 === 0 ? "Open" : "Close" });
    export default { spec: "Door.tla", cfg: "Door.cfg", traces: ["a.log"], fromLog };`,
    );
    await whileWatching(`converter-${state.length}`, async (waitForVerdict) => {
      await waitForVerdict("1 of 1 event");
      put("a.log", "one\ntwo\n");
      await waitForVerdict("2 of 2 events");
    });
  },
);
