import type { ItfValue } from "../../../../../traces/format/itf.ts";
import type { IdSet, Trace } from "../../../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../../../spec/load/declarations.ts";
import { joinNames, pluralize } from "../../../../common/text.ts";
import { toIdConstant } from "../../../convert/idConstants.ts";
import { atomText } from "../../../convert/values/loggedAtoms.ts";
import { addDoubt, toInconclusive, type TraceOutcome } from "../../../decide/traceOutcome.ts";
import { describeTrial } from "../confirmation.ts";
import type { CfgMembers } from "./cfgMembers.ts";
import { higherMembers, idleMembers, nodesOfLogs, type SetSizes } from "./idleMembers.ts";
import { findStaleMembers } from "./staleMembers.ts";

// `"ids"` guesses that a set has only the members that a run's events name. Whether a verdict depends on that is found
// out by validating the run again with larger sets. Such a trial can make a verdict doubtful, but never decides one.

type Report = TraceOutcome["report"];

/** A run with larger sets of ids. */
export interface IdTrial {
  readonly trace: Trace;
  /** Returns the outcome of the original run, if the trial does not confirm its verdict. */
  readonly withDoubt: (outcome: TraceOutcome, trial: Report | undefined) => TraceOutcome;
}

/** What the cfg, and the other runs of the same logs, say about the sets. */
interface KnownMembers {
  readonly members: CfgMembers;
  readonly sizes: SetSizes | undefined;
}

/** Adds the doubts about the ids of a decided run that need no search, and returns the trials for the others. */
export const reviewIdSets = (
  trace: Trace,
  searched: TraceOutcome,
  known: KnownMembers,
  spec: DeclaredSpec,
): { readonly outcome: TraceOutcome; readonly trials: readonly IdTrial[] } => {
  const { idSets: sets = [] } = trace;
  const stale = sets.flatMap(
    (set) =>
      findStaleMembers(set, known.members.get(set.name) ?? [], { trace, outcome: searched }, spec) ?? [],
  );
  const diverges = searched.report.verdict === "diverges";
  const { doubt } = stale.find(({ causesMismatch }) => causesMismatch) ?? {};
  if (doubt !== undefined) {
    const reason = `${doubt.message}. ${doubt.repair ?? ""}`;
    return { outcome: toInconclusive(trace.file, searched, { cause: "ids", reason }), trials: [] };
  }
  return {
    outcome: stale.reduce((outcome, entry) => addDoubt(outcome, entry.doubt), searched),
    trials: [...(diverges ? tryComparedValues(trace, sets) : []), ...tryIdleMembers(trace, sets, known)],
  };
};

const withMembers = (
  trace: Trace,
  sets: readonly (IdSet & { readonly added: readonly ItfValue[] })[],
): Trace => {
  const larger = Object.fromEntries(
    sets.map(({ name, ids, added }) => [name, toIdConstant([...ids, ...added])]),
  );
  const constants = { ...trace.header.constants, ...larger };
  return { ...trace, header: { ...trace.header, constants } };
};

const tryIdleMembers = (
  trace: Trace,
  sets: readonly IdSet[],
  { members, sizes: inOtherRuns }: KnownMembers,
): readonly IdTrial[] => {
  const nodes = [...new Set(trace.events.flatMap(({ event }) => event.node ?? []))];
  const files = [...new Set(trace.events.flatMap(({ file, log = file }) => log ?? []))];
  const nodesFor = ({ ids }: IdSet) =>
    nodes.length > 0 || files.length < 2 ? nodes : nodesOfLogs(files, ids);
  const filled = sets
    .map((set) => ({
      ...set,
      added: idleMembers(set.ids, members.get(set.name), set.reserved, {
        nodes: nodesFor(set),
        size: inOtherRuns?.get(set.name),
      }),
    }))
    .filter(({ added }) => added.length > 0);
  if (filled.length === 0) return [];
  const names = filled.map(({ name }) => name);
  const sizes = filled.map(
    ({ name, ids, added }) =>
      `${pluralize(ids.length, "member")} of ${name}, ${members.has(name) ? `which may have ${ids.length + added.length}` : "and the cfg gives no size"}`,
  );
  const lines = filled.map(
    ({ name, ids }) =>
      `${name} = {${[...ids.slice(0, 3).map((id) => (typeof id === "string" ? JSON.stringify(id) : atomText(id))), "..."].join(", ")}}`,
  );
  const withDoubt: IdTrial["withDoubt"] = (outcome, trial) =>
    addDoubt(outcome, {
      code: "CFG130",
      message: `the events name only ${sizes.join("; ")}; with further members that log nothing, the run ${describeTrial(trial)}`,
      repair: `Write all real ids in the cfg, as in ${lines.join(" and ")}, and remove ${joinNames(names)} from constants in the config file.`,
      about: names,
    });
  // The first idle members are small, but the winner of an election may have to be the highest of all. So if the spec
  // orders numeric ids, low members, high members and half of each are tried.
  const withHigher = (share: number) =>
    filled.flatMap((set) => {
      const count = Math.floor(set.added.length * share);
      const added = set.isOrdered && count > 0 && higherMembers(set.ids, members.get(set.name) ?? [], count);
      return added ? { ...set, added: [...set.added.slice(0, -count), ...added] } : [];
    });
  return [filled, withHigher(1), withHigher(1 / 2)].flatMap((larger) =>
    larger.length === 0 ? [] : { trace: withMembers(trace, larger), withDoubt },
  );
};

const tryComparedValues = (trace: Trace, sets: readonly IdSet[]): readonly IdTrial[] => {
  const larger = sets.flatMap((set) => (set.compared.length === 0 ? [] : { ...set, added: set.compared }));
  if (larger.length === 0) return [];
  const additions = larger.map(({ name, added }) => `${name} also has ${joinNames(added.map(atomText))}`);
  const withDoubt: IdTrial["withDoubt"] = (outcome, trial) =>
    trial?.verdict !== "conforms"
      ? outcome
      : toInconclusive(trace.file, outcome, {
          cause: "ids",
          reason: `"ids" may have missed a member: if ${additions.join(" and ")}, the run conforms. List the members in the cfg, or compute the constant with a function`,
        });
  return [{ trace: withMembers(trace, larger), withDoubt }];
};
