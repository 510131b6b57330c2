import path from "node:path";
import { memoizeByIdentity } from "../../../../common/collections.ts";
import { evaluateDefinition } from "../../../../evaluator/evaluate.ts";
import { withEvaluator } from "../../../../evaluator/evaluator.ts";
import { createModelValueNames } from "../../../../spec/generate/moduleText.ts";
import type { LoadedSpec } from "../../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../../spec/load/declarations.ts";
import { int, type TlaValue } from "../../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../../spec/values/valueParser.ts";
import type { MeteredSession } from "../../session.ts";

/** The members that the cfg gives each set of ids. A set is missing if the cfg lacks it, or TLC cannot list it. */
export type CfgMembers = ReadonlyMap<string, readonly TlaValue[]>;

/** A set that TLC could not list is tried again, because the attempt may have been interrupted. */
const knownMembers = memoizeByIdentity<LoadedSpec, Map<string, readonly TlaValue[]>>(() => new Map());

export const findCfgMembers = async (spec: DeclaredSpec, session: MeteredSession): Promise<CfgMembers> => {
  const members = knownMembers(spec);
  for (const { name, kind, text } of spec.cfg.constants) {
    if (members.has(name) || spec.declarations.idConstants?.includes(name) !== true) continue;
    const value = kind === "value" ? tryParseTlaValue(text) : await evaluateConstant(name, spec, session);
    if (value?.kind === "set") members.set(name, value.elements);
  }
  return new Map(members);
};

/** Evaluates a constant that the cfg replaces, as in `Node <- MCNode`. */
const evaluateConstant = async (
  name: string,
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<TlaValue | null> => {
  const module = {
    name: "Conf_Members",
    names: createModelValueNames(),
    constants: [],
    lines: [`Conf_Answer == Conf_Text(${name})`],
    init: "FALSE",
    properties: [],
    isPure: true,
    countsLevels: false,
  };
  const anyState = spec.model.variables.map(() => int(0));
  const runDir = path.join(session.runDir, `members-of-${name}`);
  const answer = await withEvaluator(module, spec, { ...session, runDir }, (evaluator) =>
    evaluateDefinition(evaluator, "Conf_Answer", anyState),
  );
  return answer.ok && answer.value.kind === "string" ? tryParseTlaValue(answer.value.value) : null;
};
