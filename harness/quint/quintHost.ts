import { createRequire } from "node:module";
import path from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import { distinctProblems, failure, success, type Problem, type Result } from "../../traces/problem.ts";
import { errorToString } from "../common/text.ts";
import type { CompileRequest, CompiledSpec, CompileStage } from "./compile.ts";
import { toCompiledQuint, type AliasInliner, type CheckedSpec } from "./compiledTree.ts";
import { findUncheckedVals, suggestMainModules } from "./outline.ts";
import { translate } from "./translate/translate.ts";
import { convertType } from "./translate/types.ts";
import type { QuintRange } from "./translation.ts";

// The worker thread in which Quint's package parses and type-checks a spec. These are the stages of
// `quint compile --target json`, which need no download. Calling them directly also yields the locations, which the
// command does not print.

/** Quint counts lines and columns from 0. */
interface Position {
  readonly line: number;
  readonly col: number;
  /** The offset in the file, in code points. */
  readonly index: number;
}

interface QuintLocation {
  readonly source: string;
  readonly start: Position;
  readonly end?: Position;
}

interface Expression {
  readonly id: bigint;
  readonly opcode?: string;
  readonly args?: readonly Expression[];
}

interface Stage extends Omit<CheckedSpec, "modules"> {
  readonly mainModule: {
    readonly declarations: readonly { readonly name?: string; readonly expr?: Expression }[];
  };
  readonly modules?: readonly { readonly name: string }[];
  readonly sourceMap: ReadonlyMap<bigint, QuintLocation>;
  readonly sourceCode: ReadonlyMap<string, string>;
  readonly errors?: readonly { readonly explanation: string; readonly locs: readonly QuintLocation[] }[];
}

interface StageError {
  readonly msg: string;
  readonly stage: Stage;
}

interface StageResult {
  readonly isLeft: () => boolean;
  readonly value: unknown;
}

type Stages = Readonly<
  Record<"load" | "parse" | "typecheck" | "compile", (input: unknown) => Promise<StageResult>>
>;

const announce = (stage: CompileStage): void => parentPort?.postMessage(stage);

const compileAndTranslate = async (request: CompileRequest): Promise<Result<CompiledSpec>> => {
  const { file, packageDirectory, options, expression } = request;
  const stagesFile = path.join(packageDirectory, "dist", "src", "cliCommands.js");
  const { load, parse, typecheck, compile } = createRequire(stagesFile)(stagesFile) as Stages;
  const { main, init = "init", step = "step" } = options;
  const invariants = expression === undefined ? options.invariants : [`[(${expression})].length() == 1`];
  const invariant = invariants?.length === 0 ? false : invariants?.join(",");
  let value: unknown = { input: file, main, init, step, invariant, target: "json", flatten: false };
  for (const runStage of [load, parse, typecheck, compile]) {
    if (runStage === typecheck) announce("checking types");
    try {
      const result = await runStage(value);
      if (result.isLeft()) {
        const problems = distinctProblems(toProblems(result.value as StageError, file));
        return failure(...(runStage === compile ? suggestMainModules(problems, value, options) : problems));
      }
      ({ value } = result);
    } catch (error) {
      return failure(crashProblem(error, file));
    }
  }
  announce("translating to TLA+");
  return translateStage(value as Stage, request);
};

const findList = (expression: Expression | undefined): Expression | undefined =>
  expression === undefined || expression.opcode === "List" ? expression : findList(expression.args?.[0]);

const translateStage = (stage: Stage, request: CompileRequest): Result<CompiledSpec> => {
  const { main, mainModule, modules = [], sourceMap, sourceCode } = stage;
  const invariant = mainModule.declarations.find(({ name }) => name === "q::inv");
  // Quint accepts only a condition as an invariant, so an expression is given in a list that a condition tests.
  const list = request.expression === undefined ? undefined : findList(invariant?.expr);
  const declarations = mainModule.declarations.map((declaration) =>
    declaration === invariant && list !== undefined ? { ...declaration, expr: list } : declaration,
  );
  const inlinerFile = path.join(request.packageDirectory, "dist", "src", "types", "aliasInliner.js");
  const tree = toCompiledQuint(
    {
      ...stage,
      modules: modules.map((module) => (module.name === main ? { name: main, declarations } : module)),
    },
    createRequire(inlinerFile)(inlinerFile) as AliasInliner,
  );
  const characters = new Map([...sourceCode].map(([file, text]) => [file, Array.from(text)]));
  const locations = Object.fromEntries(
    [...sourceMap].map(([id, at]) => [String(id), toRange(withEndColumn(at, characters))]),
  );
  const invariants = invariant === undefined ? [] : ["q::inv"];
  const translation = translate(tree, { locations }, { init: "q::init", step: "q::step", invariants });
  if (!translation.ok) return failure(...suggestMainModules(translation.problems, stage, request.options));
  return success({
    ...translation.value,
    files: Object.fromEntries(sourceCode),
    uncheckedVals: findUncheckedVals(stage, translation.value, { locations }),
    warnings: findSkippedSyntaxErrors(sourceCode, request),
    expressionType: list && convertType(tree.types[String(list.args?.[0]?.id)]?.type),
  });
};

