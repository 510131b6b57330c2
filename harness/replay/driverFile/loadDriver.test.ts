import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { coverGraph } from "../graph/cover.ts";
import { counterGraph } from "../fixtures/counter.ts";
import { replayGraph, replayWith } from "../replay.ts";
import type { ReplayReport } from "../replayReport.ts";
import { DriverError } from "./driverContext.ts";
import { loadDriver } from "./loadDriver.ts";

const root = directoryForSuite();

const SPEC = {
  variables: ["n", "last"],
  modelValues: new Set<string>(),
  actions: ["Inc", "Reset", "Clear", "Idle"],
};

let fileCount = 0;
const load = (text: string, suffix = ".mjs") => {
  fileCount += 1;
  const file = path.join(root, `driver${fileCount}${suffix}`);
  writeFileSync(file, text);
  return loadDriver(file, SPEC);
};

const graph = counterGraph();
const cover = coverGraph(graph);

/** Returns the replay report, or the text of the problem that ended the replay. */
const replaySource = async (text: string): Promise<ReplayReport | string> => {
  const loaded = await load(text);
  if (!loaded.ok) return loaded.problems.map(({ code, message }) => `${code} ${message}`).join();
  try {
    return loaded.value.use({ actions: new Set() }, (driver) => replayGraph(graph, cover, driver));
  } catch (error) {
    if (error instanceof DriverError) return `${error.problem.code} ${error.problem.message}`;
    throw error;
  } finally {
    await loaded.value.stop();
  }
};

const IMMUTABLE = (perform: string, extraMembers = ""): string => `
const next = ({ n }, action, by) => {
  if (action === "Inc") return n + by <= 4 ? { n: n + by, last: "inc" } : "too high";
  return n > 0 ? { n: 0, last: "reset" } : "at 0";
};
export default {
  initial: ({ n, last }) => ({ n, last }),
  perform: (world, { action, args, before, after }) => { ${perform} },
  project: ({ n, last }) => ({ n, last }),
  ${extraMembers}
};`;

const CORRECT_PERFORM = `const result = next(world, action, args.by);
  return typeof result === "string" ? result : { world: result };`;

const STATEFUL = (perform: string, extraMembers = ""): string => `
let n = 0, last = "none", starts = 0, stopped = 0;
export default {
  kind: "stateful",
  start: (state) => { n = state.n; last = state.last; starts += 1; },
  perform: ({ action, args, before, after }) => {
    ${perform}
    if (action === "Inc") {
      if (n + args.by > 4) return "too high";
      n += args.by; last = "inc";
    } else {
      if (n === 0) return "at 0";
      n = 0; last = "reset";
    }
    return true;
  },
  project: () => ({ n, last }),
  ${extraMembers}
};`;

const CONFORMING = { verdict: "conforms", edgesCovered: 17, negative: { pairs: 7, checked: 7 } };

/** Matches a report with a failure in which the implementation threw an exception. */
const reportWithException = (reason: RegExp) => ({
  verdict: "diverges",
  failures: expect.arrayContaining([
    expect.objectContaining({
      why: [expect.objectContaining({ kind: "failed", reason: expect.stringMatching(reason) as string })],
    }),
  ]) as unknown,
});

