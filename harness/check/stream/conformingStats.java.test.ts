// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { loadTestSpec } from "../fixtures/runs.ts";
import { createTestSession, validateRunsToReport, withTempDir } from "../fixtures/validate.ts";

const MODULE = String.raw`
VARIABLES x, y
Init == x = 0 /\ y = 0
Set(v) == x' = v /\ y' = 0
Next == \E v \in {0, 1} : Set(v)`;

test.for([
  [1, []],
  [0, ["x", "Set.v"]],
] as const)(
  "a diverging run hides no vacuity warning in a large log whose last value is %i",
  { timeout: 120_000 },
  ([last, constant]) =>
    withTempDir(async (directory) => {
      const set = (run: number, v: number, state = {}): string =>
        `${JSON.stringify({ run, action: "Set", args: { v }, state: { x: v, ...state } })}\n`;
      const conforming = Array.from({ length: 110_000 }, (_, index) => set(Math.floor(index / 100), 0));
      const file = path.join(directory, "large.log");
      writeFileSync(file, [set(-1, 1, { y: 1 }), ...conforming, set(-2, last)].join(""));
      const declarations = { fromLog: toConverter((record: unknown) => record as LogEvent) };
      const spec = await loadTestSpec(directory, { module: MODULE, declarations });
      const session = createTestSession(path.join(directory, "run"));
      const { counts, warnings } = await validateRunsToReport([file], spec, session);
      const namesOf = (...codes: readonly string[]): readonly string[] =>
        warnings.flatMap(({ code, message }) => (codes.includes(code) ? message.split(": ").slice(-1) : []));
      expect(counts).toMatchObject({ conforms: 1101, diverges: 1 });
      expect(namesOf("VAC002")).toEqual(["y"]);
      expect(namesOf("VAC004", "VAC005")).toEqual(constant);
    }),
);
