import { rmSync, statSync } from "node:fs";
import path from "node:path";
import * as z from "zod";
import { findTraces } from "../../../traces/traceFile.ts";
import type { Change, State } from "../../debug/answers.ts";
import type { Debugger } from "../../debug/debugger.ts";
import { isInside, realPath } from "../../files.ts";
import { coverageLines } from "../../report/coverageText.ts";
import { counted, cut, cutApart } from "../../text.ts";
import { createTurns } from "../../tlc/job.ts";
import { attempt, misuse, orFail } from "../command.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../options.ts";
import { expanded } from "../userFiles.ts";
import { answerOf, answerToProblems, type Answer } from "./answers.ts";

/** A question that an agent may ask. */
export interface Tool {
  readonly name: string;
  readonly description: string;
  readonly input: z.ZodRawShape;
  /** Whether it runs the program that the project file names. */
  readonly runsProgram?: boolean;
  readonly answer: (given: Given, context: CommandContext) => Promise<Answer>;
}

const INPUTS = {
  paths: z
    .array(z.string())
    .optional()
    .describe("files, folders or patterns; default: the traces of the project file"),
  merge: z.boolean().optional().describe("the files are one run of several processes"),
  trace: z.string().describe("the file of one trace or log"),
  event: z
    .number()
    .int()
    .min(1)
    .optional()
    .describe(
      "look at the state before this event, counted from 1; default: the first one that does not fit",
    ),
  expression: z.string(),
  cfg: z.string().optional().describe("another TLC configuration of the project"),
  path: z.string().optional().describe("only this way, as reports print it: Join(c = Ann) > Serve"),
  behaviours: z.number().int().min(1).optional().describe("so many random behaviours in place of all steps"),
  steps: z.number().int().min(1).optional().describe("the length of a random behaviour; default: 100"),
};

const { paths, merge, trace, event, expression, cfg, path: way, behaviours, steps } = INPUTS;

/** What any question may give; each tool says which of these it takes. */
export type Given = Partial<z.infer<z.ZodObject<typeof INPUTS>>>;

/** Questions whose files of TLC stay, for answers that name them. */
const MOST_KEPT = 10;

/** The tools for the project in a folder. What they write is in another one, unless the user has chosen one. */
export const createTools = (options: CommonOptions, root: string, scratch: string) => {
  const debuggers = createDebuggers(options, path.join(scratch, "debug"));
  const ask = createAsk(options, root, scratch);
  const forLogs = toolsForLogs(ask, createAtEvent(debuggers, root));
  return { all: [...inTurn(forLogs), ...inTurn(toolsForModels(ask))], close: debuggers.close };
};

type Ask = ReturnType<typeof createAsk>;

type CommandOptions = CommonOptions & Pick<Given, "merge">;

/** Has a command answer, about files of the project only. */
const createAsk = (options: CommonOptions, root: string, scratch: string) => {
  let asked = 0;
  return async (
    { paths = [], cfg, merge }: Given,
    command: (paths: readonly string[], options: CommandOptions) => Promise<CommandResult>,
    answer: (result: CommandResult) => Answer = answerOf,
  ): Promise<Answer> => {
    await refuseOutside(root, [...paths, ...(cfg === undefined ? [] : [cfg])]);
    asked += 1;
    rmSync(path.join(scratch, String(asked - MOST_KEPT)), { recursive: true, force: true });
    const outDir = options.outDir ?? path.join(scratch, String(asked));
    return answer(await command(paths, { ...options, outDir, cfg: cfg ?? options.cfg, merge }));
  };
};

/** Has the debugger answer about an event of a trace. */
const createAtEvent =
  (debuggers: ReturnType<typeof createDebuggers>, root: string) =>
  async ({ trace = "", event }: Given, context: CommandContext, look: (place: Place) => Promise<Answer>) => {
    await refuseOutside(root, [trace]);
    const stop = (): void => void debuggers.close();
    context.signal.addEventListener("abort", stop, { once: true });
    try {
      return await look(await placeIn(await debuggers.open(trace, context), event));
    } finally {
      context.signal.removeEventListener("abort", stop);
    }
  };

