// @module-tag nightly
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { packageFile } from "../../common/files.ts";
import { createRandom } from "../differential/fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "../differential/fixtures/seeds.ts";
import { ABSENT, CHOICES, generateChoiceActions, VARIABLES } from "./fixtures/choiceActions.ts";

type Values = Readonly<Record<string, number>>;

interface Step {
  readonly action: string;
  readonly args: Values;
  readonly before: Values;
  readonly after: Values;
}

interface GraphFile {
  readonly steps: Record<string, Pick<Step, "action" | "args">>;
  readonly states: Record<
    string,
    { values: Values; next: [string, string][]; choices?: Values[]; furtherChoices?: Values[] }
  >;
}

const DRIVER = `import { appendFileSync } from "node:fs";
export default {
  initial: (state) => state,
  perform: (_, { action, args, choices, before, after }) => {
    if (after === null) return "disabled";
    appendFileSync("received", JSON.stringify({ action, args: { ...args, ...choices }, before, after }) + "\\n");
    return { world: after };
  },
  project: (state) => state,
};`;

const seed = readIntegerEnv("METAMORPHIC_SEED") ?? TEST_SEED;
const root = directoryForSuite();
const write = (name: string, text: string): void => writeFileSync(path.join(root, name), text);
const read = (name: string): string => readFileSync(path.join(root, name), "utf8");

const run = (spec: string, ...args: readonly string[]): unknown => {
  const options = ["--spec", `${spec}.tla`, "--cfg", "Model.cfg", "--memory", "512", "--json"];
  const command = [packageFile("dist", "cli.js"), ...args, ...options];
  return JSON.parse(
    spawnSync(process.execPath, command, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 28 }).stdout,
  );
};

const select = (values: Values, names: readonly string[]): Values =>
  Object.fromEntries(
    Object.entries(values).filter(([name, value]) => names.includes(name) && value !== ABSENT),
  );

const includes = (values: Values, part: Values): boolean =>
  Object.entries(part).every(([name, value]) => values[name] === value);

const textsOf = (steps: readonly object[]): readonly string[] =>
  [
    ...new Set(
      steps.map((step) =>
        JSON.stringify(step, ["action", "args", "before", "after", ...CHOICES, ...VARIABLES]),
      ),
    ),
  ].sort();

const stepsInGraph = (spec: string): readonly Step[] => {
  expect(run(spec, "graph", "--no-branches", "--out", `${spec}.json`)).toMatchObject({ errors: [] });
  const { steps, states } = JSON.parse(read(`${spec}.json`)) as GraphFile;
  return Object.values(states).flatMap(({ values, next, choices, furtherChoices }) =>
    next.map(([step, target], index) => ({
      action: steps[step]?.action ?? "",
      args: select({ ...steps[step]?.args, ...choices?.[index], ...furtherChoices?.[index] }, CHOICES),
      before: values,
      after: states[target]?.values ?? {},
    })),
  );
};

const stepsOfDriver = (...options: readonly string[]): readonly string[] => {
  write("received", "");
  expect(run("Choosing", "replay", "--driver", "driver.mjs", "--jobs", "1", ...options)).toMatchObject({
    verdict: "conforms",
  });
  return textsOf(
    read("received")
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as Step),
  );
};

/** Validates each step as a trace of its own, and returns the reports in the same order. */
const check = (steps: readonly Step[]) => {
  const files = steps.map(({ action, args, before, after }, index) => {
    const events = [
      { action: "Init", state: before },
      { action, args, state: after },
    ];
    write(`t${index}.ndjson`, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
    return `t${index}.ndjson`;
  });
  const { traces } = run("Choosing", "check", ...files, "--no-advice") as CheckReport;
  return files.map((name) => traces.find(({ file }) => path.basename(file) === name));
};

describe(`a choice means the same as a parameter (seed ${seed})`, { timeout: 300_000 }, () => {
  const { actions, module, twin } = generateChoiceActions(createRandom(seed), 30);
  let expected: readonly Step[] = [];
  beforeAll(() => {
    write("Choosing.tla", `---- MODULE Choosing ----\n${module}\n====\n`);
    write("Twin.tla", `---- MODULE Twin ----\n${twin}\n====\n`);
    write("Model.cfg", "INIT Init\nNEXT Next\n");
    write("driver.mjs", DRIVER);
    expected = stepsInGraph("Twin");
  }, 300_000);

  test("in a graph file, which has each transition once", () => {
    const steps = stepsInGraph("Choosing");
    expect(textsOf(steps)).toEqual(textsOf(expected));
    expect(steps).toHaveLength(textsOf(steps).length);
    const { generated } = run("Choosing", "model") as { generated: number };
    expect(9 + steps.length).toBeLessThanOrEqual(generated);
  });

  test("for a driver", () => expect(stepsOfDriver("--walk-steps", "0")).toEqual(textsOf(expected)));

  test("in a simulation", () => {
    const allowed = new Set(textsOf(expected));
    expect(stepsOfDriver("--simulate", "30").filter((text) => !allowed.has(text))).toEqual([]);
  });

  test("in a trace, also among alternatives", () => {
    const random = createRandom(seed, 1);
    const near = (values: Values, names: readonly string[]): Values =>
      Object.fromEntries(
        names
          .filter(() => random.chance(0.7))
          .map((name) => [name, (random.chance(0.85) ? values[name] : undefined) ?? random.between(0, 2)]),
      );
    const events = actions.flatMap(({ action, names }) =>
      random
        .shuffled(expected.filter((step) => step.action === action))
        .slice(0, 8)
        .map(({ args, before, after }) => ({
          before,
          after: near(after, VARIABLES),
          ...(names.includes("a") && random.chance(0.3)
            ? { action: `${action} | Drop`, args: { a: random.between(0, 2) } }
            : { action, args: near(args, names) }),
        })),
    );
    const verdicts = events.map((event) =>
      expected.some(
        (step) =>
          event.action.split(" | ").includes(step.action) &&
          (["args", "before", "after"] as const).every((key) => includes(step[key], event[key])),
      )
        ? "conforms"
        : "diverges",
    );
    const reports = check(events);
    expect(events.filter((_, index) => reports[index]?.verdict !== verdicts[index])).toEqual([]);
    expect(new Set(verdicts).size).toBe(2);
  });

  test("in an explanation", () => {
    const before = { x: 1, y: 0 };
    const events = actions
      .filter(({ names }) => names.length > 0)
      .slice(0, 10)
      .map(({ action, names: [name = ""] }) => ({ action, args: { [name]: 5 }, before, after: {} }));
    const reports = check(events);
    for (const [index, { action, args }] of events.entries()) {
      const { enabled = [], incomplete } = reports[index]?.divergence ?? {};
      const possible = expected.filter((step) => step.action === action && includes(step.before, before));
      expect(textsOf(enabled.filter((step) => step.action === action))).toEqual(
        textsOf(possible.map((step) => ({ action, args: select(step.args, Object.keys(args)) }))),
      );
      expect(incomplete).toBeUndefined();
    }
  });
});
