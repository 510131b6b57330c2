import { memoizeByIdentity } from "../../collections.ts";
import {
  branchesInNext,
  conditionalBranches,
  enterBoundGroup,
  enterBranch,
  enterCall,
  occurrencesOf,
  parametersOf,
  type ActionOccurrence,
  type ExpressionInContext,
  type NextShape,
} from "./actionContext.ts";
import { conjunctsOf, enterConjunct, enterDefinitions, restrictTo } from "./actions.ts";
import {
  collectReachable,
  isConjunction,
  isDisjunction,
  type Application,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { printExpression, resolveCall } from "../syntax/printExpression.ts";
import { ifPrintable } from "../syntax/scope.ts";

// A Quint action may make picks in only some branches of an `any`, `if` or `match`, or in an action that it calls. They
// are not arguments of the whole action. A driver still receives those of the branch that a step takes, and an event
// that logs such a pick matches only the branches that make it.

/** Each branch evaluates the guards and picks around it again. */
const MAX_BRANCHES = 50;

interface Split {
  readonly branches: readonly ActionOccurrence[];
  /** The picks that an event may log. Each is an argument of every branch that can make a pick with its name. */
  readonly picks: readonly string[];
}

const splitAction = memoizeByIdentity((action: ActionOccurrence): Split => {
  const unsplit = { branches: [action], picks: [] };
  const { remainder, before, binders } = action;
  if (remainder === undefined) return unsplit;
  // The action may have received a guard since it was unfolded.
  const context = { ...remainder.context, before, binders };
  const parts = split({ body: remainder.body, context, enclose: (text) => text, hidden: [] });
  if (parts.length > MAX_BRANCHES) return unsplit;
  const branches = parts.flatMap((part, index): ActionOccurrence | [] => {
    const branch = ifPrintable(() => restrictTo(part, action), null);
    if (branch === null) return [];
    const definition = { ...branch.definition, uid: `${branch.definition.uid}:${index}`, at: part.body.at };
    return { ...branch, definition, outline: part.enclose(branch.call) };
  });
  const picks = branches.flatMap(({ args }) => args.slice(action.args.length).map((arg) => arg.parameter));
  if (picks.length === 0 || branches.length < parts.length) return unsplit;
  const hidden = new Set(parts.flatMap((part) => part.hidden));
  return { branches, picks: [...new Set(picks)].filter((name) => !hidden.has(name)) };
});

/** Returns the branches of an action, which together have exactly its steps, each with its picks as further arguments. */
export const splitAtPicks = (action: ActionOccurrence): readonly ActionOccurrence[] =>
  splitAction(action).branches;

/** Returns the picks in the branches of an action that an event may log. */
export const branchPicksOf = (action: ActionOccurrence): readonly string[] => splitAction(action).picks;

/** Returns the parameters of an action, followed by the picks in its branches. */
export const loggableArgumentsOf = (
  action: string,
  spec: { readonly shape: NextShape },
): readonly string[] => [
  ...new Set([...parametersOf(action, spec), ...occurrencesOf(action, spec.shape).flatMap(branchPicksOf)]),
];

export const hasArgument = ({ args }: ActionOccurrence, name: string): boolean =>
  args.some(({ parameter }) => parameter === name);

/** Like `occurrencesOf`, but if the logged arguments include picks of branches, returns the branches with all of them. */
export const occurrencesWith = (
  action: string | undefined,
  logged: readonly string[],
  shape: NextShape,
): readonly ActionOccurrence[] =>
  occurrencesOf(action, shape).flatMap((occurrence) => {
    const picks = branchPicksOf(occurrence).filter((name) => logged.includes(name));
    return picks.length === 0
      ? occurrence
      : splitAtPicks(occurrence).filter((branch) => picks.every((name) => hasArgument(branch, name)));
  });

/** A part of an action's body. */
interface Part extends ExpressionInContext {
  /** Puts a formula in the place of the part, in a copy of the formulas around it in which other branches are FALSE. */
  readonly enclose: (text: string) => string;
  /** The picks that a step through the part may make, but that do not become its arguments. */
  readonly hidden: readonly string[];
}

const split = (part: Part): readonly Part[] => {
  const picks = picksIn([part.body], part.context.scope.model);
  const inner = picks.length === 0 ? null : ifPrintable(() => innerParts(part), null);
  if (inner === null) return [{ ...part, hidden: [...part.hidden, ...picks] }];
  return inner.flatMap(({ body, context, enclose = (text) => text, hidden = [] }) =>
    split({
      body,
      context: { ...context, route: [...context.route, body.at] },
      enclose: (text) => part.enclose(enclose(text)),
      hidden: [...part.hidden, ...hidden],
    }),
  );
};

const picksIn = (actions: readonly Expression[], model: SpecModel): readonly string[] =>
  collectReachable(actions, model, ({ level }) => level < 2)
    .expressions.flatMap((part) =>
      part.kind === "apply" && part.operator.name === "$BoundedExists" ? part.bound : [],
    )
    .flatMap(({ uids }) => uids.map((uid) => model.parameters.get(uid)?.name ?? uid));

type InnerPart = ExpressionInContext & Partial<Part>;

/** Returns the alternatives one level further inside, or null if they are unknown. */
const innerParts = (part: ExpressionInContext): readonly InnerPart[] | null => {
  const unwrapped = enterDefinitions(part.body, part.context);
  if (unwrapped?.body.kind !== "apply") return null;
  const { body } = unwrapped;
  const context = { ...unwrapped.context, route: [...unwrapped.context.route, body.at] };
  const { operator, operands, bound } = body;
  if (operator.name === "$BoundedExists")
    return operands.map((inner) => ({
      body: inner,
      context: bound.reduce(enterBoundGroup, context),
      enclose: (text) => `\\E Conf_pick${context.binders.length} \\in {0} : (${text})`,
    }));
  if (isDisjunction(body))
    return operands.map((arm) => asArm({ body: arm, context: enterBranch(context, arm) }, operands));
  if (isConjunction(body)) return pickingConjunct(body, context);
  const call = operator.kind === "defined" ? resolveCall(body, context.scope) : undefined;
  if (call === undefined) {
    const arms = conditionalBranches(body)?.map((arm) => arm.body) ?? [];
    return branchesInNext(body, { ...context, isInNext: true })?.map((arm) => asArm(arm, arms)) ?? null;
  }
  const inner = enterCall(call, operands, context);
  return inner && [{ body: call.definition.body, context: inner }];
};

const asArm = (part: ExpressionInContext, arms: readonly Expression[]): InnerPart => ({
  ...part,
  enclose: (text) => arms.map((arm) => (arm === part.body ? `(${text})` : "FALSE")).join(" \\/ "),
});

const pickingConjunct = (conjunction: Application, context: Part["context"]): readonly InnerPart[] | null => {
  const { scope } = context;
  const picking = conjunctsOf(conjunction, context).find(
    ({ formula }) => picksIn([formula], scope.model).length > 0,
  );
  if (picking === undefined) return null;
  const index = picking.before.length;
  const texts = conjunction.operands.map((conjunct) => `(${printExpression(conjunct, scope)})`);
  return [
    {
      body: picking.formula,
      context: enterConjunct(picking, context),
      enclose: (text) => texts.with(index, `(${text})`).join(" /\\ "),
      hidden: picksIn(conjunction.operands.slice(index + 1), scope.model),
    },
  ];
};
