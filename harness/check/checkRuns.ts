import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { AdviceSession } from "./advice/withAdvice.ts";
import type { CheckReport } from "./checkReport.ts";
import type { RelaxedSpec } from "./result/acceptedProperties.ts";
import { decide, decideRuns, type Scope } from "./result/decide.ts";
import type { FindingsByProperty } from "./result/knownFindings.ts";
import { explainDivergences, stopAtFailures } from "./quickSearch.ts";
import type { TraceOutcome, VerdictStore } from "./result/traceOutcome.ts";
import type { ValidationResult } from "./result/validationResult.ts";
import { writeVerdicts } from "./result/verdictsFile.ts";
import type { RunStore } from "./runStore.ts";
import type { NegativeRun } from "./validate/negativeRuns.ts";
import type { RunSession } from "./validateTraces.ts";

/**
 * The way from logs to a verdict, for `check`, `run`, tests, `debug`, `mutate` and `shrink`. The code of a step is only
 * loaded if the step is needed.
 */
export const checkRuns = async (runs: RunStore, spec: RelaxedSpec, plan: CheckPlan): Promise<CheckedRuns> => {
  const { session, mustReject, advice, evidence } = plan;

  // Read the records, convert them to events, and assemble these into runs. Search for a behaviour of the spec that
  // matches each run, which gives a witness, a refutation, or neither. These four stages overlap, so that a log of any
  // size fits in memory. The runs stay in the store, so that no later step converts a record again.
  let result = await runs.validate(
    spec,
    { ...session, ...plan.search },
    { keepsSkipped: advice !== undefined },
  );
  const stopped = plan.isFailure && stopAtFailures(result, runs, plan.isFailure);
  result = stopped ?? result;

  // Explain the refutations, if the search has left that for later.
  if (plan.explainsLater === true) result = await explainDivergences(result, runs, spec, session);

  // Add the doubts about the choice of files. Now all doubts are known.
  result = await plan.addProblems(result);
  if (plan.addWitnesses) result = await plan.addWitnesses(result);

  // Compare the findings with what the config file expects. These steps search the stored runs with a changed spec.
  if (mustReject)
    result = (await import("./validate/negativeRuns.ts")).withNegativeRuns(result, mustReject, runs.inputs);
  if (
    advice &&
    result.traces.some(({ outcome }) => !outcome.expected && outcome.report.verdict !== "conforms")
  )
    result = await (
      await import("./advice/withAdvice.ts")
    ).withAdvice(result, spec, { ...session, ...advice, runs });
  if (evidence && !stopped && spec.declarations?.mustReach)
    result = await (
      await import("./findEvidence.ts")
    ).withEvidence(result, runs, spec, { ...session, ...evidence });
  if (plan.findsAcceptedViolations === true && spec.fullCfg) {
    const { withAcceptedViolations } = await import("./findAcceptedViolations.ts");
    result = await withAcceptedViolations(result, runs, spec, {
      ...session,
      everyOrder: plan.search?.everyOrder,
    });
  }
  if (plan.findings)
    result = (await import("./result/knownFindings.ts")).withFindings(result, plan.findings, spec);
  if (plan.annotate) result = await plan.annotate(result);

  // Decide. This comes last, because `merge` decides again from the results of all shards.
  const report = decide(result, { ...plan.scope, ...(stopped && { isShard: true }) });
  const reported = plan.scope?.select && new Set(report.traces.map(({ file }) => file));
  writeVerdicts(
    session.runDir,
    decideRuns(result).traces.filter(({ file }) => reported?.has(file) ?? true),
  );
  return { report, result };
};

type Step = (result: ValidationResult) => Promise<ValidationResult>;

/** What a command needs of a check. A step whose field is absent is left out. */
export interface CheckPlan {
  /** The settings of all searches. */
  readonly session: RunSession;
  /** The settings of the first search alone, such as the cache of verdicts. */
  readonly search?: Partial<RunSession>;
  /** Recognizes the findings at which `search.endsAt` stops the search. */
  readonly isFailure?: (outcome: TraceOutcome) => boolean;
  /** Set if the first search asks for no reasons. */
  readonly explainsLater?: boolean;
  /** Adds the problems that concern the choice of files. */
  readonly addProblems: Step;
  readonly addWitnesses?: Step | undefined;
  readonly mustReject?: readonly NegativeRun[] | undefined;
  readonly advice?: Pick<AdviceSession, "findEntry"> | undefined;
  readonly evidence?:
    { readonly verdictsFor: (restricted: LoadedSpec) => VerdictStore | undefined } | undefined;
  readonly findsAcceptedViolations?: boolean;
  readonly findings?: FindingsByProperty | undefined;
  /** Adds what only the command knows, such as the lines of the code. It must add no doubt. */
  readonly annotate?: Step;
  readonly scope?: Scope;
}

export interface CheckedRuns {
  readonly report: CheckReport;
  /** The findings and doubts from which the report was decided. */
  readonly result: ValidationResult;
}
