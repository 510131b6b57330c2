import type { TraceReport } from "../checkReport.ts";

type Failure = Pick<TraceReport, "divergence" | "broken">;

/** Returns the properties that rule out the diverging event. */
export const blamedProperties = ({ divergence }: Failure): readonly string[] =>
  divergence?.why.flatMap((reason) => (reason.kind === "law" ? reason.name : [])) ?? [];

/** Returns whether every event of a run matches a step of the spec, so that it only violates properties. */
export const hasOnlyPropertyViolations = (report: Failure): boolean =>
  report.broken?.some(({ name }) => blamedProperties(report).includes(name)) === true;
