import { isCompleteValue } from "../../../../traces/format/itf.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { isIndeterminate } from "../../../../traces/ordering/times.ts";
import { occurrencesOf } from "../../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import {
  collectReachable,
  isConjunction,
  locationKey,
  symbolsUsedBy,
  type Expression,
  type SpecModel,
} from "../../../spec/syntax/expression.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import type { Divergence, DivergenceReason } from "../../checkReport.ts";

type Reachable = ReturnType<typeof collectReachable>;

/**
 * Returns whether a divergence may depend on something unreliable, which `isUnreliable` finds among the expressions
 * and symbols that a conjunct uses. `prefix` ends with the diverging event.
 *
 * If every event determines its step, the run has at most one behaviour. Another result of a guard in an earlier step
 * could then only end that behaviour sooner, so the run diverges anyway. What remains are the variables whose values
 * depend on something unreliable, and the reason for the divergence itself.
 */
export const mayDependOn = (
  isUnreliable: (reachable: Reachable) => boolean,
  { why }: Pick<Divergence, "why">,
  prefix: Trace,
  spec: DeclaredSpec,
): boolean => {
  const conjuncts = conjunctsOfRun(prefix, spec);
  if (conjuncts === undefined) return true;
  const { model } = spec;
  const affected = new Set<string>();
  const isAffected = ({ inputs }: Conjunct): boolean => {
    const reachable = collectReachable(inputs, model);
    return (
      isUnreliable(reachable) ||
      model.variables.some(({ uid, name }) => reachable.symbols.has(uid) && affected.has(name))
    );
  };
  for (let size = -1; size < affected.size;) {
    size = affected.size;
    for (const conjunct of conjuncts)
      if (conjunct.variable !== undefined && isAffected(conjunct)) affected.add(conjunct.variable);
  }
  const isReliable = (reason: DivergenceReason): boolean => {
    if (reason.kind === "state") {
      const [name = ""] = reason.path.split(/\W/);
      return model.variables.some((variable) => variable.name === name) && !affected.has(name);
    }
    if (reason.kind !== "guard") return false;
    const place = locationKey(reason.at);
    const guards = conjuncts.filter(({ at }) => locationKey(at) === place);
    return guards.length > 0 && !guards.some(isAffected);
  };
  // Each reason suffices to rule out the only step.
  return !why.some(isReliable);
};

/** An assignment to `variable`, or else a guard. */
interface Conjunct {
  readonly at: SourceRange;
  readonly variable?: string;
  /** The expressions that determine the value or the guard, including enclosing conditions and operands. */
  readonly inputs: readonly Expression[];
}

/** Returns the conjuncts of Init and of the run's actions, or undefined if the run may have several behaviours. */
const conjunctsOfRun = (trace: Trace, spec: DeclaredSpec): readonly Conjunct[] | undefined => {
  const {
    behaviour,
    model,
    shape,
    declarations: { silent, compose },
  } = spec;
  if (trace.order !== undefined || trace.afterLeadingGap !== undefined || silent.length > 0) return undefined;
  const namesOneStep = (event: TraceEvent): boolean => {
    const occurrences = occurrencesOf(event.action, shape);
    return (
      occurrences.length > 0 &&
      event.silent === undefined &&
      !isIndeterminate(event) &&
      !compose.has(event.action ?? "") &&
      occurrences.every(
        ({ definition, isAnonymous, before, after, conditions, args }) =>
          definition.uid === occurrences[0]?.definition.uid &&
          !isAnonymous &&
          before.length + after.length === conditions.length &&
          definition.parameters.length === args.length &&
          args.every(({ parameter }) => isCompleteValue(event.args?.[parameter] ?? { "#noneOf": [] })),
      )
    );
  };
  if (!trace.events.every(({ event }) => namesOneStep(event))) return undefined;
  const actions = [...new Set(trace.events.map(({ event }) => event.action))];
  const conjuncts = [
    ...behaviour.initConjuncts.flatMap((formula) => conjunctsOf(formula, 1, [], model)),
    ...actions
      .flatMap((action) => occurrencesOf(action, shape).slice(0, 1))
      .flatMap(({ definition }) => conjunctsOf(definition.body, 2, [], model)),
  ];
  return conjuncts.every((conjunct) => conjunct !== undefined) ? conjuncts : undefined;
};

/** Splits an initial predicate (level 1) or an action (level 2). A part that may be nondeterministic is undefined. */
const conjunctsOf = (
  formula: Expression,
  level: number,
  context: readonly Expression[],
  model: SpecModel,
): readonly (Conjunct | undefined)[] => {
  const { at } = formula;
  const isValue = (part: Expression): boolean => part.level < level;
  const split = (parts: readonly Expression[], inputs: readonly Expression[] = []) =>
    inputs.every(isValue)
      ? parts.flatMap((part) => conjunctsOf(part, level, [...context, ...inputs], model))
      : [undefined];
  if (formula.kind === "let") return split([formula.body]);
  const guard = { at, inputs: [...context, formula] };
  if (formula.kind !== "apply") return [isValue(formula) ? guard : undefined];
  const { operator, operands } = formula;
  if (isConjunction(formula)) return split(operands);
  const { body } = model.definitions.get(operator.uid) ?? {};
  const parts =
    body && body.kind !== "opaque" && !symbolsUsedBy(body, model).has(operator.uid)
      ? split([body], operands)
      : undefined;
  // A report may cite a guard or one of its parts.
  if (isValue(formula)) return [guard, ...(parts ?? [])];
  if (parts) return parts;
  if (operator.name === "UNCHANGED") return [];
  if (operator.name === "$IfThenElse") return split(operands.slice(1), operands.slice(0, 1));
  const [target, value] = operands;
  const symbol = target?.kind === "apply" && target.operator.name === "'" ? target.operands[0] : target;
  const variable = model.variables.find(({ uid }) => symbol?.kind === "apply" && symbol.operator.uid === uid);
  return operator.name === "=" && variable && value && target?.level === level
    ? [{ at, variable: variable.name, inputs: [...context, value] }]
    : [undefined];
};