interface Parser {
  readonly newIdGenerator: () => unknown;
  readonly parsePhase1fromText: (
    idGenerator: unknown,
    text: string,
    file: string,
  ) => Pick<Stage, "sourceMap"> & { readonly errors: readonly { message: string; reference?: bigint }[] };
}

/** Quint does not report the syntax errors of an imported file, and continues with what its parser has recovered. */
const findSkippedSyntaxErrors = (
  sourceCode: Stage["sourceCode"],
  { file: mainFile, packageDirectory }: CompileRequest,
): readonly Problem[] => {
  const indexFile = path.join(packageDirectory, "dist", "src", "index.js");
  const { newIdGenerator, parsePhase1fromText } = createRequire(indexFile)(indexFile) as Parser;
  return [...sourceCode].flatMap(([file, text]) => {
    if (file === mainFile) return [];
    const { errors, sourceMap } = parsePhase1fromText(newIdGenerator(), text, file);
    return errors.slice(0, 1).map(({ message, reference = 0n }) => {
      const at = sourceMap.get(reference);
      return {
        code: "SPC096",
        file,
        ...(at && { line: toRange(at).line, column: toRange(at).column }),
        message: `this imported file has an error that Quint skips, so the spec may not mean what it says: ${message.replace(/ expecting .*/s, "")}`,
        repair: `Correct the file until \`quint parse ${path.basename(file)}\` accepts it.`,
      };
    });
  });
};

/** If a range has several lines, Quint's end column is the start column plus the length of the range. */
const withEndColumn = (
  at: QuintLocation,
  characters: ReadonlyMap<string, readonly string[]>,
): QuintLocation => {
  const { source, start, end } = at;
  const lineBreak =
    end && end.line > start.line ? characters.get(source)?.lastIndexOf("\n", end.index) : undefined;
  return end && lineBreak !== undefined ? { ...at, end: { ...end, col: end.index - lineBreak - 1 } } : at;
};

const toRange = ({ source, start, end = start }: QuintLocation): QuintRange => ({
  file: source,
  line: start.line + 1,
  column: start.col + 1,
  endLine: end.line + 1,
  endColumn: end.col + 1,
});

/** Quint throws on some specs, instead of reporting an error. */
const crashProblem = (error: unknown, file: string): Problem => ({
  code: "SPC093",
  file,
  message: `Quint failed to compile the spec: ${errorToString(error)}`,
  repair: "Change the spec, or update Quint, until `quint compile --target json` accepts the spec.",
});

const MAX_PROBLEMS = 10;

const toProblems = ({ msg, stage }: StageError, file: string): readonly Problem[] => {
  const { errors = [], modules = [] } = stage;
  const names = modules.map(({ name }) => name).join(", ");
  const repair = `Choose the module with --main, and its definitions with --init, --step and --invariant, or with quint in the config file. Modules: ${names}.`;
  if (errors.length === 0) return [{ code: "SPC093", file, message: `Quint reports: ${msg}`, repair }];
  return errors.slice(0, MAX_PROBLEMS).map(({ explanation, locs: [at] }): Problem => {
    const problem = { code: "SPC093", message: `Quint reports: ${explanation.trim()}` };
    // An error in an option has no location in a file.
    if (at === undefined || !path.isAbsolute(at.source)) return { ...problem, file, repair };
    const { line, column } = toRange(at);
    return {
      ...problem,
      file: at.source,
      line,
      column,
      repair: explanation.includes("\uFEFF")
        ? "Save the file without a byte order mark."
        : "Correct the spec until `quint typecheck` accepts it.",
    };
  });
};

void compileAndTranslate(workerData as CompileRequest).then((result) => parentPort?.postMessage(result));
