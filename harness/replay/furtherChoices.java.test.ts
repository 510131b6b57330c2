// @module-tag nightly
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { fixtureFile, toolchain } from "../check/fixtures/validate.ts";
import { packageFile } from "../files.ts";

const root = directoryForSuite();

/** Computes the effect of every choice that it receives. `args` must be what it is without further choices. */
const PERFORM = `const perform = (state, { action, args, choices, after }) => {
  const names = { Take: "m", Two: "a", Twice: "v", Unused: "t" };
  if (Object.keys(args).some((name) => name !== names[action])) throw new Error("unexpected argument");
  if (action === "Either") return after;
  if (choices === undefined) return undefined;
  const { m, a, b, n } = choices;
  const changes = { Take: { x: m }, Two: { x: a, y: Math.min(Number(b), 6) }, Twice: { x: 1, y: 2 }, Mixed: { x: n } };
  return { ...state, ...changes[action] };
};`;

const FILES = {
  "Small.cfg": "INIT Init\nNEXT Next\nCONSTANT Amount = {4, 5, 6, 7}\n",
  "driver.mjs": `${PERFORM}
export default {
  initial: (state) => state,
  perform: (state, step) => ((world) => (world ? { world } : "disabled"))(perform(state, step)),
  project: ({ x, y }) => ({ x, y }),
};`,
  "program.mjs": `import { createInterface } from "node:readline";
${PERFORM}
const send = (line) => console.log(JSON.stringify(line));
let state;
for await (const line of createInterface({ input: process.stdin })) {
  let { protocol, seq, start, steps = [] } = JSON.parse(line);
  const respond = (next) => send({ seq: seq++, ...(next ? { state: (state = { x: next.x, y: next.y }) } : { refused: "no" }) });
  if (protocol) send({ protocol, version: 1, choices: true });
  if (start) respond(start);
  for (const step of steps) respond(perform(state, step));
}`,
  "logged.ndjson": '{"action":"Two","args":{"a":1,"b":900}}\n',
  "witnessed.json": JSON.stringify({
    spec: "Misnamed.tla",
    cfg: fixtureFile("InnerChoices.cfg"),
    models: {},
    traces: ["logged.ndjson"],
    witnesses: 1,
  }),
};

const run = (...args: readonly string[]): string => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [packageFile("dist", "cli.js"), ...args, "--memory", "512"],
    { cwd: root, encoding: "utf8" },
  );
  expect(status, stdout + stderr).toBe(0);
  return stdout;
};

describe.runIf(toolchain.ok)("the choices inside an action", { timeout: 300_000 }, () => {
  const model = (cfg = "Small.cfg") => ["--spec", fixtureFile("InnerChoices.tla"), "--cfg", cfg];
  beforeAll(() => {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(path.join(root, name), text);
    copyFileSync(fixtureFile("InnerChoices.tla"), path.join(root, "Misnamed.tla"));
  });

  test.each(["driver.mjs", "node program.mjs"])("reach %s", (driver) => {
    expect(JSON.parse(run("replay", ...model(), "--driver", driver, "--json"))).toMatchObject({
      verdict: "conforms",
    });
  });

  test("reach the driver of a simulation that samples them", () => {
    expect(
      run("replay", ...model(fixtureFile("InnerChoices.cfg")), "--driver", "driver.mjs", "--simulate", "30"),
    ).toContain("InnerChoices.tla:11");
  });

  test("add no transitions to those of TLC, and no names to the graph file", () => {
    run("graph", ...model(), "--out", "graph.json");
    const text = readFileSync(path.join(root, "graph.json"), "utf8");
    const { states } = JSON.parse(text) as { states: Record<string, { next: unknown[] }> };
    const transitions = Object.values(states).flatMap(({ next }) => next).length;
    expect(JSON.parse(run("model", ...model(), "--json"))).toMatchObject({ generated: 1 + transitions });
    expect(text).not.toMatch(/\b[bn]":/u);
  });

  test("are in a witness that plain TLC accepts, even if the spec's file has another name", () => {
    expect(run("run", "--config", "witnessed.json", "--no-mutation", "--verbose")).toContain(
      "plain TLC accepted 1 of 1",
    );
  });
});
