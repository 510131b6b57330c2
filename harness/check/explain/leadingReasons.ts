import type { Divergence, DivergenceReason } from "../checkReport.ts";

/** Returns the reasons that a report gives first: those of the order in which the event comes closest to matching. */
export const leadingReasons = ({
  why,
  earlier,
}: Pick<Divergence, "why" | "earlier">): readonly DivergenceReason[] => earlier?.why ?? why;
