import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { success, type Problem, type Result } from "../../../traces/problem.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { formatReasons } from "../../report/text/divergenceText.ts";
import { toItf } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { joinLines } from "../../report/lines.ts";
import { pluralize, truncateText, suggestName, formatTable } from "../../common/text.ts";
import type {
  DebuggedTrace,
  EventOrStep,
  EventDraft,
  NamedStep,
  EnabledStep,
  SpecNames,
  State,
  TraceEdit,
} from "../protocol.ts";
import type { Debugger } from "../debugger.ts";
import { formatEventList, formatLogLine, formatMismatch, formatNextEvents, formatStep } from "./eventText.ts";
import { formatChanges, formatSteps, selectListedSteps } from "./stepText.ts";
import { formatStuck } from "../../report/text/stuckText.ts";
import { toItfFields } from "../state.ts";

interface Terminal {
  readonly input: Readable;
  readonly output: Writable;
  /** Whether the input is interactive. Scripts get no prompt. */
  readonly isInteractive: boolean;
  readonly signal: AbortSignal;
}

/**
 * Runs the debugger's prompt, where each line is a command or an expression. Returns when the user quits or
 * the input ends.
 */
export const runTerminal = async (
  traceDebugger: Debugger,
  { input, output, isInteractive, signal }: Terminal,
): Promise<void> => {
  const print = (lines: readonly string[]): void => void output.write(`${joinLines(lines)}\n`);
  const start = await goToStart(traceDebugger.openedTrace, traceDebugger);
  // Clear any progress output that is still on this line.
  if (isInteractive) output.write("\r\u001B[2K");
  print([
    `${traceDebugger.openedTrace.file}: ${formatVerdict(traceDebugger.openedTrace, traceDebugger)}`,
    ...start.lines,
  ]);
  // The spec has no initial state, so there is nothing to explore.
  if (start.cursor.states.length === 0) return;
  const { isMerged, report } = traceDebugger.openedTrace;
  if (isMerged && report.verdict !== "conforms" && !report.stuck && report.divergence?.anomaly === undefined)
    print(await describeNextEvents(start.cursor, traceDebugger, true));
  if (isInteractive) print(["type help for a list of commands"]);
  const lines = createInterface({
    input,
    terminal: isInteractive,
    prompt: "> ",
    ...(isInteractive && { output }),
  });
  const [inputEnded, quitRequested] = [new AbortController(), new AbortController()];
  const hasQuit = (): boolean => quitRequested.signal.aborted;
  const quit = (): void => {
    quitRequested.abort();
    lines.close();
    // Cancel any running query, so that quitting does not wait for TLC.
    void traceDebugger.close();
  };
  lines.on("SIGINT", quit);
  lines.on("close", () => inputEnded.abort());
  signal.addEventListener("abort", quit);
  if (signal.aborted) quit();
  const prompt = (): void => {
    if (isInteractive && !inputEnded.signal.aborted) lines.prompt();
  };
  const names = new Set(traceDebugger.expressionNames());
  let { cursor } = start;
  prompt();
  for await (const line of lines) {
    const [name, ...args] = parseCommand(line, names);
    if (name === "quit" || hasQuit()) break;
    // For the pseudo-command `error`, the arguments are the error message.
    const result = (await COMMANDS.get(name)?.run(cursor, traceDebugger, ...args)) ?? args;
    if (hasQuit()) break;
    if ("lines" in result) ({ cursor } = result);
    print("lines" in result ? result.lines : result);
    prompt();
  }
  signal.removeEventListener("abort", quit);
  lines.close();
};

/** The user's position in a trace: before an event, in one of the states that match the preceding events. */
interface Cursor {
  readonly trace: DebuggedTrace;
  /** The number of trace events before this position. */
  readonly position: number;
  readonly states: readonly State[];
  readonly stateIndex: number;
  /**
   * The events that led here, once the user has departed from the trace. Null while they are the trace's own
   * events.
   */
  readonly customEvents: readonly EventOrStep[] | null;
  /** The cursor before the last step, for `back`. */
  readonly previous: Cursor | null;
  /** The last output of `steps`, to whose numbers `take` refers while the state is the same. */
  readonly listing?: { readonly state: State; readonly action: string } | undefined;
}

