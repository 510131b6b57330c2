import type { Notation } from "../../common/notation.ts";
import type { DisplayedRun } from "../behaviour/behaviour.ts";
import { loadCaseBehaviour } from "../behaviour/caseBehaviour.ts";
import { notationOfCase, type Case } from "../cases/case.ts";
import type { ReportInput } from "../reportInput.ts";

/** Formats one case for a format that holds a single trace: the first failed case, or else the first case. */
export const formatSingleTrace = async (
  { cases, sources, specStates }: ReportInput,
  format: (behaviour: DisplayedRun, failedSeq: number | null, notation?: Notation) => string,
  needsStates = false,
): Promise<string> => {
  const sortedCases = cases.cases.toSorted(
    (left, right) => Number(isConforming(left)) - Number(isConforming(right)),
  );
  for (const { subject } of sortedCases) {
    const loggedBehaviour = subject && (await loadCaseBehaviour(subject, sources));
    if (!loggedBehaviour) continue;
    const usesSpecStates = needsStates && subject.kind === "trace";
    // A trace may omit much of the state, whereas the spec's states are complete.
    const behaviour = (usesSpecStates && (await specStates?.(subject.trace))) || loggedBehaviour;
    const failedSeq = subject.kind === "trace" ? (subject.trace.divergence?.event ?? null) : null;
    const notation = notationOfCase(subject);
    return format({ ...behaviour, printer: notation?.printer }, failedSeq, notation);
  }
  return "";
};

const isConforming = ({ verdict }: Case): boolean => verdict === "conforms";
