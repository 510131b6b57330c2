import { expect, test } from "vitest";
import { type CoverageDocument, createEmptyCoverageDocument } from "../../check/coverage/coverageFiles.ts";
import { formatLcov } from "./lcovText.ts";

const at = (line: number, module = "M") => ({ module, line, column: 1 });
const branch = (line: number, taken: number, options: { endLine?: number; module?: string } = {}) => ({
  at: at(line, options.module),
  endLine: options.endLine ?? line,
  text: "",
  taken,
  possible: taken,
});
const module = (name: string) => ({ name, file: `spec/${name}.tla`, sha256: "0".repeat(64) });
const document: CoverageDocument = {
  ...createEmptyCoverageDocument({
    module: "M",
    version: "0".repeat(64),
    modules: [module("M"), module("N"), module("Unused")],
  }),
  actions: [
    // Line 3 has two mutually exclusive branches. One branch spans two lines, and one is in another module.
    {
      action: "A",
      at: at(1),
      endLine: 7,
      taken: 9,
      branches: [branch(3, 2), branch(3, 4), branch(5, 3, { endLine: 6 }), branch(2, 0, { module: "N" })],
    },
    {
      action: "B",
      at: at(9),
      endLine: 10,
      taken: 0,
      branches: [branch(10, 0), branch(2, 0, { module: "N" })],
    },
    { action: "C", at: at(12), endLine: 12, taken: 5, branches: [branch(12, 5)] },
    // These two branches are successive choices on the same line.
    { action: "D", at: at(13), endLine: 13, taken: 2, branches: [branch(13, 2), branch(13, 2)] },
  ],
};

test("writes one record per module that has actions or branches", () => {
  const source = ["A ==", "", "x", "  \\* why", "y", "z", "(* end *)"];
  const text = formatLcov(document, (name) =>
    name === "M" ? [...source, ...Array<string>(9).fill("x")] : null,
  );
  expect(text.split("\n")).toEqual([
    ...["TN:", "SF:spec/M.tla", "FN:1,A", "FN:9,B", "FN:12,C", "FN:13,D"],
    ...["FNDA:9,A", "FNDA:0,B", "FNDA:5,C", "FNDA:2,D", "FNF:4", "FNH:3"],
    ...["BRDA:3,0,0,2", "BRDA:3,0,1,4", "BRDA:5,0,2,3", "BRDA:10,1,0,-", "BRDA:13,3,0,2", "BRDA:13,3,1,2"],
    ...["BRF:6", "BRH:5"],
    ...["DA:1,9", "DA:3,6", "DA:5,3", "DA:6,3", "DA:9,0", "DA:10,0", "DA:12,5", "DA:13,2", "LF:8", "LH:6"],
    "end_of_record",
    ...["TN:", "SF:spec/N.tla", "FNF:0", "FNH:0", "BRDA:2,0,3,0", "BRDA:2,1,1,-", "BRF:2", "BRH:0"],
    ...["DA:2,0", "LF:1", "LH:0", "end_of_record", ""],
  ]);
});

test("a file name cannot inject a line into the output", () => {
  const modules = [{ ...module("M"), file: "a\nend_of_record" }];
  const text = formatLcov({ ...document, spec: { ...document.spec, modules } }, () => null);
  expect(text.match(/^end_of_record$/gm)).toHaveLength(1);
});

test("limits the output size if a coverage file claims a huge line range", () => {
  const actions = [
    { action: "A", at: at(1), endLine: Number.MAX_SAFE_INTEGER, taken: 1, branches: [branch(1, 1)] },
  ];
  expect(formatLcov({ ...document, actions }, () => null).length).toBeLessThan(1_000_000);
});
