import { expect, test } from "vitest";
import { formatFalseCondition, type FalseCondition } from "./conditionText.ts";

const conjunct = 'ops[1].f = "r" => ops[1].v = list';
const conditionFor = (list: string): FalseCondition => ({
  conjunct,
  at: { module: "M", line: 1, column: 2 },
  args: { ops: `<<[v |-> ${list}, f |-> "r"]>>` },
  values: {
    "ops[1].f": '"r"',
    "ops[1].v": list,
    list: list.replace("<<", "<<7, "),
    "ops[1]": `[v |-> ${list}, f |-> "r"]`,
  },
  comparison: {
    logged: "ops[1].v",
    expected: "list",
    differences: [{ path: "ops[1].v", missing: ["7"], extra: [] }],
  },
});

test("omits the premise, and a list that the event shows", () => {
  expect(formatFalseCondition(conditionFor("<<1>>"), 'Txn(ops = <<[f |-> "r", v |-> <<1>>]>>)')).toBe(
    `this condition is false: ${conjunct}, where ops[1].v = <<1>> and list = <<7, 1>> and ops[1] = [v |-> <<1>>, f |-> "r"] (M.tla:1:2)`,
  );
  expect(formatFalseCondition(conditionFor("<<1>>"), "Txn")).toContain(", for ops = <<");
});

test("replaces large operands by their differences", () => {
  expect(formatFalseCondition(conditionFor(`<<${"1, ".repeat(50)}1>>`))).toBe(
    `this condition is false: ${conjunct}, because ops[1].v is missing 7, where ops[1] = [v |-> ..., f |-> "r"] (M.tla:1:2)`,
  );
});
