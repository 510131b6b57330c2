import { inspect } from "node:util";
import { pluralize, truncateText } from "../common/text.ts";
import { classifyError, describePlace } from "./clientErrors.ts";
import type { History, Tally } from "./history.ts";
import { describeError } from "./timeline.ts";

/** A call of `operation` or `finish` that has thrown or timed out. */
export interface FailedCall {
  readonly hook: "operation" | "finish";
  readonly error: unknown;
  /** Whether the call has begun an operation and not ended it. */
  readonly hasPendingOperation: boolean;
  /** Whether a fault may have disturbed the call. */
  readonly isDuringFault: boolean;
}

/** Faults may leave an action without any response by chance, unless it was invoked at least this often. */
const MIN_INVOCATIONS = 3;
/** Without a fault, this many skipped calls, and this share of all calls, suggest that part of the workload never runs. */
const MIN_SKIPS = 5;
const MIN_SKIP_SHARE = 0.2;
const MAX_ERROR_LENGTH = 300;

const MISTAKE_ADVICE =
  "Correct the client. If a fault can cause this, catch it and throw an ordinary Error instead";

/**
 * Accounts for the calls of the clients. Each exception is counted once: as an indeterminate operation, as a skipped
 * call, or as an error. An error, or a part of the workload that has checked nothing, keeps the run from passing.
 */
export class Ledger {
  /** The operations that were begun without an action. The history only has those with a response. */
  readonly unnamed: Tally = { invoked: 0, responded: 0, refused: 0 };
  readonly #exceptions = { indeterminate: 0, skipped: 0, errors: 0 };
  /** The calls of `operation` that no fault has disturbed, from the first one that succeeded. */
  readonly #undisturbed = { calls: 0, skipped: 0, lastError: "" };
  /** Whether each result, named by its action and field, has ever had a value. */
  readonly #results = new Map<string, boolean>();
  #firstMistake = "";
  #lastError: string | undefined;

  countSuccess(isDuringFault: boolean): void {
    if (!isDuringFault) this.#undisturbed.calls += 1;
  }

  countFailure({ hook, error, hasPendingOperation, isDuringFault }: FailedCall): void {
    const { kind, culprit } = classifyError(error);
    this.#lastError = truncateText(describeError(error), MAX_ERROR_LENGTH);
    // `finish` waits for the cluster to settle by throwing, and must succeed in the end.
    const isWaiting = hook === "finish" && (!hasPendingOperation || kind === "assertion");
    const isFault = kind === "lost" || kind === "other" || (kind === "garbled" && isDuringFault);
    if (!isWaiting && !isFault) {
      this.#exceptions.errors += 1;
      this.#firstMistake ||= `${hook} threw ${describeMistake(culprit)}${kind === "garbled" ? " while no fault was active" : ""}`;
    } else this.#exceptions[hasPendingOperation ? "indeterminate" : "skipped"] += 1;
    if (hook === "finish" || isDuringFault || this.#undisturbed.calls === 0) return;
    this.#undisturbed.calls += 1;
    if (hasPendingOperation || kind !== "other") return;
    this.#undisturbed.skipped += 1;
    this.#undisturbed.lastError = this.#lastError;
  }

  /** Notes a result. The recorder omits an undefined one, which then matches any value. */
  noteResult(action: string | undefined, name: string, hasValue: boolean): void {
    const key = `${name} of ${action ?? "a read-only operation"}`;
    this.#results.set(key, hasValue || this.#results.get(key) === true);
  }

  /** Returns the counts, for the summary of a run. */
  describeCounts({ responseCount, tallies }: History): readonly string[] {
    const { indeterminate, skipped, errors } = this.#exceptions;
    const exceptions = indeterminate + skipped + errors;
    const open = [...tallies.values(), this.unnamed].reduce(
      (sum, { invoked, responded, refused }) => sum + invoked - responded - refused,
      0,
    );
    const outcomes = [
      pluralize(indeterminate, "indeterminate operation"),
      pluralize(skipped, "skipped call"),
      pluralize(errors, "error"),
    ];
    return [
      `${pluralize(responseCount, "operation")} with a response`,
      ...(open === 0 ? [] : [`${open} without`]),
      ...(exceptions === 0
        ? []
        : [`${pluralize(exceptions, "exception")} of clients (${outcomes.join(", ")})`]),
    ];
  }

  /** Returns the doubt that mistakes in the clients raise, if there were any. */
  findMistakes(): readonly string[] {
    const { errors } = this.#exceptions;
    return errors === 0
      ? []
      : [`${this.#firstMistake} (${pluralize(errors, "error")} in this run). ${MISTAKE_ADVICE}`];
  }

  /** Returns the reasons why the clients have checked too little. */
  findOmissions(history: History, minOperations: number, hadFault: boolean): readonly string[] {
    const lastError = this.#lastError === undefined ? "" : `; the last error was: ${this.#lastError}`;
    if (history.responseCount < minOperations)
      return [
        `only ${pluralize(history.responseCount, "operation")} had a response, and minOperations is ${minOperations}${lastError}`,
      ];
    const doubts: string[] = [];
    const tallies = [...history.tallies, ["begin() without an action", this.unnamed] as const];
    for (const [action, { invoked, responded, refused }] of tallies)
      if (responded === 0 && (invoked >= MIN_INVOCATIONS || (!hadFault && invoked > refused)))
        doubts.push(
          `${action} never had a response in ${pluralize(invoked, "invocation")}, so it was not checked. Correct the client, or give it time without faults${lastError}`,
        );
    if (!hadFault) doubts.push(...history.idleClients.map((name) => `client ${name} recorded no operation`));
    for (const [result, hasValue] of this.#results)
      if (!hasValue)
        doubts.push(
          `the result ${result} was always undefined, so it was not checked. Pass its value to end(), or omit it`,
        );
    const { calls, skipped, lastError: skipError } = this.#undisturbed;
    if (skipped >= MIN_SKIPS && skipped >= MIN_SKIP_SHARE * calls)
      doubts.push(
        `${skipped} of ${calls} calls threw outside an operation while no fault was active. Correct the client, or return if this is expected; the last error was: ${skipError}`,
      );
    return doubts;
  }
}

const describeMistake = (error: unknown): string => {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : inspect(error);
  return truncateText(text.replaceAll(/\s+/gu, " ").trim(), MAX_ERROR_LENGTH) + describePlace(error);
};
