import type { Problem } from "../../traces/problem.ts";
import { formatSeconds } from "../common/text.ts";
import { withCauses, inputProblems } from "./inputProblems.ts";
import { CODE, findLocation, isError, parseHeading, type SourceRange, type ToolMessage } from "./messages.ts";
import { detectMemoryShortage } from "./java.ts";
import { findLoadingFormula, findOversizedFormula, formatLoadingFormula } from "./loading.ts";
import type { TlcRun } from "./run.ts";

/** TLC's report of an error in the spec. */
interface ErrorReport {
  readonly message: string;
  /**
   * The locations of the expressions that were being evaluated, innermost last. Empty if they are unknown.
   */
  readonly locations: readonly SourceRange[];
  /** The behaviour that leads to the error. */
  readonly states: readonly CounterexampleState[];
  /**
   * The number of the state to which the behaviour loops back, or "stuttering" if it ends by stuttering
   * forever.
   */
  readonly lassoTo?: number | "stuttering";
}

/** The outcome of a TLC run. Only `finished` means that TLC checked everything and found no error. */
export type TlcOutcome =
  | { readonly kind: "finished" }
  | (ErrorReport & {
      readonly kind: "violated";
      readonly violationKind: ViolationKind;
      /**
       * The name that TLC reports: an operator, or a location for an unnamed formula. Otherwise it is the
       * same as `violationKind`.
       */
      readonly name: string;
      /** Why TLC could not print the whole counterexample. There are then no states. */
      readonly printFailure?: string;
    })
  /** TLC could not evaluate an expression of the spec. */
  | (ErrorReport & { readonly kind: "evaluation" })
  /**
   * TLC could not start. SPC and CFG problems are errors in the input, and JAV and TLC problems indicate a
   * broken toolchain.
   */
  | { readonly kind: "inputError"; readonly problems: readonly Problem[] }
  | { readonly kind: "stopped"; readonly stopCause: StopCause; readonly message: string };

type ViolationKind = "invariant" | "property" | "deadlock" | "assumption" | "assertion" | "postcondition";

/** The reason why TLC stopped. `unknown` means that its output does not explain the exit. */
type StopCause = Exclude<TlcRun["ended"], "finished"> | "unknown";

/**
 * Determines the outcome of a run from its message codes. The exit status is only used as confirmation. A
 * reported violation counts even if TLC was stopped while printing the counterexample, but every other result
 * requires a normal exit.
 */
export const classifyRun = (run: TlcRun): TlcOutcome => {
  if (run.problems !== undefined) return { kind: "inputError", problems: run.problems };
  const violation = findViolation(run);
  if (violation !== undefined) return violation;
  if (run.ended !== "finished")
    return { kind: "stopped", stopCause: run.ended, message: stoppedMessage(run, run.ended) };
  // For an error in a temporal property, TLC 1.8 prints the nested expressions first.
  const errorIndex = run.messages.findIndex(
    (message) => isError(message) && message.code !== CODE.nestedExpressions,
  );
  const error = run.messages[errorIndex];
  if (error === undefined) return finishedCleanly(run) ? { kind: "finished" } : unexplainedOutcome(run);
  const problems = inputProblems(error, run);
  if (problems.length > 0) return { kind: "inputError", problems };
  if (!EVALUATION_CODES.has(error.code)) return unexplainedOutcome(run);
  return { kind: "evaluation", ...buildErrorReport(error, run.messages.slice(errorIndex + 1)) };
};

const VIOLATIONS: ReadonlyMap<number, ViolationKind> = new Map([
  [CODE.invariantViolated, "invariant"],
  [CODE.invariantViolatedInitially, "invariant"],
  [CODE.actionPropertyViolated, "property"],
  [CODE.propertyViolatedInitially, "property"],
  [CODE.temporalPropertyViolated, "property"],
  [CODE.deadlock, "deadlock"],
  [CODE.assumptionFalse, "assumption"],
  [CODE.postconditionFalse, "postcondition"],
  [CODE.possibleUnsatisfied, "postcondition"],
]);

