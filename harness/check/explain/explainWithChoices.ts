import path from "node:path";
import { groupItems } from "../../collections.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { explainTraces, type ExplainSession, type Explanations } from "./explain.ts";

/**
 * Explains each trace with the choices among logged names that its matched events imply. Traces that need different
 * orders of names cannot share a TLC run.
 */
export const explainWithChoices = async (
  results: readonly SegmentResult[],
  spec: LoadedSpec,
  session: ExplainSession,
): Promise<Explanations> => {
  const explained = new Map<SegmentResult, SegmentResult | undefined>();
  let runs = 0;
  for (const group of groupItems(results, ({ nameOrder = [] }) => JSON.stringify(nameOrder))) {
    const [{ nameOrder }] = group;
    const explanations = await (nameOrder === undefined
      ? explainTraces(group, spec, session)
      : explainTraces(
          group,
          { ...spec, order: [...new Set([...spec.order, ...nameOrder])] },
          { ...session, runDir: path.join(session.runDir, `choices-${explained.size + 1}`) },
        ));
    for (const [index, result] of group.entries()) explained.set(result, explanations.explained[index]);
    runs += explanations.runs;
  }
  return { explained: results.map((result) => explained.get(result) ?? result), runs };
};