/** The output of a command and the cursor after it. */
interface Navigation {
  readonly cursor: Cursor;
  readonly lines: readonly string[];
}

/** The result of a command. It is just the output lines if the cursor does not move. */
type CommandResult = Navigation | readonly string[];

interface Command {
  /** The command's arguments, as a usage text and as a pattern whose groups are passed to `run`. */
  readonly syntax?: readonly [usage: string, pattern: RegExp];
  readonly description: string;
  readonly run: (
    cursor: Cursor,
    traceDebugger: Debugger,
    ...args: readonly string[]
  ) => Promise<CommandResult> | CommandResult;
}

const NUMBER = /^(\d{1,9})$/;
const TEXT = /^(.+)$/s;

const VALUE_USAGE = 'expected a value, such as 3, "text", {1, 2}, <<1, 2>> or [name |-> 1]';

const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    where: {
      description: "show what the current event changes, or why it does not match (same as an empty line)",
      run: (cursor, traceDebugger) => describeEvent(cursor, traceDebugger),
    },
    next: {
      description: "apply the current event and move to the next one",
      run: (cursor, traceDebugger) => applyNextEvent(cursor, traceDebugger),
    },
    back: {
      description: "undo the last step, or go to the previous event",
      run: async (cursor, traceDebugger) => {
        const { previous, position } = cursor;
        if (previous !== null)
          return { cursor: previous, lines: await describeEvent(previous, traceDebugger) };
        return position === 0 ? ["already at the first event"] : goTo(cursor, position - 1, traceDebugger);
      },
    },
    goto: {
      syntax: ["N", NUMBER],
      description: "go to event N of the trace",
      run: async (cursor, traceDebugger, number) => {
        const { firstSeq } = traceDebugger;
        if (firstSeq > 1 && Number(number) < firstSeq)
          return [`the log starts mid-run, and is validated from event ${firstSeq}`];
        const length = firstSeq - 1 + cursor.trace.events.length;
        if (Number(number) > length) return [`the trace has only ${pluralize(length, "event")}`];
        const moved = await goTo(cursor, Number(number) - firstSeq, traceDebugger);
        if (cursor.customEvents === null || moved.cursor === cursor) return moved;
        return {
          cursor: { ...moved.cursor, previous: cursor },
          lines: [
            ...moved.lines,
            "your steps and skips are not in this trace; to keep them, type back and validate",
          ],
        };
      },
    },
    events: {
      description: "list the events around this one in the matched order, with the silent steps",
      run: ({ trace, position }, traceDebugger) => formatEventList(trace, position, traceDebugger),
    },
    logs: {
      description: "show the next event of each log, and why it cannot be taken",
      run: (cursor, traceDebugger) => describeNextEvents(cursor, traceDebugger),
    },
    first: {
      syntax: ["N", NUMBER],
      description: "take event N of another log first, and validate the trace again",
      run: async (cursor, traceDebugger, number) => {
        const { at, prefix } = editOf(cursor);
        return switchTo(
          await traceDebugger.takeFirst(at, Number(number) - traceDebugger.firstSeq, prefix),
          cursor,
          traceDebugger,
        );
      },
    },
    state: {
      syntax: ["[N]", /^(\d{0,9})$/],
      description: "show all variables; with N, switch to another state that matches the trace so far",
      run: (cursor, traceDebugger, number = "") => {
        const { states } = cursor;
        const stateIndex = number === "" ? cursor.stateIndex : Number(number) - 1;
        const state = states[stateIndex];
        if (state === undefined)
          return [
            `there is no state ${stateIndex + 1}; the trace so far matches ${pluralize(states.length, "state")}`,
          ];
        const heading =
          states.length === 1 ? [] : [`state ${stateIndex + 1} of ${states.length} matching states`];
        const values = Object.entries(traceDebugger.display(state).variables).map(
          ([name, value]) => `  ${name} = ${value}`,
        );
        return { cursor: { ...cursor, stateIndex }, lines: [...heading, ...values] };
      },
    },
    steps: {
      syntax: ["[ACTION]", /^(\S*)$/],
      description: "list and number the steps that are enabled in this state",
      run: async (cursor, traceDebugger, action = "") => {
        const state = currentState(cursor);
        const steps = await traceDebugger.steps(state);
        if (!steps.ok) return formatProblems(steps.problems);
        const displayed = traceDebugger.display(steps.value);
        const lines = formatSteps(displayed, action);
        if (selectListedSteps(displayed.steps, action).length === 0) return lines;
        return { cursor: { ...cursor, listing: { state, action } }, lines };
      },
    },
    take: {
      syntax: ["N|STEP", TEXT],
      description: "take an enabled step before the event: take 2 (or just 2), take Release(c = c1)",
      run: (cursor, traceDebugger, step) => takeStep(cursor, traceDebugger, step),
    },
    skip: {
      description: "skip the current event",
      run: async (cursor, traceDebugger) => {
        if (cursor.position === cursor.trace.events.length) return describeEvent(cursor, traceDebugger);
        const nextCursor: Cursor = {
          ...cursor,
          position: cursor.position + 1,
          customEvents: eventsBefore(cursor),
          previous: cursor,
        };
        return { cursor: nextCursor, lines: await describeEvent(nextCursor, traceDebugger) };
      },
    },
    set: {
      // An empty value removes the name from the event.
      syntax: ["NAME = VALUE", /^([\w:]+)\s*=(?!=)\s*(.*)$/s],
      description: "change the current event's action, argument or variable, and validate the trace again",
      run: async (cursor, traceDebugger, name = "", value = "") => {
        const event = cursor.trace.events[cursor.position]?.event;
        if (event === undefined) return describeEvent(cursor, traceDebugger);
        const change = {
          name: traceDebugger.identifierOf(name, event.action),
          value: name === "action" ? value : traceDebugger.toTlaValue(value),
        };
        const editedEvent = editEvent(event, change, traceDebugger.specNames);
        if (editedEvent === null) return [traceDebugger.display({ text: VALUE_USAGE }).text];
        const { at, prefix } = editOf(cursor);
        return switchTo(
          await traceDebugger.edit({
            at: { ...at, position: at.position + 1 },
            prefix: [...prefix, editedEvent],
          }),
          cursor,
          traceDebugger,
        );
      },
    },
    validate: {
      description: "validate the steps taken so far and the rest of the trace, and go to the divergence",
      run: async (cursor, traceDebugger) =>
        switchTo(await traceDebugger.edit(editOf(cursor)), cursor, traceDebugger, "divergence"),
    },
    print: {
      syntax: ["EXPRESSION", TEXT],
      description: "evaluate an expression in this state (the word print is optional)",
      run: async (cursor, traceDebugger, expression = "") => {
        const value = await traceDebugger.evaluate(currentState(cursor), expression);
        return value.ok ? [value.value] : formatProblems(value.problems);
      },
    },
    save: {
      syntax: ["FILE", TEXT],
      description: "save the trace (NAME.ndjson), or a test and its trace (NAME.test.ts)",
      run: (cursor, traceDebugger, file) => save(cursor, traceDebugger, file),
    },
    help: { description: "show this help", run: () => formatDebuggerHelp() },
    quit: { description: "exit the debugger", run: () => [] },
  } satisfies Record<string, Command>),
);

