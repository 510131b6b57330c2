import type { ValidationResult } from "../../../check/result/validationResult.ts";
import type { OpenedProject } from "../../session/openProject.ts";
import { addTraceSides } from "../../sides/addSides.ts";
import { addAdvice } from "./advice.ts";
import { addEvidence, addKnownWeaknesses } from "./evidence.ts";
import type { RunStore } from "../../../check/runStore.ts";

/** Adds advice, evidence and source lines to the verdicts of `check` and `run`. Call it after `markNegativeRuns`, with all doubts. */
export const annotate = async (
  marked: ValidationResult,
  runs: RunStore,
  { project, spec, session }: Pick<OpenedProject<unknown>, "project" | "spec" | "session">,
  options: Readonly<Partial<Record<"everyOrder" | "skipsTrials" | "isPartOfSuite", boolean>>>,
): Promise<ValidationResult> => {
  const { everyOrder, skipsTrials = false } = options;
  // `--every-order` allows no silent actions.
  const advised = everyOrder === true || skipsTrials ? marked : await addAdvice(marked, runs, spec, session);
  const explained =
    options.isPartOfSuite === true ? advised : await addEvidence(advised, runs, spec, session);
  const annotated = await addKnownWeaknesses(explained, runs, { project, spec }, { ...session, everyOrder });
  // A test knows the line that recorded each event.
  return addTraceSides(annotated, { spec, session, project: skipsTrials ? undefined : project });
};
