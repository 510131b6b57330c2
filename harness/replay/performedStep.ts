import type { ReplayFailure } from "./replayReport.ts";

// A driver may perform another step than the requested one, for example if it delivers whichever message is next.

type Failure = Pick<ReplayFailure, "why" | "shortest" | "path">;

/** Returns the text of the step that the implementation performed, if that is not the requested step. */
export const substituteOf = ({ why: [reason] }: Failure): string | undefined =>
  reason?.kind === "forbidden" ? reason.done : reason?.kind === "action" ? reason.performed : undefined;

/** Returns null for a failure in the initial state. */
const requestedAction = ({ shortest, path }: Failure): string | null =>
  (shortest ?? path).slice(-1).map(actionOfStep)[0] ?? null;

export const performedAction = (failure: Failure): string | null => {
  const substitute = substituteOf(failure);
  return substitute === undefined ? requestedAction(failure) : actionOfStep(substitute);
};

const actionOfStep = (text: string): string => text.replace(/\(.*/s, "");

/** Returns the distinct actions of a race, and undefined for any other failure. */
export const concurrentActions = ({
  together,
}: Failure & { readonly together?: readonly { readonly step: string }[] }): readonly string[] | undefined =>
  together && [...new Set(together.map(({ step }) => actionOfStep(step)))];

/** Returns the action that the implementation had to match. A disabled request that it did not perform is irrelevant. */
export const blamedAction = (failure: Failure): string | null =>
  failure.why[0]?.kind === "forbidden" ? performedAction(failure) : requestedAction(failure);