const formatUsage = (name: string, { syntax }: Command): string =>
  syntax === undefined ? name : `${name} ${syntax[0]}`;

export const formatDebuggerHelp = (): readonly string[] =>
  formatTable([...COMMANDS].map(([name, command]) => ["", formatUsage(name, command), command.description]));

/**
 * Parses a line into a command and its arguments. A line that is not a command is an expression. `names`
 * lists the names that an expression may use, so that a misspelled command can be detected and returned as
 * `error`.
 */
export const parseCommand = (
  line: string,
  names: ReadonlySet<string>,
): readonly [name: string, ...words: string[]] => {
  const text = line.trim();
  if (text === "") return ["where"];
  if (NUMBER.test(text)) return ["take", text];
  const [, name = "", rest = ""] = /^:?([a-z]+)(?:\s+(.*))?$/s.exec(text) ?? [];
  const command = COMMANDS.get(name);
  const args = command && (command.syntax?.[1] ?? /^$/).exec(rest.trim());
  if (args) return [name, ...args.slice(1)];
  // The spec may have a variable with the same name as a command.
  const isExpression = name === "" || names.has(name) || /^[^\w"]/.test(rest);
  if (isExpression) return ["print", text];
  if (command !== undefined) return ["error", `usage: ${formatUsage(name, command)}`];
  const nameSuggestion = suggestName(name, [...COMMANDS.keys(), ...names]);
  const advice = nameSuggestion.startsWith("Did you mean")
    ? nameSuggestion
    : "Type help for a list of commands.";
  return ["error", `${name} is neither a command nor a name in the spec. ${advice}`];
};

const applyNextEvent = async (cursor: Cursor, traceDebugger: Debugger): Promise<CommandResult> => {
  const { trace, position, customEvents } = cursor;
  const event = trace.events[position]?.event;
  const next = await traceDebugger.next(currentState(cursor), { trace: trace.number, position });
  if (event === undefined || !next.ok || next.value.states.length === 0)
    return describeEvent(cursor, traceDebugger);
  const states = next.value.states.map(({ state }) => state);
  const nextCustomEvents = customEvents && [...customEvents, event];
  const nextCursor: Cursor = {
    ...cursor,
    position: position + 1,
    states,
    stateIndex: 0,
    customEvents: nextCustomEvents,
    previous: cursor,
  };
  return describeCursor(nextCursor, traceDebugger, next.value.incompleteReason);
};

const takeStep = async (cursor: Cursor, traceDebugger: Debugger, text = ""): Promise<CommandResult> => {
  const enabledResult = await traceDebugger.steps(currentState(cursor));
  if (!enabledResult.ok) return formatProblems(enabledResult.problems);
  const { steps } = enabledResult.value;
  if (NUMBER.test(text)) {
    const { listing } = cursor;
    const indexes =
      listing?.state === currentState(cursor)
        ? selectListedSteps(traceDebugger.display(enabledResult.value).steps, listing.action)
        : [...steps.keys()];
    const step = steps[indexes[Number(text) - 1] ?? -1];
    return step
      ? applyStep(cursor, step, traceDebugger)
      : [`there is no step ${Number(text)} in this state; type steps to list the enabled steps`];
  }
  const parsedStep = parseStep(text, (value) => traceDebugger.toTlaValue(value));
  if (parsedStep === null) return ["expected a step number, or a step such as Release(c = c1)"];
  const typedStep = traceDebugger.fromAuthored(parsedStep);
  const step = steps.find((candidate) => matchesStep(candidate, typedStep));
  if (step !== undefined) return applyStep(cursor, step, traceDebugger);
  const nextResult = await traceDebugger.next(currentState(cursor), typedStep);
  return nextResult.ok
    ? [`${text} is not allowed in this state`, ...formatMismatch(traceDebugger.display(nextResult.value))]
    : formatProblems(nextResult.problems);
};

/** Applies a step that the user chose. From here on, the path departs from the trace. */
const applyStep = (cursor: Cursor, step: EnabledStep, traceDebugger: Debugger): Navigation => {
  const { action, args, after } = step;
  const { text, changes, violates } = traceDebugger.display(step);
  const customEvents = [...eventsBefore(cursor), { action, args, after }];
  const nextSeq = cursor.trace.events[cursor.position]?.event.seq;
  const lines = [text, ...formatChanges(changes)];
  if (violates.length > 0)
    lines.push(`  this step violates ${violates.join(", ")}, so no trace can continue from here`);
  lines.push(
    nextSeq === undefined
      ? "no events are left in the trace"
      : `type next to try event ${nextSeq} of the trace from this state`,
  );
  return { cursor: { ...cursor, customEvents, states: [after], stateIndex: 0, previous: cursor }, lines };
};

/** Makes a new trace the current one. An edit keeps the position, because the event may need further edits. */
const switchTo = async (
  result: Result<DebuggedTrace>,
  cursor: Cursor,
  traceDebugger: Debugger,
  target: "position" | "divergence" = "position",
): Promise<CommandResult> => {
  if (!result.ok) return formatProblems(result.problems);
  const trace = result.value;
  const { verdict, matched } = trace.report;
  const position = eventsBefore(cursor).length;
  const unmatched = verdict === "conforms" ? undefined : trace.events[matched]?.event;
  // A step that violates a property makes the trace diverge before this position.
  const stays = matched >= position && (target === "position" || unmatched === undefined);
  const navigation = stays
    ? await goTo({ ...cursor, trace }, position, traceDebugger)
    : await goToStart(trace, traceDebugger);
  const hint =
    stays && unmatched !== undefined && matched > position
      ? [
          `the first unmatched event is now ${formatStep(unmatched, traceDebugger)}; type goto ${unmatched.seq}`,
        ]
      : [];
  return {
    cursor: navigation.cursor,
    lines: [formatVerdict(trace, traceDebugger), ...navigation.lines, ...hint],
  };
};

/** After `take` or `skip`, saves the path to the cursor. */
const save = async (cursor: Cursor, traceDebugger: Debugger, file = ""): Promise<readonly string[]> => {
  const { trace, position, customEvents } = cursor;
  const result =
    customEvents === null ? success(trace) : await traceDebugger.edit({ ...editOf(cursor), dropsRest: true });
  const saveResult = result.ok ? await traceDebugger.save(result.value.number, file) : result;
  if (!saveResult.ok) return formatProblems(saveResult.problems);
  const lines = saveResult.value.map((name) => `wrote ${name}`);
  const omitted = trace.events.length - position;
  return customEvents === null || omitted === 0
    ? lines
    : [
        ...lines,
        `the saved trace ends here; to keep the ${pluralize(omitted, "later event")}, type validate before save`,
      ];
};

type Step = Pick<EventDraft, "action" | "args">;

/** Parses a step such as `Release(c = c1)`. Returns null for any other text. */
export const parseStep = (text: string, toTlaValue = (value: string): string => value): Step | null => {
  const [, action, argsText = ""] = /^([\w!@:]+)\s*(?:\((.*)\))?$/s.exec(text.trim()) ?? [];
  if (action === undefined) return null;
  if (argsText.trim() === "") return { action };
  // In a value, "=" only occurs inside strings, so the others separate the arguments.
  const fields = argsText.replace(
    /=((?:"(?:[^"\\]|\\.)*"|[^"=])*?)(?=,\s*\w+\s*=|$)/gs,
    (_, value: string) => `|-> ${toTlaValue(value)}`,
  );
  const record = tryParseTlaValue(`[${fields}]`);
  return record?.kind === "record" ? { action, args: toItfFields(record.fields) } : null;
};

