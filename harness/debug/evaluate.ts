import path from "node:path";
import { failure, success, type Problem, type Result } from "../../traces/problem.ts";
import { evaluateDefinition } from "../evaluator/evaluate.ts";
import { withEvaluator } from "../evaluator/evaluator.ts";
import type { EvaluatorModule } from "../evaluator/module.ts";
import { constantDefinitions } from "../spec/generate/writeModule.ts";
import { sortValueText } from "../common/numericOrder.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { suggestName } from "../common/text.ts";
import { createModelValueNames, RESERVED_PREFIX, stringLiteral } from "../spec/generate/moduleText.ts";
import { canonicalText } from "../spec/values/value.ts";
import { tryParseTlaValue, unescapeTlaString } from "../spec/values/valueParser.ts";
import { describeStop, type QueryContext, type StateValues } from "./state.ts";
import { definingModule, definitionEffect } from "../spec/syntax/specModel.ts";
import { isImpureOperator } from "../spec/syntax/variablesRead.ts";

/**
 * Evaluates an expression in a state and returns the value in TLA+ syntax. Fails with USE060 if SANY or TLC
 * reports an error.
 */
export const evaluate = async (
  state: StateValues,
  source: string,
  context: QueryContext,
): Promise<Result<string>> => {
  const { spec, session } = context;
  const expression = sanitizeExpression(source, spec);
  if (!expression.ok) return expression;
  const answer = await withEvaluator(
    createExpressionModule(expression.value, context),
    spec,
    session,
    (evaluator) => evaluateDefinition(evaluator, "Conf_Answer", state),
  );
  if (answer.ok) return success(answer.value.kind === "string" ? normalizeValue(answer.value.value) : "");
  const { stop } = answer;
  return stop.cause === "input" ? toParseFailure(stop.problems, spec) : rejectExpression(describeStop(stop));
};

/** Only SANY can resolve an expression, so each expression needs its own module. */
const createExpressionModule = (
  { text, modelValues }: SafeExpression,
  { header, spec }: QueryContext,
): EvaluatorModule => {
  const names = createModelValueNames(modelValues);
  return {
    name: "Conf_Question",
    names,
    constants: constantDefinitions([{ header }], spec, names),
    lines: [
      // Put the expression on its own lines, because indentation is significant in conjunction lists.
      `Conf_Asked == (\n${text}\n)`,
      // Priming the expression makes SANY reject actions and temporal formulas, which have no value in a
      // single state.
      "Conf_Primed(Conf_v) == Conf_v'",
      "Conf_OfState == Conf_Primed(Conf_Asked)",
      // The value may be an infinite set, which only its text can represent.
      "Conf_Answer == Conf_Text(Conf_Asked)",
    ],
    init: "FALSE",
    properties: [],
    isPure: false,
    countsLevels: false,
  };
};

/**
 * Normalizes TLC's output. TLC prints a large set, such as Nat, in a form that cannot be parsed, which is
 * returned as is.
 */
const normalizeValue = (text: string): string => {
  const value = tryParseTlaValue(text);
  return value === null ? text : sortValueText(canonicalText(value));
};

/**
 * Converts a SANY error to a problem. Its locations are dropped, because they refer to a generated module.
 */
