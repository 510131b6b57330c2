import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { encodeFields, type Fields } from "../../evaluator/fields.ts";
import { stringLiteral } from "../../spec/generate/moduleText.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { clocksOf } from "../matcher/analysis/clocks.ts";
import { tuple } from "../matcher/tlaText.ts";
import type { Vocabulary } from "../matcher/vocabulary.ts";

/** Returns the fields about the state that silent steps change, which Batch.java and Clocks.java read. */
export const clockFields = (
  constants: NonNullable<TraceHeader["constants"]>,
  { actions }: Vocabulary,
  spec: DeclaredSpec,
): Fields => {
  const variables = spec.model.variables.map(({ name }) => name);
  const clocks = clocksOf(spec)(constants);
  const silentVariables = clocks?.map(({ variable }) => variable) ?? variables;
  return {
    silentVariables: silentVariables.map((variable) => variables.indexOf(variable)),
    clocks: (clocks ?? []).map(({ variable, path, silentTrend, trendOf }) =>
      encodeFields({
        variable: variables.indexOf(variable),
        path: tuple(path.map((field) => (field === null ? 0 : stringLiteral(field)))),
        silentTrend,
        trends: [undefined, ...actions].map(trendOf),
      }),
    ),
  };
};
