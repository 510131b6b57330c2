import type { Trace } from "../../../../traces/format/trace.ts";
import { fromItf, canonicalText } from "../../../spec/values/value.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { collectReachable, symbolsUsedBy, type BoundGroup } from "../../../spec/syntax/expression.ts";
import type { Divergence } from "../../checkReport.ts";
import { occurrencesWith } from "../../input/loggedPicks.ts";
import { boundArgumentsOf } from "../../module/binders.ts";
import type { TraceOutcome } from "../../result/traceOutcome.ts";

// A set of `"ids"` lacks the members that no event names, so a step that does not log its member may find none left.

/** Adds the sets of ids from which the disabled action of a divergence chooses a member that the event does not log. */
export const withUnloggedIds = (
  outcome: TraceOutcome,
  { idSets = [] }: Trace,
  spec: LoadedSpec,
): TraceOutcome => {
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
  spec: LoadedSpec,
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