describe("a driver with immutable state", () => {
  it("is replayed over the whole graph", async () => {
    expect(await replaySource(IMMUTABLE(CORRECT_PERFORM))).toMatchObject({
      ...CONFORMING,
      compared: ["n", "last"],
    });
  });

  it("can be a class instance, created by a function that receives the spec", async () => {
    const text = `
class Driver {
  constructor(spec) { this.spec = spec; }
  initial({ n, last }) { return { n, last }; }
  perform(world, { action, args: { by } }) {
    if (!this.spec.actions.includes(action) || !this.spec.variables.includes("last")) throw new Error("spec is missing");
    if (action === "Inc") return world.n + by <= 4 ? { world: { n: world.n + by, last: "inc" } } : "too high";
    return world.n > 0 ? { world: { n: 0, last: "reset" }, action } : "at 0";
  }
  project(world) { return world; }
  ignores() { return this.spec === undefined; }
}
export default async (spec) => new Driver(spec);`;
    expect(await replaySource(text)).toMatchObject(CONFORMING);
  });

  it("diverges if it rejects an enabled step or performs a different action", async () => {
    const report = await replaySource(
      IMMUTABLE(`if (action === "Clear" && world.n === 3) return "stuck"; ${CORRECT_PERFORM}`),
    );
    expect(report).toMatchObject({
      verdict: "diverges",
      failures: [{ why: [{ kind: "refused", reason: "stuck" }] }],
    });
    const wrongAction = await replaySource(
      IMMUTABLE(
        `if (action === "Clear" && world.n === 3) return { world: { n: 0, last: "reset" }, action: "Reset" }; ${CORRECT_PERFORM}`,
      ),
    );
    expect(wrongAction).toMatchObject({ failures: [{ why: [{ kind: "action", performed: "Reset" }] }] });
  });

  it("receives read-only states before and after the step, with null after a disabled action", async () => {
    const checkStates = `if (before.n !== world.n || (after === null) !== (typeof next(world, action, args.by) === "string"))
      throw new Error("unexpected states");`;
    expect(await replaySource(IMMUTABLE(`${checkStates} ${CORRECT_PERFORM}`))).toMatchObject(CONFORMING);
    expect(await replaySource(IMMUTABLE(`before.n = 7; ${CORRECT_PERFORM}`))).toMatchObject(
      reportWithException(/(n|read only)/),
    );
  });

  it("gets one failure for each kind of exception, and the remaining steps are replayed", async () => {
    const broken = `if (action === "Clear" && world.n > 1) throw new Error("no room at 0x" + (world.n + 10).toString(16));
      if (after === null && action === "Inc") throw new RangeError("too much"); ${CORRECT_PERFORM}`;
    for (const text of [
      IMMUTABLE(broken),
      STATEFUL(broken.replaceAll("world.n", "n").replace(CORRECT_PERFORM, "")),
    ])
      expect(await replaySource(text)).toMatchObject({
        verdict: "diverges",
        edgesCovered: 14,
        negative: { pairs: 7, checked: 7 },
        failuresTotal: 6,
        failureKinds: 2,
        failures: [
          {
            count: 3,
            shortest: ["Inc(by = 2)", "Clear"],
            why: [
              {
                kind: "failed",
                reason: expect.stringContaining("the implementation threw: no room") as string,
              },
            ],
          },
          { count: 3, why: [{ kind: "forbidden", failed: true }] },
        ],
        warnings: [],
      });
  });

  it("can declare ignored actions, exemptions and known deviations", async () => {
    const idle = `if (action === "Reset" && world.n === 0) return { world }; ${CORRECT_PERFORM}`;
    expect(await replaySource(IMMUTABLE(idle))).toMatchObject({ verdict: "diverges", failuresTotal: 2 });
    const ignores = 'ignores: (action) => action === "Reset"';
    expect(await replaySource(IMMUTABLE(idle, ignores))).toMatchObject({ negative: { ignored: 2 } });
    const exempt = 'exempt: (action, args, state) => action === "Reset" && state.n === 0 ? "harmless" : null';
    expect(await replaySource(IMMUTABLE(idle, exempt))).toMatchObject({
      negative: { exempt: { harmless: 2 } },
    });
    const jumps = `if (action === "Inc" && world.n === 1 && args.by === 2) return { world: { n: 4, last: "inc" } }; ${CORRECT_PERFORM}`;
    const deviation = `load: ({ n, last }) => ({ n, last }), deviations: [{ id: "jump", reason: "it jumps", where: "here",
      matches: ({ step, expected, actual }) => step.args.by === 2 && expected.n === 3 && actual?.n === 4 }]`;
    expect(await replaySource(IMMUTABLE(jumps, deviation))).toMatchObject({
      verdict: "conforms",
      deviations: [{ id: "jump", edges: 1 }],
    });
  });

  it.each([
    ["matches", 'if (action === "Inc" && world.n === 1) return "stuck";'],
    ["allows", 'if (action === "Reset" && world.n === 0) return { world };'],
  ])("does not let one deviation's %s change what the next one sees", async (predicate, bug) => {
    const deviations = `load: ({ n, last }) => ({ n, last }), deviations: [
      (seen) => { seen.actual = seen.step.action = "edited"; return false; },
      (seen) => seen.actual === "edited" || seen.step.action === "edited",
    ].map((test, index) => ({ id: "d" + index, reason: "r", where: "w", matches: () => false, ${predicate}: test }))`;
    expect(await replaySource(IMMUTABLE(`${bug} ${CORRECT_PERFORM}`, deviations))).toMatchObject({
      verdict: "diverges",
      deviations: [
        { edges: 0, pairs: 0 },
        { edges: 0, pairs: 0 },
      ],
    });
  });
});

