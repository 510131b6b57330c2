import type { Problem } from "../../../traces/problem.ts";
import { joinNames } from "../../common/text.ts";
import type { StepVerdict } from "../driver.ts";

// With `TraceNext == Next \/ Extra`, a driver receives the actions inside `Next`. One that implements `Next` as a
// single action fails in many ways: it rejects these actions, throws, ignores them, or takes the same step for each.

/** The actions inside each next-state relation that another one extends. */
export type SplitRelations = ReadonlyMap<string, readonly string[]>;

const cause = (relation: string, actions: readonly string[]): string =>
  `another next-state relation extends ${relation}, so a driver receives ${joinNames(actions)} and never ${relation}`;

/** Returns the problem for a name that a driver uses as an action, although the spec has no such action. */
export const unknownActionProblem = (
  usage: string,
  name: unknown,
  spec: { readonly actions: readonly string[]; readonly splitRelations?: SplitRelations },
): Pick<Problem, "message" | "repair"> => {
  const message = `${usage}, which is not an action of the spec`;
  const [relation, actions = []] = [...(spec.splitRelations ?? [])].find(([key]) => key === name) ?? [];
  return relation === undefined
    ? { message, repair: `The actions are ${spec.actions.join(", ")}.` }
    : {
        message: `${message}: ${cause(relation, actions)}`,
        repair: `In the driver, replace ${relation} with ${actions.join(", ")}.`,
      };
};

/** Collects the verdicts of steps, and warns about each relation of which the driver seems to implement no action. */
export const watchSplitRelations = (relations: SplitRelations) => {
  const [matched, mismatched] = [new Set<string>(), new Set<string>()];
  const hasPassed = (action: string): boolean => matched.has(action) && !mismatched.has(action);
  return {
    onVerdict: (action: string, verdict: StepVerdict): void =>
      void (verdict === "matched" ? matched : mismatched).add(action),
    warnings: (): readonly Problem[] =>
      [...relations]
        .filter(([, actions]) => actions.some((action) => mismatched.has(action)) && !actions.some(hasPassed))
        .map(([relation, actions]) => ({
          code: "DRV002",
          message: `no action inside ${relation} has passed its tests: ${cause(relation, actions)}`,
          repair: `If the driver implements ${relation}, implement ${actions.join(", ")} in its place.`,
          about: [relation],
        })),
  };
};

export const isSplitRelationWarning = ({ code, about }: Problem): boolean =>
  code === "DRV002" && about !== undefined;
