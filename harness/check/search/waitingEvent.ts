import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { EnabledAction, BlockedEvent, DivergenceReason } from "../checkReport.ts";
import { isStateAssertion, type ExpandedStep } from "../convert/composition.ts";
import type { StateShape } from "../matcher/requiredValue.ts";

/** Returns the strings in the steps' arguments that are model values, sorted by name. */
export const modelValuesIn = (
  steps: readonly Pick<EnabledAction, "args">[],
  { modelValues }: Pick<StateShape, "modelValues">,
): readonly string[] => {
  const names = new Set<string>();
  const visit = (value: unknown): void => {
    if (typeof value === "string" && modelValues.has(value)) names.add(value);
    if (typeof value === "object" && value !== null) Object.values(value).forEach(visit);
  };
  for (const { args } of steps) visit(args);
  return [...names].toSorted();
};

/**
 * Describes the next event of a process that cannot continue. `blocker` is an unmatched event that happens
 * before it.
 */
export const toWaitingEvent = (
  step: ExpandedStep,
  { reasons, blocker }: { readonly reasons: readonly DivergenceReason[]; readonly blocker?: LocatedEvent },
  spec: LoadedSpec,
): BlockedEvent => {
  const { line, file, event, checkedEvent, part } = step;
  const { action = null, args = {} } = checkedEvent ?? event;
  const names = modelValuesIn([{ args }], spec);
  return {
    line,
    ...(file !== undefined && { file }),
    action: part?.event ?? action,
    args,
    ...(isStateAssertion(step) && { assertion: true }),
    why: reasons,
    ...(names.length > 0 && { modelValues: names }),
    ...(blocker && {
      after: { line: blocker.line, ...(blocker.file !== undefined && { file: blocker.file }) },
    }),
  };
};
