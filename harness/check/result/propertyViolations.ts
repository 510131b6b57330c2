import type { TraceReport } from "../checkReport.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";

type Failure = Pick<TraceReport, "divergence" | "broken">;

/** Returns the properties that rule out the diverging event. */
export const blamedProperties = ({ divergence }: Failure): readonly string[] =>
  divergence?.why.flatMap((reason) => (reason.kind === "law" ? reason.name : [])) ?? [];

/** Returns whether every event of a run matches a step of the spec, so that it only violates properties. */
export const hasOnlyPropertyViolations = (report: Failure): boolean =>
  report.broken?.some(({ name }) => blamedProperties(report).includes(name)) === true;

/** Adds to a run the known bugs that its violated properties may indicate. */
export const withFindings = (
  trace: ValidatedTrace,
  findingsOf: (property: string) => readonly string[] | undefined,
): ValidatedTrace => {
  const { report } = trace.outcome;
  const violated = new Set(report.broken?.map(({ name }) => name) ?? blamedProperties(report));
  const findings = [...violated].flatMap((property) => {
    const mayIndicate = findingsOf(property);
    return mayIndicate === undefined ? [] : { property, mayIndicate };
  });
  return findings.length === 0
    ? trace
    : { ...trace, outcome: { ...trace.outcome, report: { ...report, findings } } };
};
