import { expect, test } from "vitest";
import { FIRST_REGISTER } from "../actions/actionContext.ts";
import { createRegisters } from "./writeModule.ts";

test("allocates disjoint registers, all above the range that the spec may use", () => {
  const registers = createRegisters();
  registers.allocate("Conf_A", "0");
  registers.allocate("Conf_B", "{}");
  const numbers = registers.lines().flatMap((line) => /^Conf_\w == (\d+)/u.exec(line)?.[1] ?? []);
  expect(numbers.map(Number)).toEqual([FIRST_REGISTER, FIRST_REGISTER + 1]);
});
