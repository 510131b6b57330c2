import { expect, test } from "vitest";
import type { Problem } from "../../traces/problem.ts";
import { warningLines } from "./warningText.ts";

const doubt = (file: string, row: string, code = "CFG125"): Problem => ({
  code,
  file,
  line: 1,
  message: `a doubt about ${file}`,
  source: "the line",
  repair: "The fix.",
  about: [row],
});

test("a doubt is shown once for each row, and one entry acknowledges all rows", () => {
  expect(
    warningLines([doubt("a.log", "in {a}"), doubt("b.log", "in {a}"), doubt("c.log", "out {a}")]),
  ).toEqual([
    "warning CFG125 a.log:1: a doubt about a.log (likewise in 1 other file)",
    "    | the line",
    "    try: The fix.",
    "warning CFG125 c.log:1: a doubt about c.log",
    "    | the line",
    "    try: The fix.",
    expect.stringContaining('{ "code": "CFG125", "about": ["in {a}","out {a}"], "reason": "..." }'),
  ]);
});

test("doubts without a subject are shown for the first file that has their fix", () => {
  const at = (file: string, message: string, repair = "Sort."): Problem => ({
    code: "CFG128",
    file,
    message,
    repair,
  });
  const warnings = [
    at("a", "one"),
    at("b", "two"),
    at("a", "three"),
    at("c", "four"),
    at("c", "five", "Reverse."),
  ];
  expect(warningLines(warnings).filter((line) => line.startsWith("warning"))).toEqual([
    "warning CFG128 a: one (likewise in 2 other files)",
    "warning CFG128 a: three",
    "warning CFG128 c: five",
  ]);
});

test("a doubt about the same row is shown again if its fix differs", () => {
  const lines = warningLines([doubt("a.log", "in"), { ...doubt("b.log", "in"), repair: "Another fix." }]);
  expect(lines.filter((line) => line.includes("try:"))).toEqual([
    "    try: The fix.",
    "    try: Another fix.",
  ]);
});

test("the suggested entry names every subject, and the flag each code", () => {
  const rows = Array.from({ length: 30 }, (_, index) => `row ${index}`);
  const line = warningLines([...rows.map((row) => doubt("a.log", row)), doubt("a.log", "x", "CFG126")]).at(
    -1,
  );
  expect(line).toContain(`{ "code": "CFG125", "about": ${JSON.stringify(rows)}, "reason": "..." }`);
  expect(line).toContain("pass --acknowledge CFG125 --acknowledge CFG126,");
});
