import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { quickSample } from "../../../traces/fixtures/nightly.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { int } from "../../spec/values/value.ts";
import { coverGraph } from "../graph/cover.ts";
import { labelOf } from "../graph/stateGraph.ts";
import { counterGraph } from "../fixtures/counter.ts";
import { replayWith, type ReplayOptions } from "../replay.ts";
import { openDriver } from "./commandDriver.ts";
import { driveAndStop } from "./loadDriver.ts";

const root = directoryForSuite();

const SPEC = {
  variables: ["n", "last"],
  modelValues: new Set<string>(),
  actions: ["Inc", "Reset", "Clear"],
};

interface SourceOptions {
  /** Further fields of the handshake. */
  readonly hello?: object;
  /** Whether the responses to a request are written together, after its last step. */
  readonly isBuffered?: boolean;
}

/**
 * Returns the source of a driver program for the counter, which writes a large integer as a plain number.
 * `injectedCode` runs before each step and may override the response.
 */
const driverSource = (
  injectedCode = "",
  { hello = {}, isBuffered = false }: SourceOptions = {},
): string => String.raw`
import { existsSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
let state = { n: 0, last: "none" }, requests = 0, steps = 0;
const lines = [], write = ${isBuffered} ? (line) => lines.push(line) : console.log;
const send = (seq, answer) => write(JSON.stringify({ seq, ...answer }).replace(/\{"#bigint":"(\d+)"\}/, "$1"));
const take = ({ action, args: { by } }) => {
  if (action !== "Inc") return state.n > 0 ? void (state = { n: 0, last: "reset" }) : "at 0";
  return state.n + by <= 4 ? void (state = { n: state.n + by, last: "inc" }) : "too high";
};
console.log('${JSON.stringify({ protocol: "tla-driver", version: 1, ...hello })}');
for await (const line of createInterface({ input: process.stdin })) {
  const { protocol, seq: first, ${"load" in hello ? "load, start = load" : "start"}, steps: asked } = JSON.parse(line);
  if (protocol !== undefined) continue;
  let seq = first;
  requests += 1;
  if (start !== undefined) { state = start; send(seq++, { state }); }
  for (const step of asked) {
    steps += 1;
    ${injectedCode}
    const refused = take(step);
    send(seq++, refused === undefined ? { state } : { refused });
  }
  if (lines.length > 0) console.log(lines.splice(0).join("\n"));
}
writeFileSync("stopped.txt", requests + " " + steps);
`;

const openSource = (text: string, timeout = 1000) => {
  const file = path.join(root, `driver${Math.random()}.mjs`);
  writeFileSync(file, text);
  return openDriver({ command: [process.execPath, file], directory: root, timeout }, SPEC);
};

/** The default is about 1,000 steps, which would take longer than the rest of the replay. */
const SHORT_WALKS = { walkSteps: 40 };

const replaySummary = async (
  text: string,
  graph = counterGraph(),
  options: ReplayOptions = SHORT_WALKS,
): Promise<string> => {
  const loaded = await openSource(text);
  if (!loaded.ok) return loaded.problems.map(({ code, message }) => `${code} ${message}`).join("; ");
  const result = await driveAndStop(loaded.value, () =>
    loaded.value.use({ actions: new Set() }, (driver) =>
      replayWith({ graph, cover: coverGraph(graph), ...options }, driver),
    ),
  );
  if (!result.ok) return result.problems.map(({ code, message }) => `${code} ${message}`).join("; ");
  const { verdict, edgesCovered, edges, failuresTotal, failures, errors = [], warnings } = result.value;
  const reasons = failures.flatMap(({ why: [first], shortest }) =>
    first?.kind === "failed" ? [`; at ${shortest?.at(-1) ?? "?"}: ${first.reason}`] : [],
  );
  const problems = [...errors, ...warnings, ...(loaded.value.warnings ?? [])].map(
    ({ code, message }) => `; ${code} ${message}`,
  );
  return `${verdict} ${edgesCovered}/${edges}, ${failuresTotal} failures${[...reasons, ...problems].join("")}`;
};

const AT_TRIGGER_STEP = 'if (step.action === "Inc" && step.args.by === 2 && state.n === 2)';

