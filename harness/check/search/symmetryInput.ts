import { encodeFields, type Fields } from "../../evaluator/fields.ts";
import { LOGGED_VALUES } from "../../evaluator/values.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { valueText } from "../../spec/generate/moduleText.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { int, seq, string, type TlaValue } from "../../spec/values/value.ts";
import { contains, type ValueClass } from "../convert/values/valueClass.ts";
import type { BatchTables } from "../matcher/tables.ts";
import { findSymmetry } from "./interchangeableNames.ts";
import type { SearchedRun } from "./searchOutput.ts";

const print = (values: readonly TlaValue[]): string => valueText(seq(values), LOGGED_VALUES);

/** Returns the fields that CanonicalForm.java reads: the interchangeable names of a request, and where states have them. */
export const symmetryFields = (
  runs: readonly SearchedRun[],
  tables: BatchTables,
  spec: DeclaredSpec,
): Fields => {
  const run = runs.find(
    ({ mode, segment, anomaly }) =>
      mode === "default" && segment.hasNextSegment !== true && anomaly === undefined,
  );
  const symmetry = run && findSymmetry(run.segment.header, tables.representativeEvents, spec);
  if (symmetry === undefined) return { isSymmetric: false };
  const { groups, classOfName } = symmetry;
  // Number 0 stands for all classes that contain no such name.
  const numbers = new Map<ValueClass, number>();
  const numberOf = (values: ValueClass | undefined): number => {
    if (values === undefined || !groups.some(({ root }) => contains(values, root))) return 0;
    return numbers.getOrInsert(values.root, numbers.size + 1);
  };
  const variables = spec.model.variables.map(({ name }) => numberOf(classOfName(name)));
  if (numbers.size === 0) return { isSymmetric: false };
  const places: string[] = [];
  // The map grows during iteration.
  for (const values of numbers.keys()) {
    const { item, key, fields } = values.facts;
    places.push(
      encodeFields({
        item: numberOf(item),
        key: numberOf(key),
        fieldNames: print(
          [...fields.keys()].map((name) => (typeof name === "string" ? string(name) : int(name))),
        ),
        fieldPlaces: [...fields.values()].map(numberOf),
        groups: groups.filter(({ root }) => root === values).map(({ names }) => print(names)),
      }),
    );
  }
  return { isSymmetric: true, symmetryNodes: thresholds.symmetryNodes, places, variables };
};
