// @module-tag slow
import { describe, expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { callCommand } from "../../cli/fixtures/callCommand.ts";
import { packageRoot } from "../../common/files.ts";
import type { ModelResult } from "../../spec/model/modelReport.ts";
import { runManyan, skipsManyan } from "./fixtures/manyan.ts";

/** Returns the violated invariant, or else the number of states, which is only certain after a complete search. */
const checkWithManyan = async ({ spec, cfg }: ModelResult): Promise<string | number> => {
  const { status, stdout } = await runManyan(
    ["-strict", "-noGenerateSpecTE", "-config", cfg, spec],
    packageRoot(),
  );
  if (status !== 0)
    return /^Error: (?:Invariant|Action property) (\w+) is violated/mu.exec(stdout)?.[1] ?? stdout;
  return Number(/^\d+ states generated, (\d+) distinct states found/mu.exec(stdout)?.[1]);
};

describe.skipIf(skipsManyan)(
  "`model` and Manyan find the same states and violations in the quick models",
  () => {
    const compare = async (project: string): Promise<void> => {
      const args = ["model", "--project", project, "--json", "--out-dir", directoryForTest()];
      const { status, stdout, stderr } = await callCommand(args, packageRoot());
      expect(status, stdout + stderr).toBe(0);
      const { models } = JSON.parse(stdout) as { readonly models: readonly ModelResult[] };
      expect(models.filter(({ violated }) => violated === null).length).toBeGreaterThan(0);
      for (const model of models)
        expect(await checkWithManyan(model), model.cfg).toBe(model.violated ?? model.distinct);
    };

    test("published", () => compare("published"));

    test.each(["election", "ledger"])("%s", { tags: "nightly" }, compare);
  },
);
