import type { Problem } from "../../traces/problem.ts";
import type { TlcSession } from "./job.ts";
import type { StopReason } from "./supervise.ts";

/** What stops SANY or Quint while it parses a spec, and where the wait is shown. */
export interface ParseLimits extends Partial<Pick<TlcSession, "progress">> {
  readonly signal?: AbortSignal | undefined;
  /** It is not the session's `timeoutSeconds`, which the stages of a command lower for their own TLC runs. */
  readonly parseTimeoutSeconds?: number;
}

export const DEFAULT_PARSE_SECONDS = 600;

/** A short `--timeout` is meant for a search, and must leave the time to load an ordinary spec on a busy machine. */
export const MIN_PARSE_SECONDS = 30;

/** `activity` completes the phrase "while ...". */
export const stoppedParseProblem = (
  reason: StopReason,
  activity: string,
  { parseTimeoutSeconds = DEFAULT_PARSE_SECONDS }: ParseLimits,
): Problem =>
  reason === "aborted"
    ? { code: "INC061", message: `the command was interrupted while ${activity}`, repair: "Run it again." }
    : {
        code: "INC064",
        message: `the time limit of ${parseTimeoutSeconds} s was reached while ${activity}`,
        repair: "Raise --timeout. The spec is parsed only once, and then read from the cache.",
      };
