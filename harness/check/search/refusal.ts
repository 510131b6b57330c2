import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { RefusedCall } from "../../evaluator/answer.ts";
import { ioProblem } from "../convert/checkOperators.ts";
import type { Segment } from "../convert/composition.ts";
import type { BatchTables } from "../matcher/tables.ts";

/** Reports a refused call at the first event that is of its kind, or else at the first that names its operator. */
export const refusalProblem = (
  { name, operator, kind, parts }: RefusedCall,
  segments: readonly Segment[],
  tables: BatchTables,
): Problem => {
  const names = ({ where, state }: Partial<TraceEvent>): boolean => name in { ...where, ...state };
  const steps = segments.map(({ file, events }, trace) =>
    events.map((step, index) => ({
      location: { file: step.file ?? file, line: step.line },
      isOfKind:
        tables.kinds[trace]?.[index] === kind ||
        tables.silentRules[trace]?.get(index)?.some(([event]) => event === kind + 1),
      isNamed: [step.event, ...(step.silentRules ?? [])].some(names),
    })),
  );
  // A search sends a part for each segment that it has finished.
  const candidates = [...steps.slice(parts), ...steps].flat().filter(({ isNamed }) => isNamed);
  const culprit = candidates.find(({ isOfKind }) => isOfKind) ?? candidates[0];
  return { ...ioProblem(name, operator), ...culprit?.location };
};
