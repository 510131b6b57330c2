import { symlinkSync } from "node:fs";
import path from "node:path";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import type { CheckReport } from "../../check/checkReport.ts";
import { withTempDir } from "../../check/fixtures/validate.ts";
import type { MutateReport } from "../../check/mutate/mutate.ts";
import type { ShrinkReport } from "../../check/shrink/phases.ts";
import { runTerminal } from "../../debug/terminal/terminal.ts";
import { packageFile } from "../../common/files.ts";
import type { ToolArguments } from "../mcp/inputs.ts";
import { createTools } from "../mcp/tools.ts";
import { orFail } from "../session/command.ts";
import { check } from "./check/check.ts";
import { openDebugger } from "./debug.ts";
import { INPUT_KINDS, writeInput, type Step } from "./fixtures/inputKinds.ts";
import { mutate } from "./mutate.ts";
import { shrink } from "./shrink.ts";

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
const NIGHTLY = { tags: "nightly", timeout: 600_000 };

/** Parses steps such as "a Add 1, b See 1". */
const parseSteps = (text: string): readonly Step[] =>
  text.split(", ").map((step) => {
    const [node = "", action = "", n] = step.split(" ");
    return { node, action, args: { n: Number(n) } };
  });

/** Correct runs in which no log conforms on its own. */
const runs = fc
  .array(fc.tuple(fc.constantFrom("a", "b"), fc.constantFrom("Add", "See")), { minLength: 1, maxLength: 5 })
  .map((choices) => {
    let n = 3;
    const rest = choices.map(([node, action]) => ({
      node,
      action,
      args: { n: (n += Number(action === "Add")) },
    }));
    return [...parseSteps("b Add 1, a Add 2, b Add 3"), ...rest];
  });

const callTool = async (name: string, args: ToolArguments, { config }: { readonly config: string }) => {
  const tools = createTools({ config }, path.dirname(config), path.join(config, "..", "mcp"));
  try {
    return await tools.all.find((tool) => tool.name === name)?.handle(args, context);
  } finally {
    await tools.close();
  }
};

const compareCommands = (form: Parameters<typeof writeInput>[1], verdict: string) =>
  withTempDir(async (directory) => {
    const { input, options } = writeInput(directory, form);
    const checked = await check([input], options, context);
    expect(checked.json).toMatchObject({ errors: [], traces: [{ verdict }] });
    const { file = "", events, matched, divergence } = (checked.json as CheckReport).traces[0] ?? {};
    const expectStored = async (stored: string | undefined): Promise<void> =>
      expect((await check([stored ?? ""], options, context)).json).toMatchObject({ verdict, errors: [] });

    const { traceDebugger } = orFail(await openDebugger([input], options, context));
    const saved = await traceDebugger
      .save(0, path.join(directory, "saved.ndjson"))
      .finally(() => traceDebugger.close());
    expect(traceDebugger.openedTrace.report).toMatchObject({ file, verdict, events, matched });
    // The HTML report shows these events.
    expect((await checked.traceOf?.(file, (checked.json as CheckReport).spec))?.events).toEqual(
      traceDebugger.openedTrace.events,
    );
    await expectStored(orFail(saved)[0]);
    expect(await callTool("possible_steps", { trace: input, merge: options.merge }, options)).toMatchObject({
      data: { event: divergence?.event ?? (matched ?? 0) + traceDebugger.firstSeq },
    });

    const shrunk = (await shrink([input], options, context)).json as ShrinkReport;
    expect(shrunk).toMatchObject({ verdict, errors: [] });
    expect(shrunk.original?.divergence.line).toBe(divergence?.line);
    if (verdict === "diverges") await expectStored(shrunk.shrunk?.file);
    if (form.startsMidRun) expect(shrunk.shrunk?.minimalFacts).not.toBe(false);

    const out = path.join(directory, "survivors");
    const mutated = (await mutate([input], { ...options, limit: "3", out }, context)).json as MutateReport;
    expect(mutated).toMatchObject({
      originals: [{ file, verdict, events }],
      errors: [],
      total: { inconclusive: 0 },
    });
    if (verdict !== "conforms") return;
    const tallies = Object.fromEntries(mutated.operators.map((tally) => [tally.operator, tally]));
    expect(tallies).toMatchObject({
      truncate: { mutants: 3, killed: 0 },
      delete: { refused: 0 },
      argument: { refused: 0 },
    });
    expect(tallies["argument"]?.killed).toBeGreaterThan(0);
    for (const { written } of mutated.survivors.slice(0, 2)) await expectStored(written);
  });

