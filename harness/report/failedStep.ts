import type { CrashSite, ReplayFailure } from "../replay/replayReport.ts";

// All reports number the steps of a test path from 1, so the initial state is step 0. The viewer uses this file too.

/** Returns the steps that reports show for a failure. The last one fails. */
export const shownPathOf = ({
  shortest,
  path,
}: Pick<ReplayFailure, "shortest" | "path">): readonly string[] => shortest ?? path;

export const formatStepNumber = (step: number): string => (step === 0 ? "initial state" : `step ${step}`);

/** Returns the id of the known deviation if a failure consists in its absence, and so belongs to no step. */
export const unusedDeviationOf = ({ why: [reason] }: ReplayFailure): string | undefined =>
  reason?.kind === "deviation" ? reason.id : undefined;

export const crashSiteOf = ({ why }: ReplayFailure): CrashSite | undefined =>
  why.find((reason) => reason.kind === "failed" || reason.kind === "forbidden")?.at;
