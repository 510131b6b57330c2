import { toBranchLocation } from "../../../check/coverage/coverage.ts";
import type { Branch, Formula } from "../../../spec/actions/actionStructure.ts";
import type { Expression } from "../../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { assignedVariables } from "../../../spec/actions/unassignedVariables.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import type { BlockingConjunct, Conjunct, DeadBranch } from "./checksReport.ts";
import { authored } from "../../../spec/load/authoredSource.ts";

/** How often TLC began a formula, how often the formula held, and how often it held after the branch. */
interface ConjunctCounts {
  readonly entered: (formula: Formula) => number;
  readonly held: (formula: Formula) => number;
  readonly heldAfterBranch: (formula: Formula) => number;
}

/** A condition of a branch, and how often it held together with all earlier ones. */
interface Probe {
  /** Null for the entry to an action, or to an arm of an IF, CASE or disjunction. */
  readonly expression: Expression | null;
  readonly times: number;
}

/** Finds the first conjunct of an action that never held on the way through a dead branch. */
export const findBlockingConjunct = (
  action: Formula,
  branch: Branch,
  counts: ConjunctCounts,
  spec: LoadedSpec,
): Pick<DeadBranch, "blocked" | "held"> => {
  const probes = [{ expression: null, times: counts.entered(action) }, ...probesOf(action, branch, counts)];
  const end = probes.findIndex(({ times }) => times === 0);
  const heldProbes = end < 0 ? probes : probes.slice(0, end);
  const held = heldProbes.flatMap(({ expression, times }) =>
    expression === null ? [] : [{ ...describeConjunct(expression, spec), times }],
  );
  const expression = probes[end]?.expression;
  if (expression === undefined) return { blocked: null, held };
  const tried = heldProbes.at(-1)?.times ?? 0;
  if (expression === null) {
    const conjunct = truncate(authored(spec, branch.at).text);
    return {
      blocked: { kind: "entry", conjunct, at: toBranchLocation(branch.at, spec), tried, again: [] },
      held,
    };
  }
  const again = expression.level < 2 ? [] : findReassignments(expression, heldProbes, spec);
  return {
    blocked: { kind: classifyConjunct(expression), ...describeConjunct(expression, spec), tried, again },
    held,
  };
};

/** Returns the conditions of a branch within a formula, in TLC's order. Other choices before it contribute none. */
const probesOf = (formula: Formula, branch: Branch, counts: ConjunctCounts): readonly Probe[] => {
  const { kind, expression, parts } = formula;
  if (kind === "atom") return [{ expression, times: counts.held(formula) }];
  const position = parts.findIndex((part) => contains(part, branch));
  return parts.flatMap((part, index): readonly Probe[] => {
    if (kind === "conjunction")
      return position >= 0 && index > position
        ? [{ expression: part.written, times: counts.heldAfterBranch(part) }]
        : probesOf(part, branch, counts);
    if (kind === "choice" && index !== position) return [];
    const entry = { expression: kind === "exists" ? expression : null, times: counts.entered(part) };
    return [entry, ...probesOf(part, branch, counts)];
  });
};

const contains = (formula: Formula, branch: Branch): boolean =>
  formula === branch.formula || formula.parts.some((part) => contains(part, branch));

const classifyConjunct = (expression: Expression): BlockingConjunct["kind"] => {
  if (expression.kind === "apply" && expression.operator.name === "$BoundedExists") return "choice";
  return expression.level < 2 ? "guard" : "step";
};

/**
 * Returns the variables that a conjunct assigns although an earlier conjunct already does, each with that
 * conjunct.
 */
const findReassignments = (
  expression: Expression,
  heldProbes: readonly Probe[],
  spec: LoadedSpec,
): BlockingConjunct["again"] => {
  const variables = assignedVariables(expression, spec.model);
  const steps = heldProbes
    .flatMap((probe) => probe.expression ?? [])
    .filter((conjunct) => classifyConjunct(conjunct) === "step");
  return spec.model.variables.flatMap(({ uid, name }) => {
    const earlier = variables.has(uid)
      ? steps.find((step) => assignedVariables(step, spec.model).has(uid))
      : undefined;
    return earlier === undefined ? [] : [{ variable: name, ...describeConjunct(earlier, spec) }];
  });
};

const describeConjunct = (expression: Expression, spec: LoadedSpec): Conjunct => ({
  conjunct: truncate(authored(spec, headRange(expression)).text).replace(/\s*:$/, ""),
  at: toBranchLocation(expression.at, spec),
});

/** Returns the source range of an expression, excluding the body of an existential quantifier. */
const headRange = (expression: Expression): SourceRange => {
  const { at: range } = expression;
  const body =
    classifyConjunct(expression) === "choice" && expression.kind === "apply"
      ? expression.operands[0]
      : undefined;
  return body === undefined ? range : { ...range, endLine: body.at.line, endColumn: body.at.column - 1 };
};

/** The maximum length of a conjunct's text. */
const MAX_TEXT = 120;

const truncate = (text: string): string => {
  const line = text.replace(/\s+/g, " ").trim();
  return line.length <= MAX_TEXT ? line : `${line.slice(0, MAX_TEXT - 3)}...`;
};
