import { listModuleFiles } from "../../../report/html/page.ts";
import { findQuintImports } from "../../../spec/load/quintImports.ts";
import { sha256 } from "../../../tlc/cache/store.ts";
import type { Project } from "../../config/project.ts";
import { hashFiles } from "../../session/shardPlan.ts";
import { readReportText } from "../../session/userFiles.ts";
import { findTraceFiles } from "./validateProject.ts";

/** Hashes what must be the same in all shards of a run. */
export const hashShardInput = async (projects: readonly Project[], unitNames: readonly string[]) => ({
  "project files": await hashProjectFiles(projects),
  "parts of the run": sha256(unitNames.join("\n")),
});

/** Hashes the files that the config file refers to, and the modules of its specs. */
const hashProjectFiles = async (projects: readonly Project[]): Promise<string> => {
  const files = projects.flatMap(({ file, specFile, cfgFile, models, driver, types, mustReject = [] }) => [
    ...mustReject.map((entry) => entry.file),
    ...[file, specFile, cfgFile, typeof driver === "string" ? driver : null, types].flatMap(
      (name) => name ?? [],
    ),
    ...models.flatMap((model) => [model.specFile, model.cfgFile]),
    ...[specFile, ...models.map((model) => model.specFile)].flatMap((spec) => [
      ...listModuleFiles(spec, readReportText),
      ...findQuintImports(spec, readReportText),
    ]),
  ]);
  const traces = await Promise.all(projects.map((project) => findTraceFiles(project.traces)));
  return hashFiles([...new Set([...files, ...traces.flatMap((result) => (result.ok ? result.value : []))])]);
};