const findViolation = (run: TlcRun): TlcOutcome | undefined => {
  const { messages } = run;
  for (const [index, message] of messages.entries()) {
    const violationKind = violationKindOf(message);
    if (violationKind === undefined) continue;
    const name = extractName(message.text) ?? violationKind;
    const laterMessages = messages.slice(index + 1);
    const violation = {
      kind: "violated",
      violationKind,
      name,
      ...buildErrorReport(message, laterMessages),
    } as const;
    const printFailure = findPrintFailure(laterMessages, run);
    // The states that were printed need not include the violation.
    return printFailure === undefined ? violation : { ...violation, states: [], printFailure };
  }
  return undefined;
};

/** Returns the error or the interruption that came between the start of a counterexample and its end. */
const findPrintFailure = (laterMessages: readonly ToolMessage[], run: TlcRun): string | undefined => {
  const start = laterMessages.findIndex(({ code }) => COUNTEREXAMPLE_HEADERS.includes(code));
  if (start < 0) return undefined;
  const end = laterMessages
    .slice(start)
    .find((message) =>
      isError(message)
        ? !COUNTEREXAMPLE_HEADERS.includes(message.code)
        : COUNTEREXAMPLE_ENDS.includes(message.code),
    );
  if (end === undefined) return run.ended === "finished" ? undefined : stoppedMessage(run, run.ended);
  return PRINT_FAILURES.includes(end.code) ? toOneLineMessage(errorMessage(end)) : undefined;
};

const COUNTEREXAMPLE_ENDS: readonly number[] = [CODE.stuttering, CODE.backToState, CODE.stats, CODE.finished];

const PRINT_FAILURES: readonly number[] = [
  CODE.general,
  CODE.stackOverflow,
  CODE.outOfMemory,
  CODE.nextStateNotRecovered,
  CODE.initialStateNotRecovered,
];

/**
 * Returns the kind of violation that a message reports. A failed Assert is either a top-level error or the
 * cause nested in another error.
 */
const violationKindOf = (message: ToolMessage): ViolationKind | undefined => {
  if (!isError(message)) return undefined;
  const topLevelKind = VIOLATIONS.get(message.code);
  if (topLevelKind !== undefined) return topLevelKind;
  return withCauses(message).some(({ code }) => code === CODE.assertFailed) ? "assertion" : undefined;
};

/**
 * The patterns that extract the name of the violated formula, which has no field of its own in the message.
 */
const NAME_PATTERNS: readonly RegExp[] = [
  /^(?:Invariant|(?:Action |Temporal )?[Pp]roperty|Assumption) (.+?) (?:is|was) (?:violated|false)/,
  /^Evaluating (?:invariant|action property|assumption) (.+?) failed/,
  /^(?:Postcondition|Evaluating postcondition|The _POSSIBLE predicate) (\S+) /,
];

const extractName = (text: string): string | undefined =>
  NAME_PATTERNS.map((pattern) => pattern.exec(text)?.[1]).find((name) => name !== undefined);

/** Returns whether TLC finished its search without errors. */
const finishedCleanly = ({ messages, status }: TlcRun): boolean => {
  const has = (expectedCode: number): boolean =>
    messages.some(({ code, complete }) => code === expectedCode && complete);
  return status === 0 && !messages.some(isError) && has(CODE.finished) && has(CODE.success);
};

const unexplainedOutcome = (run: TlcRun): TlcOutcome => {
  const error = run.messages.find(isError)?.text ?? run.stderrTail.trim();
  const details =
    error ||
    `it printed ${run.messages.length > 0 ? "no error" : "nothing, possibly because it had too little memory"}`;
  const message = `TLC exited with status ${run.status ?? "none"} and without a reliable result: ${details.slice(0, 1000)}`;
  return { kind: "stopped", stopCause: "unknown", message };
};

const whileEvaluating = (location: string | undefined): string =>
  location === undefined ? "" : ` while evaluating ${location}`;

export const outOfTimeText = (milliseconds: number, location?: string): string =>
  `TLC did not finish in time; it was stopped after ${formatSeconds(milliseconds)}${whileEvaluating(location)}`;

export const interruptedText = (milliseconds: number): string =>
  `TLC was stopped on request after ${formatSeconds(milliseconds)}`;