/** Everything that the paths name must be in the folder. Links out of it do not count. Problem: USE072. */
const refuseOutside = async (root: string, paths: readonly string[]): Promise<void> => {
  // Before anything outside is even looked for.
  const outside = paths.find(
    (name) => !isInside(root, path.resolve(root, name)) || /(^|[\\/,{])\.\.([\\/,}]|$)/.test(name),
  );
  if (outside !== undefined) throw refused(outside);
  const named = await expanded(paths);
  const traces = await findTraces(named);
  const files = [...named, ...(traces.ok ? traces.value : [])];
  const wrong = files.find((file) => !isInside(realPath(root), realPath(path.resolve(root, file))));
  if (wrong !== undefined) throw refused(wrong);
};

const refused = (file: string): Error =>
  misuse("USE072", `${file} is outside of the project's folder`, "Only files of the project can be read.");

/** TLC takes all the memory that it may: one question at a time. Models may take long, and logs do not wait for them. */
const inTurn = (tools: readonly Tool[]): readonly Tool[] => {
  const turn = createTurns(1);
  return tools.map((tool) => ({
    ...tool,
    answer: async (given, context) => {
      const answer = await attempt(() => turn(() => tool.answer(given, context)));
      return answer.ok ? answer.value : answerToProblems(answer.problems);
    },
  }));
};

const toolsForLogs = (ask: Ask, atEvent: ReturnType<typeof createAtEvent>): readonly Tool[] => [
  {
    name: "check",
    description:
      "Is what a program recorded or logged a behaviour of the spec? Says which event does not fit, with its file and line, and why.",
    input: { paths, merge },
    answer: (given, context) =>
      ask(given, async (paths, own) => (await import("../check.ts")).check(paths, own, context)),
  },
  {
    name: "explain",
    description:
      "Everything about the event of a trace that does not fit: the states before it, the false condition with its values, what the spec allows instead.",
    input: { trace },
    answer: ({ trace = "" }, context) =>
      ask({ paths: [trace] }, async (paths, own) =>
        (await import("../check.ts")).explain(paths, own, context),
      ),
  },
  {
    name: "possible_steps",
    description: "All steps that the spec allows at an event of a trace, and what each changes.",
    input: { trace, event },
    answer: (given, context) => atEvent(given, context, possibleSteps),
  },
  {
    name: "evaluate",
    description:
      "The value of a TLA+ expression in the state before an event of a trace: a part of a condition, say, or ENABLED Acquire(c).",
    input: { trace, event, expression },
    answer: ({ expression = "", ...given }, context) =>
      atEvent(given, context, async ({ debug, state }) => {
        const value = orFail(await debug.evaluate(state, expression));
        return { text: value, data: { value: cut(value) } };
      }),
  },
];

const toolsForModels = (ask: Ask): readonly Tool[] => [
  {
    name: "check_model",
    description:
      "TLC checks the project's models: does the spec keep its own invariants? With a counterexample if not.",
    input: { cfg },
    answer: (given, context) =>
      ask(given, async (_, own) => (await import("../model.ts")).model(own, context)),
  },
  {
    name: "replay",
    description:
      "Takes the program that the project file names along every step of the model, and tries what the spec forbids.",
    input: { cfg, path: way, behaviours, steps },
    runsProgram: true,
    answer: (given, context) =>
      ask(given, async (_, own) => {
        const more = { path: given.path, simulate: given.behaviours, depth: given.steps };
        return (await import("../replay.ts")).replay({ ...own, ...more }, context);
      }),
  },
  {
    name: "uncovered",
    description: "What traces have never shown: actions of the spec, and branches of them.",
    input: { paths },
    answer: (given, context) =>
      ask(
        given,
        async (paths, own) => (await import("../check.ts")).check(paths, { ...own, coverage: true }, context),
        uncovered,
      ),
  },
];

