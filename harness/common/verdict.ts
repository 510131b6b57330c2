import type { Problem } from "../../traces/problem.ts";

/** The possible results of a check. Failures of the tool are reported as problems, not as verdicts. */
export type Verdict = "conforms" | "diverges" | "inconclusive";

/** The exit codes of all commands. Keep the documentation in sync with this table. */
export const EXIT_CODES = {
  conforms: 0,
  diverges: 1,
  inconclusive: 2,
  usage: 64,
  input: 65,
  tool: 70,
} as const;

export type Outcome = keyof typeof EXIT_CODES;

/** The outcomes in order of precedence. If several apply, the first determines the exit code. */
const WORST_FIRST: readonly Outcome[] = ["usage", "tool", "input", "diverges", "inconclusive", "conforms"];

const OUTCOME_BY_PREFIX: Readonly<Record<string, Outcome>> = {
  TRC: "input",
  SPC: "input",
  CFG: "input",
  SCN: "input",
  COV: "input",
  RPL: "input",
  DRV: "input",
  MRG: "input",
  USE: "usage",
  JAV: "tool",
  JAR: "tool",
  TLC: "tool",
  BUG: "tool",
  INC: "inconclusive",
  VAC: "diverges",
  // Cache warnings affect only speed, never the verdict.
  CAC: "conforms",
};

/**
 * Returns the outcome for a problem, based on the prefix of its code. An unknown prefix indicates a bug in
 * the tool.
 */
export const outcomeOfProblem = (problem: Problem): Outcome =>
  // The unit of times is a fault of the input, although it was first reported as vacuity, and codes are stable.
  problem.code === "VAC016" ? "input" : (OUTCOME_BY_PREFIX[problem.code.slice(0, 3)] ?? "tool");

/** Returns the worst of several outcomes. An empty list counts as a tool failure. */
export const worstOutcome = (outcomes: readonly Outcome[]): Outcome =>
  WORST_FIRST.find((outcome) => outcomes.includes(outcome)) ?? "tool";

/** Combines several verdicts into the worst one. Returns null if there are none. */
export const overallVerdict = (verdicts: readonly Verdict[]): Verdict | null =>
  (["diverges", "inconclusive", "conforms"] as const).find((verdict) => verdicts.includes(verdict)) ?? null;

/**
 * Returns the verdicts that warnings add. With `--strict`, the warnings of `strictWarnings` count as a
 * divergence.
 */
export const strictVerdicts = (strict: boolean, warnings: readonly Problem[]): readonly Verdict[] =>
  strict && strictWarnings(warnings).length > 0 ? ["diverges"] : [];

/**
 * Returns the warnings that `--strict` fails on. Acknowledged and advisory warnings are excluded, and so are
 * cache warnings, which do not concern traces or specs.
 */
export const strictWarnings = (warnings: readonly Problem[]): readonly Problem[] =>
  warnings.filter(
    (warning) =>
      warning.acknowledged === undefined &&
      warning.advisory !== true &&
      outcomeOfProblem(warning) !== "conforms",
  );

/** Computes the exit code of a command from its verdicts and problems. */
export const exitCode = (verdicts: readonly Verdict[], problems: readonly Problem[]): number =>
  EXIT_CODES[worstOutcome([...verdicts, ...problems.map(outcomeOfProblem)])];
