import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";

const root = directoryForSuite();

const sourcePath = (name: string): string => JSON.stringify(path.join(import.meta.dirname, name));

/** A script that replays the counter as the CLI does, and prints the verdict and the first warning. */
const REPLAY_SCRIPT = `
const jiti = require("jiti").createJiti(${sourcePath("interrupts.test.ts")});
(async () => {
  const { interruptSignal: signal } = await jiti.import(${sourcePath("../../cli/program/interrupt.ts")});
  (await jiti.import(${sourcePath("../../tlc/signalWatchdog.ts")})).startSignalWatchdog();
  const { openDriver } = await jiti.import(${sourcePath("commandDriver.ts")});
  const { replayUntilStopped } = await jiti.import(${sourcePath("../replay.ts")});
  const { coverGraph } = await jiti.import(${sourcePath("../graph/cover.ts")});
  const graph = (await jiti.import(${sourcePath("../fixtures/counter.ts")})).counterGraph();
  const spec = { variables: ["n", "last"], modelValues: new Set(), actions: ["Inc", "Reset", "Clear"] };
  const { value: driver } = await openDriver(JSON.parse(process.argv[1]), spec, { signal });
  const { verdict, warnings } = await driver.use({ actions: new Set() }, (driven) =>
    replayUntilStopped({ graph, cover: coverGraph(graph), signal }, driven));
  await driver.stop();
  console.log(verdict, warnings[0].message);
})();`;

/** Both drivers perform a disabled action and then hang. */
const DRIVERS = {
  program: `
for await (const line of (await import("node:readline")).createInterface({ input: process.stdin })) {
  let { protocol, seq, start, steps = [] } = JSON.parse(line);
  if (protocol) console.log(line);
  if (start) console.log(JSON.stringify({ seq: seq++, state: start }));
  for (const { action } of steps) action === "Inc" ? hang() : console.log(JSON.stringify({ seq: seq++ }));
}`,
  module: `
let state;
export default {
  kind: "stateful",
  timeout: 600000,
  start: async (given) => { state = given; },
  perform: async ({ action }) => (action === "Inc" ? hang() : true),
  project: () => state,
};`,
};

it.skipIf(process.platform === "win32").each(["program", "module"] as const)(
  "a signal stops waiting for a driver %s that hangs, and keeps the failures found so far",
  { tags: "nightly" },
  async (kind) => {
    const [file, markerFile] = [path.join(root, `${kind}.mjs`), path.join(root, `${kind}.hangs`)];
    const hang = `import { writeFileSync } from "node:fs";
      const hang = () => { writeFileSync(${JSON.stringify(markerFile)}, ""); for (;;); };`;
    writeFileSync(file, hang + DRIVERS[kind]);
    const driver =
      kind === "module" ? file : { command: [process.execPath, file], folder: root, timeout: 600_000 };
    const child = spawn(process.execPath, ["-e", REPLAY_SCRIPT, JSON.stringify(driver)], {
      detached: true,
      stdio: ["ignore", "pipe", "inherit"],
      timeout: 40_000,
      killSignal: "SIGKILL",
    });
    const [output, exitEvent] = [text(child.stdout), once(child, "exit")];
    await vi.waitUntil(() => existsSync(markerFile), { timeout: 30_000 });
    if (child.pid !== undefined) process.kill(child.pid, "SIGTERM");
    await exitEvent;
    expect(await output).toMatch(/^diverges the replay ended early: stopped on request/);
  },
);
