import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import { openErrors } from "../../common/acceptableErrors.ts";
import { problemLines } from "../../common/text.ts";
import { acknowledgeCodes } from "../../common/warnings.ts";
import { catchProblems } from "../session/command.ts";
import { selectProject } from "../session/openProject.ts";
import { toCommandOptions } from "./commandOptions.ts";
import type { CheckOptions } from "./index.ts";

export const projectProblem = (name: string): Problem => ({
  ...traceProblem(
    "TRC082",
    {},
    `the vitest project "${name}" does not inherit the plugin, so its steps are not validated`,
  ),
  repair: "Set `extends: true` in that project.",
  about: [name],
});

export const ownFileProblem = (file: string): Problem => {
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

/** Returns the text of each error that fails the test run. */
export const describeErrors = async (
  problems: readonly Problem[],
  options: CheckOptions,
): Promise<readonly string[]> => {
  // The config files may all belong to the vitest projects.
  const selected = await catchProblems(() => selectProject(toCommandOptions(options)));
  const acknowledge = selected.ok ? selected.value.acknowledge : acknowledgeCodes(options.acknowledge);
  return openErrors(problems, acknowledge).map((error) => problemLines("error", error).join("\n"));
};
