import type { Problem } from "../../../../traces/problem.ts";
import { applyAcknowledgements } from "../../../common/warnings.ts";
import type { MutantReport } from "../../../report/report.ts";
import type { Project } from "../../config/project.ts";

const RUN_SLOW_MODELS = "Pass --all, which also runs the slow models.";

/** Warns that no model has tested a system's driver. `obstacle` says why the graph of its cfg could not do so. */
export const untestedDriverWarnings = (
  { name, acknowledge }: Project,
  obstacle: Pick<Problem, "message"> | undefined,
): readonly Problem[] => {
  const fallback =
    obstacle === undefined ? "" : `, and the state graph of cfg could not be used: ${obstacle.message}`;
  const warning: Problem = {
    code: "CFG140",
    message: `no model has tested the driver of ${name}, because all models that do so are slow${fallback}`,
    repair: RUN_SLOW_MODELS,
  };
  return applyAcknowledgements([warning], acknowledge);
};

/** Warns of the surviving mutants that a skipped model might still kill. Without such a model, they are failures. */
export const undecidedMutantWarnings = (
  { name, acknowledge }: Project,
  mutants: readonly MutantReport[] | null,
  testsLeftOut: number,
): readonly Problem[] => {
  const about = (mutants ?? []).filter(({ caughtBy }) => caughtBy === null).map((mutant) => mutant.name);
  if (testsLeftOut === 0 || about.length === 0) return [];
  const message = `without the slow models of ${name}, these mutants were not detected: ${about.join(", ")}`;
  const warning: Problem = { code: "CFG140", message, about, repair: RUN_SLOW_MODELS };
  return applyAcknowledgements([warning], acknowledge);
};
