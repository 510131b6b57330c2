import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { isOperation } from "../../../traces/ordering/times.ts";
import { namesOfCall, splitActionNames } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { signatureOf } from "../../spec/actions/specSignature.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { ConfigAdvice } from "../checkReport.ts";
import { applyDeclarations } from "../assemble/applyDeclarations.ts";
import { authorNameOf } from "../convert/authoredNames.ts";
import { setsInitialState } from "../convert/loggedStart.ts";
import { withInitialEvent } from "../assemble/runSetup.ts";
import { footprintsOf, onlyReads } from "../matcher/analysis/footprint.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";

/** A change of the config file that may let a diverging run match. */
export interface ConfigChange {
  /** The actions that become silent, in addition to those that already are. */
  readonly silent: readonly string[];
  readonly startFrom?: ConfigAdvice["startFrom"];
}

/**
 * Returns the actions that are not silent yet, and that none of the logged action names covers. Read-only actions are
 * left out, because they lead to no other state.
 */
export const findUnloggedActions = (
  loggedNames: readonly string[],
  spec: DeclaredSpec,
): readonly string[] => {
  const logged = new Set(loggedNames.flatMap((name) => splitActionNames(name)));
  const leaves = spec.shape.occurrences.filter(({ leaf }) => leaf);
  const loggedLeaves = leaves.filter((leaf) => namesOfCall(leaf).some((name) => logged.has(name)));
  // An event without an action may be a step of any action.
  if (loggedLeaves.length === 0) return [];
  const known = new Set(
    [...loggedLeaves, ...(planSilentSteps(spec)?.occurrences ?? [])].map(({ name }) => name),
  );
  const mayWrite = (action: string): boolean => !onlyReads(footprintsOf(spec)({ seq: 0, action }));
  return [...new Set(leaves.map(({ name }) => name))].filter((name) => !known.has(name) && mayWrite(name));
};

/** Returns what a run could start from instead of an initial state of the spec. */
export const findStart = ({ events, order }: Trace, spec: DeclaredSpec): ConfigChange["startFrom"] => {
  const [first] = events;
  // With a single event, nothing would confirm the start.
  if (first === undefined || events.length < 2 || spec.declarations.start !== undefined) return undefined;
  if (setsInitialState(first, spec)) return "init";
  // Otherwise the event must be the first in every order.
  if (isOperation(first.event) || (order !== undefined && !isTotalOrder(order))) return undefined;
  return (["before", "state"] as const).find((field) => Object.keys(first.event[field] ?? {}).length > 0);
};

/** Returns the keys of the config file, with the names that the author of the spec uses. */
export const toConfigKeys = (
  { silent, startFrom }: ConfigChange,
  spec: DeclaredSpec,
): ConfigAdvice["config"] => {
  const actions = signatureOf(spec)?.actions ?? [];
  const allSilent = [...spec.declarations.silent, ...silent];
  return {
    ...(silent.length > 0 && { silent: allSilent.map((name) => authorNameOf(actions, name)) }),
    ...(startFrom !== undefined && { start: "logged" }),
  };
};

/** Returns the spec and the run as they are for a user who follows the advice, or undefined if that is an error. */
export const applyChange = (change: ConfigChange, trace: Trace, spec: DeclaredSpec) => {
  const declarations = { ...spec.declarations, ...toConfigKeys(change, spec) };
  const changed = applyDeclarations(spec, declarations, { silentOnCommandLine: false });
  return changed.ok ? { spec: changed.value, trace: withStart(trace, change, spec) } : undefined;
};

const withStart = (trace: Trace, { startFrom }: ConfigChange, spec: LoadedSpec): Trace => {
  if (startFrom !== "before" && startFrom !== "state") return trace;
  const [first, ...others] = trace.events;
  const renumber = (located: LocatedEvent, index: number): LocatedEvent => ({
    ...located,
    event: { ...located.event, seq: index + 1 },
  });
  const events = startFrom === "before" ? trace.events : others.map(renumber);
  // The order is total, so the list of events expresses it.
  return withInitialEvent({ ...trace, events, order: undefined }, first?.event[startFrom] ?? {}, spec);
};