/** Returns whether a step matches the step that the user typed, which may omit arguments. */
export const matchesStep = ({ action, args }: NamedStep, typedStep: Step): boolean =>
  action === typedStep.action &&
  Object.entries(typedStep.args ?? {}).every(
    ([name, value]) => JSON.stringify(args[name]) === JSON.stringify(value),
  );

/**
 * Returns a copy of an event with a new value for one name, which is `action`, a variable or definition of
 * the spec, or an argument of the action. An empty value removes the name. Returns null if the text is not a
 * TLA+ value.
 */
export const editEvent = (
  event: TraceEvent,
  { name, value: text }: { readonly name: string; readonly value: string },
  { names }: Pick<SpecNames, "names">,
): TraceEvent | null => {
  if (name === "action") return { ...event, action: text === "" ? undefined : text };
  const value = text === "" ? undefined : tryParseTlaValue(text);
  if (value === null) return null;
  // An undefined value is dropped when the event is serialized.
  const change = { [name]: value && toItf(value) } as Readonly<Record<string, ItfValue>>;
  // This is unambiguous, because a TLA+ parameter cannot have the same name as a definition.
  return names.includes(name)
    ? { ...event, state: { ...event.state, ...change } }
    : { ...event, args: { ...event.args, ...change } };
};

const currentState = ({ states, stateIndex }: Cursor): State =>
  states[stateIndex] ?? { variables: {}, history: [] };

