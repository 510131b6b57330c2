import type { Problem } from "../../../traces/problem.ts";
import type { Cfg } from "../../spec/load/cfg.ts";
import {
  innerExpression,
  isConjunction,
  type Definition,
  type Expression,
  type SpecModel,
} from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { warnInitialOnlyProperties } from "../../spec/properties/initialOnly.ts";
import { monitorsOf, translateRestrictions, uncheckedPartsOf } from "../../spec/properties/monitors.ts";
import { isEnforced, obligationsOf } from "../../spec/properties/obligations.ts";
import { propertiesOf, type UncheckedPart } from "../../spec/properties/properties.ts";
import { isStandardModule } from "../../spec/syntax/specModel.ts";
import { truncateText, joinNames } from "../../common/text.ts";
import { groupItems } from "../../common/collections.ts";
import { authored } from "../../spec/load/authoredSource.ts";
import { withAllProperties } from "./acceptedProperties.ts";

/**
 * Returns warnings about the parts of the cfg that trace validation ignores or cannot check, and about
 * invariants that the cfg does not list.
 */
export const collectSpecWarnings = (spec: DeclaredSpec): readonly Problem[] => [
  ...spec.warnings,
  ...warnUncheckedSections(spec),
  ...warnInitialOnlyProperties(spec.cfg, spec.model),
  ...warnNoInvariants(withAllProperties(spec)),
  ...warnOmittedVariables(spec),
  ...warnUnlistedInvariants(withAllProperties(spec)),
];

const warnNoInvariants = (spec: DeclaredSpec): readonly Problem[] => {
  const { cfg, model } = spec;
  if (obligationsOf(spec).obligations.some((obligation) => isEnforced(obligation, spec))) return [];
  const { initial, state, step } = propertiesOf(cfg, model);
  if (initial.length + state.length + step.length + monitorsOf(cfg, model).length > 0) return [];
  const reason = spec.modules.notation ? "no invariant is selected" : "the cfg lists no invariants";
  const message = `${reason}: traces are checked against the next-state relation only`;
  return [{ code: "CFG042", file: cfg.file, message }];
};

const warnOmittedVariables = ({
  cfg,
  behaviour: { unsubscripted: omittedVariables },
}: LoadedSpec): readonly Problem[] => {
  if (omittedVariables.length === 0) return [];
  const message =
    `v in [][Next]_v of ${cfg.specification ?? "the specification"} omits ${joinNames(omittedVariables)}: ` +
    "an event without an action may change these variables arbitrarily";
  const suggestedFix = "Add the missing variables to v, unless the spec omits them on purpose.";
  return [{ code: "CFG044", file: cfg.file, message, repair: suggestedFix }];
};

const warnUnlistedInvariants = (spec: LoadedSpec): readonly Problem[] => {
  const names = findUnlistedInvariants(spec);
  if (names.length === 0) return [];
  const [listed, listThem] = spec.modules.notation
    ? ["selected", "Select them with --invariant"]
    : ["listed in the cfg", "Add INVARIANT lines for them"];
  const message = `these definitions look like invariants but are not ${listed}: ${joinNames(names)}`;
  const suggestedFix = `${listThem} so that they are checked after each event.`;
  return [{ code: "CFG043", file: spec.cfg.file, message, repair: suggestedFix }];
};

/**
 * Finds the operators that appear to be invariants but are not listed in the cfg: boolean state predicates
 * that have a typical name or that a THEOREM asserts to always hold. Operators that a listed invariant or
 * property includes are omitted.
 */
const findUnlistedInvariants = ({ model, cfg }: Pick<LoadedSpec, "model" | "cfg">): readonly string[] => {
  const covered = new Set<string>();
  for (const name of [...cfg.invariants, ...cfg.properties, cfg.init ?? ""])
    markCovered(name, model, covered);
  const candidates = [...model.exported.values()].filter((definition) =>
    looksLikeInvariant(definition, model),
  );
  const unlisted = candidates.filter(({ name }) => !covered.has(name));
  // Do not report an operator that another missing invariant includes.
  const includedNames = new Set<string>();
  for (const { body } of unlisted)
    for (const part of findConjunctNames(body, model)) markCovered(part, model, includedNames);
  return unlisted.map(({ name }) => name).filter((name) => !includedNames.has(name));
};