export const outOfMemoryText = (milliseconds: number, heap: string, location?: string): string =>
  `TLC ran out of memory after ${formatSeconds(milliseconds)} (${heap})${whileEvaluating(location)}: increase --memory`;

const stoppedMessage = (run: TlcRun, ended: Exclude<TlcRun["ended"], "finished">): string => {
  const time = formatSeconds(run.durationMs);
  const heap = run.command.find((word) => word.startsWith("-Xmx")) ?? "";
  const formula =
    (ended === "outOfMemory" ? findOversizedFormula(run.messages) : undefined) ??
    findLoadingFormula(run.messages);
  const location = formula && formatLoadingFormula(formula);
  return {
    timeout: outOfTimeText(run.durationMs, location),
    killed: `TLC was killed externally after ${time}, possibly because the system ran out of memory; in that case, reduce --memory`,
    aborted: interruptedText(run.durationMs),
    outOfMemory:
      detectMemoryShortage(run.stderrTail) === "system"
        ? `the system could not provide enough memory for ${heap}: reduce --memory, or give the machine or container more memory`
        : outOfMemoryText(run.durationMs, heap, location),
  }[ended];
};

/**
 * The codes of evaluation errors: TLC's general error, and the errors of its operators and modules. See
 * README.md.
 */
const EVALUATION_CODES: ReadonlySet<number> = new Set([
  ...[1000, 1005, 2102, 2105, 2106, 2109, 2111, 2113, 2115, 2132, 2133, 2136, 2139, 2141, 2142, 2143],
  ...[2144, 2145, 2147, 2148, 2154, 2155, 2156, 2157, 2158, 2164, 2165, 2169, 2170, 2172, 2176, 2177],
  ...[2178, 2179, 2180, 2181, 2182, 2183, 2184, 2215, 2246, 2247, 2248, 2250, 2251, 2252, 2260, 2261],
  ...[2265, 2266, 2280, 2282, 2283, 2405],
]);

/** Builds the report of an error from the error and the messages that follow it. */
const buildErrorReport = (error: ToolMessage, laterMessages: readonly ToolMessage[]): ErrorReport => {
  const message = errorMessage(error);
  // TLC prints the nested expressions after the behaviour.
  const nested = laterMessages.find(({ code }) => code === CODE.nestedExpressions)?.text ?? "";
  const locations = [nested, message]
    .flatMap((text) => text.split("\n"))
    .flatMap((line) => findLocation(line) ?? []);
  const { states, lassoTo } = parseCounterexample(laterMessages);
  return {
    message,
    locations,
    states: states.length > 0 ? states : parseInitialState(error.text),
    lassoTo,
  };
};

