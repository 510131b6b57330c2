import path from "node:path";
import type { FromLog } from "../../../traces/logEvent.ts";
import { isObject, jsonFault } from "../../../traces/jsonValue.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { checkOf, MISSING_FIELD, UNKNOWN_FIELD, type Refusal, type Rule } from "../../../traces/rule.ts";
import { MAX_TIMES } from "../../check/input/composition.ts";
import { MAX_SILENT_STEPS } from "../../check/module/silentSteps.ts";
import type { ProgramStart } from "../../replay/driverFile/guardedProgram.ts";
import { parseReporter, REPORTERS, type Reporter } from "../../report/reporter.ts";
import { NOTHING_DECLARED } from "../../spec/actionContext.ts";
import { loadModule } from "../../spec/loadModule.ts";
import { readInput } from "../../spec/readInput.ts";
import { suggestion } from "../../text.ts";
import type { Config, ModelConfig, StepConfig, SystemConfig } from "./defineConfig.ts";
import { fromProgram } from "./logProgram.ts";
import type { Project, ProjectModel } from "./project.ts";

/** What a project file says. Either it describes systems, or it only adds to what the command line names. */
export interface ConfigFile {
  readonly projects: readonly Project[];
  /** Applies to a spec of the command line, too. */
  readonly shared: Pick<Project, "libraries" | "declarations">;
  /** Where nobody chooses others on the command line. */
  readonly reporters: readonly Reporter[];
}

/**
 * Reads a `.json` file, or the default export of a `.js`, `.mjs` or `.ts` module; paths in it are relative to the file.
 * Problems: CFG060. A module is executed, as any configuration in code is.
 */
export const readConfig = async (file: string): Promise<Result<ConfigFile>> => {
  const content = await load(file);
  return content.ok ? decodeConfig(file, content.value) : content;
};

/** Decodes the content of a project file. Problems: CFG060. */
export const decodeConfig = (file: string, content: unknown): Result<ConfigFile> => {
  const several = isObject(content) && content["projects"] !== undefined;
  const refusals = several ? checkProjects(content) : checkSystem(content);
  if (refusals.length > 0)
    return bad(file, unknownKey(refusals) ?? `${NOT_EXPECTED}${refusals.map(reason).join(" ")}`);
  // Sound: the check lets nothing else through.
  const said = content as (Said | { readonly projects: readonly Said[] }) & Pick<Config, "reporters">;
  const systems = "projects" in said ? said.projects : [said];
  const names = systems.map(({ name }) => name);
  if (several && (names.includes(undefined) || new Set(names).size < names.length))
    return bad(file, "each of several projects needs a name of its own");
  const [half] = systems.filter(
    ({ spec, cfg }) => (spec === undefined) !== (cfg === undefined) || (several && spec === undefined),
  );
  if (half !== undefined) return bad(file, `${half.spec === undefined ? "spec" : "cfg"} is missing`);
  const [first = {}] = systems;
  return success({
    projects: systems.flatMap((system) => (isWhole(system) ? [projectOf(file, system)] : [])),
    reporters: (said.reporters ?? []).flatMap((text) => {
      const reporter = parseReporter(text);
      return reporter === null ? [] : [located(file, reporter)];
    }),
    shared: several ? { libraries: [], declarations: NOTHING_DECLARED } : sharedOf(file, first),
  });
};

/** A system before it is known to be complete. */
type Said = Partial<SystemConfig>;

const NAME: Rule = { type: "string", minLength: 1 };
const NAMES: Rule = { type: "array", items: NAME };
const INTEGER: Rule = { type: "integer" };
const FLAG: Rule = { type: "boolean" };

const TIMES = `[least, most] with 0 <= least <= most and 1 <= most <= ${MAX_TIMES}`;

const isTimes = ([least, most]: readonly [number, number]): boolean =>
  least >= 0 && most >= Math.max(1, least) && most <= MAX_TIMES;

const STEP: Rule = {
  type: "object",
  properties: {
    action: NAME,
    args: { type: "object", additionalProperties: NAME },
    times: { prefixItems: [INTEGER, INTEGER], tests: [[TIMES, isTimes]] },
  },
  required: ["action"],
};

