import { createActionMarker } from "../../evaluator/branches.ts";
import type { EvaluatorModule } from "../../evaluator/module.ts";
import { occurrenceText } from "../../spec/actionContext.ts";
import { stateRestriction } from "../../spec/behaviour.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { isImpure } from "../../spec/variablesRead.ts";
import { conjunction } from "../../spec/writeModule.ts";
import type { NumberedModel } from "./numberedModel.ts";

/** Returns a module with one action for each disjunct of Next. A step records its arguments. */
export const createModelModule = (
  { spec, disjuncts, actions, invariants, coverage }: NumberedModel,
  { seed, jobs }: { readonly seed: number; readonly jobs: number },
): EvaluatorModule => {
  const { constraints, actionConstraints } = spec.cfg;
  const mark = createActionMarker({ shape: { occurrences: disjuncts.map(({ occurrence }) => occurrence) } });
  const { initially, afterStep, ...restriction } = stateRestriction(spec);
  const lines = [
    ...restriction.lines,
    `Conf_SpecNext == ${spec.behaviour.nextText}`,
    `Conf_Bound == ${conjunction(constraints)}`,
    `Conf_Inside == ${conjunction(actionConstraints)}`,
    ...disjuncts.map(({ occurrence }, index) => {
      const afterAction = [
        ...afterStep,
        `Conf_label' = <<${occurrence.args.map(({ text }) => text).join(", ")}>>`,
      ];
      return `Conf_Disjunct${index} == ${occurrenceText(mark(occurrence), { beforeAction: [], afterAction })}`;
    }),
  ];
  // Unlike the search, a simulation also evaluates the constraints, which often use TLCGet("level").
  const predicates = [...spec.cfg.invariants, ...constraints, ...actionConstraints];
  const isPure = !isImpure({ ...spec, cfg: { ...spec.cfg, invariants: predicates } });
  return {
    name: "Conf_Model",
    names: createModelValueNames(),
    lines,
    init: conjunction([spec.behaviour.init, ...initially]),
    properties: invariants,
    coverage,
    actions: disjuncts.map(({ label }) => actions.indexOf(label.action)),
    isPure,
    countsLevels: !isPure,
    // Threads would share TLC's registers.
    threads: isPure ? jobs : 1,
    seed,
  };
};
