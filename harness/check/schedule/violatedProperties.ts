import path from "node:path";
import { hasOperations } from "../../../traces/ordering/times.ts";
import type { ListedTrace } from "../../../traces/table/eventTable.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { PropertyViolation } from "../checkReport.ts";
import { toTraceSource } from "../assemble/traceSource.ts";
import { withOnlyProperties } from "../decide/acceptedProperties.ts";
import { blamedProperties } from "../decide/propertyViolations.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { MeteredSession } from "./session.ts";
import { validateSource, type RunFinding } from "./validateSources.ts";

/**
 * The time limit for each extra search. These searches only add detail to a report whose verdict is already
 * known.
 */
const EXTRA_SEARCH_SECONDS = 30;

/**
 * For merged logs that violate a property, lists every property that no interleaving satisfies. If the spec
 * disallows a later event even without the properties, the report explains that event.
 */
export const withViolatedProperties = async (
  searched: readonly RunFinding[],
  spec: DeclaredSpec,
  session: MeteredSession,
): Promise<readonly RunFinding[]> => {
  if (session.everyOrder === true || (session.reasons ?? "all") !== "all") return searched;
  const traces: RunFinding[] = [];
  for (const [index, decided] of searched.entries()) {
    const { trace, outcome, order } = decided;
    const runDir = path.join(session.runDir, `properties-${index + 1}`);
    const violations =
      violatedNames(outcome).length === 0 || trace?.order === undefined || hasOperations(trace.events.slice())
        ? undefined
        : await findViolations(trace, outcome, spec, { ...session, runDir });
    traces.push({ ...decided, outcome: violations?.outcome ?? outcome, order: violations?.order ?? order });
  }
  return traces;
};

const violatedNames = (outcome: TraceOutcome | undefined): readonly string[] =>
  outcome?.report.verdict === "diverges" ? (outcome.violated ?? []) : [];

/** A search in which only one property has ruled out steps is also a search with only that property. */
const isRefutedBy = (name: string, outcome: TraceOutcome): boolean =>
  violatedNames(outcome).every((other) => other === name) && blamedProperties(outcome.report).includes(name);

const findViolations = async (
  run: ListedTrace,
  initialOutcome: TraceOutcome,
  spec: DeclaredSpec,
  session: MeteredSession,
) => {
  const { runDir, timeoutSeconds = Infinity } = session;
  let searchCount = 0;
  const validateWith = async (
    isEnabled: (name: string) => boolean,
    reasons: "all" | "conforms",
  ): Promise<Partial<RunFinding>> => {
    const reducedSpec = withOnlyProperties(spec, isEnabled);
    const source = toTraceSource(run, reducedSpec);
    if (!source.ok) return {};
    return validateSource(source.value, reducedSpec, {
      ...session,
      reasons,
      coverage: false,
      onWitness: undefined,
      progress: () => undefined,
      runDir: path.join(runDir, String((searchCount += 1))),
      timeoutSeconds: Math.min(timeoutSeconds, EXTRA_SEARCH_SECONDS),
    });
  };
  // Disable the properties that reject steps, until no remaining property does.
  const disabledProperties = new Set<string>();
  const isStillEnabled = (name: string): boolean => !disabledProperties.has(name);
  let latestOutcome: TraceOutcome | undefined = initialOutcome;
  while (violatedNames(latestOutcome).some(isStillEnabled)) {
    for (const name of violatedNames(latestOutcome)) disabledProperties.add(name);
    latestOutcome = (await validateWith(isStillEnabled, "conforms")).outcome;
  }
  const longestPrefix =
    latestOutcome?.report.verdict === "inconclusive" ? 0 : (latestOutcome?.report.matched ?? 0);
  if (longestPrefix <= initialOutcome.report.matched) return undefined;
  // Check each property alone, because it may have rejected the run only in combination with another.
  const violations: PropertyViolation[] = [];
  for (const name of disabledProperties) {
    const outcome = isRefutedBy(name, initialOutcome)
      ? initialOutcome
      : (await validateWith((property) => property === name, "conforms")).outcome;
    const { divergence, matched = 0 } = outcome?.report ?? {};
    if (divergence !== undefined && matched < longestPrefix)
      violations.push({ name, line: divergence.line, ...(divergence.file && { file: divergence.file }) });
  }
  if (violations.length === 0) return undefined;
  const laterResult =
    latestOutcome?.report.verdict === "diverges" ? await validateWith(isStillEnabled, "all") : undefined;
  const divergesLater = laterResult?.outcome?.report.verdict === "diverges";
  // Without a witness, the report must not say that all events match.
  if (laterResult !== undefined && !divergesLater) return undefined;
  const reportedOutcome = divergesLater
    ? { ...initialOutcome, ...laterResult.outcome, coverage: initialOutcome.coverage }
    : attributeToProperties(initialOutcome, violations);
  return {
    outcome: { ...reportedOutcome, report: { ...reportedOutcome.report, broken: violations } },
    order: divergesLater ? laterResult.order : undefined,
  };
};

/**
 * Attributes the divergence to the violated properties, for a run whose events the spec allows. A property
 * may have rejected an earlier step of the event, or a silent step before it. No event needs a correction.
 */
const attributeToProperties = (
  outcome: TraceOutcome,
  violations: readonly PropertyViolation[],
): TraceOutcome => {
  const { report } = outcome;
  if (report.divergence === undefined) return outcome;
  const names = violations.map(({ name }) => name);
  const isAttributed = blamedProperties(report).some((name) => names.includes(name));
  const divergence = {
    ...report.divergence,
    ...(report.divergence.looksLike && { looksLike: [] }),
    ...(!isAttributed && {
      why: names.map((name) => ({ kind: "law", name }) as const),
      summary: `the run violates ${names.join(", ")}`,
    }),
  };
  return { ...outcome, untried: undefined, report: { ...report, divergence } };
};
