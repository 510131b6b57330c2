import type { Problem } from "../../../traces/problem.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { Cfg } from "../load/cfg.ts";
import {
  classifyFormulas,
  decomposeFormula,
  isLiveness,
  levelOf,
  specificationFormulas,
  unfoldPart,
  wrapInFrames,
  type FormulaPart,
} from "../properties/properties.ts";
import { subexpressionsOf, symbolsUsedBy, type Expression, type SpecModel } from "../syntax/expression.ts";

// TLC checks safety without the liveness conjuncts of a spec. Its counterexample is the start of a behaviour if the
// spec is machine closed, which it is if each of these conjuncts is WF or SF of an action that implies Next
// (Specifying Systems, section 8.9.2).

/** Rejects a finite counterexample if a liveness conjunct of the SPECIFICATION may exclude it. */
export const machineClosureProblems = (cfg: Cfg, model: SpecModel, violated: string): readonly Problem[] => {
  const [conjunct] = findUnsafeLiveness(cfg, model);
  if (conjunct === undefined) return [];
  const { line, module } = conjunct.at;
  const message = `${cfg.specification ?? ""} has a liveness condition that may not be WF or SF of a part of its next-state relation, in line ${line} of module ${module}, so TLC's counterexample (${violated}) may not be a behaviour of the spec`;
  const repair = "To check safety without the liveness conditions, use INIT and NEXT in the cfg.";
  return [{ code: "CFG045", file: cfg.file, message, repair }];
};

/** Returns the liveness conditions of the SPECIFICATION that are not known to keep it machine closed. */
const findUnsafeLiveness = (cfg: Cfg, model: SpecModel): readonly Expression[] => {
  const formulas = specificationFormulas(cfg, model);
  const { step, liveness } = classifyFormulas(formulas, model);
  if (step[0] === undefined || liveness.length === 0) return [];
  const next = toAction(rootPart(step[0].expression), model);
  /** `conditions` hold wherever the formula is required, as `P` does for `P => WF_v(A)`. */
  const visit = (formula: FormulaPart, conditions: readonly Action[]): readonly Expression[] => {
    const part = unfoldPart(formula, model);
    const { expression, isPositive } = part;
    const isFairness = expression.kind === "apply" && ["$WF", "$SF"].includes(expression.operator.name);
    const action = isFairness && isPositive ? expression.operands[1] : undefined;
    if (action !== undefined)
      return isSubaction({ ...part, expression: action }, conditions, next, model) ? [] : [expression];
    const { connective, parts = [] } = decomposeFormula(part) ?? {};
    if (connective === undefined || connective === "always" || connective === "eventually")
      return isLiveness(part, model) ? [expression] : [];
    const negations = (connective === "or" ? parts : [])
      .filter((inner) => levelOf(inner, model) === 0)
      .map((inner) => toAction({ ...inner, isPositive: !inner.isPositive }, model));
    return parts.flatMap((inner) => visit(inner, [...conditions, ...negations]));
  };
  return formulas.flatMap(([, formula]) => visit(rootPart(formula), []));
};

const rootPart = (expression: Expression): FormulaPart => ({
  expression,
  frames: [],
  isPositive: true,
  always: false,
});

/** An action as a tree of conjunctions and disjunctions. `\E` counts as a disjunction with one operand. */
type Action =
  | { readonly kind: "and" | "or"; readonly operands: readonly Action[] }
  /** `assigned` has the variables of `v` if the atom is `v' = e` or `UNCHANGED v`. */
  | { readonly kind: "atom"; readonly text: string; readonly assigned: readonly string[] };

/** Next may also assign variables that the action does not mention, such as a history, which disables no step. */
const isSubaction = (
  action: FormulaPart,
  conditions: readonly Action[],
  next: Action,
  model: SpecModel,
): boolean => {
  const mentioned = new Set(variablesOf(action, model));
  const project = (node: Action): Action => {
    if (node.kind !== "atom") return { ...node, operands: node.operands.map(project) };
    return node.assigned.length > 0 && !node.assigned.some((uid) => mentioned.has(uid)) ? TRUE : node;
  };
  return implies({ kind: "and", operands: [...conditions, toAction(action, model)] }, project(next));
};

const TRUE: Action = { kind: "and", operands: [] };
const FALSE: Action = { kind: "or", operands: [] };

const variablesOf = ({ expression, frames }: FormulaPart, model: SpecModel): readonly string[] => {
  const symbols = symbolsUsedBy(wrapInFrames(expression, frames, model), model);
  return model.variables.flatMap(({ uid }) => (symbols.has(uid) ? uid : []));
};

const assignedBy = (part: FormulaPart, model: SpecModel): readonly string[] => {
  const target = operandOf(part.expression, "UNCHANGED") ?? operandOf(operandOf(part.expression, "="), "'");
  return target !== undefined && part.isPositive ? variablesOf({ ...part, expression: target }, model) : [];
};

const operandOf = (expression: Expression | undefined, operator: string): Expression | undefined =>
  expression?.kind === "apply" && expression.operator.name === operator ? expression.operands[0] : undefined;

const toAction = (formula: FormulaPart, model: SpecModel): Action => {
  const part = unfoldPart(formula, model);
  if (part.isPositive && part.expression.kind === "apply" && part.expression.operator.name === "FALSE")
    return FALSE;
  const angled = part.isPositive ? operandOf(part.expression, "$AngleAct") : undefined;
  if (angled !== undefined)
    return { kind: "and", operands: [toAction({ ...part, expression: angled }, model), toAtom(part, model)] };
  const { connective, parts = [] } = decomposeFormula(part) ?? {};
  if (connective !== "and" && connective !== "or" && connective !== "exists") return toAtom(part, model);
  return {
    kind: connective === "and" ? "and" : "or",
    operands: parts.map((inner) => toAction(inner, model)),
  };
};

const toAtom = (part: FormulaPart, model: SpecModel): Action => ({
  kind: "atom",
  text: `${part.isPositive ? "" : "~"}${shapeOf(part.expression)}`,
  assigned: assignedBy(part, model),
});

/**
 * Returns a text in which all parameters and bound symbols look alike. The arguments of a fair action are thus taken
 * to be among those that Next allows. Otherwise `WF_v(A(1))` would not be known to belong to `\E p \in P : A(p)`.
 */
const shapeOf = (expression: Expression): string => {
  if ("text" in expression) return JSON.stringify([expression.kind, expression.text]);
  if ("operator" in expression && expression.operator.kind === "parameter") return "_";
  const head = "operator" in expression ? expression.operator.uid : expression.kind;
  return `${head}(${subexpressionsOf(expression).map(shapeOf).join(",")})`;
};

/** Decides whether one action implies another by the laws of conjunction and disjunction alone. */
const implies = (premise: Action, conclusion: Action): boolean => conclusionsOf(premise)(conclusion);

const conclusionsOf = memoizeByIdentity((premise: Action) =>
  memoizeByIdentity((conclusion: Action): boolean => {
    if (premise.kind === "or") return premise.operands.every((operand) => implies(operand, conclusion));
    if (conclusion.kind === "and") return conclusion.operands.every((operand) => implies(premise, operand));
    if (premise.kind === "atom" && conclusion.kind === "atom") return premise.text === conclusion.text;
    return (
      (premise.kind === "and" && premise.operands.some((operand) => implies(operand, conclusion))) ||
      (conclusion.kind === "or" && conclusion.operands.some((operand) => implies(premise, operand)))
    );
  }),
);
