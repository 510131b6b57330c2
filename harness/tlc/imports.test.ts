import { expect, test } from "vitest";
import { findImports } from "./imports.ts";

test("finds each kind of import", () => {
  const code =
    "EXTENDS A,\n  B\nLOCAL INSTANCE C WITH x <- y\nI(p) ==\n INSTANCE D\nJ ≜ INSTANCE E\nMY_INSTANCE F";
  expect(findImports(code).map(({ kind, module }) => `${kind} ${module}`)).toEqual([
    "extends A",
    "extends B",
    "instance C",
    "named D",
    "named E",
  ]);
});
