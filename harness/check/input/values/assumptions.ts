import type { Trace } from "../../../../traces/format/trace.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { atomText, replaceAtoms, type Atom, type Site } from "./loggedAtoms.ts";
import { completeFlow, describeMapping, type MappingPlan } from "./mappingPlan.ts";
import { findUnsoundUse, type MappedClass } from "./mappingProblems.ts";
import type { ValueClass } from "./valueClass.ts";
import { ValueFlow } from "./valueFlow.ts";

/**
 * Returns a problem if an ASSUME could tell the replacement of a logged constant from its original. The assumptions
 * are analyzed on their own, because `{Start, Timeout} \subseteq Nat` must not extend a mapping to another constant.
 */
export const checkAssumptions = (
  trace: Trace,
  plan: MappingPlan,
  changed: ReadonlySet<MappedClass>,
  spec: LoadedSpec,
): readonly Problem[] => {
  const { assumptions = [] } = spec.model;
  if (assumptions.length === 0 || changed.size === 0 || trace.header.constants === undefined) return [];
  const flow = new ValueFlow(spec, Object.keys(trace.header.constants), new Set(), assumptions);
  const inSpec = atomsOf(trace, plan.classOfName);
  const constants = atomsOf(trace, flow.named).flatMap(({ valueClass, text }, index) => {
    const mapped = [...changed].find((candidate) => candidate.valueClass === inSpec[index]?.valueClass?.root);
    const replacement = String(mapped?.translation.replacements.get(text) ?? text);
    return valueClass ? [{ valueClass, text, replacement, mapped }] : [];
  });
  const replaced = constants.filter(({ text, replacement }) => text !== replacement);
  const points = replaced.filter(({ mapped }) => mapped?.mapping.rule.startsWith("offset"));
  const operations = completeFlow(
    flow,
    points.map(({ valueClass }) => valueClass),
  );
  const logged = new Map<ValueClass, Set<number>>();
  for (const {
    valueClass: { root },
    text,
    mapped,
  } of constants)
    if (mapped === undefined && Number.isFinite(Number(text)))
      logged.set(root, (logged.get(root) ?? new Set<number>()).add(Number(text)));
  for (const {
    valueClass: { root },
    text,
    replacement,
    mapped,
  } of replaced) {
    if (mapped === undefined) continue;
    // Stand-ins keep the order of integer ids, so `ASSUME Id > 0` is safe.
    const unsafeUses = mapped.translation.unsafeUses.filter((use) => use !== "order");
    const translation = { ...mapped.translation, unsafeUses };
    const problem = findUnsoundUse({ ...mapped, valueClass: root, operations, logged, translation }, spec);
    if (problem !== undefined) return [problem];
    const other = replaced.find(
      (constant) =>
        constant.valueClass.root === root &&
        constant.mapped !== mapped &&
        (root.facts.uses.has("order") ||
          root.facts.uses.has("distance") ||
          (constant.text === text) !== (constant.replacement === replacement)),
    )?.mapped;
    if (other === undefined) continue;
    const message = `values has ${describeMapping(mapped.mapping)} and ${describeMapping(other.mapping)}, but an ASSUME compares these values`;
    const repair = `Use one entry: "${mapped.mapping.place}, ${other.mapping.place}".`;
    return [{ code: "CFG064", message, repair }];
  }
  return [];
};

/** Lists the numbers and strings in the constants of a trace, in an order that does not depend on the classes. */
const atomsOf = (
  { file, header }: Trace,
  classOfName: MappingPlan["classOfName"],
): readonly (Site & { readonly text: string })[] => {
  const atoms: (Site & { readonly text: string })[] = [];
  const replace = (atom: Atom, site: Site): Atom => {
    atoms.push({ ...site, text: atomText(atom) });
    return atom;
  };
  replaceAtoms({ file, header, events: [] }, { classOfName, classOfArgument: () => undefined }, { replace });
  return atoms;
};