/** The coverage alone: other tools say what diverges. */
const uncovered = (result: CommandResult): Answer => {
  const coverage = "coverage" in result.json ? result.json.coverage : undefined;
  if (coverage === undefined) return answerOf(result);
  const { actions } = coverage;
  return {
    text: coverageLines(coverage).join("\n"),
    data: {
      neverTaken: actions.filter(({ taken }) => taken === 0).map(({ action }) => action),
      branches: actions
        .flatMap(({ action, branches }) => branches.map((branch) => ({ action, ...branch })))
        .filter(({ taken }) => taken === 0)
        .slice(0, 50)
        .map(({ action, text, at }) => ({ action, text: cut(text), ...at })),
    },
  };
};

/** A state that matches a trace up to an event. */
interface Place {
  readonly debug: Debugger;
  readonly event: number;
  readonly state: State;
  /** How many other states match, too. */
  readonly others: number;
}

const placeIn = async (debug: Debugger, event?: number): Promise<Place> => {
  const { report, events, number: trace } = debug.opened;
  const position = (event ?? report.matched + 1) - 1;
  if (position > events.length)
    throw misuse("USE073", `the trace has only ${counted(events.length, "event")}`);
  const { states, more } = orFail(await debug.states({ trace, position }));
  const [state] = states;
  if (state !== undefined) return { debug, event: position + 1, state, others: states.length - 1 };
  throw misuse(
    "USE073",
    `no state matches the trace up to event ${position}${more === undefined ? "" : `: ${more}`}`,
    `The first event that does not fit is number ${report.matched + 1}: look there.`,
  );
};

const possibleSteps = async ({ debug, event, state, others }: Place): Promise<Answer> => {
  const { steps, more } = orFail(await debug.steps(state));
  const located = debug.opened.events[event - 1];
  const place = located === undefined ? "at the end" : `before event ${event} (line ${located.line})`;
  const lines = [
    `${place}${others === 0 ? "" : `, in one of ${others + 1} states that match`}:`,
    ...Object.entries(state).map(([name, value]) => `  ${name} = ${cut(value)}`),
    steps.length === 0 ? "no step is possible" : "possible steps:",
    ...steps.map(
      ({ text, changes, violates }) =>
        `  ${text}: ${changes.map(changeText).join("; ") || "changes nothing"}${violates.length === 0 ? "" : `; violates ${violates.join(", ")}`}`,
    ),
    ...(more === undefined ? [] : [more]),
  ];
  const texts = steps.slice(0, 50).map(({ text }) => cut(text));
  return { text: lines.join("\n"), data: { event, ...(located && { line: located.line }), steps: texts } };
};

const changeText = ({ path, before, after }: Change): string =>
  `${path}: ${cutApart(before, after).join(" -> ")}`;

/** The trace of the last question stays open: the next one is mostly about it, too. */
const createDebuggers = (options: CommonOptions, folder: string) => {
  let last: { readonly key: string; readonly debug: Debugger } | null = null;
  const close = async (): Promise<void> => {
    const { debug } = last ?? {};
    last = null;
    await debug?.close();
    rmSync(folder, { recursive: true, force: true });
  };
  const open = async (file: string, context: CommandContext): Promise<Debugger> => {
    const stats = statSync(file, { throwIfNoEntry: false });
    const key = JSON.stringify([file, stats?.mtimeMs, stats?.size]);
    if (last?.key === key) return last.debug;
    await close();
    const { openDebugger } = await import("../debug.ts");
    // It outlives this question.
    const quietly = { ...context, progress: () => undefined };
    last = {
      key,
      debug: orFail(await openDebugger(file, { outDir: folder, ...options }, quietly)).debugging,
    };
    return last.debug;
  };
  return { open, close };
};