describe("a stateful driver", () => {
  it("is replayed over the whole graph and restarted for every test path", async () => {
    expect(await replaySource(STATEFUL(""))).toMatchObject(CONFORMING);
  });

  it("diverges if it rejects an enabled step, changes state on a rejection, or performs a disabled action", async () => {
    const stuck = await replaySource(STATEFUL('if (action === "Clear" && n === 3) return "stuck";'));
    expect(stuck).toMatchObject({ failures: [{ why: [{ kind: "refused", reason: "stuck" }] }] });
    const changesOnRejection = await replaySource(
      STATEFUL('if (action === "Reset" && n === 0 && last === "none") { last = "sly"; return "no"; }'),
    );
    expect(changesOnRejection).toMatchObject({
      failuresTotal: 1,
      failures: [
        {
          why: [
            {
              kind: "forbidden",
              reason:
                'Reset is not enabled in the spec, but the implementation changed its state although it rejected the step (no), changing last from "none" to "sly"',
            },
          ],
        },
      ],
    });
    const performsDisabled = await replaySource(
      STATEFUL('if (action === "Reset" && n === 0) { last = "rash"; return true; }'),
    );
    expect(performsDisabled).toMatchObject({ verdict: "diverges", edgesCovered: 17, failuresTotal: 2 });
  });

  it("must reach the same state after the same steps", async () => {
    const text = STATEFUL("").replace("starts += 1;", 'starts += 1; if (starts > 1) last = "worn";');
    expect(await replaySource(text)).toMatch(
      /^DRV005 the same steps from the same initial state led to a different state/,
    );
  });
});

