import type { CoveragePlan } from "../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { stringLiteral, tupleText } from "../spec/generate/moduleText.ts";
import type { GeneratedModule } from "../spec/generate/writeModule.ts";
import { encodePlan } from "./branches.ts";
import { encodeFields, type Fields } from "./fields.ts";
import { PICK_LOG_LINES } from "./pickLog.ts";
import type { CheckedProperty } from "./properties.ts";
import { thresholds } from "../../traces/thresholds.ts";

/** What the evaluator loads: a root module that extends the spec, and what static analysis says about it. */
export interface EvaluatorModule extends Pick<
  GeneratedModule,
  "name" | "lines" | "names" | "constants" | "registers" | "data"
> {
  /** The initial predicate. It may refer to `Conf_tid`, a number that a request chooses. */
  readonly init: string;
  readonly properties: readonly CheckedProperty[];
  /** For each `Conf_Disjunct<i>` that the module defines, the number of its action. */
  readonly actions?: readonly number[];
  /** For each of these disjuncts, how many of its first arguments influence the strategies of a simulation. */
  readonly weightedArguments?: readonly number[];
  /** The branches of these disjuncts. */
  readonly coverage?: CoveragePlan;
  /** Whether a step depends only on the state, so that it may be cached. */
  readonly isPure: boolean;
  /** Whether the spec may read TLCGet("level"). */
  readonly countsLevels: boolean;
  /** Whether the spec may expose TLC's order of logged strings, so that every order has to be tried. */
  readonly hasOpenChoices?: boolean;
  /** The number of requests that are answered concurrently. The default is 1. */
  readonly threads?: number;
  /** The seed for the spec's random operators. */
  readonly seed?: number;
  /** Whether the JVM's optimizing compiler pays off. */
  readonly isLongRun?: boolean | undefined;
}

/** Completes the module, so that TLC runs the service while it checks the assumptions. */
export const toGeneratedModule = (module: EvaluatorModule): Omit<GeneratedModule, "runDir"> => ({
  ...module,
  bundled: ["Conf_Service"],
  data: [...(module.data ?? []), "Conf_given == 0"],
  lines: [
    ...PICK_LOG_LINES,
    ...module.lines,
    ...module.properties.flatMap(({ define }, index) => define(`Conf_Property${index}`)),
    // TLC requires an initial predicate and a next-state action that use a variable. Its own model checker finds no
    // states in this module.
    `Conf_Init == IF Conf_given = 0 THEN Conf_label = 0 /\\ FALSE ELSE \\E Conf_tid \\in {Conf_given} : ${module.init}`,
    "Conf_Next == FALSE /\\ Conf_label' = 0",
    "ASSUME Conf_Serve(Conf_Mark)",
  ],
});

const PROPERTY_KINDS: readonly CheckedProperty["kind"][] = ["initial", "state", "step", "monitor"];

/** In the order in which Thresholds.java reads them. */
const JAVA_THRESHOLDS = [
  "leapTicks",
  "lookaheadMoves",
  "sweepWork",
  "trialMoves",
  "firstSuccessors",
  "cachedSearchStates",
  "cachedMonitorStates",
  "largeSetSize",
  "splitSetSize",
  "listedRangeSize",
  "quantifierValues",
  "graphPartSize",
  "queueFileStates",
  "queueStatesPerMiB",
] as const;

/** Returns the fields of `load`, which Server.java and Model.java read. */
export const encodeSettings = (module: EvaluatorModule, spec: LoadedSpec): string => {
  const variables = spec.model.variables.map(({ name }) => name);
  const encodeProperty = ({ kind, variables: read }: CheckedProperty): string =>
    encodeFields({
      kind: PROPERTY_KINDS.indexOf(kind),
      variables: read.map((name) => variables.indexOf(name)),
    });
  const { hasOpenChoices = false } = module;
  return encodeFields({
    threads: module.threads ?? 1,
    ...Object.fromEntries(JAVA_THRESHOLDS.map((name) => [name, thresholds[name]])),
    seed: module.seed ?? 1,
    countsLevels: module.countsLevels,
    variables,
    isPure: module.isPure,
    properties: module.properties.map(encodeProperty),
    actions: module.actions ?? [],
    weightedArguments: module.weightedArguments ?? [],
    coverage: encodePlan(module.coverage),
    hasOpenChoices,
    ...(hasOpenChoices && ownNameFields(spec)),
  });
};

/** Returns what ChoiceSites.java needs: the names in the cfg, and the definitions that the cfg replaces by values. */
const ownNameFields = ({ cfg }: LoadedSpec): Fields => {
  const assigned = cfg.constants.flatMap(({ kind, name }) => (kind === "value" ? name : []));
  return {
    cfgNames: tupleText(cfg.names.map(stringLiteral)),
    assignedNames: tupleText(assigned.map(stringLiteral)),
  };
};
