import path from "node:path";
import { withActionNames } from "../../spec/actions/actionNames.ts";
import { quoteCommand } from "../../common/text.ts";
import { catchProblems } from "../session/command.ts";
import { selectProject } from "../session/openProject.ts";
import { configSettings, specKeys, type NewProject } from "./projectFiles.ts";
import { draftFor, findDraft } from "./proposal/draft.ts";
import { createPause } from "./proposal/pause.ts";
import { propose, type Proposal, type TrialSetup } from "./proposal/proposal.ts";

// The part of `init` that concerns existing logs.

/** Proposes a config file from `--log`, or else from a log in the usual places, unless the config file converts logs. */
export const proposeForProject = async (
  project: NewProject,
  config: string | null,
  setup: Pick<TrialSetup, "runDir" | "context" | "options"> & { readonly options: { readonly log?: string } },
): Promise<Proposal | undefined> => {
  const { log } = setup.options;
  const existing = config === null ? undefined : await catchProblems(() => selectProject({ config }));
  const { specFile, declarations } = (existing?.ok && existing.value) || {};
  if (log === undefined && (existing?.ok === false || declarations?.fromLog !== undefined)) return undefined;
  const converter = specFile === path.resolve(project.specFile) ? declarations?.fromLog : undefined;
  const spec = withActionNames(project.spec, "inner");
  const pause = createPause(setup.context.signal);
  const draft = await (log === undefined
    ? findDraft(spec, pause)
    : draftFor(log, spec, pause, converter && declarations));
  const absolute = {
    ...project,
    specFile: path.resolve(project.specFile),
    cfgFile: path.resolve(project.cfgFile),
    libraries: project.libraries.map((library) => path.resolve(library)),
  };
  const model = specKeys(absolute);
  return (
    draft &&
    propose(draft, {
      ...setup,
      settings: configSettings(project),
      model,
      isPrinted: config !== null,
      config: (converter && config) ?? undefined,
    })
  );
};

/** Returns the report on a proposal, with its text if it was not written because there is a config file. */
export const proposalLines = (proposal: Proposal | undefined, config: string | null): readonly string[] => {
  if (proposal === undefined) return [];
  const copy =
    config === null || proposal.isAddition
      ? []
      : [
          "",
          `${path.basename(config)} is unchanged. To use this mapping, ${config.endsWith(".json") ? "replace it by conformance.config.mjs with this text" : "copy these lines into it"}:`,
          "",
          proposal.report.config.trimEnd(),
        ];
  return ["", ...proposal.lines, ...copy];
};

export const logSteps = (proposal: Proposal | undefined): readonly string[] => {
  if (proposal === undefined)
    return [
      "  npx tla-conformance init --log FILE      proposes patterns or a converter for a log that your program already writes",
    ];
  const { log, open, config } = proposal.report;
  return [
    ...(open.length === 0 || proposal.isAddition
      ? []
      : ['  Complete the lines that are marked "open" in the config file.']),
    ...(!config.includes("// unsure:") || proposal.isAddition
      ? []
      : ['  Review the lines that are marked "unsure" in the config file (see docs/existing-logs.md).']),
    `  ${quoteCommand(["npx", "tla-conformance", "check", log]).padEnd(40)} validates the whole log`,
  ];
};
