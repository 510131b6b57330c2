import { describe, expect, test } from "vitest";
import { createSourceReader } from "../load/modules.ts";
import type { Definition, Expression } from "../syntax/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { branchLabel, branchLabels } from "./branchLabels.ts";

const LINES = [
  "\\* Timers",
  "",
  "\\* Takes one step.",
  "\\* More details.",
  "Step(i) ==",
  "    /\\ Guard(i)",
  "    /\\ \\/ \\* the first branch,",
  "          \\* which is long",
  "          /\\ x' = 1",
  "          /\\ y' = 2",
  "       \\* the second branch",
  "       \\/ x' = 2",
  "       \\/ x' = 3 \\* a trailing comment",
  "       \\/ x' = 4",
  "    /\\ IF i > 1 THEN z' = 1 ELSE z' = 2",
  "Other == x' = 1",
  `Long == ${"x".repeat(200)}`,
  "Twin ==",
  "    \\/ /\\ x = 1",
  "       /\\ y' = 1",
  "    \\/ /\\ x = 1",
  "       /\\ y' = 2",
  "    \\/ x = 3 \\/ x = 3",
];

const source = createSourceReader({
  byName: new Map([["M", { file: "M.tla", bytes: Buffer.from(LINES.join("\n")) }]]),
});

const range = (line: number, column: number, end: readonly [number, number]): SourceRange => ({
  module: "M",
  line,
  column,
  endLine: end[0],
  endColumn: end[1],
});
const body = (at: SourceRange): Expression => ({ kind: "opaque", description: "", at, level: 2 });
const define = (at: SourceRange, bodyAt: SourceRange): Definition => ({
  uid: "1",
  name: "Step",
  level: 2,
  at,
  parameters: [],
  body: body(bodyAt),
  recursive: false,
});
const step = define(range(5, 1, [15, 40]), range(6, 5, [15, 40]));
const labelAt = (at: SourceRange, definition = step): string => branchLabel(at, { definition, source });

describe("branch labels", () => {
  test.each<readonly [string, SourceRange, string]>([
    ["uses the first line of the comment after the bullet", range(9, 11, [10, 19]), "the first branch,"],
    ["uses the comment line above the bullet", range(12, 11, [12, 16]), "the second branch"],
    ["uses the first line of the branch if it has no comment", range(13, 11, [13, 16]), "x' = 3"],
    ["ignores the trailing comment of the previous branch", range(14, 11, [14, 16]), "x' = 4"],
    ["labels a branch of an IF with its text", range(15, 22, [15, 27]), "z' = 1"],
  ])("%s", (_, at, expected) => {
    expect(labelAt(at)).toBe(expected);
  });

  test("labels a whole action with the comment above it, or else with its body", () => {
    expect(labelAt(step.at, step)).toBe("Takes one step.");
    const other = define(range(16, 1, [16, 15]), range(16, 10, [16, 15]));
    expect(labelAt(other.at, other)).toBe("x' = 1");
  });

  test("truncates a long line", () => {
    expect(labelAt(range(17, 9, [17, 208]))).toBe(`${"x".repeat(97)}...`);
  });

  test("distinguishes branches with the same first line by the following text, or else by location", () => {
    const ranges = [
      ...[range(19, 8, [20, 16]), range(21, 8, [22, 16])],
      ...[range(23, 8, [23, 12]), range(23, 17, [23, 21])],
    ];
    const twin = define(range(18, 1, [23, 21]), range(19, 5, [23, 21]));
    const context = { definition: twin, source };
    expect(
      branchLabels(
        ranges.map((at) => ({ at })),
        context,
      ),
    ).toEqual([
      ...["/\\ x = 1 /\\ y' = 1", "/\\ x = 1 /\\ y' = 2"],
      ...["x = 3 (at 23:8)", "x = 3 (at 23:17)"],
    ]);
  });

  test("returns an empty label if the module is missing", () => {
    expect(labelAt({ ...range(9, 11, [10, 19]), module: "Gone" })).toBe("");
  });
});
