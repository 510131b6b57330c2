import path from "node:path";
import { findTraces } from "../../../traces/files/findTraces.ts";
import type { Problem } from "../../../traces/problem.ts";
import { areLogs } from "../../check/read/fileKind.ts";
import { findRuns, findRunsForFromRun, groupByDirectory } from "../../check/assemble/mergedRuns.ts";
import type { Project } from "../config/project.ts";
import { catchProblems, orFail } from "../session/command.ts";
import { claimFunctions, selectProjects } from "../session/openProject.ts";
import { expandGlobs } from "../session/userFiles.ts";
import { formatProposal } from "./proposalText.ts";
import { proposeDeclarations, type Proposal } from "./proposeDeclarations.ts";
import type { ProposalRequest } from "./request.ts";
import { findUnmappedActions } from "./unmappedActions.ts";

/** Proposes declarations for the logs of a command. Returns undefined if there is nothing to add to its errors. */
export const proposeFor = async (
  errors: readonly Problem[],
  request: ProposalRequest,
): Promise<{ readonly proposal: Proposal; readonly lines: readonly string[] } | undefined> => {
  const { options, context } = request;
  // Whatever goes wrong here, the errors of the command stand.
  const result = await catchProblems(async () => {
    const found = await findRefusedLogs(await selectProjects(options), errors, request);
    if (found === undefined) return undefined;
    // A converter may have kept state from the first reading.
    const project = await claimFunctions(found.project, options);
    const merge = options.merge ?? (options.everyOrder === true || project.declarations.merge);
    const unmapped = await catchProblems(() => findUnmappedActions(project, request));
    const unmappedActions = unmapped.ok ? unmapped.value : [];
    const proposal = await proposeDeclarations(
      found.runs,
      { ...project, declarations: { ...project.declarations, merge }, unmappedActions },
      errors,
      context.signal,
    );
    const lines = formatProposal(proposal, project.declaredIn.file ?? "");
    return lines.length === 0 ? undefined : { proposal, lines };
  });
  return result.ok ? result.value : undefined;
};

/** Returns the system whose logs are refused, and the files that would be one run if they were merged. */
const findRefusedLogs = async (
  projects: readonly Project[],
  errors: readonly Problem[],
  { paths }: ProposalRequest,
) => {
  const refused = errors.flatMap(({ file, files }) => files ?? file ?? []).map((file) => path.resolve(file));
  const converting = projects.filter(({ converters }) => converters.fromLog !== undefined);
  for (const project of paths.length > 0 ? converting.slice(0, 1) : converting) {
    const runs = await findLogs(project, paths);
    if (runs.flat().some((file) => refused.includes(path.resolve(file)))) return { project, runs };
  }
  // The logs were recorded by this command, or copied from a pipe.
  const [project, other] = converting;
  const directories = [...new Set(refused.map((file) => path.dirname(file)))];
  const isMerged = project?.declarations.merge === true || project?.converters.fromRun !== undefined;
  return project && other === undefined
    ? { project, runs: await findLogs(project, isMerged ? directories : [...new Set(refused)]) }
    : undefined;
};

const findLogs = async (
  { traces, converters }: Project,
  paths: readonly string[],
): Promise<readonly (readonly string[])[]> => {
  const written = await expandGlobs(paths.length > 0 ? paths : traces);
  const find = converters.fromRun === undefined ? findRuns : findRunsForFromRun;
  const found = await catchProblems(async () =>
    paths.length > 0 ? orFail(await find(written)) : groupByDirectory(orFail(await findTraces(written))),
  );
  const runs: string[][] = [];
  for (const { files } of found.ok ? found.value : []) {
    const logs: string[] = [];
    for (const file of files) if (await areLogs([file])) logs.push(file);
    runs.push(logs);
  }
  return runs;
};
