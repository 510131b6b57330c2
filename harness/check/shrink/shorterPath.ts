import { leafOccurrences, occurrenceText } from "../../spec/actionContext.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { propertiesOf } from "../../spec/properties.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { runGenerated } from "../../spec/runModule.ts";
import { stateTuple, writeModule } from "../../spec/writeModule.ts";
import { toItf, type TlaValue } from "../../spec/value.ts";
import {
  decodeStrings,
  createModelValueNames,
  valueText,
  type ModelValueNames,
} from "../../spec/moduleText.ts";
import { tryParseTlaValue } from "../../spec/valueParser.ts";
import { classifyRun, type CounterexampleState } from "../../tlc/outcome.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { DivergingTrace, Candidate } from "./candidates.ts";
import { constantDefinitions } from "../module/batch.ts";
import { bindersWithoutLargeDomains } from "../module/binders.ts";
import { stepProperties } from "../module/traceSpec.ts";
import { mapWithoutStandIns } from "../input/values/mapValues.ts";
import { startEvents } from "../input/loggedStart.ts";

/** The timeout for the search. A longer search would cost more than it could save. */
const SEARCH_TIMEOUT_SECONDS = 30;

/**
 * Searches for a shorter path to a state in which the last event is known to be disallowed. In the returned
 * candidate, the preceding events are replaced by the states of that path, each with the name of its action.
 * Returns `none` if no shorter behaviour of the spec leads to such a state, and `unknown` if TLC did not
 * finish the search.
 */
export const findShorterPath = async (
  { trace, divergence }: DivergingTrace,
  spec: LoadedSpec,
  session: TlcSession,
): Promise<Candidate | "none" | "unknown"> => {
  // The frontier has the logged values, which TLC may be unable to represent.
  if (!mapWithoutStandIns(trace, spec, "shrink").ok) return "unknown";
  // The search starts in Init.
  if (startEvents(trace.events, spec).length > 0) return "unknown";
  const lastEvent = trace.events.at(-1)?.event;
  const targets = divergence.frontier.flatMap((state) => parseState(Object.entries(state), spec) ?? []);
  if (lastEvent === undefined || targets.length === 0 || trace.events.length < 2) return "none";
  const timeoutSeconds = Math.min(SEARCH_TIMEOUT_SECONDS, session.timeoutSeconds ?? Infinity);
  const names = createModelValueNames();
  const files = await writeModule(spec, {
    ...{ runDir: session.runDir, names },
    name: "Conf_Shorter",
    constants: constantDefinitions([trace], spec, names),
    lines: searchLines(trace, targets, spec, names),
    constraint: "Conf_StateHolds",
    view: "Conf_View",
    checks: { invariants: ["Conf_NotAtTarget"], checkDeadlock: false },
  });
  const outcome = classifyRun(await runGenerated(files, spec, { ...session, timeoutSeconds }));
  if (outcome.kind === "finished" && divergence.frontierStates === targets.length) return "none";
  if (outcome.kind !== "violated" || outcome.violationKind !== "invariant") return "unknown";
  const steps = outcome.states.slice(1);
  const events = steps.flatMap((state) => toEvent(state, spec) ?? []);
  return events.length < steps.length ? "unknown" : { header: trace.header, events: [...events, lastEvent] };
};

/** The values of all variables, keyed by name. */
type State = ReadonlyMap<string, TlaValue>;

/** Parses a state printed by TLC. Returns null if a value cannot be parsed. */
const parseState = (
  printedValues: readonly (readonly [name: string, text: string])[],
  { model }: LoadedSpec,
): State | null => {
  const texts = new Map(printedValues);
  const state = new Map<string, TlaValue>();
  for (const { name } of model.variables) {
    const value = tryParseTlaValue(texts.get(name) ?? "");
    if (value === null) return null;
    state.set(name, decodeStrings(value));
  }
  return state;
};

/**
 * Converts a state of the counterexample to an event with the complete state and, if events can name it, the
 * action.
 */
const toEvent = ({ action, values }: CounterexampleState, spec: LoadedSpec): TraceEvent | null => {
  const state = parseState(values, spec);
  if (state === null) return null;
  const step = action?.startsWith(STEP_PREFIX) === true ? Number(action.slice(STEP_PREFIX.length)) : 0;
  const name = leafOccurrences(spec)[step - 1]?.name;
  const loggedState = Object.fromEntries([...state].map(([variable, value]) => [variable, toItf(value)]));
  return { seq: 1, ...(name !== undefined && { action: name }), state: loggedState };
};

/**
 * The prefix of the generated action names, which end in a number starting at 1. TLC reports this name for
 * each step.
 */
const STEP_PREFIX = "Conf_SearchStep";

/**
 * Returns a module that makes TLC search breadth-first for the shortest behaviour that reaches one of the
 * target states. The behaviour must have fewer steps than the trace has before its last event, and must
 * satisfy the cfg's invariants and action properties.
 */
const searchLines = (
  { header, events }: Trace,
  targets: readonly State[],
  spec: LoadedSpec,
  names: ModelValueNames,
): readonly string[] => {
  const isTarget = (state: State): string =>
    [...state].map(([name, value]) => `(${name} = ${valueText(value, names)})`).join(" /\\ ");
  const constants = new Set(Object.keys(header.constants ?? {}));
  const steps = leafOccurrences(spec).map((occurrence) =>
    occurrenceText(occurrence, {
      beforeAction: [],
      afterAction: [],
      binders: bindersWithoutLargeDomains(occurrence, constants),
    }),
  );
  return [
    "VARIABLE Conf_depth",
    `Conf_View == ${stateTuple(spec)}`,
    `Conf_Init == (${spec.behaviour.init}) /\\ Conf_depth = 0`,
    `Conf_Deeper == Conf_Less(Conf_depth, ${events.length - 2}) /\\ Conf_depth' = Conf_Inc(Conf_depth)`,
    "Conf_StepHolds == TRUE",
    ...stepProperties(spec).map(({ text }) => `  /\\ (${text})`),
    ...steps.map(
      (text, index) => `${STEP_PREFIX}${index + 1} == Conf_Deeper /\\ (${text}) /\\ Conf_StepHolds`,
    ),
    `Conf_Next == ${steps.map((_, index) => `${STEP_PREFIX}${index + 1}`).join(" \\/ ")}`,
    "Conf_StateHolds == TRUE",
    ...propertiesOf(spec.cfg, spec.model).state.map(({ text }) => `  /\\ (${text})`),
    `Conf_NotAtTarget == ~ (FALSE ${targets.map((state) => `\\/ (${isTarget(state)})`).join(" ")})`,
  ];
};