/** Typical names of invariants. */
const INVARIANT_NAME =
  /^(?:Type(?:OK|Ok|Correct)|.*Inv|Inv[A-Z0-9].*|.*Invariants?|.*Safe(?:ty)?|Safe[A-Z].*|Agreement|Consistency|Consistent|MutualExclusion|Mutex)$/;

const looksLikeInvariant = (
  { name, level, parameters, at, body, recursive }: Definition,
  model: SpecModel,
): boolean =>
  level === 1 &&
  parameters.length === 0 &&
  !recursive &&
  !name.includes("!") &&
  !isStandardModule(at.module) &&
  (INVARIANT_NAME.test(name) || model.theoremInvariants.includes(name)) &&
  isBoolean(body, model, new Set());

/** The built-in operators with a boolean result. */
const BOOLEAN_OPERATORS = new Set(
  (
    "$ConjList $DisjList \\land \\lor \\lnot => <=> \\equiv $BoundedForall $BoundedExists $UnboundedForall " +
    "$UnboundedExists = /= \\in \\notin \\subseteq TRUE FALSE"
  ).split(" "),
);
const COMPARISONS = new Set(["<", ">", "\\leq", "\\geq", "=<", "<=", ">=", "IsFiniteSet"]);

const isBoolean = (body: Expression, model: SpecModel, visited: ReadonlySet<string>): boolean => {
  const expression = innerExpression(body);
  if (expression.kind !== "apply") return false;
  const { name, uid, kind } = expression.operator;
  if (kind === "builtin" && BOOLEAN_OPERATORS.has(name)) return true;
  if (COMPARISONS.has(name)) return true;
  const branches = name === "$IfThenElse" ? expression.operands.slice(1) : [];
  if (branches.length > 0) return branches.every((branch) => isBoolean(branch, model, visited));
  const definition = model.definitions.get(uid);
  if (definition === undefined || visited.has(uid)) return false;
  return isBoolean(definition.body, model, new Set([...visited, uid]));
};

/** Adds an operator to `covered`, along with the operators that it includes as conjuncts or under `[]`. */
const markCovered = (name: string, model: SpecModel, covered: Set<string>): void => {
  if (covered.has(name)) return;
  covered.add(name);
  const body = model.exported.get(name)?.body;
  if (body !== undefined)
    for (const part of findConjunctNames(body, model)) markCovered(part, model, covered);
};

const findConjunctNames = (expression: Expression, model: SpecModel): readonly string[] => {
  if (expression.kind !== "apply") return [];
  if (isConjunction(expression) || expression.operator.name === "[]")
    return expression.operands.flatMap((operand) => findConjunctNames(operand, model));
  const definition = model.definitions.get(expression.operator.uid);
  return definition?.parameters.length === 0 ? [definition.name] : [];
};

/**
 * Returns warnings for the parts of the cfg that are not checked on traces: CFG040 for sections that only
 * apply to model checking, and CFG041 for parts of properties.
 */
const warnUncheckedSections = (spec: DeclaredSpec): readonly Problem[] => {
  const { cfg, model } = spec;
  const { liveness, unsupported } = uncheckedPartsOf(cfg, model);
  const mayRejectReason = "it could reject a trace that the spec allows";
  const wholeModelReason = "it applies to the set of all behaviours, not to a single trace";
  const warnIgnored = (section: string, names: readonly string[], reason: string): readonly Problem[] => {
    const message = `${section} ${names.join(", ")} is ignored: ${reason}`;
    return names.length === 0 ? [] : [{ code: "CFG040", file: cfg.file, message }];
  };
  return [
    ...warnIgnored("CONSTRAINT", cfg.constraints, mayRejectReason),
    ...warnIgnored("ACTION_CONSTRAINT", cfg.actionConstraints, mayRejectReason),
    ...warnIgnored("SYMMETRY", cfg.symmetry === null ? [] : [cfg.symmetry], mayRejectReason),
    ...warnIgnored("VIEW", cfg.view === null ? [] : [cfg.view], mayRejectReason),
    ...warnIgnored("POSTCONDITION", cfg.postconditions, wholeModelReason),
    ...warnIgnored("_POSSIBLE", cfg.possible, wholeModelReason),
    ...warnLiveness(liveness, spec),
    ...warnFairness(spec),
    ...warnUncheckedParts(
      unsupported,
      "this form of temporal formula is not supported, so a violation would go unnoticed",
      spec,
    ),
  ];
};

