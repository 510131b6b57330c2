import path from "node:path";
import { groupItems } from "../../common/collections.ts";
import { combineCoverage, type ProjectCoverage } from "../projectCoverage.ts";
import type { ProjectReport } from "../report.ts";

/** The systems whose specs are one module, or only extend it with a few actions. */
export interface SpecGroup {
  readonly module: string;
  readonly file: string;
  readonly projects: readonly ProjectReport[];
  /** What these systems together have compared with the code. */
  readonly coverage: ProjectCoverage;
}

/** Groups the systems by the module that defines most of their actions. Omits those whose coverage is unknown. */
export const groupBySpec = (projects: readonly ProjectReport[]): readonly SpecGroup[] => {
  const members = projects.flatMap((project) => {
    const { coverage } = project;
    const byModule = groupItems(coverage?.actions ?? [], ({ at }) => at.module);
    const [largest] = byModule.toSorted((left, right) => right.length - left.length);
    return coverage && largest ? { project, coverage, module: largest[0].at.module } : [];
  });
  // Modules in different directories may have the same name.
  const groups = groupItems(members, ({ coverage, module }) =>
    path.join(path.dirname(coverage.spec.file), module),
  );
  return groups.map((group) => {
    const [{ module, coverage }] = group;
    const files = group.map((member) => member.coverage.spec.file);
    return {
      module,
      file: files.find((file) => path.parse(file).name === module) ?? coverage.spec.file,
      projects: group.map(({ project }) => project),
      coverage: combineCoverage(group.map((member) => member.coverage)) ?? coverage,
    };
  });
};