const toParseFailure = (problems: readonly Problem[], spec: LoadedSpec): Result<never> => {
  const [{ message } = { message: "" }] = problems;
  const [, unknownName] = /Unknown operator: `([^']+)'/.exec(message) ?? [];
  if (unknownName !== undefined)
    return rejectExpression(
      `${unknownName} is not defined in the spec`,
      suggestName(unknownName, listSpecNames(spec)),
    );
  if (message.includes("Conf_Primed"))
    return rejectExpression(
      "an action cannot be evaluated in a single state",
      "To test whether it is enabled, use ENABLED Action(x).",
    );
  const [, token, previousToken] = /Encountered "(.+)" at line .* and token "(.+)"/.exec(message) ?? [];
  return rejectExpression(token === undefined ? message : `unexpected ${token} after ${previousToken ?? ""}`);
};

/** Returns the names that an expression may use. */
export const listSpecNames = ({ model, modelValues }: LoadedSpec): readonly string[] => [
  ...[...model.variables, ...model.constants].map(({ name }) => name),
  ...[...model.exported.keys()].filter((name) => /^\w/.test(name)),
  ...modelValues,
];

/** An expression that can be placed between parentheses in a generated module without escaping from them. */
interface SafeExpression {
  readonly text: string;
  /** The model values that the expression uses and the spec does not declare. */
  readonly modelValues: readonly string[];
}

type Spec = Pick<LoadedSpec, "model" | "modelValues" | "modules">;

export const MAX_EXPRESSION_LENGTH = 4000;

/**
 * Validates an untrusted expression, and fails with USE060 if it is unsafe. Comments and unterminated strings
 * are rejected, so brackets are counted exactly as SANY counts them. Balanced text between parentheses can
 * neither add a definition to the module nor end it.
 */
export const sanitizeExpression = (source: string, spec: Spec): Result<SafeExpression> => {
  const text = source.replaceAll("\r\n", "\n");
  if (text.trim() === "") return rejectExpression("it is empty");
  if (text.length > MAX_EXPRESSION_LENGTH)
    return rejectExpression(`it is ${text.length} characters long (the limit is ${MAX_EXPRESSION_LENGTH})`);
  const tokens = text.match(TOKEN) ?? [];
  const error =
    findBracketError(tokens) ?? tokens.map(createTokenChecker(spec)).find((text) => text !== null);
  if (error != null) return rejectExpression(error);
  const modelValueTokens = tokens.filter((token) => spec.modelValues.has(token) && !isDeclared(token, spec));
  return success({ text: tokens.map(reencodeToken).join(""), modelValues: [...new Set(modelValueTokens)] });
};

export const rejectExpression = (reason: string, suggestedFix?: string): Result<never> =>
  failure({ code: "USE060", message: `cannot evaluate the expression: ${reason}`, repair: suggestedFix });

/** Splits TLA+ source into tokens. Every character belongs to some token. */
const TOKEN = /"(?:[^"\\\p{Cc}]|\\["\\tnfr])*"|\(\*|\*\)|\\\*|-{4,}|={4,}|\w+|<<|>>|[ \t\n]+|[^]/gu;

const CLOSING_BRACKETS = new Map([
  ["(", ")"],
  ["[", "]"],
  ["{", "}"],
  ["<<", ">>"],
]);
const CLOSERS = new Set(CLOSING_BRACKETS.values());

export const findBracketError = (tokens: readonly string[]): string | null => {
  const stack: string[] = [];
  for (const token of tokens) {
    if (CLOSING_BRACKETS.has(token)) stack.push(token);
    if (CLOSERS.has(token) && CLOSING_BRACKETS.get(stack.pop() ?? "") !== token) return `unmatched ${token}`;
  }
  const unclosedBracket = stack.at(-1);
  return unclosedBracket === undefined ? null : `unclosed ${unclosedBracket}`;
};

const COMMENT_TOKENS = new Set(["(*", "*)", "\\*"]);

const createTokenChecker = (spec: Spec) => {
  const modules = findImpureOperators(spec);
  return (token: string): string | null => {
    if (token === '"') return "a string is unterminated or contains an invalid escape sequence";
    if (COMMENT_TOKENS.has(token)) return "comments are not allowed";
    if (/^(-{4,}|={4,})$/.test(token)) return `${token} is not an operator`;
    if (token === "INSTANCE") return "INSTANCE is only allowed in the spec itself";
    if (token.startsWith(RESERVED_PREFIX)) return `names that start with ${RESERVED_PREFIX} are reserved`;
    if (token.length === 1 && !/[\n\t -_a-~]/.test(token))
      return `the character ${JSON.stringify(token)} is only allowed inside a string`;
    const module = /^\w/.test(token) ? modules.get(token) : undefined;
    return module === undefined ? null : `${token} from module ${module} may have side effects`;
  };
};

/**
 * Maps each operator that may have side effects to its module. A module's Java overrides may write files or
 * start processes.
 */
const findImpureOperators = ({ model, modules }: Spec): ReadonlyMap<string, string> =>
  new Map(
    [...model.exported.values()].flatMap((definition) => {
      const module = definingModule(definition);
      const file = path.resolve(modules.byName.get(module)?.file ?? "");
      const hasClasses =
        definitionEffect(definition) !== "none" &&
        modules.classPath.some((library) => file.startsWith(library));
      const isImpure = module !== "TLC" && (hasClasses || isImpureOperator(definition, { modules }));
      return isImpure ? [[definition.name.split("!").at(-1) ?? "", module]] : [];
    }),
  );

const isDeclared = (name: string, { model }: Spec): boolean =>
  model.exported.has(name) || [...model.constants, ...model.variables].some((symbol) => symbol.name === name);

/** Re-encodes a string token in the SANY-safe form that generated modules use for the strings of a trace. */
const reencodeToken = (token: string): string =>
  token.startsWith('"') ? stringLiteral(unescapeTlaString(token.slice(1, -1))) : token;
