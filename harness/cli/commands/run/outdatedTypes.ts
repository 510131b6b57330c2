import { readFile } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../../../traces/problem.ts";
import type { Project } from "../../config/project.ts";
import { openSpec } from "../../session/openSpec.ts";
import type { Session } from "../../session/session.ts";
import { hasCurrentTypes } from "../types.ts";
import { commandForProject, inSubdirectory } from "./projectSession.ts";

/** Reports CFG075 for each file that the `types` command generated, and that no longer matches its spec. */
export const findOutdatedTypes = async (
  projects: readonly Project[],
  session: Session,
): Promise<readonly Problem[]> =>
  (await Promise.all(projects.map((project) => checkTypes(project, session)))).flat();

const checkTypes = async (project: Project, session: Session): Promise<readonly Problem[]> => {
  const { name, types } = project;
  if (types === null) return [];
  const spec = await openSpec(project, "names", inSubdirectory(session, path.join(name, "types")));
  // The checks report a spec that cannot be loaded.
  if (!spec.ok || hasCurrentTypes(await readFile(types, "utf8").catch(() => ""), spec.value, types))
    return [];
  return [
    {
      code: "CFG075",
      file: path.relative("", types),
      message: "the generated types are out of date",
      repair: `Run ${commandForProject("types", project)}.`,
    },
  ];
};
