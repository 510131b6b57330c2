import { isCompleteProjection } from "../compare.ts";
import type { ReplayDriver } from "../driver.ts";
import { explainExchange, isOpenAction, mainResult, type Exchange } from "../hiddenChoices.ts";
import { append, prefixOf, stateAt, type Behaviour, type Transition } from "./behaviour.ts";
import type { BehaviourGenerator } from "./generator.ts";

// The counterpart of hiddenChoices.ts without a graph. TLC has to expand each alternative state, so that is only
// done once the implementation appears to differ.

/** What the implementation has done. */
export interface Observations<World> {
  readonly driver: ReplayDriver<World>;
  /** The exchange for each step of the behaviour, or null if the state after that step was loaded. */
  readonly exchanges: (Exchange<World> | null)[];
  /** The behaviours that explained the steps up to a position, if they are known already. */
  known?: { readonly position: number; readonly behaviours: readonly Behaviour[] } | undefined;
}

const MAX_ALTERNATIVES = 500;

/**
 * Returns the behaviours that explain both the observations and one more exchange, which `expected` does not
 * allow in its last state. Returns "unknown" if there are too many, or if TLC cannot evaluate the spec.
 * `isNegative` means that the exchange is a negative test, which adds no step.
 */
export const findAlternativeBehaviours = async <World>(
  { follow, model }: BehaviourGenerator,
  expected: Behaviour,
  observations: Observations<World>,
  { last, isNegative }: { readonly last: Exchange<World>; readonly isNegative: boolean },
): Promise<readonly Behaviour[] | "unknown"> => {
  const { driver, exchanges } = observations;
  const start = findFirstDoubt(expected, observations);
  if (start === null) return [];
  let { behaviours } = start;
  const remaining = exchanges
    .slice(start.position, expected.transitions.length)
    .filter((item) => item !== null);
  for (const exchange of [...remaining, last]) {
    // Requesting the step makes TLC mark its outcomes that leave the constraints.
    const steps = [{ action: exchange.request.action, changes: new Map() }];
    const expand = async (from: Behaviour): Promise<Behaviour> =>
      append(from, prefixOf(await follow({ from, steps, expansionRate: 1, openActions: model.actions }), 0));
    const byState = new Map<number, Behaviour>();
    for (const behaviour of await Promise.all(behaviours.map(expand))) {
      const transitions = explainAfter(driver, behaviour, exchange);
      if (transitions === "unknown" || !stateAt(behaviour).isExpanded) return "unknown";
      for (const transition of transitions) {
        const isUnchanged = transition === null || (exchange === last && isNegative);
        const next = isUnchanged
          ? behaviour
          : { ...behaviour, transitions: [...behaviour.transitions, transition] };
        byState.set(stateAt(next).fingerprint, next);
      }
    }
    if (byState.size > MAX_ALTERNATIVES) return "unknown";
    behaviours = [...byState.values()];
  }
  return behaviours;
};

const explainAfter = <World>(
  driver: ReplayDriver<World>,
  behaviour: Behaviour,
  exchange: Exchange<World>,
  position?: number,
) => {
  const { values, outgoing } = stateAt(behaviour, position);
  const stepOf = ({ step }: Transition) => step.requested;
  const targetOf = ({ target }: Transition) => target.values;
  return explainExchange(driver, { values, transitions: outgoing, stepOf, targetOf }, exchange);
};

/**
 * Returns the position from which the implementation may have been in several states, and the behaviours up to
 * there. Returns null if it is certainly in the last state of `expected`.
 */
export const findFirstDoubt = <World>(
  expected: Behaviour,
  { driver, exchanges, known }: Observations<World>,
): NonNullable<Observations<World>["known"]> | null => {
  let first: number | null = null;
  for (let position = expected.transitions.length - 1; position >= (known?.position ?? 0); position -= 1) {
    const exchange = exchanges[position];
    const result = exchange && mainResult(exchange.results);
    const { values, fingerprint } = stateAt(expected, position + 1);
    if (!exchange || result?.kind !== "taken" || isCompleteProjection(values, driver.project(result.world))) {
      known = undefined;
      break;
    }
    if (!isOpenAction(driver, exchange.request.action)) continue;
    const outcomes = explainAfter(driver, expected, exchange, position);
    if (outcomes === "unknown" || outcomes.some((outcome) => outcome?.target.fingerprint !== fingerprint))
      first = position;
  }
  if (known !== undefined && known.behaviours.length > 1) return known;
  return first === null ? null : { position: first, behaviours: [prefixOf(expected, first)] };
};
