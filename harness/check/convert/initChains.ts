import path from "node:path";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import { memoize, once } from "../../common/collections.ts";
import type { Answer, Stop } from "../../evaluator/answer.ts";
import { evaluateDefinition } from "../../evaluator/evaluate.ts";
import { withEvaluator } from "../../evaluator/evaluator.ts";
import type { EvaluatorSession } from "../../evaluator/pool.ts";
import { INIT_CHAINS } from "../../quint/translation.ts";
import { createModelValueNames } from "../../spec/generate/moduleText.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { childValues, entriesOf, fromItf, int, sameValue, type TlaValue } from "../../spec/values/value.ts";
import { toModuleEvent } from "./authoredForms.ts";

// If the initializer of a Quint spec chains actions, `quint run` writes a state after each link. Only the last one is an
// initial state. The file does not say which that is, so its first states are compared with the chains of the spec.

/** A state of a chain, by variable. */
type ChainState = ReadonlyMap<string, TlaValue>;

/** The sequences of states that the initializer can pass through, longest first. */
type Chains = readonly (readonly ChainState[])[];

interface ChainedSpec extends DeclaredSpec {
  readonly findInitChains?: () => Promise<Answer<Chains>>;
}

/** An event of an ITF file. */
export interface ChainedEvent extends LocatedEvent {
  /** Why the chains are unknown. The file may then still have links, so a mismatch proves nothing. */
  readonly unknownChains?: Stop;
}

/** Lets a spec evaluate its chains, if it has any, when the first ITF file is read. */
export const withInitChains = (spec: DeclaredSpec, session: EvaluatorSession): ChainedSpec =>
  spec.modules.quint !== undefined && spec.model.exported.has(INIT_CHAINS)
    ? { ...spec, findInitChains: once(() => evaluateChains(spec, session)) }
    : spec;

const evaluateChains = async (spec: LoadedSpec, session: EvaluatorSession): Promise<Answer<Chains>> => {
  const [first] = spec.model.variables;
  const module = {
    name: "Conf_Chains",
    names: createModelValueNames(),
    lines: [`Conf_Answer == ${INIT_CHAINS}(${first?.name ?? "0"})`],
    init: "FALSE",
    properties: [],
    isPure: true,
    countsLevels: false,
  };
  const anyState = spec.model.variables.map(() => int(0));
  const answer = await withEvaluator(
    module,
    spec,
    { ...session, runDir: path.join(session.runDir, "chains") },
    (evaluator) => evaluateDefinition(evaluator, "Conf_Answer", anyState),
  );
  if (!answer.ok) return answer;
  const chains = childValues(answer.value).map((chain) => childValues(chain).map(toChainState));
  return { ok: true, value: chains.toSorted((left, right) => right.length - left.length) };
};

/** The value of each variable is in a tuple. */
const toChainState = (record: TlaValue): ChainState =>
  new Map(
    entriesOf(record).flatMap(([name, slot]) =>
      childValues(slot).map((value) => [name.kind === "string" ? name.value : "", value] as const),
    ),
  );

/**
 * Removes the states of an ITF file that precede the end of a chain. If several chains match, the longest leaves the
 * fewest steps to validate, and the run conforms if it does after any of them.
 */
export const withoutChainLinks = async (trace: Trace, spec: ChainedSpec): Promise<Trace> => {
  const { findInitChains, modelValues } = spec;
  if (findInitChains === undefined) return trace;
  const answer = await findInitChains();
  if (!answer.ok) {
    const events = trace.events.map((located): ChainedEvent => ({ ...located, unknownChains: answer.stop }));
    return { ...trace, events };
  }
  const initChains = answer.value;
  const states = trace.events
    .slice(0, initChains[0]?.length ?? 0)
    .map((located) => Object.entries(toModuleEvent(located, spec).event.state ?? {}))
    .map((fields) => fields.map(([name, value]) => [name, fromItf(value, modelValues)] as const));
  const isLogged = (state: ChainState, index: number): boolean =>
    states[index]?.length === state.size &&
    states[index].every(([name, value]) => state.has(name) && sameValue(state.get(name) ?? value, value));
  const isInitial = memoize((index: number) =>
    initChains.some((chain) => chain.slice(-1).every((end) => isLogged(end, index))),
  );
  // A file need not have the links. If it has, and only the end of the chain is wrong, the report is about that state.
  const hasWrongEnd = ({ length }: readonly ChainState[]): boolean =>
    length <= states.length && !isInitial(0) && !isInitial(length - 1);
  const chain =
    initChains.find((candidate) => candidate.every(isLogged)) ??
    initChains.find((candidate) => hasWrongEnd(candidate) && candidate.slice(0, -1).every(isLogged));
  if (chain === undefined || chain.length === 1) return trace;
  const events = trace.events.slice(chain.length - 1).map((located, index): LocatedEvent => {
    const { line, event } = located;
    return index === 0
      ? { line, event: { seq: 1, action: "Init", state: event.state ?? {} } }
      : { ...located, event: { ...event, seq: index + 1 } };
  });
  return { ...trace, events };
};
