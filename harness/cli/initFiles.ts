import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { packageManager } from "../../languages/javascript/packages.ts";
import type { Language, PackageJson, Program, SetUp, Values } from "../../languages/language.ts";
import { packageFile } from "../files.ts";
import type { LoadedSpec } from "../spec/loadSpec.ts";
import { actionsOfSpec } from "../spec/types/specNames.ts";
import { specTypes } from "./types.ts";

/** A file that `init` writes, relative to the project's folder. */
export interface NewFile {
  readonly file: string;
  readonly text: string;
}

/** What a new project is about. Paths are relative to its folder. */
export interface NewProject {
  readonly spec: LoadedSpec;
  readonly specFile: string;
  readonly cfgFile: string;
  readonly libraries: readonly string[];
  readonly language: Language;
  readonly setUp: SetUp;
  readonly packageJson: PackageJson | null;
}

/** All but the state graph. */
export const newFiles = (project: NewProject): readonly NewFile[] => {
  const { specFile, cfgFile, libraries, setUp, packageJson } = project;
  const { program } = setUp;
  const config = {
    spec: specFile,
    cfg: cfgFile,
    ...(libraries.length > 0 && { libraries }),
    driver: { command: program?.command },
  };
  const { root, within } = repositoryOf(process.cwd());
  const name = ["conformance", ...within.split("/").filter((part) => part !== "")].join("-");
  return [
    ...filesOfLanguage(project),
    ...(program === undefined
      ? []
      : [{ file: "conformance.config.json", text: `${JSON.stringify(config, null, 2)}\n` }]),
    {
      file: `${root}.github/workflows/${name}.yml`,
      text: workflow(".", packageJson?.packageManager, program, within),
    },
  ];
};

/**
 * GitHub reads workflows only at the root of a repository. `root` is the way there, `within` the way back: both are
 * empty, or end with a slash.
 */
const repositoryOf = (folder: string): { readonly root: string; readonly within: string } => {
  const above = [path.resolve(folder)];
  while (path.dirname(above[0] ?? "") !== above[0]) above.unshift(path.dirname(above[0] ?? ""));
  const top = above.findLast((one) => existsSync(path.join(one, ".git"))) ?? folder;
  const names = path
    .relative(top, folder)
    .split(path.sep)
    .filter((name) => name !== "");
  return { root: "../".repeat(names.length), within: names.map((name) => `${name}/`).join("") };
};

const filesOfLanguage = (project: NewProject): readonly NewFile[] => {
  const { spec, specFile, cfgFile, libraries, language, setUp } = project;
  const { rootModule } = spec.model;
  const values = {
    spec: rootModule,
    Spec: rootModule.charAt(0).toUpperCase() + rootModule.slice(1),
    libraries: libraries.length === 0 ? "" : `\n  libraries: ${JSON.stringify(libraries)},`,
    specFile: inQuotes(specFile),
    cfgFile: inQuotes(cfgFile),
    variables: spec.model.variables.map(({ name }) => name).join(", "),
    types: specTypes(spec, null, language).trimEnd(),
    ...setUp.values,
  };
  const actions = [...actionsOfSpec(spec)].map(([name, parameters], index) => ({
    action: name,
    call: parameters.length === 0 ? name : `${name}(${parameters.join(", ")})`,
    ...setUp.actionValues?.({ name, parameters, isFirst: index === 0 }),
  }));
  return Object.entries(setUp.files).map(([file, source]) => {
    const text = readFileSync(packageFile("languages", language.name, source), "utf8");
    return { file, text: source.startsWith("_init/") ? filled(text, values, actions) : text };
  });
};

const inQuotes = (text: string): string => JSON.stringify(text).slice(1, -1);

/** A template with values for its names. Lines with a value of an item come once for each item. */
const filled = (template: string, values: Values, items: readonly Values[]): string => {
  const ofItem = Object.keys(items[0] ?? {}).join("|");
  const lines = new RegExp(`(?:^.*\\{\\{(?:${ofItem})\\}\\}.*\\n)+`, "gm");
  return withValues(
    template.replace(lines, (block) => items.map((item) => withValues(block, item)).join("")),
    values,
  );
};

const withValues = (text: string, values: Values): string =>
  text.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => values[name] ?? whole);

/**
 * The workflow for GitHub Actions. The cache is saved in a step of its own: `actions/cache` saves nothing when a check
 * fails. The number of the attempt makes the key new when a run is repeated. What is known of the base has a cache of
 * its own, which pull requests never save: they would find theirs before that of the base. `within`: where the folder
 * is in its repository (`repositoryOf`).
 */
export const workflow = (folder: string, chosenManager = "", program?: Program, within = ""): string => {
  const root = path.join(folder, path.relative(within, ""));
  const { install, run } = packageManager(folder, chosenManager, root);
  const isInstalled = program === undefined || existsSync(path.join(folder, "package.json"));
  const steps = [
    ...(program?.workflowStep === undefined ? [] : [program.workflowStep]),
    ...(program === undefined ? [] : [`run: ${program.test}`]),
    ...(isInstalled
      ? [`run: ${install}`, `run: ${run} tla-conformance`]
      : ["run: npx --yes tla-conformance"]),
  ];
  const template = readFileSync(packageFile("languages", "workflow.yml"), "utf8");
  const defaults = `\n    defaults:\n      run: { working-directory: ${JSON.stringify(within.slice(0, -1))} }`;
  // Only the steps with `run` begin in that folder.
  const reports = `${within}runs/*/report.html`;
  const values =
    within === ""
      ? { within, defaults: "", reports }
      : { within, defaults, reports: JSON.stringify(reports) };
  const items = steps.map((step) => ({ step }));
  return filled(template, values, items);
};