describe("a driver that runs as a separate process", () => {
  it("replays the whole graph in few requests and lets the process exit normally", async () => {
    expect(await replaySummary(driverSource(), counterGraph(), {})).toBe("conforms 17/17, 0 failures");
    const [requests = 0, steps = 0] = readFileSync(path.join(root, "stopped.txt"), "utf8")
      .split(" ")
      .map(Number);
    expect(steps).toBeGreaterThan(20);
    expect(requests).toBeLessThan(steps / 2);
  });

  it("may send null for an absent field, and null or an empty list for no arguments", async () => {
    const code = `const reason = take(step) ?? null;
      const instead = reason === null ? { action: step.action, args: steps % 2 === 0 ? [] : null } : null;
      send(seq++, { state: instead && state, refused: reason, instead, deviates: null, error: null });
      continue;`;
    expect(await replaySummary(driverSource(code))).toBe("conforms 17/17, 0 failures");
  });

  it("gets an integer of 2^53 or more only if it declares bigint, and may write it as a plain number", async () => {
    const graph = counterGraph();
    const startingAt = (last: bigint) => ({
      ...graph,
      stateOf: (state: number) =>
        new Map([...graph.stateOf(state), ...(state === 0 ? [["last", int(last)] as const] : [])]),
    });
    const large = startingAt(2n ** 64n + 1n);
    expect(await replaySummary(driverSource(), large)).toMatch(
      /DRV009 last has an integer .* client file is too old/,
    );
    expect(await replaySummary(driverSource("", { hello: { bigint: true } }), large)).toMatch(/^conforms/);
    expect(await replaySummary(driverSource(), startingAt(2n ** 53n - 1n))).toMatch(/^conforms/);
  });

  it("can report that it took a different step, or that a difference is a known deviation", async () => {
    const performInstead = (action: string, last = "reset"): string =>
      `if (step.action === "Inc" && state.n + step.args.by > 4) {
        state = { n: 0, last: "${last}" };
        send(seq++, { state, instead: { action: "${action}" } });
        continue;
      }`;
    expect(await replaySummary(driverSource(performInstead("Reset")))).toBe("conforms 17/17, 0 failures");
    expect(await replaySummary(driverSource(performInstead("Reset", "odd")))).toMatch(/^diverges 17/);
    expect(await replaySummary(driverSource(performInstead("Stop")))).toMatch(
      /^DRV004 perform reported "Stop"/,
    );
    const deviating = `if (step.action === "Inc" && state.n + step.args.by === 4) {
        send(seq++, { state, deviates: "never full" });
        continue;
      }`;
    expect(await replaySummary(driverSource(deviating))).toMatch(/^inconclusive 15\/17, 0 failures; INC085/);
    const withLoad = driverSource(deviating, { hello: { load: true } });
    expect(await replaySummary(withLoad)).toBe("conforms 17/17, 0 failures");
    const invalidDeviation = 'if (step.action === "Inc") { send(seq++, { deviates: 5 }); continue; }';
    expect(await replaySummary(driverSource(invalidDeviation))).toMatch(
      /^DRV004 invalid response at Inc.*: "deviates" must be a non-empty string/,
    );
  });

  it("reports differences and continues the replay", async () => {
    expect(
      await replaySummary(
        driverSource(
          `${AT_TRIGGER_STEP} { state = { n: 3, last: "inc" }; send(seq++, { state }); continue; }`,
        ),
      ),
    ).toMatch(/^diverges \d+\/17, [1-9]/);
    // The driver performs a disabled action.
    expect(
      await replaySummary(driverSource("if (state.n === 4) { send(seq++, { state }); continue; }")),
    ).toMatch(/^diverges/);
  });

  it.each(
    quickSample([
      ["crashes", "process.exit(3);"],
      ["hangs", "for (;;);"],
    ]),
  )("still reports a difference if the process %s afterwards", async (_name, failureCode) => {
    const injectedCode = `if (state.last === "odd") ${failureCode}
      ${AT_TRIGGER_STEP} { state = { n: 4, last: "odd" }; send(seq++, { state }); continue; }`;
    expect(await replaySummary(driverSource(injectedCode))).toMatch(/^diverges \d+\/17, [1-9]/);
  });

  it("ignores output that is not part of the protocol", async () => {
    expect(
      await replaySummary(driverSource('process.stdout.write("noise "); console.log("{ noise }");')),
    ).toBe("conforms 17/17, 0 failures");
  });

  it.each([
    ["an out-of-order response", "seq += 1;", /^DRV004 the driver's responses are out of order/],
    ["an invalid value", "send(seq++, { state: { n: null } }); continue;", /^DRV004 n is null/],
    [
      "invalid JSON",
      'console.log(`{"seq":${seq++},x}`); continue;',
      /^DRV004 the driver's response at Inc.* is not valid JSON/,
    ],
    [
      "an oversized line",
      'console.log("x".repeat(1e7));',
      /^DRV004 the driver sent a line longer than 8 MiB at Inc/,
    ],
  ])("reports a protocol error for %s", async (_, injectedCode, expected) => {
    expect(await replaySummary(driverSource(`${AT_TRIGGER_STEP} { ${injectedCode} }`))).toMatch(expected);
  });

  it.each(
    quickSample([
      ["exits", "process.exit(7);", "exited with code 7"],
      ["is killed", 'process.kill(process.pid, "SIGKILL");', "was terminated by SIGKILL"],
      ["throws", 'throw new Error("oh no");', "exited with code 1; output:[^]*oh no"],
      ["reports an error", 'send(seq++, { error: "no disk" }); process.exit(1);', "failed: no disk"],
    ]),
  )(
    "continues with the remaining steps if the process %s during one step",
    async (_, injectedCode, reason) => {
      expect(await replaySummary(driverSource(`${AT_TRIGGER_STEP} { ${injectedCode} }`))).toMatch(
        new RegExp(`^diverges 16/17, 1 failures; at Inc\\(by = 2\\): the implementation ${reason}[^;]*$`),
      );
    },
  );

  it("keeps the cause of a crash when a long stack trace follows it", { tags: "slow" }, async () => {
    const injectedCode = `${AT_TRIGGER_STEP} { console.error("panic: no room" + "\\n  frame".repeat(50)); process.exit(2); }`;
    expect(await replaySummary(driverSource(injectedCode))).toMatch(
      /exited with code 2; output:\npanic: no room\n {2}frame/,
    );
  });

  it(
    "attributes a crash that does not recur to the test path in which it happened",
    { tags: "slow" },
    async () => {
      // Many requests are pending at the time of the crash, and the driver buffers the responses to each
      // request.
      const graph = counterGraph(
        Array.from({ length: 300 }, (_, index) => ({ n: 4, last: `start ${index}` })),
      );
      const failOnce = `if (state.last === "start 250" && !existsSync("crashed")) { writeFileSync("crashed", ""); process.exit(3); }`;
      const loaded = await openSource(driverSource(failOnce, { isBuffered: true }));
      if (!loaded.ok) throw new Error("the driver failed to load");
      const result = await driveAndStop(loaded.value, () =>
        loaded.value.use({ actions: new Set() }, (driver) =>
          replayWith({ graph, cover: coverGraph(graph), ...SHORT_WALKS }, driver),
        ),
      );
      const starts =
        result.ok && result.value.failures.map(({ counterexample }) => counterexample[0]?.state["last"]);
      expect(starts).toEqual(['"start 250"']);
    },
  );

  it("compares the state after repeating steps to discard prefetched requests", async () => {
    const loaded = await openSource(
      driverSource('if (steps > 1 && step.action === "Inc") step.args.by = 2;'),
    );
    if (!loaded.ok) throw new Error("the driver failed to load");
    const graph = counterGraph();
    const [start, before] = [graph.stateOf(0), graph.stateOf(1)];
    const inc = { ...labelOf(graph, 0), before: start };
    const result = await driveAndStop(loaded.value, () =>
      loaded.value.use({ actions: new Set() }, (driver) => {
        driver.prefetch?.(() => [{ start }, { step: inc }, { step: inc }]);
        const stepResult = driver.perform(driver.initial(start), inc);
        return (
          stepResult.kind === "taken" &&
          driver.perform(stepResult.world, { ...labelOf(graph, 2), before }).kind
        );
      }),
    );
    const message = expect.stringMatching(/a different state: n = 2, not 1, after Inc\(by = 1\)$/) as unknown;
    expect(result).toMatchObject({ problems: [{ code: "DRV005", message }] });
  });

  it("warns about declared actions that the spec does not have", async () => {
    const hello = { chooses: ["inc", "Inc"], ignores: ["Stop"] };
    expect(await replaySummary(driverSource("", { hello }))).toMatch(
      /^conforms 17\/17, 0 failures; DRV002 chooses names inc, [^;]*; DRV002 ignores names Stop, [^;]*$/,
    );
  });

  it("reports a hang that does not recur", { tags: "slow" }, async () => {
    const failOnce = 'if (requests > 2 && !existsSync("struck")) { writeFileSync("struck", ""); for (;;); }';
    expect(await replaySummary(driverSource(failOnce))).toMatch(/^diverges \d+\/17, 1 failures/);
  });

  it("waits for slow steps whose responses are buffered", { tags: "nightly" }, async () => {
    const slow = "if (steps > 3 && steps < 12) await new Promise((resolve) => setTimeout(resolve, 400));";
    expect(await replaySummary(driverSource(slow, { isBuffered: true }))).toBe("conforms 17/17, 0 failures");
  });

  it.each([
    [
      "fails",
      'console.error("2 leaked"); process.exit(1);',
      /^DRV008 during shutdown, the driver exited with code 1; output:\n +2 leaked$/,
    ],
    [
      "prints a warning",
      'console.error("WARNING: the driver could not stop");',
      /^DRV008 during shutdown, the driver failed; output:/,
    ],
    ["is killed", 'process.kill(process.pid, "SIGKILL");', /^DRV008 during shutdown, /],
    ["hangs", "for (;;);", /^conforms 17\/17, 0 failures; DRV010 .*the driver did not exit within 1 s$/],
  ])("reports that the process %s during shutdown", { tags: "slow" }, async (_, shutdownCode, reason) => {
    // The replay ends with prefetched steps that it does not need. A slow driver is still working on them.
    const slow = "await new Promise((resolve) => setTimeout(resolve, 3));";
    const summary = await replaySummary(driverSource(slow) + shutdownCode);
    expect(summary).toMatch(reason);
  });

  it(
    "reports that a path fails only after earlier paths, with a command that reproduces the failure",
    { tags: "slow" },
    async () => {
      // The eighth reset in a process fails, regardless of how many start requests the process has received.
      const leak = `if (step.action !== "Inc" && state.n > 0 && (globalThis.resets = (globalThis.resets ?? 0) + 1) >= 8) {
      send(seq++, { error: "no sockets" }); process.exit(1); }`;
      const loaded = await openSource(driverSource(leak));
      if (!loaded.ok) throw new Error("the driver failed to load");
      const graph = counterGraph();
      const result = await driveAndStop(loaded.value, () =>
        loaded.value.use({ actions: new Set() }, (driver) =>
          Promise.resolve({
            whole: replayWith(
              { graph, cover: coverGraph(graph), commandFor: (pathText) => pathText ?? "all" },
              driver,
            ),
          }),
        ),
      );
      if (!result.ok) throw new Error("no report");
      expect(result.value.whole.failures[0]).toMatchObject({ passesAlone: true, command: "all" });
    },
  );

  it("gives up if the process crashes on every path", { tags: "nightly" }, async () => {
    const starts = path.join(root, "starts.txt");
    const countStarts = `import { appendFileSync } from "node:fs"; appendFileSync(${JSON.stringify(starts)}, "x");`;
    const injectedCode = 'if (step.action !== "Inc" || state.n > 0) process.exit(3);';
    const graph = counterGraph(
      [0, 1, 2, 3, 4].flatMap((n) => ["a", "b", "c", "d"].map((last) => ({ n, last }))),
    );
    expect(await replaySummary(countStarts + driverSource(injectedCode), graph)).toMatch(
      /^diverges \d+\/\d+, 50 failures; .*exited with code 3.*; INC084 the replay ended early: /s,
    );
    expect(readFileSync(starts, "utf8").length).toBeLessThan(250);
  });

  it("does not restart after an ignored step", async () => {
    await replaySummary(driverSource());
    const [, steps] = readFileSync(path.join(root, "stopped.txt"), "utf8").split(" ");
    const idle =
      'if (step.action === "Inc" && state.n + step.args.by > 4) { send(seq++, { state }); continue; }';
    const hello = { ignores: ["Inc"] };
    expect(await replaySummary(driverSource(idle, { hello }))).toBe("conforms 17/17, 0 failures");
    expect(readFileSync(path.join(root, "stopped.txt"), "utf8").split(" ")[1]).toBe(steps);
  });

  it("rejects a program that does not implement the protocol", async () => {
    expect(await replaySummary('console.log("hello"); process.exitCode = 3;')).toMatch(
      /^DRV007 the driver exited with code 3; output:\n +hello/,
    );
    expect(await replaySummary(driverSource("", { hello: { version: 2 } }))).toMatch(/^DRV007 .*version 2/);
    const missing = await openDriver({ command: ["no-such-program"], directory: root }, SPEC);
    expect(missing).toMatchObject({ problems: [{ code: "DRV007" }] });
  });

  it("rejects a command that cannot be started", async () => {
    const loaded = await openDriver({ command: ["no\0program"], directory: root }, SPEC);
    expect(loaded).toMatchObject({ ok: false, problems: [{ code: "DRV007" }] });
  });

  it("kills a process that does not respond, with its children, and continues with the remaining steps", async () => {
    const markerFile = path.join(root, "alive.txt");
    const child = `const mark = () => require("fs").writeFileSync("alive.txt", "x"); mark(); setInterval(mark, 20); console.log();`;
    // The driver sends its handshake only when its child has written the marker.
    const spawnChild = `import { spawn } from "node:child_process"; import { once } from "node:events";
      await once(spawn(process.execPath, ["-e", ${JSON.stringify(child)}]).stdout, "data");`;
    const source = `${spawnChild}${driverSource(`${AT_TRIGGER_STEP} for (;;);`)}process.exit();`;
    expect(await replaySummary(source)).toMatch(
      /^diverges 16\/17, 1 failures; at Inc\(by = 2\): the implementation did not respond within 1 s[^;]*$/,
    );
    expect(existsSync(markerFile)).toBe(true);
    rmSync(markerFile);
    await new Promise((resolve) => setTimeout(resolve, 200));
    expect(existsSync(markerFile)).toBe(false);
  });
});
