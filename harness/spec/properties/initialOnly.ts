import type { Problem } from "../../../traces/problem.ts";
import type { Cfg } from "../load/cfg.ts";
import type { SpecModel } from "../syntax/expression.ts";
import { classifyFormulas, levelOf, propertyFormulas, type Property } from "./properties.ts";

/**
 * Warns about each state predicate under PROPERTY, which only the first state must satisfy (CFG041). It is an error,
 * unless it is a conjunct next to `[]P` or liveness, whose author may well mean the first state. Next to `[][A]_v`
 * or another safety formula, it is the initial predicate of a specification, and gets no warning.
 */
export const warnInitialOnlyProperties = (cfg: Cfg, model: SpecModel): readonly Problem[] =>
  propertyFormulas(cfg, model).flatMap(([name, formula]): Problem | [] => {
    const { initial, state, step, temporal, liveness } = classifyFormulas([[name, formula]], model);
    // A constant formula is the same in all states.
    const predicates = initial.filter(({ expression }) => levelOf({ expression, frames: [] }, model) > 0);
    if (predicates.length === 0 || step.length + temporal.length > 0 || cfg.invariants.includes(name))
      return [];
    const base = { code: "CFG041", file: cfg.file, line: cfg.positions.get(name)?.line, about: [name] };
    const warning =
      state.length + liveness.length === 0 ? describeWhole(name) : describeConjuncts(name, predicates);
    return { ...base, ...warning };
  });

type Description = Pick<Problem, "message" | "repair" | "hint">;

const describeWhole = (name: string): Description => ({
  message: `PROPERTY ${name} is a state predicate, so it is checked only in the first state`,
  repair: `To check it in every state, write INVARIANT ${name} in the cfg.`,
});

const describeConjuncts = (name: string, predicates: readonly Property[]): Description => {
  // The printed text of any other formula may have generated names.
  const names = predicates.map(({ expression }) =>
    expression.kind === "apply" && expression.operator.kind === "defined" ? expression.operator.name : null,
  );
  const text = names.includes(null) ? "a conjunct" : names.join(" /\\ ");
  return {
    message: `PROPERTY ${name}: ${text} is a state predicate, so it is checked only in the first state`,
    repair: "To check it in every state, list it under INVARIANT in the cfg.",
    hint: true,
  };
};
