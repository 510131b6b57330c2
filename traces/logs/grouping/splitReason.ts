/** Why the entries of a run in one log are not sequential. runSplitter.ts has the rules. */
export type SplitReason =
  | "late"
  | "order"
  | "step"
  | "operations"
  | "causality"
  | "skew"
  | "needs"
  | "lateConstants"
  | "restart"
  | "invalid";
