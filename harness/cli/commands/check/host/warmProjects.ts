import { statSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import path from "node:path";
import type { CheckReport } from "../../../../check/checkReport.ts";
import { completeVocabulary } from "../../../../check/matcher/vocabulary.ts";
import { EvaluatorPool } from "../../../../evaluator/pool.ts";
import { isRegularFile, isInside, tryOrNull } from "../../../../common/files.ts";
import { findConfig } from "../../../config/project.ts";
import {
  openProject,
  resolveGroup,
  selectProjects,
  type OpenedProject,
} from "../../../session/openProject.ts";
import type { CommandContext, CommandResult } from "../../../session/options.ts";
import { findReferencedFiles, SCANNED_SOURCE } from "../../../watch/referencedFiles.ts";
import { checkOpened } from "../check.ts";
import { findInput } from "../findInput.ts";
import { findDefaultGroup, refuseUncheckedSystems } from "../uncheckedSystems.ts";
import type { MergeSettings } from "./readings.ts";
import type { TestOptions } from "./testTrace.ts";
import type { Problem } from "../../../../../traces/problem.ts";
import { removeTemporary } from "../../../../tlc/removeTemporary.ts";

/** Each open project holds a JVM. */
const MAX_SELECTIONS = 4;

/** A loaded module needs its files and logs its requests, so it is unloaded now and then to remove them. */
const CHECKS_PER_LOAD = 500;

/** The projects that the latest tests have used. */
export class WarmProjects {
  readonly #scratch: string;
  readonly #context: CommandContext;
  /** The least recently used selection comes first. */
  readonly #selections = new Map<string, readonly WarmProject[]>();

  constructor(scratch: string, context: CommandContext) {
    this.#scratch = scratch;
    this.#context = context;
  }

  /** Returns the project or the group that the options select, or else the first project with this spec. */
  async open(directory: string, spec: string, given: TestOptions): Promise<readonly WarmProject[]> {
    const config = given.config ?? (given.spec === undefined ? findOtherConfig(directory) : undefined);
    const options = { ...given, config };
    const key = JSON.stringify([spec, options]);
    if (this.#selections.get(key)?.some((project) => project.hasChanged()) === true) await this.#evict(key);
    const projects = this.#selections.get(key) ?? (await this.#load(spec, options));
    this.#selections.delete(key);
    this.#selections.set(key, projects);
    for (const old of [...this.#selections.keys()].slice(0, -MAX_SELECTIONS)) await this.#evict(old);
    return projects;
  }

  async close(): Promise<void> {
    for (const key of this.#selections.keys()) await this.#evict(key);
  }

  async #load(spec: string, given: TestOptions): Promise<readonly WarmProject[]> {
    const selected = given.project ?? (await findProjectOfSpec(spec, given));
    const defaultGroup = selected === undefined ? await findDefaultGroup(given, "test") : undefined;
    if (defaultGroup !== undefined) return this.#load(spec, { ...given, project: defaultGroup });
    const group = await resolveGroup(given);
    const names = group.length > 0 ? group : [selected];
    const projects: WarmProject[] = [];
    for (const project of names) {
      const options = { ...given, project };
      const outDir = given.outDir ?? (await mkdtemp(path.join(this.#scratch, "project-")));
      try {
        const open = () => openProject("check", { ...options, outDir }, this.#context);
        const opened = await open();
        const warnings = await refuseUncheckedSystems(opened.project, given, "test");
        projects.push(new WarmProject(opened, open, options, warnings));
      } catch (error) {
        if (given.outDir === undefined) await removeTemporary(outDir);
        throw error;
      }
    }
    return projects;
  }

  async #evict(key: string): Promise<void> {
    for (const project of this.#selections.get(key) ?? []) {
      await project.unload();
      if (project.options.outDir === undefined)
        await removeTemporary(path.dirname(project.opened.session.runDir));
    }
    this.#selections.delete(key);
  }
}

/** A project whose module stays loaded in TLC. */
export class WarmProject {
  opened: OpenedProject<unknown>;
  readonly options: TestOptions;
  readonly inputs: readonly string[];
  readonly #openAgain: () => Promise<OpenedProject<unknown>>;
  readonly #versions: string;
  readonly #evaluators = new EvaluatorPool();
  readonly #vocabulary: ReturnType<typeof completeVocabulary>;
  readonly #warnings: readonly Problem[];
  #checkCount = 0;

  constructor(
    opened: OpenedProject<unknown>,
    openAgain: () => Promise<OpenedProject<unknown>>,
    options: TestOptions,
    warnings: readonly Problem[],
  ) {
    this.opened = opened;
    this.#openAgain = openAgain;
    this.#warnings = warnings;
    this.options = options;
    this.inputs = findInputs(opened, options);
    this.#versions = versionsOf(this.inputs);
    // One module with all variables serves every test, whichever of them it logs.
    const variables = opened.spec.model.variables.map(({ name }) => name);
    this.#vocabulary = { ...completeVocabulary([], opened.spec), variables, stateVariables: variables };
  }

  get mergeSettings(): MergeSettings {
    const { merge, skew } = this.opened.project.declarations;
    return { merge: this.options.merge ?? this.options.everyOrder ?? merge, skew };
  }

  hasChanged(): boolean {
    return versionsOf(this.inputs) !== this.#versions;
  }

  /** Runs `check` on the files of one run. */
  async check(files: readonly string[]): Promise<CommandResult<CheckReport>> {
    this.#checkCount += 1;
    if (this.#checkCount % CHECKS_PER_LOAD === 0) await this.unload();
    // A converter may have kept state from the logs of an earlier check. Most tests record traces, which need none.
    if (this.opened.project.converters.fromLog?.usage?.hasRead === true) {
      await this.unload();
      this.opened = await this.#openAgain();
    }
    // `mustReject` concerns all runs of a project together.
    const project = { ...this.opened.project, mustReject: undefined };
    const options = {
      ...this.options,
      isPartOfSuite: true,
      skipsTrials: true,
      ...(files.length > 1 && { merge: true }),
    };
    const session = {
      ...this.opened.session,
      vocabulary: this.#vocabulary,
      evaluators: this.#evaluators,
      runDir: path.join(this.#checksDirectory, String(this.#checkCount)),
    };
    const paths = [...files, ...(options.paths ?? [])];
    const input = await findInput(paths, project, options);
    const warnings = [...input.warnings, ...this.#warnings];
    return checkOpened({ ...this.opened, project, session, input: { ...input, warnings } }, options);
  }

  async unload(): Promise<void> {
    await this.#evaluators.close();
    if (this.options.outDir === undefined) await removeTemporary(this.#checksDirectory);
  }

  get #checksDirectory(): string {
    return path.join(this.opened.session.runDir, "checks");
  }
}

const findInputs = (
  { project, spec, session }: OpenedProject<unknown>,
  options: TestOptions,
): readonly string[] => {
  const config = project.file ?? options.config;
  const files = [
    ...(config === undefined
      ? []
      : [
          config,
          ...findReferencedFiles([config], path.dirname(config)).filter((file) => SCANNED_SOURCE.test(file)),
        ]),
    project.specFile,
    project.cfgFile,
    ...Object.keys(spec.modules.quint?.files ?? {}),
    ...project.libraries.filter(isRegularFile),
    ...[...spec.modules.byName.values()].map(({ file }) => file),
  ];
  return [...new Set(files.map((file) => path.resolve(file)))].filter(
    (file) => isRegularFile(file) && !isInside(session.runDir, file),
  );
};

const versionsOf = (files: readonly string[]): string =>
  files.map((file) => tryOrNull(() => statSync(file).ctimeMs)).join();

/** Returns the config file of a directory, unless a command in the current directory finds it by itself. */
const findOtherConfig = (directory: string): string | undefined => {
  const file = findConfig(directory);
  return file === null || file === findConfig(process.cwd()) ? undefined : path.resolve(file);
};

/** Returns the name of the first project with this spec, unless that is the default project. */
export const findProjectOfSpec = async (
  spec: string,
  options: Pick<TestOptions, "spec" | "config">,
): Promise<string | undefined> => {
  if (options.spec !== undefined) return undefined;
  const projects = await selectProjects({ config: options.config });
  const index = projects.findIndex(({ specFile }) => path.parse(specFile).name === spec);
  return index > 0 ? projects[index]?.name : undefined;
};