const warnLiveness = (liveness: readonly UncheckedPart[], spec: DeclaredSpec): readonly Problem[] => {
  const { obligations, unsupported } = obligationsOf(spec);
  const reason = "it is a liveness condition, which a finite trace cannot violate";
  const repair =
    "If the run has finished, pass --complete to require it at the end; or set a deadline (docs/obligations.md).";
  return groupItems(liveness, ({ name }) => name).flatMap((parts) => {
    const isOwn = ({ name }: { readonly name: string }): boolean => name === parts[0].name;
    const obligation = obligations.find(isOwn);
    const hints = warnUncheckedParts(parts, reason, spec).map((warning): Problem => ({
      ...warning,
      hint: true,
    }));
    // A complete run can violate a liveness condition.
    if (obligation === undefined)
      return spec.declarations.complete ? warnUncheckedParts(parts, reason, spec) : hints;
    return isEnforced(obligation, spec)
      ? warnUncheckedParts(
          unsupported.filter(isOwn),
          "this form of liveness condition is not supported",
          spec,
        )
      : hints.map((warning) => ({ ...warning, repair }));
  });
};

/** The last state of a complete run lasts forever, which the SPECIFICATION itself may not allow. */
const warnFairness = (spec: DeclaredSpec): readonly Problem[] => {
  const { cfg, model, declarations } = spec;
  const name = cfg.specification ?? "";
  const isOwn = (part: { readonly name: string }): boolean => part.name === name;
  const { obligations, unsupported } = obligationsOf(spec);
  const liveness = declarations.complete ? translateRestrictions(cfg, model).liveness : [];
  const parts = obligations.some(isOwn) ? unsupported.filter(isOwn) : liveness;
  if (parts.length === 0) return [];
  return [
    {
      code: "CFG041",
      file: cfg.file,
      message: `SPECIFICATION ${name}: ${formatParts(parts, spec)} is not checked at the end of a complete run`,
      about: [name],
      repair:
        "Use INIT and NEXT in the cfg for traces, and list what must have happened as a PROPERTY (docs/obligations.md).",
    },
  ];
};

const warnUncheckedParts = (
  uncheckedParts: readonly UncheckedPart[],
  reason: string,
  spec: LoadedSpec,
): readonly Problem[] =>
  groupItems(uncheckedParts, ({ name }) => name).map((group) => ({
    code: "CFG041",
    ...locateInCfg(group[0].name, spec.cfg),
    message: `PROPERTY ${group[0].name}: ${formatParts(group, spec)} is not checked: ${reason}`,
    repair: `Remove ${group[0].name} from the cfg that is used for traces, and check it in a model.`,
    about: [group[0].name],
  }));

const locateInCfg = (name: string, { file, positions }: Cfg): Pick<Problem, "file" | "line"> => {
  const line = positions.get(name)?.line;
  return { file, ...(line !== undefined && { line }) };
};

/** The maximum number of subformulas listed per property. */
const MAX_LISTED_PARTS = 3;

const formatParts = (parts: readonly UncheckedPart[], spec: LoadedSpec): string => {
  const formatPart = ({ at, isNegated }: UncheckedPart): string => {
    const text = truncateText(authored(spec, at).text.replaceAll(/\s+/g, " "));
    return isNegated ? `~(${text})` : text;
  };
  const texts = [...new Set(parts.map(formatPart))];
  const suffix = texts.length > MAX_LISTED_PARTS ? ` and ${texts.length - MAX_LISTED_PARTS} more` : "";
  return texts.slice(0, MAX_LISTED_PARTS).join(", ") + suffix;
};
