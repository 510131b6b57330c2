import type { CheckReport, HeldRuns } from "../../check/checkReport.ts";
import { pluralize } from "../../common/text.ts";

type Report = Pick<CheckReport, "streaming" | "traces">;

/** Up to this number of events, streaming would save nothing. */
const FEW_EVENTS = 20_000;

/** Returns the held runs that have cost enough time to mention them. Many small logs share their searches. */
export const costlyHeldRuns = ({ streaming, traces }: Report): readonly HeldRuns[] => {
  if (traces.reduce((sum, { events }) => sum + events, 0) <= FEW_EVENTS) return [];
  return streaming?.reasons.filter(({ reason }) => reason !== "smallLog") ?? [];
};

export const describeHeld = ({ count, example, message }: HeldRuns): string =>
  `${pluralize(count, "run")} searched as a whole, which is slower than streaming; ${count === 1 ? "" : "for example "}${example}, because ${message}`;

export const formatHeldRuns = (report: Report): readonly string[] =>
  costlyHeldRuns(report).flatMap((held) => [
    `held: ${describeHeld(held)}`,
    ...(held.repair === undefined ? [] : [`  ${held.repair}`]),
  ]);
