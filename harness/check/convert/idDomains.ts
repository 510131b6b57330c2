import { memoize, memoizeByIdentity } from "../../common/collections.ts";
import { occurrencesOf } from "../../spec/actions/actionContext.ts";
import { hasArgument, splitAtPicks } from "../../spec/actions/branchPicks.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";

/** For an event and a parameter or choice, returns the constant or `STRING` from which the spec always takes it, or "". */
export const domainsOf = memoizeByIdentity((spec: DeclaredSpec) =>
  memoize(
    (action: string) =>
      memoize((argument: string): string => {
        const occurrences = spec.declarations.compose.has(action) ? [] : occurrencesOf(action, spec.shape);
        const branches = occurrences.flatMap((occurrence) =>
          hasArgument(occurrence, argument)
            ? occurrence
            : splitAtPicks(occurrence).filter((branch) => hasArgument(branch, argument)),
        );
        const [name = "", ...others] = new Set(
          branches.map(({ args, binders }) => {
            const text = args.find(({ parameter }) => parameter === argument)?.text ?? "";
            const domain = binders.find(({ names }) => names.includes(text))?.group.domain;
            const { uid, name: set } = domain?.kind === "apply" ? domain.operator : {};
            return set === "STRING"
              ? set
              : spec.model.constants.find((constant) => constant.uid === uid)?.name;
          }),
        );
        return others.length === 0 ? name : "";
      }, String),
    String,
  ),
);
