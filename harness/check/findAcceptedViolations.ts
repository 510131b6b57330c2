import path from "node:path";
import { groupBy } from "../../traces/groupBy.ts";
import type { Problem } from "../../traces/problem.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import { joinNames, pluralize } from "../common/text.ts";
import { ACCEPTED_VIOLATION } from "../common/warnings.ts";
import {
  authoredName,
  listAcceptedProperties,
  withAllProperties,
  withOnlyProperties,
} from "./decide/acceptedProperties.ts";
import type { TraceOutcome, ValidatedTrace } from "./decide/traceOutcome.ts";
import type { ValidationResult } from "./decide/validationResult.ts";
import { type RunSession } from "./validateTraces.ts";
import type { RunStore } from "./runStore.ts";

/** These searches change no verdict, so a hard one is not worth waiting for. */
const SEARCH_SECONDS = 10;

interface Violation {
  readonly trace: ValidatedTrace;
  /** The accepted properties, of which the run violates at least one. */
  readonly names: readonly string[];
  /** The violating event. Undefined if the search did not finish. */
  readonly location: string | undefined;
}

/** Searches the conforming runs again with the accepted properties, and adds a warning for those that they violate. */
export const withAcceptedViolations = async (
  result: ValidationResult,
  runs: RunStore,
  spec: DeclaredSpec,
  session: RunSession,
): Promise<ValidationResult> => {
  const started = performance.now();
  const fullSpec = withAllProperties(spec);
  const accepted = listAcceptedProperties(spec);
  let tlcRuns = result.report.tlc.runs;
  let searchCount = 0;
  const search = async (
    traces: readonly ValidatedTrace[],
    enabled: readonly string[],
  ): Promise<readonly Violation[]> => {
    if (traces.length === 0 || enabled.length === 0) return [];
    const searched = await runs.validateAgain(
      traces,
      withOnlyProperties(fullSpec, (name) => enabled.includes(name) || !accepted.includes(name)),
      {
        ...session,
        reasons: "conforms",
        timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, SEARCH_SECONDS),
        runDir: path.join(session.runDir, `accepted-${(searchCount += 1)}`),
      },
    );
    tlcRuns += searched.report.tlc.runs;
    const outcomes = new Map(searched.traces.map(({ file, outcome }) => [file, outcome]));
    let violations = traces.flatMap((trace) => toViolation(trace, outcomes.get(trace.file), enabled) ?? []);
    // A search ends at the first violation, after which the run may violate further properties.
    for (const group of groupBy(violations, ({ names }) => names.join()).values()) {
      const remaining = enabled.filter((name) => !group[0].names.includes(name));
      violations = violations.concat(
        await search(
          group.map(({ trace }) => trace),
          remaining,
        ),
      );
    }
    return violations;
  };
  const conforming = result.traces.filter(({ outcome }) => outcome.report.verdict === "conforms");
  const warnings = toWarnings(await search(conforming, accepted), spec);
  const { report } = result;
  return {
    ...result,
    report: {
      ...report,
      durationMs: report.durationMs + Math.round(performance.now() - started),
      warnings: [...report.warnings, ...warnings],
      tlc: { ...report.tlc, runs: tlcRuns },
    },
  };
};

const toViolation = (
  trace: ValidatedTrace,
  outcome: TraceOutcome | undefined,
  enabled: readonly string[],
): Violation | undefined => {
  const { verdict, divergence } = outcome?.report ?? {};
  if (verdict === "conforms") return undefined;
  if (divergence === undefined) return { trace, names: enabled, location: undefined };
  // A missed deadline rules out no step, so the search does not name its property.
  const names = enabled.filter((name) => outcome?.violated?.includes(name));
  const location = `${path.relative("", divergence.file ?? trace.file)}:${divergence.line}`;
  return { trace, names: names.length > 0 ? names : enabled, location };
};

const toWarnings = (violations: readonly Violation[], spec: LoadedSpec): readonly Problem[] => {
  const claimOf = ({ names, location }: Violation): string =>
    `${names.join(" or ")} ${location === undefined ? "may be violated (the search did not finish)" : "is violated"}`;
  return [...groupBy(violations, claimOf)].map(([claim, group]) => ({
    code: ACCEPTED_VIOLATION,
    message: `${claim} in ${pluralize(group.length, "run")}: ${joinNames(group.map(({ trace, location }) => location ?? trace.file))}`,
    about: group[0].names.map((name) => authoredName(name, spec)),
  }));
};