const MODEL: Rule = {
  title: '{ readonly "lasso"?: true, ... }',
  type: "object",
  properties: {
    violates: NAME,
    through: NAMES,
    lasso: { enum: [true] },
    figures: {
      properties: { generated: INTEGER, distinct: INTEGER, depth: INTEGER },
      required: ["generated", "distinct"],
    },
    spec: NAME,
    replay: FLAG,
    slow: FLAG,
  } satisfies Record<keyof Exclude<ModelConfig, string>, Rule>,
};

const isFunction = (value: unknown): boolean => typeof value === "function";

const isWord = (value: unknown): boolean => typeof value === "string" && value !== "";

const isProgram = (value: unknown): boolean =>
  isObject(value) &&
  Object.keys(value).join() === "command" &&
  Array.isArray(value["command"]) &&
  value["command"].length > 0 &&
  value["command"].every(isWord);

const isName = (text: string): boolean => /^[\w-]+(?:\/[\w-]+)?$/.test(text);
const isRecorder = (value: unknown): boolean => isFunction(value) || isWord(value);
const isLogReader = (value: unknown): boolean => isFunction(value) || isProgram(value);
const isStepLimit = (count: number): boolean => count >= 1 && count <= MAX_SILENT_STEPS;
const isReporter = (text: string): boolean => !["blob", undefined].includes(parseReporter(text)?.name);

const SYSTEM: Readonly<Record<keyof SystemConfig, Rule>> = {
  name: { type: "string", tests: [["letters, digits, - and _, as in shop or shop/orders", isName]] },
  spec: NAME,
  cfg: NAME,
  libraries: NAMES,
  models: { type: "object", additionalProperties: { anyOf: [{ enum: ["holds"] }, MODEL] } },
  traces: NAMES,
  record: { tests: [["a function, or a command", isRecorder]] },
  fromLog: { tests: [['a function, or { "command": ["python3", "events.py"] }', isLogReader]] },
  fromRun: { tests: [["a function", isFunction]] },
  driver: {
    title: 'a file, or { readonly "command": ["go", "run", "./model"] }',
    anyOf: [
      NAME,
      {
        type: "object",
        properties: { command: { ...NAMES, minItems: 1 }, timeout: INTEGER },
        required: ["command"],
      },
    ],
  },
  types: NAME,
  witnesses: { type: "integer", tests: [["a whole number from 0", (count) => Number(count) >= 0]] },
  slow: FLAG,
  mutants: { type: "object", additionalProperties: { type: "string" } },
  silent: NAMES,
  maxSilent: { type: "integer", tests: [[`a whole number from 1 to ${MAX_SILENT_STEPS}`, isStepLimit]] },
  merge: FLAG,
  skew: {
    type: "number",
    tests: [["milliseconds, 0 or more", (apart: number) => apart >= 0]],
  },
  compose: {
    type: "object",
    additionalProperties: { type: "array", items: { anyOf: [NAME, STEP] }, minItems: 1 },
  },
};

const REPORTER = `NAME or NAME=FILE, with one of ${REPORTERS.filter((name) => name !== "blob").join(", ")}`;
const reporters: Rule = { type: "array", items: { type: "string", tests: [[REPORTER, isReporter]] } };

const checkSystem = checkOf({ properties: { ...SYSTEM, reporters } });
const checkProjects = checkOf({
  properties: {
    projects: { type: "array", items: { properties: SYSTEM }, minItems: 1 },
    reporters,
  },
  required: ["projects"],
});

/** A key of the file itself, or of a project, is more likely a mistake than what else is wrong. */
const unknownKey = (found: readonly Refusal[]): string | undefined => {
  const unknown = found.find(
    ({ code, place }) =>
      code === UNKNOWN_FIELD && (place.length === 1 || (place.length === 3 && place[2] === "projects")),
  );
  if (unknown === undefined) return undefined;
  const [key = ""] = unknown.place;
  const near = /^Did you mean .*/.exec(suggestion(String(key), unknown.expected.split(", ")))?.[0];
  return `there is no key ${JSON.stringify(key)}. ${near ?? `The keys are ${unknown.expected}`}`;
};

const NOT_EXPECTED = "the file is not of the expected form: ";

const reason = ({ code, expected, place }: Refusal): string => {
  const at = place.toReversed().map((key) => `[${JSON.stringify(key)}]`);
  const what =
    code === MISSING_FIELD
      ? "Missing key"
      : `Expected ${code === UNKNOWN_FIELD ? "no excess property" : expected}`;
  return at.length === 0 ? what : `${what} at ${at.join("")}`;
};

