import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { Cfg } from "../load/cfg.ts";
import {
  flatConjuncts,
  makeApplication,
  makeCall,
  symbolsUsedBy,
  type Expression,
  type SpecModel,
  isConjunction,
} from "../syntax/expression.ts";
import { translateRestrictions } from "../properties/monitors.ts";
import { printExpression } from "../syntax/printExpression.ts";
import { classifyFormulas, restrictionsOf, wrapInFrames } from "../properties/properties.ts";
import { bind, ifPrintable, rootScope } from "../syntax/scope.ts";
import { globalDefinition } from "../syntax/specModel.ts";

/** The behaviours that a cfg selects, given by an initial predicate and a next-state relation. */
export interface SpecFormula {
  /** The initial predicate as TLA+ text that is valid in a module that extends the spec. */
  readonly init: string;
  /** The conjuncts of the initial predicate. */
  readonly initConjuncts: readonly Expression[];
  readonly nextText: string;
  readonly next: Expression;
  /**
   * The variables missing from the subscript `v` of `[][Next]_v`, which may therefore change in a stuttering
   * step.
   */
  readonly unsubscripted: readonly string[];
}

interface SpecWithCfg {
  readonly cfg: Cfg;
  readonly model: SpecModel;
}

/**
 * Finds the initial predicate and the next-state relation, either from INIT and NEXT or from the
 * SPECIFICATION formula (`Init /\ [][Next]_v /\ fairness`). Fails with CFG010 if the cfg names neither,
 * CFG011 if a name is undefined, and CFG012 if the formula has another form.
 */
export const findBehaviour = (cfg: Cfg, model: SpecModel): Result<SpecFormula> => {
  if (cfg.specification !== null) return fromSpecification(cfg, cfg.specification, model);
  if (cfg.init === null || cfg.next === null)
    return failure(behaviourProblem(cfg, "CFG010", "specifies neither SPECIFICATION nor both INIT and NEXT"));
  const [init, next] = [globalDefinition(cfg.init, model), globalDefinition(cfg.next, model)];
  if (init === undefined || next === undefined) {
    const missing = [cfg.init, cfg.next].filter((name) => globalDefinition(name, model) === undefined);
    return failure(...missing.map((name) => undefinedNameProblem(cfg, name)));
  }
  const behaviour = toBehaviour([makeCall(init)], makeCall(next), model);
  if (behaviour === null)
    return failure(
      behaviourProblem(
        cfg,
        "CFG012",
        `names ${cfg.init} and ${cfg.next}, which cannot be inlined into a generated module`,
      ),
    );
  return success(model.exported.has(cfg.init) ? { ...behaviour, init: cfg.init } : behaviour);
};

const fromSpecification = (cfg: Cfg, name: string, model: SpecModel): Result<SpecFormula> => {
  const definition = globalDefinition(name, model);
  if (definition === undefined) return failure(undefinedNameProblem(cfg, name));
  const { initial, step } = classifyFormulas([[name, makeCall(definition)]], model);
  const [boxAction] = step;
  if (boxAction?.subscript === undefined || step.length > 1 || initial.length === 0)
    return failure(
      behaviourProblem(cfg, "CFG012", `names ${name}, which is not of the form Init /\\ [][Next]_vars`),
    );
  const [unsupported] = translateRestrictions(cfg, model).unsupported;
  if (unsupported !== undefined) {
    const { module, line } = unsupported.at;
    return failure(
      restrictionProblem(cfg, `whose form cannot be checked, in line ${line} of module ${module}`),
    );
  }
  const init = initial.flatMap(({ expression }) => flatConjuncts(expression));
  const behaviour = toBehaviour(init, boxAction.expression, model);
  const subscriptSymbols = symbolsUsedBy(boxAction.subscript, model);
  const unsubscripted = model.variables.flatMap(({ uid, name: variable }) =>
    subscriptSymbols.has(uid) ? [] : [variable],
  );
  return behaviour === null
    ? failure(behaviourProblem(cfg, "CFG012", `names ${name}, which cannot be split into Init and Next`))
    : success({ ...behaviour, unsubscripted });
};

/** Returns the restrictions of the SPECIFICATION as expressions, for static analysis. */
export const restrictionExpressions = ({ cfg, model }: SpecWithCfg): readonly Expression[] => {
  const { state, temporal } = restrictionsOf(cfg, model);
  return [
    ...state.map(({ expression }) => expression),
    ...temporal.map(({ part }) => wrapInFrames(part.expression, part.frames, model)),
  ];
};

/**
 * Returns the text that makes a generated module obey the conjuncts `[]P` of the SPECIFICATION: a definition, and
 * the conjuncts to add to the initial predicate and to the end of each step. All are empty if there are none.
 */
