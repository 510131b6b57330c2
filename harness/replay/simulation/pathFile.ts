import { readFile } from "node:fs/promises";
import path from "node:path";
import { isObject } from "../../../traces/format/jsonValue.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { parseExactJson } from "../../../traces/format/exactJson.ts";
import { fileSize, makeDirectory, replaceFile } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { ModelResult } from "../../spec/model/modelReport.ts";
import { canonicalText, type TlaValue } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { errorToString } from "../../common/text.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { formatValues } from "../pathText.ts";
import { requestedSteps } from "./behaviour.ts";
import type { Execution } from "./runBehaviour.ts";
import { modelName } from "../../spec/load/loadModel.ts";

// docs/reference/replay.md describes the format. Users commit these files, so version 1 must stay readable.

export const PATH_FILE_SUFFIX = ".path.json";
const FORMAT = "tla-path";
const MAX_MIB = 64;

/** Tells a file from the steps that `--path` also accepts, which cannot end like this. */
export const isPathFileName = (text: string | undefined): text is `${string}.json` =>
  text?.endsWith(".json") === true;

/** Values in TLA+ syntax, by the name of a variable or parameter. */
type Texts = Readonly<Record<string, string>>;

/** A test path that needs no state graph. */
export interface SavedPath {
  readonly initial: Texts;
  /** The values of the sampled choices of Init. */
  readonly initialSamples?: readonly string[] | undefined;
  readonly steps: readonly {
    readonly action: string;
    readonly args?: Texts;
    readonly changes?: Texts;
    /** The values of the step's sampled choices. */
    readonly samples?: readonly string[] | undefined;
  }[];
  /** The step that the implementation must reject at the end. */
  readonly disabled?: { readonly action: string; readonly args?: Texts };
  /** For a counterexample of the spec: the property that it violates. */
  readonly violates?: string;
  /** Whether the violation requires the end of the counterexample to repeat forever. */
  readonly isLasso?: boolean;
}

type ModelFiles = Pick<LoadedSpec, "specFile" | "cfgFile" | "quint">;

export interface PathFile extends SavedPath, ModelFiles {
  readonly file: string;
}

export const executionToPath = ({ behaviour, disabledStep }: Execution): SavedPath => ({
  initial: formatValues(behaviour.start.values),
  initialSamples: formatSamples(behaviour.start.samples),
  steps: requestedSteps(behaviour).map(({ action, args, changes, samples }) => ({
    action,
    args: formatValues(Object.entries(args)),
    changes: formatValues(changes),
    samples: formatSamples(samples),
  })),
  disabled: disabledStep && {
    action: disabledStep.named.action,
    args: formatValues(Object.entries(disabledStep.named.args)),
  },
});

const formatSamples = (samples: readonly TlaValue[] = []): readonly string[] | undefined =>
  samples.length === 0 ? undefined : samples.map(canonicalText);

/** Converts TLC's counterexample, going once around its loop. Returns null if there is none. */
export const counterexampleToPath = ({
  counterexample,
  violated,
  lassoTo,
}: ModelResult): SavedPath | null => {
  const loopStart = typeof lassoTo === "number" ? counterexample[lassoTo - 1] : undefined;
  const states = counterexample.concat(
    loopStart ? [{ action: "back to the start of the loop", state: loopStart.state }] : [],
  );
  const [first, ...rest] = states;
  if (first === undefined || violated === null) return null;
  const steps = rest.map(({ action, args, state }, index) => {
    const changes = Object.entries(state).filter(([name, text]) => states[index]?.state[name] !== text);
    return { action, args, changes: Object.fromEntries(changes) };
  });
  return { violates: violated, ...(lassoTo !== undefined && { isLasso: true }), initial: first.state, steps };
};