describe("an invalid driver", () => {
  it("is rejected with a reason", async () => {
    expect(await replaySource("export const driver = {};")).toMatch(
      /^DRV001 the module has no default export/,
    );
    expect(await replaySource("export default 7;")).toBe(
      "DRV002 invalid driver: the default export is not an object",
    );
    expect(await replaySource("export default {};")).toContain("initial, project must be functions");
    expect(await replaySource('export default { kind: "magic" };')).toContain('kind is "magic"');
    expect(await replaySource('export default { kind: "stateful", start() {} };')).toContain(
      "perform, project must be functions",
    );
    expect(await replaySource(IMMUTABLE(CORRECT_PERFORM, "outcomes: () => []"))).toContain(
      "one of perform and outcomes",
    );
    expect(await replaySource(IMMUTABLE(CORRECT_PERFORM, 'chooses: "Inc"'))).toContain(
      "chooses must be an array",
    );
    expect(await replaySource(IMMUTABLE(CORRECT_PERFORM, 'chooses: ["Jump"]'))).toContain(
      "chooses names Jump",
    );
    expect(await replaySource(IMMUTABLE(CORRECT_PERFORM, "deviations: [{}]"))).toContain(
      "deviations must be",
    );
    expect(await replaySource(IMMUTABLE(CORRECT_PERFORM, "deviations: []"))).toContain("must have load");
    expect(await replaySource("export default () => { throw new Error('no luck'); };")).toContain("no luck");
    expect(await replaySource("export default {")).toMatch(/^DRV001 the module cannot be loaded/);
    expect((await loadDriver(path.join(root, "none.mjs"), SPEC)).ok).toBe(false);
  });

  it("ends the replay if the error appears only at run time", async () => {
    const withProjection = (text: string): string =>
      IMMUTABLE(CORRECT_PERFORM).replace("({ n, last }),\n  \n};", `${text}};`);
    expect(await replaySource(withProjection("({ n, m: 1 })"))).toMatch(
      /^DRV004 project returned m, which is not a variable of the spec, and a stored graph has no values of state functions$/,
    );
    expect(await replaySource(withProjection("({})"))).toBe("DRV004 project returned no variables");
    expect(await replaySource(withProjection("[n]"))).toContain("DRV004 project must return an object");
    expect(await replaySource(withProjection("({ n: undefined })"))).toBe(
      "DRV004 n is undefined, which is not a TLA+ value",
    );
    expect(await replaySource(IMMUTABLE("return undefined;"))).toMatch(
      /^DRV004 perform returned neither .* at Reset$/,
    );
    expect(await replaySource(IMMUTABLE('return { world, action: "Jump" };'))).toContain(
      "not an action of the spec",
    );
    expect(await replaySource(IMMUTABLE("return { world, args: { by: null } };"))).toContain(
      "args.by is null",
    );
    for (const asyncBody of [
      "return Promise.resolve({ world });",
      "return Promise.reject(new Error('late'));",
    ])
      expect(await replaySource(IMMUTABLE(asyncBody))).toBe("DRV004 perform returned a promise at Reset");
    expect(await replaySource(IMMUTABLE("return { world, action: 1n };"))).toContain(
      "an action of type bigint",
    );
    expect(await replaySource(STATEFUL("return undefined;"))).toContain(
      "DRV004 perform returned neither true",
    );
    expect(
      await replaySource(
        IMMUTABLE(CORRECT_PERFORM, "ignores: () => 1").replace("at 0", "").replace("n > 0 ?", "true ?"),
      ),
    ).toBe("DRV004 ignores must return true or false");
  });

  it("is reported whatever value it throws, including from getters and proxies", async () => {
    for (const thrown of ["Object.create(null)", "{ toString() { throw 1; } }"])
      expect(await replaySource(IMMUTABLE(`throw ${thrown};`))).toMatchObject(
        reportWithException(/a value that cannot be converted to a string$/),
      );
    const withProjection = (text: string): string =>
      IMMUTABLE(CORRECT_PERFORM).replace("({ n, last }),\n  \n};", `${text}};`);
    const readError = "DRV003 reading the result of project threw: no";
    expect(await replaySource(withProjection("({ get n() { throw new Error('no'); } })"))).toBe(readError);
    expect(
      await replaySource(withProjection("new Proxy({}, { ownKeys() { throw new Error('no'); } })")),
    ).toBe(readError);
    expect(await replaySource(IMMUTABLE("return { world, get args() { throw new Error('no'); } };"))).toBe(
      "DRV003 reading the result of perform threw: no",
    );
  });

  it.each([
    [
      "immutable",
      IMMUTABLE(
        `if (world.n === 3) return "stuck"; ${CORRECT_PERFORM}`,
        "load: () => ({ n: 9, last: 'none' }),",
      ),
    ],
    ["stateful", STATEFUL('if (n === 3) return "stuck";', "load: () => { n = 9; },")],
  ])("is reported if `load` produces the wrong state: %s", async (_, text) => {
    // The failure that was found before the driver error is reported too.
    expect(await replaySource(text)).toMatchObject({
      verdict: "diverges",
      failures: [{ why: [{ reason: "stuck" }] }],
      errors: [
        {
          code: "DRV004",
          message: expect.stringMatching(
            /^load and project are inconsistent: after load, project returns n = 9 instead of \d/,
          ) as string,
        },
      ],
    });
  });

  it("may report different variables in different states", async () => {
    const text = STATEFUL("").replace("({ n, last })", "(n === 0 ? { n } : { n, last })");
    expect(await replaySource(text)).toMatchObject({ verdict: "conforms" });
  });

  it("is reported with the line that threw the exception", async () => {
    const report = await replaySource(IMMUTABLE('\n\nthrow new Error("broken");'));
    expect(report).toMatchObject(reportWithException(/threw: broken\nat .*driver\d+\.mjs:10\)/));
    expect(JSON.stringify(report)).toMatch(/"at":\{"file":"[^"]*driver\d+\.mjs","line":10\}/);
    const factoryResult = await load("\nexport default () => {\n  throw new Error('no database');\n};");
    expect(factoryResult).toMatchObject({ problems: [{ code: "DRV002", line: 3 }] });
  });

  it("is reported if its asynchronous `stop` throws", async () => {
    const text = STATEFUL("return true;").replace(
      "start: (",
      "stop: async () => { throw new Error('late'); },\n  start: (",
    );
    const loaded = await load(text);
    if (!loaded.ok) throw new Error("the driver failed to load");
    await expect(loaded.value.stop()).rejects.toMatchObject({
      problem: { code: "DRV003", message: "stop threw: late" },
    });
  });

  it("is reported if it modifies its world argument", async () => {
    const text = IMMUTABLE(
      CORRECT_PERFORM.replace(
        "return",
        "if (typeof result !== 'string') Object.assign(world, result); return",
      ),
    );
    expect(await replaySource(text)).toMatch(/^DRV005 the driver modified its world argument at Inc/);
  });
});

it.each([
  ["module-level state", "globalThis.calls = (globalThis.calls ?? 0) + 1) > 2", "all"],
  ["the test path", "n > 0)", "Inc(by = 2) > Reset"],
])(
  "provides a command that reproduces an in-process driver's failure that depends on %s",
  async (_, condition, command) => {
    const loaded = await load(STATEFUL(`if (action === "Reset" && n > 0 && (${condition}) return "no";`));
    if (!loaded.ok) throw new Error("the driver failed to load");
    const { failures } = loaded.value.use({ actions: new Set() }, (driver) =>
      replayWith({ graph, cover, commandFor: (pathText) => pathText ?? "all" }, driver),
    );
    await loaded.value.stop();
    expect(failures.map((failure) => failure.command)).toEqual([command]);
  },
);
