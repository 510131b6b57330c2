import path from "node:path";
import { completeVocabulary } from "../../../check/module/vocabulary.ts";
import { EvaluatorPool } from "../../../evaluator/pool.ts";
import { findConfig } from "../../config/project.ts";
import { defineCommand } from "../../session/command.ts";
import { openProject, selectProjects } from "../../session/openProject.ts";
import type { CommandContext, CommandResult } from "../../session/options.ts";
import { checkOpened, findInput, type CheckOptions } from "./check.ts";

/** The traces of one test. */
export interface TraceRequest {
  readonly paths: readonly string[];
  /** The name of the spec's module, which selects the project unless `project` does. */
  readonly spec: string;
  readonly project: string | null;
  /** Where the search for the config file starts. */
  readonly directory: string;
}

/**
 * Returns a function that runs `check` for one request at a time. Each project is opened once and its module stays
 * loaded in TLC, so later changes to the spec or the config file are not seen.
 */
export const createWarmChecker = (
  outDir: string,
  context: CommandContext,
): ((request: TraceRequest) => Promise<CommandResult>) => {
  const projects = new Map<string, Awaited<ReturnType<typeof open>>>();
  let requestCount = 0;
  const open = async (config: string | undefined, { spec, project }: TraceRequest) => {
    const name = project ?? (await findProjectOfSpec(config, spec));
    // Like `explain`, this concerns single runs, and `mustReach` all of them together.
    const options: CheckOptions = { config, project: name, outDir, isExplaining: true };
    const opened = await openProject("check", options, context, { purpose: "traces" });
    // One module with all variables serves every test, whichever of them it logs.
    const variables = opened.spec.model.variables.map((variable) => variable.name);
    const vocabulary = { ...completeVocabulary([], opened.spec), variables, stateVariables: variables };
    return { options, opened, shared: { vocabulary, evaluators: new EvaluatorPool() } };
  };
  return defineCommand("check", async (request: TraceRequest) => {
    const config = findOtherConfig(request.directory);
    const key = JSON.stringify([config, request.spec, request.project]);
    const project = projects.get(key) ?? (await open(config, request));
    projects.set(key, project);
    const { options, opened, shared } = project;
    requestCount += 1;
    const runDir = path.join(opened.session.runDir, String(requestCount));
    const session = { ...opened.session, ...shared, runDir };
    const input = await findInput(request.paths, opened.project, options);
    return checkOpened({ ...opened, session, input }, request.paths, options);
  });
};

/** Returns the config file of a directory, unless a command in the current directory finds it by itself. */
const findOtherConfig = (directory: string): string | undefined => {
  const file = findConfig(directory);
  return file === null || file === findConfig(process.cwd()) ? undefined : path.relative("", file);
};

/** Returns the name of the first project with this spec, unless that is the default project. */
const findProjectOfSpec = async (config: string | undefined, spec: string): Promise<string | undefined> => {
  const projects = await selectProjects({ config });
  const index = projects.findIndex(({ specFile }) => path.parse(specFile).name === spec);
  return index > 0 ? projects[index]?.name : undefined;
};
