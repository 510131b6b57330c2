import { traceProblem } from "../../../traces/format/codes.ts";
import { describeDoubt, openDoubts, withEditionAdvice } from "../../edition.ts";
import { applyAcknowledgements, isAcknowledged, warningLine } from "../../warnings.ts";
import { catchProblems } from "../session/command.ts";
import { selectProject } from "../session/openProject.ts";
import { toCommandOptions } from "./commandOptions.ts";
import type { CheckOptions } from "./index.ts";

/** Returns the warnings about vitest projects without the plugin. With the edition, throws instead. */
export const doubtProjects = async (
  names: readonly string[],
  options: CheckOptions,
): Promise<readonly string[]> => {
  const doubts = names.map((name) => ({
    ...traceProblem(
      "TRC082",
      {},
      `the vitest project "${name}" does not inherit the plugin, so its steps are not validated`,
    ),
    about: [name],
  }));
  // The config files may all belong to the vitest projects.
  const selected = await catchProblems(() => selectProject(toCommandOptions(options)));
  const project = selected.ok ? selected.value : undefined;
  const edition = project?.declarations.edition?.();
  const failures = openDoubts(doubts, edition).map(describeDoubt);
  if (failures.length > 0)
    throw Object.assign(new Error(failures.join("\n")), { name: "ConformanceError", stack: "" });
  return applyAcknowledgements(withEditionAdvice(doubts, edition), project?.acknowledge ?? [])
    .filter((doubt) => !isAcknowledged(doubt))
    .map(warningLine);
};
