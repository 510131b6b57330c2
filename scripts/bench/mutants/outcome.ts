import type { Report } from "../../../harness/report/report.ts";

export interface Outcome {
  readonly kind: "detected" | "survived" | "no verdict";
  readonly reason: string;
}

/** The errors with which a check blames the implementation. Any other error is not a detection. */
const FAILED_CHECKS: Readonly<Record<string, string>> = {
  INC062: "a required state was not reached",
  DRV003: "the code threw under a driver",
  DRV004: "the code reported an invalid step or state",
  CFG070: "the code threw or got stuck in a recorded run",
};

/** Classifies the output of `run --json --no-mutation`, which is empty if the command crashed or timed out. */
export const classify = (output: string): Outcome => {
  if (output === "") return { kind: "no verdict", reason: "the job did not finish" };
  const report = JSON.parse(output) as Report;
  const codes = (report.errors ?? []).map(({ code }) => code);
  if (report.verdict === "conforms") return { kind: "survived", reason: "the job passes" };
  const [reason] =
    report.verdict === "diverges" ? ["a check diverges"] : codes.flatMap((code) => FAILED_CHECKS[code] ?? []);
  return reason === undefined
    ? { kind: "no verdict", reason: codes.join(", ") || "inconclusive" }
    : { kind: "detected", reason };
};