test.each(Object.entries(INPUT_KINDS))(
  "every command gives the verdict of check for %s",
  NIGHTLY,
  (_, toInput) =>
    fc.assert(
      fc.property(runs, fc.nat(), async (steps, position) => {
        const correct = toInput(steps);
        await compareCommands(correct, "startsMidRun" in correct ? "inconclusive" : "conforms");
        const wrong = steps.map((step, index) =>
          index === position % steps.length ? { ...step, args: { n: 19 } } : step,
        );
        await compareCommands(toInput(wrong), "diverges");
      }),
      { numRuns: 2, endOnFailure: true },
    ),
);

const writeLogs = (directory: string, steps: string) =>
  writeInput(directory, INPUT_KINDS["a directory of logs"](parseSteps(steps)));

test("the debugger shows the next event of each log, and takes another one first", () =>
  withTempDir(async (directory) => {
    const { input, options } = writeLogs(directory, "a See 0, b Add 1, a Add 2, b See 9, a See 8");
    const { traceDebugger } = orFail(await openDebugger([input], options, context));
    const output = new PassThrough();
    const commands = Readable.from(["events\nset n = 2\ngoto 1\nlogs\nfirst 3\nfirst 2\n"]);
    await runTerminal(traceDebugger, { ...context, input: commands, output, isInteractive: false }).finally(
      () => traceDebugger.close(),
    );
    expect((await text(output.end())).replaceAll(directory + path.sep, "")).toMatchInlineSnapshot(`
      "run: diverges, 3 of 5 events matched
      event 4 of 5, a, run/a.log, line 3: See(n = 8) is not allowed by the spec
          this condition is false: n = count, where n = 8 and count = 2 (Turns.tla:6:11)
        log: {"node":"a","action":"See","args":{"n":8}}
      the next events of the other logs:
        event 5, run/b.log:2: See(n = 9) is not allowed by the spec
            this condition is false: n = count, where n = 9 and count = 2 (Turns.tla:6:11)
          log: {"node":"b","action":"See","args":{"n":9}}
         1  run/a.log:1  See(n = 0)
         2  run/b.log:1  Add(n = 1)
         3  run/a.log:2  Add(n = 2)
      >  4  run/a.log:3  See(n = 8)
         5  run/b.log:2  See(n = 9)
      diverges, 4 of 5 events matched
      event 4 of 5, a, run/a.log, line 3: See(n = 2)
        no state change
        log: {"node":"a","action":"See","args":{"n":8}}
      the first unmatched event is now See(n = 9); type goto 5
      event 1 of 5, a, run/a.log, line 1: See(n = 0)
        no state change
        log: {"node":"a","action":"See","args":{"n":0}}
      event 1, run/a.log:1: See(n = 0) is possible
        log: {"node":"a","action":"See","args":{"n":0}}
      event 2, run/b.log:1: Add(n = 1) is possible; type first 2 to take it now
        log: {"node":"b","action":"Add","args":{"n":1}}
      the logs do not allow event 3 at this position
      diverges, 1 of 5 events matched, with the order up to here fixed
      event 1 of 5, b, run/b.log, line 1: Add(n = 1)
        count: 0 -> 1
        log: {"node":"b","action":"Add","args":{"n":1}}
      the first unmatched event is now See(n = 0); type goto 2
      "
    `);
  }));

