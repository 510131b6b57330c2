import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { encodeList } from "../../check/search/searchInput.ts";
import { memoizeByIdentity } from "../../collections.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { printValue, quote, type TlaValue, type ValueStyle } from "../../spec/value.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { SpecState } from "../driver.ts";
import { findInstances } from "../graph/instances.ts";
import { stateAt, type Behaviour, type RequestedStep } from "./behaviour.ts";
import { connectGenerator, GeneratorError, type GeneratorConnection } from "./generatorConnection.ts";
import { readBehaviour } from "./readBehaviour.ts";
import { createSimulationModel, type SimulationModel } from "./simulationModel.ts";
import { writeSimulationModule } from "./simulationModule.ts";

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
  readonly steps: readonly RequestedStep[];
  /**
   * By default, the result ends before the first impossible step. With this, such a step is replaced by one
   * whose arguments differ in about `tolerance` leaves at most, or else skipped.
   */
  readonly approximate?: { readonly tolerance: number; readonly seed: number; readonly maxLength: number };
}

/** Computes behaviours of a model with TLC's evaluator. Requests run concurrently. */
export interface BehaviourGenerator {
  readonly model: SimulationModel;
  readonly walk: (request: WalkRequest) => Promise<Behaviour>;
  readonly follow: (request: FollowRequest) => Promise<Behaviour>;
}

export interface GeneratorSession extends TlcSession {
  readonly seed: number;
  /** Whether the JVM's optimizing compiler pays off. */
  readonly isLongRun?: boolean;
}

/** Runs TLC for the duration of a callback. Problems: SPC and CFG for invalid input, INC050 and INC090. */
export const withGenerator = async <R>(
  spec: LoadedSpec,
  { isLongRun = false, ...session }: GeneratorSession,
  use: (generator: BehaviourGenerator) => Promise<R>,
): Promise<Result<R>> => {
  const instances = await findInstances(spec, session);
  if (!instances.ok) return instances;
  const model = createSimulationModel(spec, instances.value);
  const module = await writeSimulationModule(model, {
    ...session,
    runDir: path.join(session.runDir, "simulate"),
  });
  const connection = await connectGenerator({ ...module, isLongRun }, spec, session);
  if (!connection.ok) return connection;
  try {
    return success(await use(createGenerator(model, connection.value, session.seed)));
  } catch (error) {
    if (error instanceof GeneratorError) return failure(error.problem);
    throw error;
  } finally {
    await connection.value.close();
  }
};

/** Encodes the requests for the constructors of BehaviourWriter, SwarmWalk and PathFollower. */
const createGenerator = (
  model: SimulationModel,
  connection: GeneratorConnection,
  seed: number,
): BehaviourGenerator => {
  const { actions, variables, disjuncts } = model;
  const send = async (
    { expansionRate = 0, openActions = [], number = 0 }: Detail & { readonly number?: number },
    words: readonly (string | number)[],
  ): Promise<Behaviour> => {
    const open = actions.flatMap((action, index) => (openActions.includes(action) ? [index] : []));
    const request = [`"${expansionRate}"`, seed, number, encodeList(open), ...words].join(" ");
    return readBehaviour(await connection.request(request), model);
  };
  const encodeVariables = (state: SpecState): string =>
    encodeOptional(variables.map((name) => state.get(name)));
  const encodeStep = memoizeByIdentity(({ action = "", args = {}, changes }: RequestedStep): string => {
    const { parameters = [] } = disjuncts.find(({ label }) => label.action === action) ?? {};
    return `${actions.indexOf(action)} ${encodeOptional(parameters.map((name) => args[name]))} ${encodeVariables(changes)}`;
  });
  return {
    model,
    walk: (request) => {
      const { number, length, after } = request;
      return send(request, [
        "walk",
        seed,
        number,
        after?.transitions.length ?? 0,
        length,
        after ? encodeLastState(after) : 0,
      ]);
    },
    follow: ({ from, steps, approximate, ...detail }) =>
      send(detail, [
        "follow",
        ...(approximate
          ? [0, approximate.seed, approximate.tolerance, approximate.maxLength]
          : [1, 0, 0, steps.length]),
        "start" in from ? encodeLastState(from) : `0 ${encodeVariables(from)}`,
        encodeList(steps.map(encodeStep)),
      ]),
  };
};

/** The syntax of Input.java. SANY does not read these values, so strings need no encoding. */
const VALUE_STYLE: ValueStyle = {
  ...createModelValueNames().style,
  modelValue: (name) => `Conf_Model(${quote(name)})`,
  transformText: (text) => text,
  literal: quote,
  emptySequence: "<<>>",
};

const encodeValue = memoizeByIdentity((value: TlaValue): string => printValue(value, VALUE_STYLE));

const encodeOptional = (values: readonly (TlaValue | undefined)[]): string =>
  encodeList(values.map((value) => (value === undefined ? 0 : `1 ${encodeValue(value)}`)));

const encodeLastState = (behaviour: Behaviour): string =>
  [1, behaviour.transitions.length, ...Array.from(stateAt(behaviour).values.values(), encodeValue)].join(" ");
