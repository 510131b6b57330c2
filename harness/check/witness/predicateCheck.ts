import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { applicationText } from "../../spec/syntax/loggableOperators.ts";
import { quote } from "../../spec/values/value.ts";
import type { WitnessEntry } from "./entries.ts";
import type { WitnessNames } from "./names.ts";

/** Returns the property that each step satisfies the predicates of its event, unless there are none. */
export const predicateChecks = (
  entries: readonly WitnessEntry[],
  { model }: LoadedSpec,
  { nameFor }: WitnessNames,
): readonly { readonly keyword: "PROPERTY"; readonly name: string; readonly lines: readonly string[] }[] => {
  const predicates = new Set(entries.flatMap(({ where = [] }) => where.map(([predicate]) => predicate)));
  if (predicates.size === 0) return [];
  const [name, entry, position] = [nameFor("SatisfiesPredicates"), nameFor("entry"), nameFor("position")];
  const lines = [
    `${name} ==`,
    `  [][\\E ${entry} \\in {${nameFor("Behaviour")}[${position}']} : "where" \\in DOMAIN ${entry} =>`,
    ...[...predicates].map(
      (predicate) =>
        `       /\\ ${quote(predicate)} \\in DOMAIN ${entry}.where => ${applicationText(predicate, `${entry}.where[${quote(predicate)}]`, model)}`,
    ),
    `    ]_${position}`,
  ];
  return [{ keyword: "PROPERTY", name, lines }];
};
