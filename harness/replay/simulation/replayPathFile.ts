import { success, type Result } from "../../../traces/problem.ts";
import type { ReplayDriver } from "../driver.ts";
import { mayDependOnState } from "../edge.ts";
import type { Exchange } from "../hiddenChoices.ts";
import type { PathReport } from "../pathText.ts";
import { replayPath } from "../replayPath.ts";
import { decideVerdict } from "../replayVerdict.ts";
import { findAlternativeBehaviours, findFirstDoubt } from "./alternativeBehaviours.ts";
import { prefixOf, statesOf } from "./behaviour.ts";
import { withGenerator, type GeneratorSession } from "./generator.ts";
import type { ResolvedPath } from "./resolvePathFile.ts";
import { undecidedWarning } from "./sampledChoices.ts";

/** The JSON document of `tla-conformance replay --path FILE`. */
export interface PathFileReport extends PathReport {
  readonly file: string;
  /** Present if the file is a counterexample of the spec. */
  readonly violation?: ViolationReport;
}

export interface ViolationReport {
  readonly property: string;
  /**
   * Whether the implementation took every step, differed from the spec, or left the counterexample in an
   * allowed way: by a known deviation, or by choosing another outcome.
   */
  readonly outcome: "reproduced" | "departs" | "undecided";
  /** The first step that the implementation did not take as requested; 0 is the initial state. */
  readonly step?: number;
  readonly isLasso: boolean;
  /** The variables on which the property may depend, but which were not compared in the last state. */
  readonly uncompared: readonly string[];
}

/**
 * Runs a saved path against an implementation, and returns a function that completes the report. That function
 * does not use the implementation, but may start TLC. `command` repeats the test.
 */
export const replayPathFile = <World>(
  resolved: ResolvedPath,
  driver: ReplayDriver<World>,
  command: string,
): ((session: GeneratorSession) => Promise<Result<PathFileReport>>) => {
  const { model, behaviour, graph, path } = resolved;
  const exchanges: Exchange<World>[] = [];
  const result = replayPath({ graph, driver }, path, (step) => {
    if (step.kind !== "initial") exchanges.push(step.exchange);
  });
  const report = (final: PathReport): PathFileReport => toFileReport(resolved, final, command);
  const { step = 0, why = [] } = result.failures[0] ?? {};
  const last = exchanges[step - 1];
  const expected = prefixOf(behaviour, Math.max(0, step - 1));
  const observations = {
    driver,
    exchanges: exchanges.map((exchange, index) =>
      result.steps[index + 1]?.outcome === "same" ? exchange : null,
    ),
  };
  const isNegative = step > path.edges.length;
  if (
    !last ||
    !mayDependOnState({ kind: "different", reasons: why }) ||
    !findFirstDoubt(expected, observations, { last, isNegative })
  )
    return () => Promise.resolve(success(report(result)));
  return (session) =>
    withGenerator(model.spec, session, async (generator) => {
      const alternatives = await findAlternativeBehaviours(generator, expected, observations, {
        last,
        isNegative,
      });
      if (alternatives === null) return report(result);
      const shortened = report(endAtAllowedStep(result, step));
      return alternatives === "unknown"
        ? {
            ...shortened,
            verdict: "inconclusive",
            warnings: [undecidedWarning(statesOf(behaviour).flatMap(({ sampled }) => sampled))],
          }
        : shortened;
    });
};

/** Ends a report at a step that seemed to differ, but that may follow from a choice that the driver hides. */
const endAtAllowedStep = (report: PathReport, step: number): PathReport => ({
  ...report,
  failures: [],
  failuresTotal: 0,
  steps: report.steps
    .slice(0, step + 1)
    .map((item, index) => (index < step ? item : { ...item, outcome: "unobserved", why: [] })),
  left: report.left + report.steps.length - step - 1,
});

const toFileReport = (resolved: ResolvedPath, result: PathReport, command: string): PathFileReport => {
  const {
    saved,
    model: { spec },
  } = resolved;
  const { steps, left, failuresTotal } = result;
  const failures = result.failures.map((failure) => ({ ...failure, command }));
  const report = { ...result, failures, file: saved.file, spec: { file: spec.specFile, cfg: spec.cfgFile } };
  if (saved.violates === undefined) {
    // Any allowed outcome of the last step shows that the failure is gone.
    const isComplete = left === 0 && steps.slice(0, -1).every(({ outcome }) => outcome !== "unobserved");
    return {
      ...report,
      verdict: decideVerdict({ failures: failuresTotal, tested: steps.length, isComplete }),
    };
  }
  const violation = describeViolation(saved.violates, resolved, result);
  // As in trace validation, an execution that violates a property diverges.
  const failureCount = failuresTotal + Number(violation.outcome === "reproduced");
  return {
    ...report,
    violation,
    verdict: decideVerdict({ failures: failureCount, tested: steps.length, isComplete: false }),
  };
};

const describeViolation = (
  property: string,
  { saved, model }: ResolvedPath,
  { steps }: PathReport,
): ViolationReport => {
  const step = steps.findIndex(({ outcome }) => outcome !== "same");
  const parts = model.properties.filter(({ name, kind }) => name === property && kind === "state");
  const relevant = model.variables.filter(
    (name) => parts.length === 0 || parts.some(({ variables }) => variables.includes(name)),
  );
  const compared = new Set(steps.at(-1)?.leaves.map(({ path }) => path.replace(/\W.*/s, "")));
  const details = {
    property,
    isLasso: saved.isLasso === true,
    uncompared: relevant.filter((name) => !compared.has(name)),
  };
  if (step < 0) return { ...details, outcome: "reproduced" };
  return { ...details, step, outcome: steps[step]?.outcome === "different" ? "departs" : "undecided" };
};
