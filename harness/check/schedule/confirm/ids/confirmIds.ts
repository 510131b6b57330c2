import type { Trace } from "../../../../../traces/format/trace.ts";
import { groupBy } from "../../../../../traces/groupBy.ts";
import { searchAgain, toTrialSession, type Confirmation } from "../confirmation.ts";
import { validateSources, type RunFinding } from "../../validateSources.ts";
import { findCfgMembers } from "./cfgMembers.ts";
import { reviewIdSets, type IdTrial } from "./idDoubts.ts";
import { largestSizes, type SetSizes } from "./idleMembers.ts";
import type { DeclaredSpec } from "../../../../spec/load/declarations.ts";
import type { MeteredSession } from "../../session.ts";
import { fromItf, canonicalText } from "../../../../spec/values/value.ts";
import { collectReachable, symbolsUsedBy, type BoundGroup } from "../../../../spec/syntax/expression.ts";
import type { Divergence } from "../../../checkReport.ts";
import { occurrencesWith } from "../../../convert/loggedPicks.ts";
import { boundArgumentsOf } from "../../../matcher/binders.ts";
import type { TraceOutcome } from "../../../decide/traceOutcome.ts";

/** Finds out whether the findings depend on `"ids"`. */
export const confirmIds = async (spec: DeclaredSpec, session: MeteredSession): Promise<Confirmation> => {
  const members = await findCfgMembers(spec, session);
  const waiting: {
    readonly decided: RunFinding;
    readonly original: Trace;
    readonly trials: readonly IdTrial[];
  }[] = [];
  const reviewRun = (decided: RunFinding, trace: Trace, sizes?: SetSizes): RunFinding | undefined => {
    if (decided.outcome.report.verdict === "inconclusive") return decided;
    const { outcome, trials } = reviewIdSets(trace, decided.outcome, { members, sizes }, spec);
    if (trials.length === 0) return { ...decided, outcome: withUnloggedIds(outcome, trace, spec) };
    waiting.push({ decided: { ...decided, outcome }, original: trace, trials });
    return undefined;
  };
  // The other runs of the same logs may show that a set is larger than in the cfg.
  const named: (readonly [RunFinding, Trace])[] = [];
  const review: Confirmation["review"] = (decided) => {
    const { logged, position } = decided;
    if (logged?.idSets === undefined) return decided;
    if (position === undefined) return reviewRun(decided, logged);
    named.push([decided, logged]);
    return undefined;
  };
  const finish: Confirmation["finish"] = async () => {
    const settled = [...groupBy(named, ([{ run }]) => run).values()].flatMap((runs) => {
      const sizes = largestSizes(runs.flatMap(([, { idSets = [] }]) => idSets));
      return runs.flatMap(([decided, trace]) => reviewRun(decided, trace, sizes) ?? []);
    });
    const traces = waiting.flatMap(({ trials }) => trials.map(({ trace }) => trace));
    // A trial has no result if its sets are refused, for example by an ASSUME.
    const { results } = await searchAgain(traces, {
      search: validateSources,
      spec,
      session: toTrialSession(session, "larger-sets"),
    });
    const tried = waiting.map(({ decided, original, trials }) => {
      const outcome = trials.reduce((current, { trace, withDoubt }) => {
        const [{ verdict }, trial] = [current.report, results.get(trace)?.outcome.report];
        return verdict === "inconclusive" || trial?.verdict === verdict ? current : withDoubt(current, trial);
      }, decided.outcome);
      const { matched } = decided.outcome.report;
      const isSameWithMore = trials.every(
        ({ trace }) => results.get(trace)?.outcome.report.matched === matched,
      );
      return { ...decided, outcome: isSameWithMore ? outcome : withUnloggedIds(outcome, original, spec) };
    });
    return { confirmed: [...settled, ...tried] };
  };
  return { review, finish };
};

// A set of `"ids"` lacks the members that no event names, so a step that does not log its member may find none left.

/** Adds the sets of ids from which the disabled action of a divergence chooses a member that the event does not log. */
const withUnloggedIds = (outcome: TraceOutcome, { idSets = [] }: Trace, spec: DeclaredSpec): TraceOutcome => {
  const { divergence } = outcome.report;
  const kind = divergence?.why[0]?.kind;
  if (divergence === undefined || (kind !== "guard" && kind !== "disabled")) return outcome;
  const choices = listUnloggedChoices(divergence, spec);
  const unloggedIds = idSets.flatMap(({ name: constant, ids }) => {
    const uid = spec.model.constants.find(({ name }) => name === constant)?.uid ?? "";
    const choice = choices.find(({ domain }) => domain && symbolsUsedBy(domain, spec.model).has(uid));
    if (choice === undefined) return [];
    const members = ids.slice(0, MAX_MEMBERS).map((id) => canonicalText(fromItf(id, spec.modelValues)));
    const set = `{${[...members, ...(ids.length > MAX_MEMBERS ? ["..."] : [])].join(", ")}}`;
    return { constant, set, argument: choice.name };
  });
  if (unloggedIds.length === 0) return outcome;
  return { ...outcome, report: { ...outcome.report, divergence: { ...divergence, unloggedIds } } };
};

const MAX_MEMBERS = 5;
const CHOICES: ReadonlySet<string> = new Set(["$BoundedExists", "$BoundedChoose"]);

/** Lists the symbols that are chosen around or inside the event's action, unless the event logs them. */
const listUnloggedChoices = (
  { action, args }: Divergence,
  spec: DeclaredSpec,
): readonly (Pick<BoundGroup, "domain"> & { readonly name: string })[] => {
  const nameOf = (uid: string): string => spec.model.parameters.get(uid)?.name ?? uid;
  return occurrencesWith(action ?? undefined, Object.keys(args), spec)
    .flatMap((occurrence) => [
      ...occurrence.binders.flatMap((binder) =>
        boundArgumentsOf(binder, occurrence.args, []).map(({ uid, parameter }) => ({
          name: parameter ?? nameOf(uid),
          domain: binder.group.domain,
        })),
      ),
      ...collectReachable([occurrence.definition.body], spec.model)
        .expressions.flatMap((part) =>
          part.kind === "apply" && CHOICES.has(part.operator.name) ? part.bound : [],
        )
        .flatMap(({ uids, domain }) => uids.map((uid) => ({ name: nameOf(uid), domain }))),
    ])
    .filter(({ name }) => !Object.hasOwn(args, name));
};
