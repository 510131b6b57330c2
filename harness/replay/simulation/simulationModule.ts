import { isImpure } from "../../check/module/analysis/variablesRead.ts";
import { createBranchRecorder } from "../../check/module/branchRecorder.ts";
import { encodeList, encodeProperty } from "../../check/search/searchInput.ts";
import { stateRestriction } from "../../spec/behaviour.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { conjunction, writeModule, type GeneratedFiles } from "../../spec/writeModule.ts";
import type { SimulationModel } from "./simulationModel.ts";

/** The generated files, and the settings that SimulationServer.java and StateSpace.java read. */
export interface SimulationModule extends GeneratedFiles {
  readonly settings: string;
}

/** Writes a module with one action for each disjunct of Next. A step records its arguments and branches. */
export const writeSimulationModule = async (
  { spec, disjuncts, actions, variables, invariants, coverage }: SimulationModel,
  { runDir, seed, jobs }: { readonly runDir: string; readonly seed: number; readonly jobs: number },
): Promise<SimulationModule> => {
  const { constraints, actionConstraints } = spec.cfg;
  const recorder = createBranchRecorder(spec, coverage);
  const { initially, afterStep, ...restriction } = stateRestriction(spec);
  const lines = [
    ...restriction.lines,
    "VARIABLE Conf_args",
    ...recorder.lines,
    "Conf_given == 1",
    `Conf_Init == Conf_given /= 0 /\\ Conf_args = 0 /\\ ${conjunction([spec.behaviour.init, ...initially])}`,
    "Conf_Next == FALSE /\\ Conf_args' = 0",
    `Conf_SpecNext == ${spec.behaviour.nextText}`,
    `Conf_Bound == ${conjunction(constraints)}`,
    `Conf_Inside == ${conjunction(actionConstraints)}`,
    ...disjuncts.map(({ occurrence }, index) => {
      const afterAction = [
        ...afterStep,
        `Conf_args' = <<${occurrence.args.map(({ text }) => text).join(", ")}>>`,
      ];
      return `Conf_Disjunct${index} == ${recorder.steps.forOccurrence(occurrence, { beforeAction: [], afterAction })}`;
    }),
    ...invariants.flatMap(({ define }, index) => define(`Conf_Property${index}`)),
    "ASSUME Conf_Serve(0)",
  ];
  const names = createModelValueNames();
  const files = await writeModule(spec, {
    runDir,
    name: "Conf_Walks",
    bundled: ["Conf_Simulation"],
    lines,
    names,
  });
  // Unlike the search, a simulation also evaluates the constraints, which often use TLCGet("level").
  const predicates = [...spec.cfg.invariants, ...constraints, ...actionConstraints];
  const isPure = !isImpure({ ...spec, cfg: { ...spec.cfg, invariants: predicates } });
  const settings = [
    // Threads would share TLC's registers.
    isPure ? jobs : 1,
    seed,
    Number(isPure),
    encodeList(disjuncts.map(({ label }) => actions.indexOf(label.action))),
    encodeList(variables),
    encodeList(recorder.variables),
    encodeList(invariants.map((invariant) => encodeProperty(invariant, variables))),
  ];
  return { ...files, settings: settings.join("\n") };
};
