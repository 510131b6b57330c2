import { expect, it } from "vitest";
import { formatRunErrors } from "./runErrorText.ts";

const ERRORS = [
  { code: "CFG070", message: "full\n  at put" },
  { code: "CFG070", message: "full\n  at get" },
  { code: "CFG070", message: "empty" },
  { code: "SPC001", message: "no spec", repair: "Write one." },
];

it("counts the repetitions of a crash", () => {
  expect(formatRunErrors(ERRORS, false).join("\n")).toMatch(
    /full\s+at put\s+and 1 more .*\n.*empty\n.*no spec/,
  );
});

it("shortens only the errors that may follow from a divergence", () => {
  expect(formatRunErrors(ERRORS, true)).toEqual([
    "error CFG070: full; and 2 more errors with this code (see --verbose)",
    "error SPC001: no spec",
    "    try: Write one.",
  ]);
});
