import type { DeclaredSpec } from "../spec/load/declarations.ts";
import type { AdviceSession } from "./advice/withAdvice.ts";
import type { CheckReport } from "./checkReport.ts";
import type { Converters } from "./convert/converters.ts";
import type { RelaxedSpec } from "./decide/acceptedProperties.ts";
import { decide, decideRuns, type Scope } from "./decide/decide.ts";
import type { FindingsByProperty } from "./decide/knownFindings.ts";
import { explainDivergences, stopAtFailures } from "./quickSearch.ts";
import type { TraceOutcome, ValidatedTrace, VerdictStore } from "./decide/traceOutcome.ts";
import type { ValidationResult } from "./decide/validationResult.ts";
import { writeVerdicts } from "./decide/verdictsFile.ts";
import type { RunStore } from "./runStore.ts";
import type { NegativeRun } from "./decide/negativeRuns.ts";
import type { RunSession } from "./validateTraces.ts";

/** The way from logs to a verdict, for `check`, `run`, tests, `debug`, `mutate` and `shrink`. */
export const checkRuns = async (runs: RunStore, spec: RelaxedSpec, plan: CheckPlan): Promise<CheckedRuns> => {
  const check = { ...plan, runs, spec };

  // Read the records, convert them to events, and assemble these into runs. Search for a behaviour of the spec that
  // matches each run, which gives a witness, a refutation, or neither. These stages overlap, so that a log of any size
  // fits in memory. The runs stay in the store, so that no later step converts a record again.
  const found = await runs.validate(
    { spec, converters: plan.converters },
    { ...plan.session, ...plan.search },
    plan.advice !== undefined,
  );
  const stopped = plan.isFailure && stopAtFailures(found, runs, plan.isFailure);
  let result = stopped ?? found;

  // Explain the refutations, unless the search has done so.
  if (plan.explainsLater === true) result = await explainDivergences(result, runs, spec, plan.session);

  // Add the problems of the choice of files, some of which are doubts. After that, all doubts are known.
  result = await plan.addProblems(result);
  if (plan.addWitnesses) result = await plan.addWitnesses(result);

  // Add what the config file asks for. Advice, evidence and accepted violations search the runs with a changed spec.
  result = await markNegativeRuns(result, check);
  result = await addAdvice(result, check);
  if (stopped === undefined) result = await addEvidence(result, check);
  result = await addAcceptedViolations(result, check);
  result = await addKnownFindings(result, check);
  if (plan.annotate) result = await plan.annotate(result);

  // Decide. This comes last, because `merge` decides again from the results of all shards.
  const report = decide(result, { ...plan.scope, ...(stopped && { isShard: true }) });
  const reported = plan.scope?.select && new Set(report.traces.map(({ file }) => file));
  const final = decideRuns(result).traces.filter(({ file }) => reported?.has(file) ?? true);
  writeVerdicts(plan.session.runDir, final);
  return { report, result };
};

type Step = (result: ValidationResult) => Promise<ValidationResult>;

/** What a command needs of a check. A step whose field is absent is left out. */
export interface CheckPlan {
  readonly converters: Converters;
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
    { readonly verdictsFor: (restricted: DeclaredSpec) => VerdictStore | undefined } | undefined;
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

// Each of these steps loads its code only if it is needed.

type OptionalStep = (
  result: ValidationResult,
  check: CheckPlan & { readonly runs: RunStore; readonly spec: RelaxedSpec },
) => Promise<ValidationResult>;

const markNegativeRuns: OptionalStep = async (result, { mustReject, runs }) => {
  if (mustReject === undefined) return result;
  const { withNegativeRuns } = await import("./decide/negativeRuns.ts");
  return withNegativeRuns(result, mustReject, runs.inputs);
};

const addAdvice: OptionalStep = async (result, { advice, runs, spec, session }) => {
  const isFailure = ({ outcome }: ValidatedTrace): boolean =>
    !outcome.expected && outcome.report.verdict !== "conforms";
  if (advice === undefined || !result.traces.some(isFailure)) return result;
  const { withAdvice } = await import("./advice/withAdvice.ts");
  return withAdvice(result, spec, { ...session, ...advice, runs });
};

const addEvidence: OptionalStep = async (result, { evidence, runs, spec, session }) => {
  if (evidence === undefined || spec.declarations.mustReach === undefined) return result;
  const { withEvidence } = await import("./findEvidence.ts");
  return withEvidence(result, runs, spec, { ...session, ...evidence });
};

const addAcceptedViolations: OptionalStep = async (result, { runs, spec, session, ...plan }) => {
  if (plan.findsAcceptedViolations !== true || spec.fullCfg === undefined) return result;
  const { withAcceptedViolations } = await import("./findAcceptedViolations.ts");
  return withAcceptedViolations(result, runs, spec, { ...session, everyOrder: plan.search?.everyOrder });
};

const addKnownFindings: OptionalStep = async (result, { findings, spec }) => {
  if (findings === undefined) return result;
  const { withFindings } = await import("./decide/knownFindings.ts");
  return withFindings(result, findings, spec);
};