/** Returns the events that led to the cursor. */
const eventsBefore = ({ customEvents, trace, position }: Cursor): readonly EventOrStep[] =>
  customEvents ?? trace.events.slice(0, position).map(({ event }) => event);

/** Returns the edit that puts the path to the cursor in place of the trace's events before it. */
const editOf = (cursor: Cursor): TraceEdit => ({
  at: { trace: cursor.trace.number, position: cursor.position },
  prefix: eventsBefore(cursor),
});

/** Moves to the unmatched event, or to the first event if the trace conforms. */
const goToStart = async (trace: DebuggedTrace, traceDebugger: Debugger): Promise<Navigation> => {
  const { verdict, matched, stuck } = trace.report;
  const cursor = { ...INITIAL_CURSOR, trace };
  if (stuck === undefined) return goTo(cursor, verdict === "conforms" ? 0 : matched, traceDebugger);
  // Trying the next events would repeat the search that was stuck, so the report describes them.
  const lines = formatStuck(traceDebugger.display(trace.report), false);
  const result = await traceDebugger.states({ trace: trace.number, position: matched });
  if (result.ok && result.value.states.length > 0)
    return { cursor: { ...cursor, position: matched, states: result.value.states }, lines };
  const first = await goTo(cursor, 0, traceDebugger);
  return { ...first, lines: [...lines, "the states there could not be computed again", ...first.lines] };
};

