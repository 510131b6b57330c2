import * as fc from "fast-check";
import { expect, test } from "vitest";
import { int } from "../spec/values/value.ts";
import { createAvailableStepFinder } from "./disabledSteps.ts";

test("a step is available if the state has the values of all its chosen arguments", async () => {
  const numbers = fc.array(fc.nat(5), { maxLength: 3 });
  const toEntries = (values: readonly number[]) =>
    values.map((value, index) => [`v${index}`, int(value)] as const);
  await fc.assert(
    fc.property(fc.array(numbers), numbers, (chosenValues, state) => {
      const steps = chosenValues.map((values) => {
        const args = Object.fromEntries(toEntries(values));
        return { action: "Take", text: `Take(${values.join()})`, args, chosen: Object.keys(args) };
      });
      expect(createAvailableStepFinder(steps)(new Map(toEntries(state)))).toEqual(
        chosenValues.flatMap((values, step) => (values.every((value) => state.includes(value)) ? step : [])),
      );
    }),
  );
});