test(
  "a trace that fromRun cannot read is opened without it, and is saved so that check reads it",
  NIGHTLY,
  () =>
    withTempDir(async (directory) => {
      const { input, options } = writeInput(directory, {
        ...INPUT_KINDS["a trace"](parseSteps("a Add 1, a See 2")),
        config: "fromLog: () => null, fromRun: (records) => records",
      });
      expect((await check([input], options, context)).json).toMatchObject({ verdict: null });
      expect((await mutate([input], options, context)).json).toMatchObject({
        verdict: "diverges",
        errors: [],
      });
      const { shrunk } = (await shrink([input], options, context)).json as ShrinkReport;
      expect((await check([shrunk?.file ?? ""], options, context)).json).toMatchObject({
        verdict: "diverges",
      });
    }),
);

test("a mutant survives if another order of the logs matches it", NIGHTLY, () =>
  withTempDir(async (directory) => {
    const { input, options } = writeLogs(directory, "a Add 1, b See 1, a Add 2");
    const { survivors } = (await mutate([input], { ...options, operators: "argument" }, context))
      .json as MutateReport;
    expect(survivors).toMatchObject(Array(2).fill({ file: path.join(input, "b.log"), line: 1, run: input }));
  }),
);

test("every command applies a doubt about a log to each of its runs", NIGHTLY, () =>
  withTempDir(async (directory) => {
    const { input, options } = writeInput(directory, {
      config: 'patterns: { "job {@run} add {n}": "Add" }',
      files: { "app.log": "job a add 1\njob null add 1\n" },
      path: "app.log (a)",
    });
    for (const command of [check, mutate, shrink])
      expect((await command([input], options, context)).json).toMatchObject({ verdict: "inconclusive" });
    const { traceDebugger } = orFail(await openDebugger([input], options, context));
    const edited = await traceDebugger.validate([{ action: "Add" }]).finally(() => traceDebugger.close());
    expect(orFail(edited).report).toMatchObject({ verdict: "inconclusive", doubt: "CFG126" });
  }),
);

test("an event that may follow a gap is not matched by skipping it, and the run is not saved", NIGHTLY, () =>
  withTempDir(async (directory) => {
    const logs = INPUT_KINDS["a directory of logs"](parseSteps("a Add 1, b Add 3, b See 3"));
    const files = { ...logs.files, "run/a.log": '{"action":"Add","args":{"n":1}}\n{"lost":true}\n' };
    const { input, options } = writeInput(directory, { ...logs, files });
    const { traceDebugger } = orFail(await openDebugger([input], options, context));
    onTestFinished(() => traceDebugger.close());
    const at = { trace: 0, position: 1 };
    const [state = { variables: {}, history: [] }] = orFail(await traceDebugger.states(at)).states;
    expect(orFail(await traceDebugger.next(state, at)).states).toEqual([]);
    const events = traceDebugger.openedTrace.events.slice(0, 2).map(({ event }) => event);
    expect(orFail(await traceDebugger.validate(events)).report.verdict).toBe("inconclusive");
    expect(await traceDebugger.save(0, path.join(directory, "t.ndjson"))).toMatchObject({ ok: false });
  }),
);

test("two lines of a log are swapped although another log's event lies between them", NIGHTLY, () =>
  withTempDir(async (directory) => {
    const { input, options } = writeLogs(directory, "a Add 1, b Add 2, a Add 3");
    expect((await mutate([input], { ...options, operators: "swap" }, context)).json).toMatchObject({
      total: { mutants: 1, killed: 1 },
    });
  }),
);

test("a run that a log does not have is an error", NIGHTLY, () =>
  withTempDir(async (directory) => {
    const { input, options } = writeLogs(directory, "a Add 1, b Add 2");
    for (const command of [check, mutate, shrink])
      expect((await command([`${input} (other)`], options, context)).json.errors).toMatchObject([
        { code: "TRC068" },
      ]);
  }),
);

test.each(["explain", "possible_steps"])("the MCP tool %s follows no link out of the project", (name) =>
  withTempDir(async (directory) => {
    const { input, options } = writeInput(directory, INPUT_KINDS.fromRun(parseSteps("a Add 1")));
    symlinkSync(packageFile("LICENSE"), path.join(input, "notes.txt"));
    for (const trace of [input, `${path.join(input, "notes.txt")} (1)`])
      expect((await callTool(name, { trace }, options))?.text).toContain("outside the project");
  }),
);
