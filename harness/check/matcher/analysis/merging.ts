import type { TraceHeader } from "../../../../traces/format/traceTypes.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import { occurrencesOf } from "../../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { ValueClass } from "../../convert/values/valueClass.ts";
import { canAnalyzeSteps, footprintsOf, onlyReads } from "./footprint.ts";
import { RenamingCheck, type ConstantTest } from "./renamingCheck.ts";
import { AnalysisError, createSpecFacts } from "../../../spec/syntax/terms.ts";

/** The values that may be merged without disabling a step. docs/maintainers/search.md has the argument. */
export interface MergePlan {
  /** For each action, the classes of its parameters by name. An action that is missing must be dropped. */
  readonly actions: ReadonlyMap<string, ReadonlyMap<string, ValueClass>>;
  readonly variable: (name: string) => ValueClass;
  /** Whether the values of a class must stay as they are, with all their parts. */
  readonly isRigid: (values: ValueClass) => boolean;
  /** The constant sets for which a renaming has to preserve membership. The literals of the class also stay. */
  readonly testsOf: (values: ValueClass) => readonly ConstantTest[];
}

const factsOf = memoizeByIdentity((spec: LoadedSpec) =>
  canAnalyzeSteps(spec) ? createSpecFacts(spec) : undefined,
);

/** Returns the representatives of some classes and of all their parts. Keys are never renamed. */
const withParts = (classes: readonly ValueClass[]): ReadonlySet<ValueClass> => {
  const roots = new Set(classes.map(({ root }) => root));
  // The set grows during iteration.
  for (const { facts } of roots)
    for (const part of [...facts.fields.values(), facts.item]) if (part !== undefined) roots.add(part.root);
  return roots;
};

/**
 * Plans the merging for histories of the given actions. Whatever a writing action tells apart stays as it is. A
 * read-only action that tells further values of the state apart is dropped instead. Returns undefined if a writing
 * action cannot be analyzed.
 */
export const planMerging = (
  actions: readonly string[],
  spec: DeclaredSpec,
  constants: TraceHeader["constants"] = {},
): MergePlan | undefined => {
  const facts = factsOf(spec);
  if (facts === undefined) return undefined;
  const check = new RenamingCheck(facts, constants);
  const analyzed = actions.map((action) => ({
    action,
    needs: analyzeAction(action, check, spec),
    isReadOnly: onlyReads(footprintsOf(spec)({ seq: 0, action })),
  }));
  const writers = analyzed.filter(({ isReadOnly }) => !isReadOnly);
  if (writers.some(({ needs }) => needs === undefined)) return undefined;
  const neededByWriters = withParts(writers.flatMap(({ needs }) => needs?.rigid ?? []));
  const inState = withParts(spec.model.variables.map(({ name }) => check.variable(name)));
  const kept = analyzed.flatMap(({ action, needs }) =>
    needs && [...withParts(needs.rigid)].every((root) => neededByWriters.has(root) || !inState.has(root))
      ? [{ action, ...needs }]
      : [],
  );
  const rigid = withParts(kept.flatMap((needs) => needs.rigid));
  return {
    actions: new Map(kept.map(({ action, parameters }) => [action, parameters])),
    variable: check.variable,
    isRigid: ({ root }) => rigid.has(root),
    testsOf: ({ root }) => check.tests.flatMap(([values, test]) => (values.root === root ? [test] : [])),
  };
};

interface ActionNeeds {
  readonly parameters: ReadonlyMap<string, ValueClass>;
  readonly rigid: readonly ValueClass[];
}

const analyzeAction = (action: string, check: RenamingCheck, spec: LoadedSpec): ActionNeeds | undefined => {
  try {
    return check.action(occurrencesOf(action, spec.shape));
  } catch (error) {
    if (error instanceof AnalysisError) return undefined;
    throw error;
  }
};
