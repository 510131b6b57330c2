import path from "node:path";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { Evaluator } from "../../evaluator/evaluator.ts";
import { encodeList, type Fields } from "../../evaluator/fields.ts";
import { encodeSpecValue } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import type { SpecState } from "../driver.ts";
import { problemsOfStop } from "../model/stopProblems.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { withModel, type ModelSession } from "../model/withModel.ts";
import { stateAt, type Behaviour, type RequestedStep } from "./behaviour.ts";
import { readBehaviour, type EncodedBehaviour } from "./readBehaviour.ts";
import { likelySamples } from "./sampledChoices.ts";

/** Thrown if TLC cannot generate a behaviour. */
export class GeneratorError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** What to compute in addition to the states and steps. It does not affect which steps are taken. */
export interface Detail {
  /** The fraction of the states that list all their transitions. The last state always does. */
  readonly expansionRate?: number;
  /** The actions for which a state lists all transitions if the behaviour takes one of them. */
  readonly openActions?: readonly string[];
}

interface WalkRequest extends Detail {
  /** Together with the seed, the number determines the walk. */
  readonly number: number;
  readonly length: number;
  /** The behaviour to continue. By default, the walk starts in a random initial state. */
  readonly after?: Behaviour;
}

export interface FollowRequest extends Detail {
  /** The behaviour to continue, or the values that select an initial state. */
  readonly from: Behaviour | SpecState;
  /** The values that the sampled choices of Init had in that initial state. */
  readonly initialSamples?: readonly TlaValue[] | undefined;
  readonly steps: readonly RequestedStep[];
  /** Samples only the ranges that exceed TLC's limit on the size of a set. */
  readonly listsRanges?: boolean;
  /**
   * By default, the result ends before the first impossible step. With this, such a step is replaced by one
   * whose arguments differ in about `tolerance` leaves at most, or else skipped.
   */
  readonly approximate?: { readonly tolerance: number; readonly seed: number; readonly maxLength: number };
}

/** Computes behaviours of a model with TLC's evaluator. Requests run concurrently. */
export interface BehaviourGenerator {
  readonly model: NumberedModel;
  readonly walk: (request: WalkRequest) => Promise<Behaviour>;
  readonly follow: (request: FollowRequest) => Promise<Behaviour>;
}

export interface GeneratorSession extends ModelSession {
  readonly seed: number;
  /** Whether to cache the walks from initial states, which do not depend on the implementation. */
  readonly cachesWalks?: boolean;
}

/** Runs TLC for the duration of a callback. Problems: SPC and CFG for invalid input, INC050 and INC090. */
export const withGenerator = <R>(
  spec: LoadedSpec,
  session: GeneratorSession,
  use: (generator: BehaviourGenerator) => Promise<R>,
): Promise<Result<R>> => {
  const runDir = path.join(session.runDir, "simulate");
  return withModel(spec, { ...session, runDir }, async (model, evaluator) => {
    try {
      return success(await use(createGenerator(model, evaluator, { ...session, runDir })));
    } catch (error) {
      if (error instanceof GeneratorError) return failure(error.problem);
      throw error;
    }
  });
};

/** Encodes the requests for the constructors of BehaviourWriter, SwarmWalk and PathFollower. */
const createGenerator = (
  model: NumberedModel,
  evaluator: Evaluator,
  { seed, runDir, cachesWalks = false }: GeneratorSession,
): BehaviourGenerator => {
  const { actions } = model;
  const send = async (
    method: "walk" | "follow",
    { expansionRate = 0, openActions = [], number = 0 }: Detail & { readonly number?: number },
    fields: Fields,
  ): Promise<Behaviour> => {
    const open = actions.flatMap((action, index) => (openActions.includes(action) ? [index] : []));
    const request = { expansionRate: `"${expansionRate}"`, seed, number, openActions: open, ...fields };
    const isTransient = !(cachesWalks && method === "walk" && fields["hasStart"] === false);
    const answer = await evaluator.request<EncodedBehaviour>(method, request, { isTransient });
    if (answer.ok) return readBehaviour(answer.value, model);
    const [problem] = problemsOfStop(answer.stop, model.spec, runDir);
    throw new GeneratorError({
      message: "TLC ended during the simulation",
      repair: "Run the command again. TLC's output is in the run directory.",
      ...problem,
      code: "INC090",
    });
  };
  const encodeStep = memoizeByIdentity((step: RequestedStep): string => encodeRequestedStep(step, model));
  return {
    model,
    walk: (request) => {
      const { length, after } = request;
      return send("walk", request, {
        offset: after?.transitions.length ?? 0,
        length,
        ...(after ? lastStateFields(after) : { hasStart: false }),
      });
    },
    follow: ({ from, initialSamples, steps, listsRanges = false, approximate, ...detail }) =>
      send("follow", detail, {
        listsRanges,
        isExact: approximate === undefined,
        distanceSeed: approximate?.seed ?? 0,
        tolerance: approximate?.tolerance ?? 0,
        maxLength: approximate?.maxLength ?? steps.length,
        ...("start" in from
          ? lastStateFields(from)
          : {
              hasStart: false,
              initialStep: encodeStep({
                changes: from,
                samples: initialSamples,
                suggested: likelySamples([...from.values()]),
              }),
            }),
        steps: steps.map(encodeStep),
      }),
  };
};

const encodeRequestedStep = (
  step: RequestedStep,
  { actions, variables, disjuncts }: NumberedModel,
): string => {
  const { action = "", args = {}, changes, samples = [] } = step;
  const lists = disjuncts.flatMap(({ label, parameters }) => (label.action === action ? [parameters] : []));
  const parameters =
    lists.find((list) => Object.keys(args).every((name) => list.includes(name))) ?? lists[0] ?? [];
  return [
    actions.indexOf(action),
    encodeOptional(parameters.map((name) => args[name])),
    encodeOptional(variables.map((name) => changes.get(name))),
    encodeValues(samples),
    encodeValues(step.suggested ?? likelySamples(Object.values(args))),
  ].join(" ");
};

const encodeOptional = (values: readonly (TlaValue | undefined)[]): string =>
  encodeList(values.map((value) => (value === undefined ? 0 : `1 ${encodeSpecValue(value)}`)));

const encodeValues = (values: readonly TlaValue[]): string => encodeList(values.map(encodeSpecValue));

const lastStateFields = (behaviour: Behaviour): Fields => {
  const { values, samples } = stateAt(behaviour);
  return {
    hasStart: true,
    position: behaviour.transitions.length,
    state: Array.from(values.values(), encodeSpecValue),
    samples: encodeValues(samples ?? []),
    followsSample: samples !== undefined,
  };
};
