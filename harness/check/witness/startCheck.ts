import { initialAction } from "../../spec/actions/behaviour.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { entriesOf, interpretationsOf, sameValue, type TlaValue } from "../../spec/values/value.ts";
import { initialChoices } from "../matcher/initialValues.ts";
import { startParts } from "../matcher/startStates.ts";
import type { Witness } from "../search/witness.ts";
import { stripParentheses } from "./actionCheck.ts";
import type { WitnessNames } from "./names.ts";

export interface StartCheck {
  /** The formula that the first state must satisfy. */
  readonly text: string;
  /** The definitions that the formula needs in the data module. */
  readonly definitions: readonly string[];
  readonly notCovered: readonly string[];
}

/** Returns the check that a witness starts in an initial state, except for the parts that a logged start replaces. */
export const buildStartCheck = ({ steps }: Witness, spec: DeclaredSpec, names: WitnessNames): StartCheck => {
  const parts = startParts(
    steps.flatMap(({ event }) => event ?? []),
    spec,
  );
  if (parts.length === 0)
    return {
      text: stripParentheses(names.makeReadable(spec.behaviour.init)),
      definitions: [],
      notCovered: [],
    };
  const replaced = new Set(parts.map(({ variable }) => variable));
  const notCovered = [
    `That the spec can reach the first state, in which the logged start replaces ${[...replaced].join(", ")}.`,
  ];
  const keyTable = names.nameFor("StartKeys");
  const keyTexts: string[] = [];
  const variables = spec.model.variables.map(({ name }) => name);
  const equalElsewhere = [...replaced].flatMap((name) => {
    const paths = parts
      .filter(({ variable }) => variable === name)
      .map(({ keys }) =>
        actualKeys(keys, steps[0]?.state[variables.indexOf(name)])
          .map((key) => `[${keyTable}[${keyTexts.push(names.value(key))}]]`)
          .join(""),
      );
    const updates = paths.map((path) => `!${path} = ${name}${path}`);
    return paths.includes("") ? [] : `${name} = [${name}' EXCEPT ${updates.join(", ")}]`;
  });
  // The set from which Init chooses a replaced variable may be infinite. It is not enumerated if Init allows the
  // logged value, or if no other variable depends on the choice.
  const choices = initialChoices(spec).filter(({ variable }) => replaced.has(variable));
  const freeChoices = choices.filter(
    ({ variable, isIndependent }) =>
      isIndependent && parts.some((part) => part.variable === variable && part.keys.length === 0),
  );
  const init = names.makeReadable(initialAction(spec, new Set(freeChoices.map(({ conjunct }) => conjunct))));
  const unchanged = variables.filter((name) => !replaced.has(name));
  const enabled = (fixed: readonly string[]): string =>
    `ENABLED (${[...fixed.map((name) => `${name}' = ${name}`), init, ...equalElsewhere].join(" /\\ ")})`;
  const chosen = choices.filter((choice) => !freeChoices.includes(choice)).map(({ variable }) => variable);
  return {
    text: [...(chosen.length === 0 ? [] : [[...unchanged, ...chosen]]), unchanged]
      .map((fixed) => `(${enabled(fixed)})`)
      .join(" \\/ "),
    definitions: keyTexts.length === 0 ? [] : [`${keyTable} == <<${keyTexts.join(", ")}>>`],
    notCovered,
  };
};

/** Resolves the keys that may be either a model value or a string. */
const actualKeys = (
  [key, ...rest]: readonly TlaValue[],
  value: TlaValue | undefined,
): readonly TlaValue[] => {
  if (key === undefined || value === undefined) return [];
  const [actual = key, image] =
    entriesOf(value).find(([candidate]) =>
      interpretationsOf(key).some((reading) => sameValue(reading, candidate)),
    ) ?? [];
  return [actual, ...actualKeys(rest, image)];
};
