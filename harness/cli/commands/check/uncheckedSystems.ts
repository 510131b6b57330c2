import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Problem } from "../../../../traces/problem.ts";
import type { Project } from "../../config/project.ts";
import { resolveGroup, selectProjects } from "../../session/openProject.ts";
import type { CommonOptions } from "../../session/options.ts";

/**
 * What a check has validated: the `traces` of the config file, the paths that it was given, or the traces of a test,
 * which name only their spec.
 */
type CheckedInput = "configured" | "given" | "test";

/** Without `--project`, only one system is used. Raises a doubt if the input may also concern others. */
export const warnUncheckedSystems = async (
  project: Project,
  options: CommonOptions,
  input: CheckedInput,
): Promise<readonly Problem[]> => {
  if (options.project !== undefined || options.spec !== undefined) return [];
  const { name } = project;
  const warn = (others: readonly string[], repair: string): readonly Problem[] => {
    const message = `only ${name} was checked, and not ${others.join(", ")}`;
    return others.length === 0 ? [] : [{ code: "CFG112", message, repair }];
  };
  const systems = input === "given" ? [] : await selectProjects(options);
  const checked = systems.find((system) => system.name === name) ?? project;
  const others = systems
    .filter((other) => other !== checked)
    .filter((other) => (input === "test" ? mayDisagree(checked, other) : other.traces.length > 0))
    .map((other) => other.name);
  if (input === "test" && others.length > 0) return warn(others, "Select the project in the test.");
  const [group = name] = name.split("/");
  // A test that has selected a later system by its spec does not concern the rest of that system's group.
  const usesGroup = group !== name && (input !== "test" || checked === systems[0]);
  const members = usesGroup ? await resolveGroup({ ...options, project: group }) : [];
  if (others.some((other) => !members.includes(other)))
    return warn(others, `Pass --project ${name}, or use \`run\` to check all systems.`);
  return warn(
    members.filter((other) => other !== name),
    `Pass --project ${group}.`,
  );
};

/** Returns whether two systems have a spec of the same name, and may give one trace different verdicts. */
const mayDisagree = (left: Project, right: Project): boolean =>
  path.parse(left.specFile).name === path.parse(right.specFile).name &&
  !isDeepStrictEqual(settingsOf(left), settingsOf(right));

const settingsOf = ({ specFile, cfgFile, libraries, quint, declarations }: Project) => ({
  specFile,
  cfgFile,
  libraries,
  quint,
  declarations,
});
