// @module-tag nightly
import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { createTestSession } from "../../../check/fixtures/validate.ts";
import { loadSpec } from "../../../spec/load/loadSpec.ts";
import { openGraph } from "../graph.ts";
import { checkBranches } from "./deadBranches.ts";

const moduleWith = (condition: string): string => `---- MODULE Grid ----
EXTENDS Naturals
VARIABLES y, x
Init == x = 0 /\\ y = [n |-> 0, s |-> {"é"}]
Right == x < 80 /\\ x' = x + 1 /\\ y' = y
Down == y.n < 80 /\\ x' = x /\\ IF ${condition} THEN y' = [y EXCEPT !.n = 0] ELSE y' = [y EXCEPT !.n = @ + 1]
Back == x = 80 /\\ y.n = 80 /\\ "é" \\in y.s /\\ x' = 0 /\\ y' = y
Next == Right \\/ Down \\/ Back
Inside == x + y.n <= 160
====
`;

describe("a sample of a large graph gives the branches of the whole model", () => {
  it.each([
    ["common", "x = 7", { taken: 4, dead: [] }, false],
    ["rare", "x = 41 /\\ y.n = 37", { taken: 4, dead: [] }, true],
    ["dead", "x = 81", { taken: 3, dead: [{ action: "Down" }] }, true],
  ])("with a %s branch", async (_, condition, expected, needsModel) => {
    const root = directoryForTest();
    const [specFile, cfgFile] = [path.join(root, "Grid.tla"), path.join(root, "Grid.cfg")];
    writeFileSync(specFile, moduleWith(condition));
    writeFileSync(cfgFile, "INIT Init\nNEXT Next\nCONSTRAINT Inside\n");
    const sessionIn = (name: string) => {
      const session = createTestSession(path.join(root, name));
      return { ...session, toolchain: { ...session.toolchain, outputCache: undefined } };
    };
    const spec = await loadSpec({ specFile, cfgFile, ...sessionIn("spec") });
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    const opened = await openGraph(spec.value, sessionIn("graph"), {});
    if (!opened.ok) throw new Error(JSON.stringify(opened.problems));
    const { graph } = opened.value;
    const report = await checkBranches(graph, spec.value, sessionIn("sampled"));
    expect(report).toMatchObject({ verdict: "known", total: 4, ...expected });
    expect(report).toEqual(await checkBranches({ ...graph, states: 0 }, spec.value, sessionIn("whole")));
    expect(existsSync(path.join(root, "sampled", "branches-of-sample"))).toBe(true);
    expect(existsSync(path.join(root, "sampled", "branches"))).toBe(needsModel);
  });
});
