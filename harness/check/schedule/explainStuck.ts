import path from "node:path";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { UserInterrupt } from "../../tlc/userInterrupt.ts";
import { mismatchDistance } from "../explain/blockedEventRank.ts";
import { explainTraces, type ExplainSession, type Explanations } from "../explain/explain.ts";
import type { SegmentResult } from "../search/segmentResult.ts";

/** The search has used up its own time limit. After Ctrl-C, all runs share this one. */
const TIMEOUT_SECONDS = 10;

const deadlineAfter = memoizeByIdentity<UserInterrupt, AbortSignal>(() =>
  AbortSignal.timeout(1000 * TIMEOUT_SECONDS),
);

/**
 * Adds the false conditions of the next events to the results of stopped searches. These hold only for a sample of
 * states, so the results get no `explanation`, from which a divergence would follow.
 */
export const explainStuck = async (
  results: readonly SegmentResult[],
  spec: DeclaredSpec,
  session: ExplainSession,
): Promise<Explanations> => {
  const explained: SegmentResult[] = [];
  let runs = 0;
  for (const result of (session.reasons ?? "all") === "all" ? results : []) {
    const { stuck, alternatives = [] } = result;
    if (stuck === undefined || alternatives.length === 0) continue;
    const abortReason: unknown = session.signal?.reason;
    const signal = abortReason instanceof UserInterrupt ? deadlineAfter(abortReason) : session.signal;
    if (signal?.aborted === true) break;
    if (signal !== session.signal)
      session.progress("finding out why the search was stuck; press Ctrl-C again to exit");
    const answer = await explainTraces(
      alternatives.map((alternative) => alternative()),
      spec,
      {
        ...session,
        signal,
        runDir: path.join(session.runDir, `stuck-${explained.length + 1}`),
        timeoutSeconds: TIMEOUT_SECONDS,
        reasons: "eventOnly",
        includeLikelyCauses: false,
      },
    );
    runs += answer.runs;
    const ranked = stuck.next
      .map((event, index) => {
        const candidate = answer.explained[index];
        return { index, candidate, event: { ...event, why: candidate?.explanation?.divergence?.why ?? [] } };
      })
      .toSorted((left, right) => mismatchDistance(left.event.why) - mismatchDistance(right.event.why));
    // The event that comes closest to matching is next in the order.
    const { trace, order } = (ranked[0]?.index === 0 ? undefined : ranked[0]?.candidate) ?? result;
    explained.push({ ...result, trace, order, stuck: { ...stuck, next: ranked.map(({ event }) => event) } });
  }
  return { explained, runs };
};
