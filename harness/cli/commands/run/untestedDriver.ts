import type { Problem } from "../../../../traces/problem.ts";
import { applyAcknowledgements } from "../../../common/warnings.ts";
import type { Project } from "../../config/project.ts";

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
    repair: "Pass --all, which also runs the slow models.",
    advisory: true,
  };
  return applyAcknowledgements([warning], acknowledge);
};