export const stateRestriction = ({
  cfg,
  model,
}: SpecWithCfg): Readonly<Record<"lines" | "initially" | "afterStep", readonly string[]>> => {
  const texts = restrictionsOf(cfg, model).state.map(({ text }) => `(${text})`);
  if (texts.length === 0) return { lines: [], initially: [], afterStep: [] };
  return {
    lines: [`Conf_Allowed == IF ${texts.join(" /\\ ")} THEN TRUE ELSE FALSE`],
    initially: ["Conf_Allowed = TRUE"],
    afterStep: ["Conf_Allowed' = TRUE"],
  };
};

/** Rejects a SPECIFICATION whose steps depend on earlier states, because a state graph cannot represent it. */
export const historyDependenceProblems = ({ cfg, model }: SpecWithCfg): readonly Problem[] =>
  translateRestrictions(cfg, model).needsMonitor
    ? [restrictionProblem(cfg, "that depends on earlier states, which only trace validation can check")]
    : [];

const restrictionProblem = ({ file, specification }: Cfg, description: string): Problem => ({
  code: "CFG012",
  file,
  message: `the SPECIFICATION ${specification ?? ""} has a temporal conjunct ${description}`,
  repair: "Express the conjunct in Init and Next, with a history variable if necessary, or remove it.",
});

/** Rejects a violation that TLC has found without regard to the restrictions of the SPECIFICATION. */
export const ignoredConjunctProblems = (cfg: Cfg, model: SpecModel, violated: string): readonly Problem[] => {
  const { needsMonitor, unsupported } = translateRestrictions(cfg, model);
  if (restrictionsOf(cfg, model).state.length + unsupported.length === 0 && !needsMonitor) return [];
  const message = `${cfg.specification ?? ""} has a conjunct such as []P, which TLC does not enforce, so its counterexample (${violated}) may not be a behaviour of the spec`;
  const repair =
    "Remove the conjunct. To restrict the behaviours, add P to Init and P' to Next; to check P, list it as an INVARIANT.";
  return [{ code: "CFG045", file: cfg.file, message, repair }];
};

/**
 * Builds a behaviour, or returns null if a formula cannot be printed outside its context. The user can avoid
 * that by naming the formulas with INIT and NEXT.
 */
const toBehaviour = (
  initConjuncts: readonly Expression[],
  next: Expression,
  model: SpecModel,
): SpecFormula | null => {
  const scope = rootScope(model);
  return ifPrintable(() => {
    const init = initConjuncts.map((conjunct) => `(${printExpression(conjunct, scope)})`).join(" /\\ ");
    return { init, initConjuncts, nextText: printExpression(next, scope), next, unsubscripted: [] };
  }, null);
};

/**
 * Returns `Init'`, the action that leads to every initial state, without the conjuncts in `omitted`. TLC assigns only
 * variables that are primed directly, so the definitions are inlined. Throws an `UnprintableError` if that fails.
 */
export const initialAction = (
  { behaviour, model }: { readonly behaviour: SpecFormula; readonly model: SpecModel },
  omitted: ReadonlySet<Expression> = new Set(),
): string => {
  const prune = (expression: Expression): Expression => {
    if (omitted.has(expression))
      return makeApplication({ kind: "builtin", uid: "", name: "TRUE" }, expression);
    if (expression.kind === "substitution") return { ...expression, body: prune(expression.body) };
    return expression.kind === "apply" && isConjunction(expression)
      ? { ...expression, operands: expression.operands.map(prune) }
      : expression;
  };
  const definitions = new Map(
    [...model.definitions].map(([uid, definition]) => [uid, { ...definition, body: prune(definition.body) }]),
  );
  const primed = new Map(model.variables.map(({ uid, name }) => [uid, `(${name}')`]));
  // A definition that has lost all its variables must still be inlined.
  const exported = new Map([...model.exported].filter(([, { level }]) => level === 0));
  const scope = {
    ...bind(rootScope({ ...model, definitions, exported }), primed),
    substituted: new Set(primed.keys()),
  };
  return behaviour.initConjuncts
    .map((conjunct) => `(${printExpression(prune(conjunct), scope)})`)
    .join(" /\\ ");
};

const undefinedNameProblem = (cfg: Cfg, name: string): Problem =>
  behaviourProblem(cfg, "CFG011", `names ${name}, which the spec does not define`);

const behaviourProblem = (cfg: Cfg, code: string, message: string): Problem => ({
  code,
  file: cfg.file,
  message: `the cfg ${message}`,
  repair:
    "Specify the initial predicate and the next-state relation with INIT and NEXT, or the whole formula with SPECIFICATION.",
});