const located = (config: string, { name, file }: Reporter): Reporter => ({
  name,
  file: file === undefined ? undefined : path.resolve(path.dirname(config), file),
});

const isWhole = (system: Said): system is SystemConfig =>
  system.spec !== undefined && system.cfg !== undefined;

const projectOf = (file: string, system: SystemConfig): Project => {
  const at = (name: string): string => path.resolve(path.dirname(file), name);
  const { driver, types, models = { [system.cfg]: "holds" } } = system;
  const [specFile, cfgFile] = [at(system.spec), at(system.cfg)];
  const shared = sharedOf(file, system);
  return {
    ...shared,
    name: system.name ?? path.basename(specFile, ".tla"),
    file,
    specFile,
    cfgFile,
    models: Object.entries(models).map(([cfg, model]): ProjectModel => {
      const { spec, replay = false, slow = false, ...expected } = model === "holds" ? {} : model;
      return {
        ...expected,
        name: path.basename(cfg, ".cfg"),
        specFile: spec === undefined ? specFile : at(spec),
        cfgFile: at(cfg),
        libraries: shared.libraries,
        replay,
        slow,
      };
    }),
    traces: (system.traces ?? []).map(at),
    record: system.record ?? null,
    driver: typeof driver === "object" ? { ...driver, folder: at("") } : driver ? at(driver) : null,
    mutants: system.mutants ?? {},
    types: types === undefined ? null : at(types),
    witnesses: system.witnesses ?? 0,
    slow: system.slow === true,
    declaredIn: { file, silentOnCommandLine: false },
  };
};

const sharedOf = (
  file: string,
  { libraries = [], silent = [], maxSilent, compose = {}, skew, merge, fromLog, fromRun }: Said,
): ConfigFile["shared"] => {
  const steps = Object.entries(compose).map(
    ([name, all]) =>
      [name, all.map((step: StepConfig) => (typeof step === "string" ? { action: step } : step))] as const,
  );
  return {
    libraries: libraries.map((name) => path.resolve(path.dirname(file), name)),
    declarations: {
      ...{ silent, maxSilent, skew, merge, fromRun },
      // Records of a log are objects, or else its own texts: a function that expects objects may fail on these.
      fromLog:
        typeof fromLog === "object"
          ? notedProgram({ ...fromLog, folder: path.dirname(path.resolve(file)) })
          : (fromLog as FromLog | undefined),
      compose: new Map(steps),
    },
  };
};

const programs = new WeakMap<FromLog, ProgramStart>();

const notedProgram = (program: ProgramStart): FromLog => {
  const fromLog = fromProgram(program);
  programs.set(fromLog, program);
  return fromLog;
};

/** The program behind `fromLog`, if it is one. */
export const logProgramOf = ({ declarations: { fromLog } }: Project): ProgramStart | undefined =>
  fromLog && programs.get(fromLog);

const load = async (file: string): Promise<Result<unknown>> => {
  if (file.endsWith(".json")) return loadJson(file);
  if (/\.(js|mjs|ts|mts)$/.test(file)) return loadModule(file, { code: "CFG060", repair: FORM });
  return bad(file, "a project file ends in .json, .js, .mjs or .ts");
};

const loadJson = async (file: string): Promise<Result<unknown>> => {
  const text = await readInput(file, { code: "CFG060", what: "file", maxBytes: 1024 * 1024, repair: FORM });
  if (!text.ok) return text;
  const fault = jsonFault(text.value);
  if (fault === undefined) return success(JSON.parse(text.value));
  const before = text.value.slice(0, fault.at).split("\n");
  const place = { file, line: before.length, column: (before.at(-1) ?? "").length + 1 };
  const message = `the file is not JSON: ${fault.message}`;
  const repair = "Correct it, or write conformance.config.js instead.";
  return failure({ code: "CFG060", ...place, message, repair });
};

const FORM =
  'The shortest one is {"spec": "Queue.tla", "cfg": "Queue.cfg"}; docs/projectFile.md has all keys.';

const bad = (file: string, message: string): Result<never> =>
  failure({ code: "CFG060", file, message, repair: FORM });
