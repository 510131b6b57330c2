// @module-tag nightly
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { fixtureFile } from "../check/fixtures/validate.ts";
import { packageFile } from "../common/files.ts";

const root = directoryForSuite();

/** Computes the effect of every choice that it receives. `args` must be what it is without further choices. */
const PERFORM = `const perform = (state, { action, args, choices }) => {
  const names = { Take: "m", Two: "a", Twice: "v", Unused: "t" };
  if (Object.keys(args).some((name) => name !== names[action])) throw new Error("unexpected argument");
  if (action === "Either") return { ...state, x: choices?.p ?? 9 };
  if (choices === undefined) return undefined;
  const { m, a, b, n } = choices;
  const changes = { Take: { x: m }, Two: { x: a, y: Math.min(Number(b), 6) }, Twice: { x: 1, y: 2 }, Mixed: { x: n } };
  return { ...state, ...changes[action] };
};`;

const clerks = (body: string): string => `let box, isBusy;
const take = (letter) => (box = box.length === 0 ? [1, 2] : box.filter((other) => other !== letter));
export default {
  kind: "stateful",
  start: async () => void (box = [1, 2]),
  perform: async (step) => {
    ${body}
    return true;
  },
  project: () => ({ box: { "#set": box } }),
};`;

const FILES = {
  "Small.cfg": "INIT Init\nNEXT Next\nCONSTANT Amount = {4, 5, 6, 7}\nCHECK_DEADLOCK FALSE\n",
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
  "Inbox.tla": String.raw`---- MODULE Inbox ----
VARIABLE box
Init == box = {1, 2}
Clerk(self) == (\E letter \in box : box' = box \ {letter}) \/ (box = {} /\ box' = {1, 2})
Next == \E self \in {1, 2} : Clerk(self)
====`,
  "Inbox.cfg": "INIT Init\nNEXT Next\n",
  "obedient.mjs": clerks(`await null;
    if (step.choices && !box.includes(step.choices.letter)) return "gone";
    take(step.choices?.letter ?? box[0]);`),
  "busy.mjs": clerks(`if (isBusy && box.length === 2) return "busy";
    isBusy = true;
    await new Promise(setImmediate);
    isBusy = false;
    take(box.find((letter) => !step.after?.box["#set"].includes(letter)) ?? box[0]);`),
  "logged.ndjson": '{"action":"Two","args":{"a":1,"b":900}}\n',
  "Gate.tla": String.raw`---- MODULE Gate ----
VARIABLE x
Init == x = 0
Scan == IF \E t \in {1, 2} : x = 0 THEN x' = 9 ELSE \E t \in {3} : x' = t
Next == Scan \/ x' = 0
====`,
  "tested.ndjson": '{"action":"Scan","args":{"t":2}}\n',
  "failed.ndjson": '{"action":"Scan","args":{"t":3}}\n',
  "gate.json": JSON.stringify({
    spec: "Gate.tla",
    cfg: "Inbox.cfg",
    models: {},
    traces: ["tested.ndjson"],
    witnesses: 1,
  }),
  "witnessed.json": JSON.stringify({
    spec: "Misnamed.tla",
    cfg: fixtureFile("InnerChoices.cfg"),
    models: {},
    traces: ["logged.ndjson"],
    witnesses: 1,
  }),
};

const run = (...args: readonly string[]): string => runWithStatus(0, ...args);

const runWithStatus = (expected: number, ...args: readonly string[]): string => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [packageFile("dist", "cli.js"), ...args, "--memory", "512"],
    { cwd: root, encoding: "utf8" },
  );
  expect(status, stdout + stderr).toBe(expected);
  return stdout;
};

describe("the choices inside an action", { timeout: 300_000 }, () => {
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

  test("add no transitions to those of TLC, and no names to the released keys of the graph file", () => {
    run("graph", ...model(), "--out", "graph.json");
    const text = readFileSync(path.join(root, "graph.json"), "utf8");
    const { states } = JSON.parse(text) as { states: Record<string, { next: unknown[]; choices?: unknown }> };
    const transitions = Object.values(states).flatMap(({ next }) => next).length;
    expect(JSON.parse(run("model", ...model(), "--json"))).toMatchObject({ generated: 1 + transitions });
    expect(JSON.stringify(Object.values(states).map(({ choices }) => choices))).not.toMatch(/\b[bnp]":/u);
    expect(text).toContain('{"p":7}');
  });

  test("excuse the rejection of a concurrent step only if the driver reads them", () => {
    const args = ["replay", "--spec", "Inbox.tla", "--cfg", "Inbox.cfg", "--parallel"];
    run(...args, "--driver", "obedient.mjs");
    expect(runWithStatus(1, ...args, "--driver", "busy.mjs")).toContain("busy");
  });

  test("may be in the condition of an IF, in a witness and in an explanation", () => {
    expect(run("run", "--config", "gate.json", "--no-mutation", "--verbose")).toContain(
      "plain TLC accepted 1 of 1",
    );
    expect(runWithStatus(1, "check", "failed.ndjson", "--config", "gate.json")).toContain("Scan(t = 2)");
  });

  test("are in a witness that plain TLC accepts, even if the spec's file has another name", () => {
    expect(run("run", "--config", "witnessed.json", "--no-mutation", "--verbose")).toContain(
      "plain TLC accepted 1 of 1",
    );
  });
});