const STACK_FRAME = /^\s+at [\w.$]+\(/;
/** TLC's general error names the Java exception. Its message follows on the next line, after ": ". */
const EXCEPTION = /^The exception was a (.+)$/m;
/** Matches the class name of a nested exception, such as `util.Assert$TLCRuntimeException: `. */
const JAVA_CLASS = /^(?:[\w$]+\.)+[\w$]*(?:Exception|Error): /;

/**
 * Returns TLC's error message without the Java stack trace and the three lines that start every general
 * error. Both remain in tlc.out.
 */
const errorMessage = ({ code, text }: ToolMessage): string => {
  const lines = text.split("\n").filter((line) => !STACK_FRAME.test(line));
  const fullText = lines.join("\n").trim();
  const exception = EXCEPTION.exec(fullText);
  if (code !== CODE.general || exception === null) return fullText;
  const details = fullText.slice(exception.index + exception[0].length).replace(/^\s*:?\s*/, "");
  return details === "" ? (exception[1] ?? fullText) : details.replace(JAVA_CLASS, "");
};

/**
 * Joins an error message into one line, dropping the location and the state, which reports show separately.
 */
export const toOneLineMessage = (message: string): string => {
  const [mainText = ""] = message.split("\nWhile working on the initial state:");
  const lines = mainText.split("\n").filter((line) => !/^(line \d+, col |Evaluating assumption )/.test(line));
  const text = (lines.length === 0 ? mainText : lines.join(" ")).replaceAll(/\s+/g, " ").trim();
  return text.replace(/\.$/, "");
};

/** One state of the counterexample that TLC prints for an error. */
export interface CounterexampleState {
  /** The action that led to this state. Null for the first state, or if TLC names no action. */
  readonly action: string | null;
  /** The variables and their values, as TLC printed them. */
  readonly values: readonly Assignment[];
}

type Assignment = readonly [name: string, valueText: string];

/**
 * Parses the behaviour that follows an error message, up to the next error (there may be several with
 * `-continue`). Progress messages may be interleaved with the states.
 */
export const parseCounterexample = (
  laterMessages: readonly ToolMessage[],
): Pick<ErrorReport, "states" | "lassoTo"> => {
  const states: CounterexampleState[] = [];
  let lassoTo: ErrorReport["lassoTo"];
  for (const message of laterMessages) {
    if (message.code === CODE.state || message.code === CODE.stateWithoutAction)
      states.push(parseState(message));
    else if (message.code === CODE.stuttering) {
      // The message has the number of the state after the start of the cycle. If later states have been printed, the
      // last one repeats that start, and TLC has taken the cycle for stuttering (tlaplus#1559).
      const cycleStart = Number.parseInt(message.text) - 1;
      lassoTo = cycleStart < states.length ? cycleStart : "stuttering";
      if (lassoTo === cycleStart) states.pop();
    } else if (message.code === CODE.backToState) lassoTo = Number.parseInt(message.text);
    else if (message.severity === "error" && !COUNTEREXAMPLE_HEADERS.includes(message.code)) break;
  }
  return { states, lassoTo };
};

const COUNTEREXAMPLE_HEADERS: readonly number[] = [CODE.behaviour, CODE.counterExample];

/**
 * Parses a state that follows a heading such as
 * `2: <Up line 12, col 3 to line 15, col 114 of module Counter>`.
 */
const parseState = ({ text }: ToolMessage): CounterexampleState => {
  const [first = "", ...rest] = text.split("\n");
  const [, number, heading = ""] = /^(\d+): (.*)/.exec(first) ?? [];
  // Newer TLC versions name the initial predicate in the first heading, but it is not an action.
  const action = number === "1" ? null : (parseHeading(heading)?.name ?? null);
  return { action, values: splitState(rest.join("\n")) };
};

/**
 * Parses the state that is embedded in an error such as `Invariant Never is violated by the initial state:`.
 */
const parseInitialState = (text: string): readonly CounterexampleState[] => {
  const state = /initial state:?\n([\s\S]+)$/.exec(text)?.[1];
  return state === undefined ? [] : [{ action: null, values: splitState(state.trim()) }];
};

const CONJUNCT = "/\\ ";
const EQUATION = /^([A-Za-z0-9_!]+)\s*=\s*/;

/**
 * Splits a printed state, either lines of `/\ x = 1` or a single `x = 1`, into its variables. A variable only
 * starts at a `/\` at the very beginning of a line and outside a string, so multi-line values, strings that
 * contain `/\` and nested conjunctions stay intact. Any other text yields no assignments.
 */
export const splitState = (text: string): readonly Assignment[] =>
  splitConjuncts(text).flatMap((conjunct) => {
    const equation = EQUATION.exec(conjunct);
    return equation === null
      ? []
      : [[equation[1] ?? "", conjunct.slice(equation[0].length).trimEnd()] as const];
  });

const splitConjuncts = (text: string): readonly string[] => {
  const parts: string[] = [];
  let insideString = false;
  for (const line of text.split(/\r?\n/)) {
    const startsConjunct = !insideString && line.startsWith(CONJUNCT);
    if (startsConjunct || parts.length === 0) parts.push(startsConjunct ? line.slice(CONJUNCT.length) : line);
    else parts.push(`${parts.pop() ?? ""}\n${line}`);
    insideString = endsInsideString(line, insideString);
  }
  return parts.map((conjunct) => conjunct.trimStart());
};

const endsInsideString = (line: string, startsInside: boolean): boolean => {
  const quotes = line.replaceAll(/\\./g, "").split('"').length - 1;
  return startsInside !== (quotes % 2 === 1);
};
