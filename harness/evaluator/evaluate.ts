import { valueText } from "../spec/generate/moduleText.ts";
import { seq, type TlaValue } from "../spec/values/value.ts";
import type { Answer } from "./answer.ts";
import type { Evaluator } from "./evaluator.ts";
import { createLoggedValueReader, LOGGED_VALUES, type EncodedValue } from "./values.ts";

/** Evaluates a definition of the loaded module in a state. The definition must not have parameters. */
export const evaluateDefinition = async (
  evaluator: Evaluator,
  definition: string,
  state: readonly TlaValue[],
): Promise<Answer<TlaValue>> => {
  const answer = await evaluator.request<{
    readonly value: number;
    readonly values: readonly EncodedValue[];
  }>("evaluate", { definition, state: valueText(seq(state), LOGGED_VALUES), given: 0 });
  if (!answer.ok) return answer;
  return { ok: true, value: createLoggedValueReader(answer.value.values)(answer.value.value) };
};