const INITIAL_CURSOR: Omit<Cursor, "trace"> = {
  position: 0,
  states: [],
  stateIndex: 0,
  customEvents: null,
  previous: null,
};

/** Moves to the position before an event of the trace. */
const goTo = async (from: Cursor, position: number, traceDebugger: Debugger): Promise<Navigation> => {
  const { trace } = from;
  const result = await traceDebugger.states({ trace: trace.number, position });
  if (!result.ok) return { cursor: from, lines: formatProblems(result.problems) };
  const { states, incompleteReason } = result.value;
  if (states.length > 0)
    return describeCursor({ ...INITIAL_CURSOR, trace, position, states }, traceDebugger, incompleteReason);
  const { divergence, matched } = traceDebugger.display(trace.report);
  const location =
    divergence?.event === 0
      ? "before its first event"
      : `at event ${trace.events[matched]?.event.seq ?? matched + 1}`;
  const reasons =
    divergence === undefined || position > 0 ? [] : formatReasons(divergence, { verbose: false });
  return { cursor: from, lines: [incompleteReason ?? `the trace diverges ${location}`, ...reasons] };
};

/** Describes a new cursor. `truncationReason` explains why there may be further matching states. */
const describeCursor = async (
  cursor: Cursor,
  traceDebugger: Debugger,
  truncationReason?: string,
): Promise<Navigation> => {
  const { length } = cursor.states;
  const hint = `this is 1 of ${length} matching states; type state 2 to see another`;
  const lines = [
    ...(await describeEvent(cursor, traceDebugger)),
    ...(length > 1 ? [hint] : []),
    truncationReason ?? [],
  ];
  return { cursor, lines: lines.flat() };
};

