import { expect, test } from "vitest";
import type { SourceRange } from "../../tlc/messages.ts";
import { toEvaluationError, formatEvaluationError } from "./runModule.ts";

const range = (module: string, line: number): SourceRange => ({
  module,
  line,
  column: 1,
  endLine: line,
  endColumn: 9,
});
const source = ({ line }: { readonly line: number }): string => `expression ${line}`;
const formatError = (
  locations: readonly SourceRange[],
  message = "Attempted to apply tuple\n<<>>\nto integer 0.",
): string => formatEvaluationError(toEvaluationError({ message, locations, states: [] }, { source }));

test("reports an evaluation error at the innermost expression in the user's modules", () => {
  const expected =
    "Queue.tla:7:1: expression 7 cannot be evaluated: Attempted to apply tuple <<>> to integer 0";
  expect(formatError([range("Conf_Check", 3), range("Queue", 5), range("Queue", 7)])).toBe(expected);
  expect(formatError([range("Queue", 5), range("Queue", 7), range("Bags", 50)])).toBe(expected);
});

test("reports no location if the innermost expression is in a generated module", () => {
  expect(formatError([range("Queue", 5), range("Conf_Check", 3)])).toBe(
    "TLC cannot evaluate the spec: Attempted to apply tuple <<>> to integer 0",
  );
});

test("strips TLC's location and state from the message, and reports them separately", () => {
  const message =
    "Evaluating assumption line 4, col 8 to line 4, col 19 of module Queue failed.\nNot a function.\n" +
    "line 4, col 8 to line 4, col 15 of module Queue\nWhile working on the initial state:\nx = 1\n";
  expect(formatError([range("Queue", 4)], message)).toBe(
    "Queue.tla:4:1: expression 4 cannot be evaluated: Not a function",
  );
  const states = [
    {
      action: null,
      values: [
        ["x", "1"],
        ["Conf_l", "2"],
      ] as const,
    },
  ];
  expect(toEvaluationError({ message, locations: [], states }, { source }).state).toEqual({ x: "1" });
});
