import type { IdSet, Trace } from "../../../../../traces/format/trace.ts";
import type { Problem } from "../../../../../traces/problem.ts";
import { memoizeByIdentity } from "../../../../common/collections.ts";
import type { LoadedSpec } from "../../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../../spec/load/declarations.ts";
import { collectReachable, locationKey, type Expression } from "../../../../spec/syntax/expression.ts";
import { childValues, type TlaValue } from "../../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../../spec/values/valueParser.ts";
import { joinNames } from "../../../../common/text.ts";
import { classifyEvents, memberText } from "../../../convert/idConstants.ts";
import { findEvaluated } from "../../../convert/values/evaluated.ts";
import { atomText } from "../../../convert/values/loggedAtoms.ts";
import { blamedProperties } from "../../../decide/propertyViolations.ts";
import type { TraceOutcome } from "../../../decide/traceOutcome.ts";
import { ORDER_OPERATORS } from "../../../convert/values/operatorRules.ts";
import type { DivergenceReason } from "../../../checkReport.ts";
import { isNoneName } from "../../../convert/values/valueClass.ts";

// `"ids"` replaces Node, but not `Quorum = {{a1, a2}, ...}` or `Leader = a1`, which keep the members of the cfg.

export interface StaleMembers {
  readonly doubt: Problem;
  /** Whether the reason for a mismatch has a member that only stands for a real id. */
  readonly causesMismatch: boolean;
}

/** Finds members of the cfg's set that a verdict depends on, although the run has other ids in their place. */
export const findStaleMembers = (
  { name, ids, reserved }: IdSet,
  inCfg: readonly TlaValue[],
  { trace, outcome }: { readonly trace: Trace; readonly outcome: TraceOutcome },
  spec: DeclaredSpec,
): StaleMembers | undefined => {
  const logged = ids.map(atomText);
  // If the cfg lacks the set, any model value that meets the ids may stand for one.
  const members =
    inCfg.length > 0
      ? inCfg.flatMap(memberText)
      : reserved.filter((value) => spec.modelValues.has(value) && !isNoneName(value));
  const foreign = logged.filter((id) => !members.includes(id));
  const candidates = members.filter((member) => reserved.includes(member));
  if (foreign.length === 0 || candidates.length === 0) return undefined;
  const { evaluated, inMismatch } = listEvaluatedValues(name, trace, outcome, spec);
  const named = candidates.filter((member) => evaluated.includes(member));
  const namesAll = named.length > 1 && named.length === members.length;
  const missing = named.filter((member) => !logged.includes(member));
  if (!namesAll && missing.length === 0) return undefined;
  const doubt: Problem = {
    code: "CFG131",
    message: `${name} has the logged ids ${joinNames(foreign)}, but another constant or definition still refers to ${joinNames(named)} from the cfg`,
    repair: `Write the real ids in the cfg, and remove ${name} from constants in the config file.`,
    about: [name],
  };
  // Otherwise a member such as "root" may be real, and merely absent from the run.
  const areUnusedModelValues = foreign.length === ids.length && inCfg.every(({ kind }) => kind === "model");
  return {
    doubt,
    causesMismatch:
      inCfg.length > 0 &&
      (namesAll || areUnusedModelValues) &&
      missing.some((member) => inMismatch.includes(member)),
  };
};

/** Lists the literals, and the parts of the cfg's values, that the search may have evaluated for its verdict. */
const listEvaluatedValues = (
  name: string,
  trace: Trace,
  { report, violated = [] }: TraceOutcome,
  spec: DeclaredSpec,
): Readonly<Record<"evaluated" | "inMismatch", readonly string[]>> => {
  const plan = classifyEvents(trace, spec);
  if (!plan.ok) throw new Error(`the events of ${trace.file} have ids, but cannot be classified`);
  const isMismatch =
    report.divergence !== undefined &&
    report.divergence.unmet === undefined &&
    violated.length + blamedProperties(report).length === 0;
  const flow = isMismatch ? withoutProperties(spec) : plan.value.flow;
  const events =
    isMismatch && trace.order === undefined ? trace.events.slice(0, report.matched + 1) : trace.events;
  const uses = plan.value.classOfName(name)?.facts.item?.facts.uses;
  // The 1 in `amount >= 1` names no member.
  const areQuantities = (["order", "distance", "computed"] as const).some((use) => uses?.has(use));
  const isReplaced = (part: Expression): boolean =>
    part.kind === "apply" &&
    part.operator.kind === "declared" &&
    trace.header.constants?.[part.operator.name] !== undefined;
  const reach = (roots: readonly Expression[]) => collectReachable(roots, spec.model, isReplaced).expressions;
  const expressions = reach(flow.formulas);
  const quantities = new Set(
    expressions.flatMap((part) =>
      part.kind === "apply" && ARITHMETIC.has(part.operator.name) ? part.operands : [],
    ),
  );
  const valuesOf = (part: Expression) => (quantities.has(part) ? [] : valuesIn(part, areQuantities, spec));
  const mentions = expressions.filter((part) => valuesOf(part).length > 0);
  const reasons = report.divergence?.why.map(toCondition) ?? [];
  const places = new Set(reasons.flatMap(({ at }) => (at ? locationKey(at) : [])));
  const conditions = expressions.filter(({ at, level }) => level < 2 && places.has(locationKey(at)));
  const shown = reasons.flatMap(({ values = {} }) =>
    Object.values(values).flatMap((text) => tryParseTlaValue(text) ?? []),
  );
  return {
    evaluated: findEvaluated(mentions, { ...trace, events }, flow, spec).flatMap(valuesOf),
    inMismatch: [...reach(conditions).flatMap(valuesOf), ...shown.flatMap(partsOf)],
  };
};

/** Returns the place of a reason in the spec, and the values that the spec has there. */
const toCondition = (
  reason: DivergenceReason,
): Pick<Extract<DivergenceReason, { kind: "disabled" }>, "at" | "values"> => {
  if (reason.kind === "state") return { values: { expected: reason.expected } };
  if (reason.kind === "law") return reason.broken ?? {};
  return reason.kind === "evaluation" ? {} : reason;
};

const ARITHMETIC: ReadonlySet<string> = new Set(["+", "-", "*", "%", "\\div", ...ORDER_OPERATORS]);

const withoutProperties = memoizeByIdentity(({ behaviour }: LoadedSpec) => ({
  formulas: [...behaviour.initConjuncts, behaviour.next],
}));

const valuesIn = (part: Expression, onlyInSets: boolean, { cfg }: LoadedSpec): readonly string[] => {
  if (part.kind === "string" || part.kind === "number") return onlyInSets ? [] : [part.text];
  if (part.kind !== "apply") return [];
  if (part.operator.name === "$SetEnumerate")
    return part.operands.flatMap((operand) => (operand.kind === "number" ? operand.text : []));
  const assigned = cfg.constants.find(({ name, kind }) => name === part.operator.name && kind === "value");
  const value = assigned && tryParseTlaValue(assigned.text);
  return value == null ? [] : partsOf(value);
};

const partsOf = (value: TlaValue): readonly string[] => [
  ...memberText(value),
  ...childValues(value).flatMap(partsOf),
];