/** Writes a path and returns its file. The name depends on the content, so a repeated failure adds no file. */
export const writePathFile = async (
  directory: string,
  saved: SavedPath,
  { specFile, cfgFile, quint }: ModelFiles,
): Promise<string> => {
  const relative = (file: string): string => path.relative(directory, file).replaceAll(path.sep, "/");
  const text = JSON.stringify(
    { format: FORMAT, version: 1, spec: relative(specFile), cfg: relative(cfgFile), quint, ...saved },
    null,
    2,
  );
  const subject = saved.violates ?? (saved.disabled ?? saved.steps.at(-1))?.action ?? "Init";
  const name = `${modelName({ cfgFile, quint })}-${subject}`.replace(/[^\w-]+/g, "_").slice(0, 80);
  const file = path.join(directory, `${name}-${sha256(text).slice(0, 8)}${PATH_FILE_SUFFIX}`);
  await makeDirectory(directory);
  await replaceFile(file, `${text}\n`);
  return file;
};

/** Reads and validates a path file. Problems: RPL010. */
export const readPathFile = async (file: string): Promise<Result<PathFile>> => {
  try {
    if (fileSize(file) > MAX_MIB * 2 ** 20) throw new Error(`it is larger than ${MAX_MIB} MiB`);
    const content = parseExactJson(new TextDecoder().decode(await readFile(file)));
    assertPathFile(content);
    const resolve = (name: string): string => path.resolve(path.dirname(file), name);
    return success({ ...content, file, specFile: resolve(content.spec), cfgFile: resolve(content.cfg) });
  } catch (error) {
    return failure({
      code: "RPL010",
      file,
      message: `the path file cannot be read: ${errorToString(error)}`,
      repair: "Use a file that replay --simulate or model saved; see docs/reference/replay.md.",
    });
  }
};

function assertPathFile(
  content: unknown,
): asserts content is SavedPath & Readonly<Record<"spec" | "cfg", string>> {
  const {
    format,
    version,
    spec,
    cfg,
    quint = {},
    initial,
    initialSamples,
    steps,
    disabled,
    violates = "",
  } = fieldsOf(content, "its content");
  if (format !== FORMAT || version !== 1) throw new Error(`its format is not ${FORMAT}, version 1`);
  if ([spec, cfg, violates].some((text) => typeof text !== "string"))
    throw new Error("spec, cfg and violates must be strings");
  const { invariants = [], ...names } = fieldsOf(quint, "quint");
  if (
    !Array.isArray(invariants) ||
    Object.values(names)
      .concat(invariants)
      .some((name) => typeof name !== "string")
  )
    throw new Error("quint must contain names, and a list of invariants");
  if (!Array.isArray(steps)) throw new Error("steps is not a list");
  parseValues(fieldsOf(initial, "initial"));
  parseSamples(initialSamples);
  for (const step of steps.concat(disabled === undefined ? [] : [disabled])) {
    const { action, args = {}, changes = {}, samples } = fieldsOf(step, "a step");
    if (typeof action !== "string") throw new Error("a step has no action");
    parseValues(fieldsOf(args, "args"));
    parseValues(fieldsOf(changes, "changes"));
    parseSamples(samples);
  }
}

const fieldsOf = (value: unknown, name: string): Readonly<Record<string, unknown>> => {
  if (!isObject(value)) throw new Error(`${name} is not an object`);
  return value;
};

/** Parses the values of a path file. Throws if one is invalid. */
export const parseValues = (texts: Readonly<Record<string, unknown>> = {}): ReadonlyMap<string, TlaValue> =>
  new Map(
    Object.entries(texts).map(([name, text]) => {
      const value = typeof text === "string" ? tryParseTlaValue(text) : null;
      if (value === null) throw new Error(`${name} is not a string with a TLA+ value`);
      return [name, value];
    }),
  );

/** Parses the sampled values of a step or of the initial state. Throws if they are invalid. */
export const parseSamples = (texts: unknown = []): readonly TlaValue[] => {
  if (!Array.isArray(texts)) throw new Error("the samples are not a list");
  return [
    ...parseValues(Object.fromEntries(texts.map((text, index) => [`sample ${index + 1}`, text]))).values(),
  ];
};
