import type { Random } from "../../../harness/oracles/differential/fixtures/random.ts";
import { canonicalText, int, string, type TlaValue } from "../../../harness/spec/values/value.ts";
import type { Run, Step } from "./runs.ts";
import type { Style } from "./styles.ts";
import type { Subject } from "./subjects.ts";

/** One value of the state that a record shows. */
export interface Fact {
  readonly variable: string;
  /** The node, if the variable is a function of the node. */
  readonly node?: TlaValue;
  readonly isSize: boolean;
  readonly value: TlaValue;
  readonly isWrong?: boolean;
}

/** All that a log shows of a step. The disguised log and the plain trace are both written from this. */
export interface Observation extends Pick<Step, "action" | "args"> {
  readonly facts: readonly Fact[];
}

export type ObservedRun = readonly Observation[];

/** Returns the name or number of a scalar value. */
export const idOf = (value: TlaValue | undefined): string | number | undefined => {
  if (value?.kind === "model") return value.name;
  if (value?.kind === "int") return Number(value.value);
  return value?.kind === "string" ? value.value : undefined;
};

export const observe = (run: Run, { nodes, clock, unlogged }: Subject, style: Style): ObservedRun =>
  run.map(({ action, args, before, after }) => {
    if (action === clock?.action) return { action, args, facts: [] };
    const actor = Object.values(args)
      .map(idOf)
      .find((id) => id !== undefined && nodes?.ids.includes(id));
    const facts = [...after].flatMap(([variable, value]): Fact[] => {
      if (unlogged?.includes(variable)) return [];
      const isChanged = canonicalText(value) !== canonicalText(before.get(variable) ?? value);
      if (style.state === "changed" && !isChanged && variable !== clock?.variable) return [];
      if (!nodes?.variables?.includes(variable)) return [{ variable, ...shown(value, style) }];
      return entriesOf(value)
        .filter(([node]) => style.state !== "acting" || idOf(node) === actor)
        .map(([node, part]) => ({ variable, node, ...shown(part, style) }));
    });
    return { action, args, facts };
  });

const shown = (value: TlaValue, { sizeSuffix }: Style) =>
  sizeSuffix !== undefined && "elements" in value
    ? { isSize: true, value: int(value.elements.length) }
    : { isSize: false, value };

const entriesOf = (value: TlaValue): readonly (readonly [TlaValue, TlaValue])[] => {
  if (value.kind === "function") return value.entries;
  if (value.kind === "record") return value.fields.map(([name, part]) => [string(name), part]);
  if (value.kind === "seq") return value.elements.map((part, index) => [int(index + 1), part]);
  throw new Error(`not a function: ${canonicalText(value)}`);
};

/**
 * Replaces one fact by a plausible value: one that its variable has elsewhere in the log, or else the next
 * integer. The result may still be a behaviour of the spec.
 */
export const mutate = (
  runs: readonly ObservedRun[],
  { clock }: Subject,
  { pick }: Random,
): readonly ObservedRun[] => {
  const facts = runs
    .flat()
    .flatMap((step) => step.facts.filter(({ variable }) => variable !== clock?.variable));
  const target = pick(facts);
  const others = facts
    .filter(
      ({ variable, value }) =>
        variable === target.variable && canonicalText(value) !== canonicalText(target.value),
    )
    .map(({ value }) => value);
  if (target.value.kind === "int") others.push(int(Number(target.value.value) + 1));
  const wrong = { ...target, value: others.length > 0 ? pick(others) : target.value, isWrong: true };
  return runs.map((run) =>
    run.map((step) => ({ ...step, facts: step.facts.map((fact) => (fact === target ? wrong : fact)) })),
  );
};
