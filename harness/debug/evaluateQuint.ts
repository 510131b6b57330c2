import { writeFile } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { firstLine } from "../common/text.ts";
import { failure, success, type Result } from "../../traces/problem.ts";
import { makeDirectory } from "../common/files.ts";
import { compileExpression } from "../quint/compile.ts";
import type { QuintOrigin } from "../quint/origin.ts";
import { printValue } from "../quint/report/valueText.ts";
import { readValue } from "../quint/report/valueTree.ts";
import { loadSpec } from "../spec/load/loadSpec.ts";
import { evaluate, findBracketError, MAX_EXPRESSION_LENGTH, rejectExpression } from "./evaluate.ts";
import type { QueryContext, StateValues } from "./state.ts";
import { withoutDeclarations } from "../spec/load/declarations.ts";

/** Evaluates a Quint expression in a state, and returns the value as Quint writes it. Problems: USE060. */
export const evaluateQuint = async (
  state: StateValues,
  source: string,
  context: QueryContext,
  origin: QuintOrigin,
): Promise<Result<string>> => {
  const { spec } = context;
  const { notation } = spec.modules;
  const text = source.trim();
  const identifier = identifierOf(text, context);
  const result =
    identifier === undefined
      ? await translateAndEvaluate(state, text, context, origin)
      : await evaluate(state, identifier, context);
  if (notation === undefined) return result;
  const { printer, describeError } = notation;
  if (result.ok)
    return identifier === undefined ? result : success(printer.value(result.value, { path: identifier }));
  return failure(
    ...result.problems.map((problem) => ({
      ...problem,
      message: problem.message.replace(
        /(?<=^cannot evaluate the expression: )(?!Quint reports).*/s,
        (reason) => printer.sentence(describeError(reason.replace(TRANSLATED_LOCATION, ""))),
      ),
    })),
  );
};

/** Matches the start of an evaluation error, which quotes the translation. */
const TRANSLATED_LOCATION = /^\w+\.tla:\d+:\d+: .*? cannot be evaluated: /s;

/** Returns the identifier of a variable or a value that the loaded module has, so that no translation is needed. */
const identifierOf = (text: string, { spec: { model, modules } }: QueryContext): string | undefined => {
  const values = [...model.exported].filter(
    ([, { parameters, level }]) => parameters.length === 0 && level <= 1,
  );
  const names = [...model.variables.map(({ name }) => name), ...values.map(([name]) => name)];
  const [first, ...others] = names.filter((name) => modules.notation?.printer.name(name) === text);
  return others.length === 0 ? first : undefined;
};

/** The spec is translated again, because the loaded module has only what its actions and invariants use. */
const translateAndEvaluate = async (
  state: StateValues,
  text: string,
  context: QueryContext,
  origin: QuintOrigin,
): Promise<Result<string>> => {
  const { spec, session } = context;
  const error = findUnsafePart(text);
  if (error !== null) return rejectExpression(error);
  const compiled = await compileExpression(spec.specFile, spec.quint ?? {}, text, session);
  if (!compiled.ok) {
    const [{ message } = { message: "" }] = compiled.problems;
    if (message.includes("q::inv is an action"))
      return rejectExpression(
        "an action cannot be evaluated in a single state",
        "List the enabled steps instead.",
      );
    return rejectExpression(firstLine(message.replace(" (given with --invariant)", "")));
  }
  const { moduleName, module, cfg, files, expressionType } = compiled.value;
  if (!isDeepStrictEqual(files, origin.files))
    return rejectExpression("the spec has changed since it was loaded", "Start the debugger again.");
  const directory = path.join(session.runDir, "expression");
  const specFile = path.join(directory, `${moduleName}.tla`);
  const cfgFile = path.join(directory, `${moduleName}.cfg`);
  const [invariantLine = "", definition = ""] = /^INVARIANT (\w+)\n/m.exec(cfg) ?? [];
  await makeDirectory(directory);
  await writeFile(specFile, module);
  await writeFile(cfgFile, cfg.replace(invariantLine, ""));
  const loaded = await loadSpec({ ...session, specFile, cfgFile });
  if (!loaded.ok) return loaded;
  // The state is passed by position.
  if (loaded.value.model.variables.length !== spec.model.variables.length)
    return rejectExpression("it reads a variable that the spec does not assign");
  const value = await evaluate(state, `${definition}[1]`, {
    ...context,
    spec: withoutDeclarations(loaded.value),
  });
  const tree = value.ok ? readValue(value.value, 0)?.tree : undefined;
  return tree === undefined ? value : success(printValue(tree, expressionType ? [expressionType] : [], []));
};

/** An expression is untrusted. With balanced brackets and no comments, it cannot end the definition around it. */
const findUnsafePart = (text: string): string | null => {
  if (text === "") return "it is empty";
  if (text.length > MAX_EXPRESSION_LENGTH)
    return `it is ${text.length} characters long (the limit is ${MAX_EXPRESSION_LENGTH})`;
  const tokens = text.match(/"[^"]*"|\/[/*]|\w+|[^]/g) ?? [];
  if (tokens.some((token) => token === '"')) return "a string is unterminated";
  if (tokens.some((token) => token === "//" || token === "/*")) return "comments are not allowed";
  return tokens.some((token) => token === "import")
    ? "import is only allowed in the spec"
    : findBracketError(tokens);
};
