import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import { describeDoubt, openDoubts, withEditionAdvice } from "../../common/edition.ts";
import { applyAcknowledgements, isAcknowledged } from "../../common/warnings.ts";
import { warningLine } from "../../common/warningText.ts";
import { catchProblems } from "../session/command.ts";
import { selectProject } from "../session/openProject.ts";
import { toCommandOptions } from "./commandOptions.ts";
import type { CheckOptions } from "./index.ts";

export const projectDoubt = (name: string): Problem => ({
  ...traceProblem(
    "TRC082",
    {},
    `the vitest project "${name}" does not inherit the plugin, so its steps are not validated`,
  ),
  repair: "Set `extends: true` in that project.",
  about: [name],
});

export const ownFileDoubt = (file: string): Problem => {
  const name = path.relative(process.cwd(), file).replaceAll(path.sep, "/");
  return {
    ...traceProblem(
      "TRC082",
      {},
      `a setup file's recorder writes to ${name}, so the vitest plugin does not validate its steps`,
    ),
    repair: "Omit the recorder's `file` in tests.",
    about: [name],
  };
};

/** Returns whether the test run passes with these doubts, and the lines to show. */
export const decideDoubts = async (
  doubts: readonly Problem[],
  options: CheckOptions,
): Promise<{ readonly passed: boolean; readonly lines: readonly string[] }> => {
  // The config files may all belong to the vitest projects.
  const selected = await catchProblems(() => selectProject(toCommandOptions(options)));
  const project = selected.ok ? selected.value : undefined;
  const edition = project?.declarations.edition?.();
  const failures = openDoubts(doubts, edition).map(describeDoubt);
  if (failures.length > 0) return { passed: false, lines: failures };
  const lines = applyAcknowledgements(withEditionAdvice(doubts, edition), project?.acknowledge ?? [])
    .filter((doubt) => !isAcknowledged(doubt))
    .map(warningLine);
  return { passed: true, lines };
};
