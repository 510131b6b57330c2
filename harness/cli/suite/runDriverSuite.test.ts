import { writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { counterGraph } from "../../replay/fixtures/counter.ts";
import { runDriverSuite, type SuiteRunner } from "./runDriverSuite.ts";
import { writeSuite } from "../../replay/emit/writeSuite.ts";

const tempDir = directoryForSuite();

const head = {
  name: "counter",
  command: "tla-conformance replay ...",
  sources: [],
  actions: ["Clear", "Inc", "Reset"],
  modelValues: [],
};

const writeCounterSuite = async (name: string): Promise<URL> => {
  const destination = { directory: path.join(tempDir, name), runner: "" };
  const result = await writeSuite({ header: head, graph: counterGraph() }, destination);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return pathToFileURL(result.value.files[0] ?? "");
};

/**
 * A minimal test runner. Maps each test's name to its error message, which is empty if the test passed or was
 * skipped.
 */
const runTests = async (data: URL, driver: unknown): Promise<ReadonlyMap<string, string>> => {
  const bodies = new Map<string, Parameters<SuiteRunner["it"]>[1]>();
  let groupName = "";
  const describe = (name: string, body: () => void): void => {
    groupName = name;
    body();
  };
  await runDriverSuite({
    data,
    driver,
    describe,
    it: (name, body) => void bodies.set(`${groupName}: ${name}`, body),
  });
  const outcomes = new Map<string, string>();
  for (const [name, body] of bodies) {
    outcomes.set(name, "");
    try {
      await body({ skip: () => undefined });
    } catch (error) {
      outcomes.set(name, error instanceof Error ? error.message : String(error));
    }
  }
  return outcomes;
};

const failures = async (data: URL, driver: unknown): Promise<readonly string[]> =>
  [...(await runTests(data, driver))].flatMap(([name, text]) => (text === "" ? [] : [`${name}: ${text}`]));

interface World {
  readonly n: number;
  readonly last: string;
}

const counter = (max: number) => ({
  initial: ({ n, last }: World) => ({ n, last }),
  perform: ({ n }: World, { action, args }: { readonly action: string; readonly args: { by: number } }) => {
    if (action === "Inc") return n + args.by <= max ? { world: { n: n + args.by, last: "inc" } } : "too high";
    return n > 0 ? { world: { n: 0, last: "reset" } } : "at 0";
  },
  project: ({ n, last }: World) => ({ n, last }),
});

describe("runDriverSuite", () => {
  it("passes with a driver or a driver factory, and stops the driver", async () => {
    const data = await writeCounterSuite("good");
    const outcomes = await runTests(data, counter(4));
    expect([...outcomes.values()].filter((text) => text !== "")).toEqual([]);
    expect([...outcomes.keys()]).toEqual(expect.arrayContaining(["counter: conforms overall"]));
    const stops: string[] = [];
    let world: World = { n: 0, last: "" };
    const createStatefulDriver = ({
      actions,
      variables,
    }: {
      readonly actions: unknown;
      readonly variables: unknown;
    }) => {
      expect([actions, variables]).toEqual([
        ["Clear", "Inc", "Reset"],
        expect.arrayContaining(["n", "last"]),
      ]);
      return {
        kind: "stateful",
        start: (state: World) => void (world = state),
        perform: (step: Parameters<ReturnType<typeof counter>["perform"]>[1]) => {
          const result = counter(4).perform(world, step);
          if (typeof result === "string") return result;
          ({ world } = result);
          return true;
        },
        project: () => counter(4).project(world),
        stop: () => void stops.push("stop"),
      };
    };
    expect(await failures(data, createStatefulDriver)).toEqual([]);
    expect(stops).toEqual(["stop"]);
  });

  it("fails one test for a driver that diverges from the spec", async () => {
    const outcomes = await failures(await writeCounterSuite("wrong"), counter(3));
    expect(outcomes).toHaveLength(1);
    expect(outcomes.join("\n")).toContain("too high");
  });

  it("reports a divergence in the test that runs the code, if Stryker selects the tests", async () => {
    vi.stubEnv("STRYKER_MUTATOR_WORKER", "0");
    onTestFinished(() => void vi.unstubAllEnvs());
    const [firstOutcome] = (await runTests(await writeCounterSuite("mutated"), counter(3))).values();
    expect(firstOutcome).toContain("too high");
  });

  it("defines a single failing test if the driver is invalid", async () => {
    const data = await writeCounterSuite("none");
    for (const invalidDriver of [undefined, 5, {}, () => Promise.reject(new Error("no database"))]) {
      const [failure = "", ...otherFailures] = await failures(data, invalidDriver);
      expect(failure).toMatch(/^counter: has a valid driver: error DRV002/);
      expect(otherFailures).toEqual([]);
    }
  });

  it("reports an error thrown by the driver, with its code, and runs the driver only once", async () => {
    let calls = 0;
    const brokenDriver = {
      ...counter(4),
      project: () => {
        calls += 1;
        throw new Error("no connection");
      },
    };
    const outcomes = await failures(await writeCounterSuite("broken"), brokenDriver);
    expect(outcomes).toEqual([
      expect.stringMatching(/error DRV003 \S+runDriverSuite\.test\.ts:\d+: project threw/),
    ]);
    expect(calls).toBe(1);
  });

  it("fails at the step where the implementation throws", async () => {
    const perform = (): never => {
      throw new Error("no connection");
    };
    const [failure = ""] = await failures(await writeCounterSuite("throwing"), { ...counter(4), perform });
    expect(failure).toContain("the implementation threw: no connection");
  });

  it("reports a corrupt suite file", async () => {
    const file = path.join(tempDir, "truncated.suite.txt");
    writeFileSync(file, "tla-conformance suite 2\nname x\n");
    const [failure = "", ...otherFailures] = await failures(pathToFileURL(file), counter(4));
    expect(failure).toMatch(/has readable suite data: error RPL001 .*is truncated/);
    expect(otherFailures).toEqual([]);
  });
});
