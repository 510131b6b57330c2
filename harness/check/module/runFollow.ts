import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { outcomeOf, runGenerated, type GeneratedRun } from "../../spec/runModule.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { TlcOutcome } from "../../tlc/outcome.ts";
import { readPrinted, type Printed } from "./printed.ts";

/** A run of a module that works on several traces. */
export interface TraceRun {
  readonly outcome: TlcOutcome;
  /** The trace that TLC was working on when it stopped, by number from 0, and the event, from 1. */
  readonly culprit: { readonly index: number; readonly event: number } | null;
}

/** Runs a module that works on several traces, and hands on what it prints about them. */
export const runOnTraces = async (
  job: GeneratedRun,
  spec: LoadedSpec,
  session: TlcSession,
  onPrinted: (printed: Printed) => void,
): Promise<TraceRun> => {
  let working: TraceRun["culprit"] = null;
  const onUserLine = (line: string): void => {
    const printed = readPrinted(line);
    if (printed?.kind === "turn") working = { index: printed.trace - 1, event: printed.position };
    if (printed !== null) onPrinted(printed);
  };
  const outcome = outcomeOf(await runGenerated({ ...job, onUserLine }, spec, session), spec);
  return { outcome, culprit: culpritOf(outcome) ?? working };
};

/** From the state that TLC prints when it gives up. */
export const culpritOf = (outcome: TlcOutcome): TraceRun["culprit"] => {
  const last = outcome.kind === "evaluation" ? outcome.states.at(-1) : undefined;
  if (last === undefined) return null;
  const values = new Map(last.values);
  const trace = Number(values.get("Conf_tid") ?? "0");
  const event = Number(values.get("Conf_l") ?? "0");
  return trace > 0 && event > 0 ? { index: trace - 1, event } : null;
};
