import type { Trace } from "../../../../traces/format/trace.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { atomText, literalOf, replaceAtoms, type Atom, type Site } from "./loggedAtoms.ts";
import { completeFlow, describeMapping, type MappingPlan } from "./mappingPlan.ts";
import { checkInvented, type MappedClass } from "./mappingProblems.ts";
import { ValueFlow } from "./valueFlow.ts";

/**
 * Returns a problem if an ASSUME could tell an invented number from the logged constant. The assumptions
 * are analyzed on their own, because `{Start, Timeout} \subseteq Nat` must not extend a mapping to another constant.
 */
export const checkAssumptions = (
  trace: Trace,
  plan: MappingPlan,
  classes: readonly MappedClass[],
  spec: LoadedSpec,
): readonly Problem[] => {
  const { assumptions = [] } = spec.model;
  const hasInvented = classes.some(({ conversion }) => conversion.invented);
  if (assumptions.length === 0 || !hasInvented || trace.header.constants === undefined) return [];
  const flow = new ValueFlow(spec, Object.keys(trace.header.constants), new Set(), assumptions);
  completeFlow(flow, []);
  const inSpec = atomsOf(trace, plan.classOfName);
  const constants = atomsOf(trace, flow.named).flatMap(({ valueClass, atom }, index) => {
    const mapped = classes.find((candidate) => candidate.valueClass === inSpec[index]?.valueClass?.root);
    const [text, replacement] = [atomText(atom), mapped?.conversion.replacements.get(atomText(atom)) ?? atom];
    const isInvented = mapped?.conversion.invented !== undefined && text !== atomText(replacement);
    return valueClass
      ? [{ root: valueClass.root, text, literal: literalOf(replacement), mapped, isInvented }]
      : [];
  });
  for (const { root, text, mapped, isInvented } of constants) {
    if (!isInvented || mapped?.conversion.invented === undefined) continue;
    const others = constants.filter((other) => other.root === root && other.mapped !== mapped);
    const isOrdered = root.facts.uses.has("order");
    const other = others.find(
      (constant) => constant.isInvented && (isOrdered || constant.text === text),
    )?.mapped;
    if (other !== undefined) {
      const message = `values has ${describeMapping(mapped.mapping)} and ${describeMapping(other.mapping)}, but an ASSUME compares these values`;
      return [
        {
          code: "CFG064",
          message,
          repair: `Use one entry: "${mapped.mapping.place}, ${other.mapping.place}".`,
        },
      ];
    }
    // An invented id exceeds every small number, so `ASSUME Id > 0` is safe.
    const { invented } = mapped.conversion;
    const unsafeUses = invented.unsafeUses.filter((use) => use !== "order");
    const conversion = { ...mapped.conversion, invented: { ...invented, unsafeUses } };
    const numbers = others.flatMap(({ literal }) =>
      isOrdered && typeof literal !== "string" ? literal : [],
    );
    const problem = checkInvented({ ...mapped, valueClass: root, conversion }, spec, numbers);
    if (problem !== undefined) return [problem];
  }
  return [];
};

/** Lists the numbers and strings in the constants of a trace, in an order that does not depend on the classes. */
const atomsOf = (
  { file, header }: Trace,
  classOfName: MappingPlan["classOfName"],
): readonly (Site & { readonly atom: Atom })[] => {
  const atoms: (Site & { readonly atom: Atom })[] = [];
  const replace = (atom: Atom, site: Site): Atom => {
    atoms.push({ ...site, atom });
    return atom;
  };
  replaceAtoms({ file, header, events: [] }, { classOfName, classOfArgument: () => undefined }, { replace });
  return atoms;
};
