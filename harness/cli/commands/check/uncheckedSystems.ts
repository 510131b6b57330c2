import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Problem } from "../../../../traces/problem.ts";
import { openErrors } from "../../../common/acceptableErrors.ts";
import type { Project } from "../../config/project.ts";
import { catchProblems, failOn } from "../../session/command.ts";
import { resolveGroup, selectProject, selectProjects } from "../../session/openProject.ts";
import type { CommonOptions } from "../../session/options.ts";

/**
 * What a check has validated: the `traces` of the config file, the paths that it was given, or the traces of a test,
 * which name only their spec.
 */
type CheckedInput = "configured" | "given" | "test";

/** The systems that the input also concerns, if no option selects one: the rest of the group, and any others. */
const findUnchecked = async (project: Project, options: CommonOptions, input: CheckedInput) => {
  const { name } = project;
  const systems = input === "given" ? [] : await selectProjects(options);
  const checked = systems.find((system) => system.name === name) ?? project;
  const [group = name] = name.split("/");
  // A test that has selected a later system by its spec does not concern the rest of that system's group.
  const usesGroup = group !== name && (input !== "test" || checked === systems[0]);
  const members = usesGroup ? await resolveGroup({ ...options, project: group }) : [];
  const isConcerned = (other: Project): boolean =>
    input === "test" ? mayDisagree(checked, other) : other.traces.length > 0 && !members.includes(other.name);
  const others = systems
    .filter((other) => other !== checked && isConcerned(other))
    .map((other) => other.name);
  return { group, members: members.filter((member) => member !== name && !others.includes(member)), others };
};

const isSelected = ({ project, spec }: CommonOptions): boolean => (project ?? spec) !== undefined;

/** Without `--project`, returns the group of the first system, unless CFG112 declares that only that system is meant. */
export const findDefaultGroup = async (
  options: CommonOptions,
  input: CheckedInput,
): Promise<string | undefined> => {
  // The command reports an invalid config file when it opens the project.
  const first = isSelected(options) ? undefined : await catchProblems(() => selectProject(options));
  if (first?.ok !== true || first.value.acknowledge.some(({ code }) => code === "CFG112")) return undefined;
  const { group, members, others } = await findUnchecked(first.value, options, input);
  return members.length > 0 && others.length === 0 ? group : undefined;
};

/** Refuses to use one system if the input also concerns others (CFG112). If that is acknowledged, returns the warning. */
export const refuseUncheckedSystems = async (
  project: Project,
  options: CommonOptions,
  input: CheckedInput,
): Promise<readonly Problem[]> => {
  if (isSelected(options)) return [];
  const { members, others } = await findUnchecked(project, options, input);
  if (members.length + others.length === 0) return [];
  const warning = {
    code: "CFG112",
    message: `no system is selected, so ${project.name} would be checked, and not ${[...members, ...others].join(", ")}`,
    repair: input === "test" ? "Select the project in the test." : `Pass --project ${project.name}.`,
  };
  failOn(...openErrors([warning], project.acknowledge));
  return [warning];
};

/** Returns whether two systems have a spec of the same name, and may give one trace different verdicts. */
const mayDisagree = (left: Project, right: Project): boolean =>
  path.parse(left.specFile).name === path.parse(right.specFile).name &&
  !isDeepStrictEqual(settingsOf(left), settingsOf(right));

const settingsOf = ({ specFile, cfgFile, libraries, quint, declarations, converters }: Project) => ({
  specFile,
  cfgFile,
  libraries,
  quint,
  declarations,
  converters,
});
