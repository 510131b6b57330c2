import { createActionMarker } from "../../evaluator/branches.ts";
import {
  leafOccurrences,
  leavesInside,
  occurrenceText,
  type ActionOccurrence,
  type ArgumentConstraints,
} from "../../spec/actions/actionContext.ts";
import { splitAtPicksOf } from "../../spec/actions/branchPicks.ts";
import { disjunctionText } from "../../spec/generate/moduleText.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { planSilentSteps } from "./silentSteps.ts";

// The TLA+ text of the spec's steps in the trace module.

/** The occurrences that the labels of steps refer to: first the silent actions, then all actions. */
export const labelledOccurrences = (spec: DeclaredSpec): readonly ActionOccurrence[] => [
  ...(planSilentSteps(spec)?.occurrences ?? []),
  ...spec.shape.occurrences,
];

/** `picks` are the texts of further values, which follow the tuple of the arguments. */
export const labelText = ({ args }: ActionOccurrence, index: number, picks: readonly string[] = []): string =>
  `Conf_label' = <<${[index + 1, `<<${args.map(({ text }) => text).join(", ")}>>`, ...picks].join(", ")}>>`;

/**
 * Returns the step of an occurrence, in which the action is marked for coverage. An operator without parameters that
 * only combines actions is preceded by these actions, so that its steps count for them.
 */
export const markedStep = (
  spec: LoadedSpec,
  occurrence: ActionOccurrence,
  constraints: ArgumentConstraints,
): string => {
  const mark = createActionMarker(spec);
  const afterAction = [...constraints.afterAction, ...coverageOfLeafAround(occurrence, spec)];
  const step = occurrenceText(mark(occurrence), { ...constraints, afterAction });
  const parts = leavesInside(occurrence, spec.shape);
  const { definition, args, binders, exposesPicks } = occurrence;
  const { parameters } = (exposesPicks && spec.model.definitions.get(definition.uid)) ?? definition;
  if (occurrence.leaf || parameters.length > 0) return step;
  // The arguments of such an operator are its own choices, which the actions inside it bind as well.
  const partTexts = parts.flatMap((part) => {
    if (args.length === 0) return occurrenceText(mark(part));
    if (binders.some(({ text }, index) => text !== part.binders[index]?.text)) return [];
    const partBinders = part.binders.map(({ text }, index) => constraints.binders?.[index] ?? text);
    return occurrenceText(mark(part), { ...constraints, binders: partBinders });
  });
  return partTexts.length === 0
    ? step
    : `((Conf_HasCoverage /\\ ${disjunctionText(partTexts)}) \\/ (${step}))`;
};

/** The step of an alias or a wrapped call is a step of the leaf around it. Testing that leaf afterwards counts its branch. */
const coverageOfLeafAround = (alias: ActionOccurrence, spec: LoadedSpec): readonly string[] => {
  const leaf = ((alias.isAlias ?? alias.isWrapped) ? leafOccurrences(spec) : []).find(
    ({ route, binders }) =>
      route.every((at, index) => at === alias.route[index]) &&
      binders.every(({ text }, index) => text === alias.binders[index]?.text),
  );
  // The leaf must not bind a symbol again inside its quantifier.
  if (leaf === undefined || alias.binders.some(({ text }) => leaf.call.includes(`\\E ${text}`))) return [];
  return [`IF Conf_HasCoverage THEN ${createActionMarker(spec)(leaf).call} ELSE TRUE`];
};

/** Returns a step that reports its action and arguments on request, because an event may leave them open. */
export const labelledStep = (
  spec: DeclaredSpec,
  occurrence: ActionOccurrence,
  constraints: ArgumentConstraints = { beforeAction: [], afterAction: [] },
): string => {
  const label = optionalLabel(spec, occurrence);
  return occurrence.args.length === 0
    ? `(${markedStep(spec, occurrence, constraints)}) /\\ ${label}`
    : markedStep(spec, occurrence, { ...constraints, afterAction: [...constraints.afterAction, label] });
};

const optionalLabel = (spec: DeclaredSpec, occurrence: ActionOccurrence): string =>
  `(IF Conf_IsLabelled THEN ${labelText(occurrence, labelledOccurrences(spec).indexOf(occurrence))} ELSE TRUE)`;

/** Like `labelledStep`, for one branch of an action. The label and the coverage are those of the whole action. */
export const labelledBranchStep = (
  spec: DeclaredSpec,
  action: ActionOccurrence,
  branch: ActionOccurrence,
  constraints: ArgumentConstraints,
): string => {
  const mark = createActionMarker(spec);
  const coverage = leafOccurrences(spec)
    .filter((leaf) => leaf === action || leaf.path.includes(action.name))
    .flatMap((leaf) =>
      splitAtPicksOf(action)(leaf)
        .filter((part) => occurrenceText(part) === occurrenceText(branch))
        .map(({ call, outline = call }) => mark({ ...leaf, call: outline }).call),
    )
    .map((marked) => `IF Conf_HasCoverage THEN ${marked} ELSE TRUE`);
  const afterAction = [
    ...constraints.afterAction,
    ...[...coverage, ...coverageOfLeafAround(action, spec)].slice(0, 1),
    optionalLabel(spec, action),
  ];
  return occurrenceText(branch, { ...constraints, afterAction });
};

/** Returns a step of any action. Next itself follows the actions, because some of its steps may belong to none. */
export const anyStep = (spec: DeclaredSpec): string => {
  const actions = disjunctionText(leafOccurrences(spec).map((occurrence) => labelledStep(spec, occurrence)));
  return `(((IF Conf_IsLabelled THEN TRUE ELSE Conf_HasCoverage) /\\ ${actions}) \\/ (${spec.behaviour.nextText}))`;
};
