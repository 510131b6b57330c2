import path from "node:path";
import { allOf } from "../../../traces/problem.ts";
import { defineCommand, usageError, orFail } from "../session/command.ts";
import { isModelChecked, type Project, type ProjectModel } from "../config/project.ts";
import { checkModels } from "../../spec/model/checkModels.ts";
import { addActionArguments } from "../../debug/counterexampleSteps.ts";
import { counterexampleToPath, writePathFile } from "../../replay/simulation/pathFile.ts";
import type { ModelResult } from "../../spec/model/modelReport.ts";
import { commandLine, type Flags } from "../../common/text.ts";
import { exitCode } from "../../common/verdict.ts";
import { formatModelReport } from "../../report/text/modelText.ts";
import { findIgnoredCfgEntries } from "../../spec/load/loadSpec.ts";
import { LOOPBACK, validateServerAddress } from "../../tlc/distributed/distributedArguments.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { removeBlob } from "../session/blob.ts";
import { selectProject } from "../session/openProject.ts";
import { withSpecFiles } from "../session/openSpec.ts";
import { pickFlags, type CommandContext, type CommonOptions } from "../session/options.ts";
import { openSession } from "../session/session.ts";
import { selectsModel } from "../session/quintOptions.ts";
import { modelName } from "../../spec/load/loadModel.ts";
import { withSpecErrors } from "../../spec/model/modelErrors.ts";
import { quoteReport } from "../session/quoteLines.ts";

interface ModelOptions extends CommonOptions {
  readonly all?: boolean;
  /** The address at which workers on other machines reach this one, or true to use only local workers. */
  readonly distributed?: string | true;
}

/** Runs `tla-conformance model` on the cfg that `--cfg` names, or else on the project's models. */
export const model = defineCommand("model", async (options: ModelOptions, context: CommandContext) => {
  await removeBlob(options);
  const project = await selectProject(options);
  const selectedModels = selectModels(project, options);
  const distributed = await serverAddress(options, selectedModels);
  const session = await openSession("model", options, context);
  const models = await withSpecFiles(project, selectedModels, session);
  // Skip the spec checks for models with expected statistics. Their authors have already reviewed the
  // results, and parsing a spec can take longer than model checking it.
  const unreviewedModels = models.filter(({ figures }) => figures === undefined);
  const specWarnings = await Promise.all(
    unreviewedModels.map((source) => findIgnoredCfgEntries({ ...source, ...session })),
  );
  const warnings = orFail(allOf(specWarnings)).flat();
  const checkedReport = withSpecErrors(
    await checkModels(models, session, { coverage: true, distributed }),
    project.acknowledge,
  );
  const explainedModels = await Promise.all(
    checkedReport.models.map(async (statistics, index) => {
      const source = models[index];
      // An expected counterexample is only worth another TLC run if its model was asked for by name.
      const isExpected = statistics.verdict === "conforms" && !selectsModel(options);
      const plain = await withoutAlias(statistics, source, session);
      if (plain === undefined) return statistics;
      const explained = isExpected
        ? plain
        : await addActionArguments(plain, source ?? {}, session, project.actionNames);
      const saved = await saveCounterexample(explained, source?.quint, session.runDir, {
        ...pickFlags(options, "project", "config", "library"),
        ...(options.spec !== undefined && pickFlags(options, "spec", "cfg")),
        ...(project.driver === null && { "--driver": "YOUR_DRIVER" }),
      });
      if (plain === statistics) return saved;
      // The arguments can still be found if the alias shows variables as they are.
      const shown = isExpected
        ? statistics
        : await addActionArguments(statistics, source ?? {}, session, project.actionNames);
      return { ...shown, replay: saved.replay };
    }),
  );
  const unquoted = {
    ...checkedReport,
    ...explainedModels[0],
    verdict: checkedReport.verdict,
    models: explainedModels,
    warnings: [...checkedReport.warnings, ...warnings],
  };
  const report = await quoteReport(unquoted, session.startedAt);
  const verdicts = report.models.flatMap(({ verdict }) => verdict ?? []);
  return {
    json: report,
    text: formatModelReport(report, options.verbose === true),
    exitCode: exitCode(verdicts, report.errors),
  };
});

/**
 * A path file needs the variables, which TLC does not print if the cfg has an ALIAS, so the search is repeated without
 * it. Returns undefined if that search does not end in the same violation.
 */
const withoutAlias = async (
  result: ModelResult,
  source: ProjectModel | undefined,
  session: TlcSession,
): Promise<ModelResult | undefined> => {
  if (
    !result.aliased ||
    result.violated === null ||
    result.counterexample.length === 0 ||
    source === undefined
  )
    return result;
  const runDir = path.join(session.runDir, "without-alias");
  const { models } = await checkModels([source], { ...session, runDir }, { ignoresAlias: true });
  return models.find(({ violated }) => violated === result.violated);
};

/** Saves a model's counterexample, if it has one, and adds the command that runs it against the implementation. */
const saveCounterexample = async (
  result: ModelResult,
  quint: Project["quint"],
  runDir: string,
  flags: Flags,
): Promise<ModelResult> => {
  const saved = counterexampleToPath(result);
  if (saved === null) return result;
  const file = await writePathFile(runDir, saved, { specFile: result.spec, cfgFile: result.cfg, quint });
  return { ...result, replay: { file, command: commandLine("replay", { ...flags, "--path": file }) } };
};

/**
 * Returns the address for TLC's distributed server. The server handles a single model and accepts any worker
 * that can reach it.
 */
const serverAddress = async ({ distributed }: ModelOptions, models: readonly ProjectModel[]) => {
  if (distributed === undefined) return undefined;
  if (models.length !== 1)
    throw usageError(
      "USE025",
      `--distributed requires exactly one model, found ${models.length}`,
      "Select one with --cfg.",
    );
  return distributed === true ? LOOPBACK : orFail(await validateServerAddress(distributed));
};

/**
 * Returns the model that `--cfg` names, with its expected result if the config file declares one. Without
 * `--cfg`, returns the project's models.
 */
const selectModels = (
  { models, specFile, cfgFile, quint, libraries }: Project,
  options: ModelOptions,
): readonly ProjectModel[] => {
  if (!selectsModel(options)) {
    const checkedModels = models.filter(isModelChecked);
    if (checkedModels.length === 0 && models.length > 0)
      throw usageError(
        "USE010",
        "every model in the config file is only simulated",
        "Select the model to check with --cfg, or with the options for Quint.",
      );
    const selected = checkedModels.filter(({ slow }) => options.all === true || !slow);
    if (selected.length > 0) return selected;
    throw usageError(
      "USE010",
      `the config file has no model${models.length > 0 ? " that is not slow" : ""}`,
      models.length > 0 ? "Pass --all." : "Select a cfg with --cfg.",
    );
  }
  const source = { specFile, cfgFile, libraries, replay: false, slow: false };
  if (quint !== undefined) return [{ ...source, name: modelName({ cfgFile, quint }), quint }];
  const configuredModel = models.find((model) => path.resolve(model.cfgFile) === path.resolve(cfgFile));
  const { name } = path.parse(cfgFile);
  return [configuredModel ?? { ...source, name }];
};