/** Describes the current event, and either its changes to the current state or why it does not match. */
const describeEvent = async (cursor: Cursor, traceDebugger: Debugger): Promise<readonly string[]> => {
  const { trace, position } = cursor;
  const { length } = trace.events;
  const traceEvent = trace.events[position];
  if (traceEvent === undefined) return [`end of the trace, after ${pluralize(length, "event")}`];
  const next = await traceDebugger.next(currentState(cursor), { trace: trace.number, position });
  if (!next.ok) return formatProblems(next.problems);
  const { event, line, file } = traceEvent;
  const { seq, node } = event;
  const successors = traceDebugger.display(next.value);
  const step = formatStep(event, traceDebugger);
  const logLine = formatLogLine(traceEvent, trace, traceDebugger);
  const heading = `event ${seq} of ${traceDebugger.firstSeq - 1 + length}, ${[node ?? [], file ?? [], `line ${line}`].flat().join(", ")}`;
  const [first, ...otherStates] = successors.states;
  const failure =
    successors.incompleteReason === undefined ? "is not allowed by the spec" : "could not be matched";
  if (first === undefined)
    return [`${heading}: ${step} ${failure}`, ...formatMismatch(successors), ...logLine];
  const stepTexts = first.steps.map(({ text }) => text);
  if (seq === 1 && stepTexts.length === 0 && first.changes.length === 0) return [`${heading}: initial state`];
  const matchedSteps =
    stepTexts.length === 0 ? "a stuttering step" : stepTexts.map((text) => truncateText(text)).join(", ");
  return [
    `${heading}: ${step}`,
    // Show the matched steps if they add information: silent steps, unlogged arguments, or the steps of a
    // composed event.
    ...(stepTexts.join() === step ? [] : [`  matched by ${matchedSteps}`]),
    ...formatChanges(first.changes),
    ...(otherStates.length > 0 ? [`  or ${pluralize(otherStates.length, "other successor state")}`] : []),
    ...logLine,
  ];
};

const describeNextEvents = async (
  cursor: Cursor,
  traceDebugger: Debugger,
  omitsCurrent = false,
): Promise<readonly string[]> => {
  const { trace, position } = cursor;
  const result = await traceDebugger.nextEvents(currentState(cursor), { trace: trace.number, position });
  if (!result.ok) return formatProblems(result.problems);
  const events = result.value.events.filter(({ index }) => !omitsCurrent || index !== position);
  if (events.length === 0) return [`no ${omitsCurrent ? "other " : ""}log has events left`];
  const lines = formatNextEvents({ ...result.value, events }, cursor, traceDebugger);
  return omitsCurrent ? ["the next events of the other logs:", ...lines.map((line) => `  ${line}`)] : lines;
};

// Output formatting.

/** Formats the verdict, such as `diverges, 3 of 5 events matched`. */
const formatVerdict = (trace: DebuggedTrace, traceDebugger: Debugger): string => {
  const report = traceDebugger.display(trace.report);
  return (
    `${report.verdict}, ${report.matched} of ${pluralize(report.events, "event")} matched` +
    (trace.isOrderFixed ? ", with the order up to here fixed" : "") +
    (report.divergence?.unmet ? `; ${report.divergence.summary}` : "") +
    (report.reason === undefined ? "" : `; ${report.reason}`)
  );
};

const formatProblems = (problems: readonly Problem[]): readonly string[] =>
  problems.length === 0
    ? ["TLC returned no result"]
    : problems.flatMap(({ message, repair: suggestedFix }) => [
        message,
        ...(suggestedFix === undefined ? [] : [`  ${suggestedFix}`]),
      ]);
