// @module-tag nightly
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { fixtureFile, toolchain } from "../../check/fixtures/validate.ts";
import { packageFile } from "../../common/files.ts";
import type { ModelReport } from "../../spec/model/modelReport.ts";

const root = directoryForSuite();
const isCurrentTlc = toolchain.ok && toolchain.value.jar.noGenerateSpecTE === true;

const checkWith = (sections: string, ...flags: readonly string[]): ModelReport => {
  writeFileSync(path.join(root, "MC.cfg"), `INIT Init NEXT Next CHECK_DEADLOCK FALSE\n${sections}\n`);
  const files = ["--spec", fixtureFile("Unfolded.tla"), "--cfg", "MC.cfg"];
  const command = [
    packageFile("dist", "cli.js"),
    "model",
    ...files,
    ...flags,
    "--json",
    "--memory",
    "512",
    "--jobs",
    "1",
  ];
  return JSON.parse(
    spawnSync(process.execPath, command, { cwd: root, encoding: "utf8" }).stdout,
  ) as ModelReport;
};

describe("model", { timeout: 300_000 }, () => {
  test("counts the steps despite recursion, chained definitions and a constraint that Next uses", () => {
    expect(checkWith("INVARIANT IsEven CONSTRAINTS Small Small")).toMatchObject({
      verdict: "conforms",
      actions: { Up: { generated: 3, distinct: 2 }, Reset: { generated: 2, distinct: 0 } },
      actionsKnown: true,
    });
  });

  test("uses ALIAS or ignores it with a note, and saves a path with the variables", () => {
    const { counterexample, warnings, replay } = checkWith("ALIAS Shown INVARIANT Low _RL_REWARD Small");
    expect(counterexample.at(-1)?.state).toEqual(isCurrentTlc ? { half: "2" } : { x: "4" });
    expect(warnings.map(({ code }) => code)).toEqual(isCurrentTlc ? [] : ["CFG053", "CFG053"]);
    expect(JSON.parse(readFileSync(path.resolve(root, replay?.file ?? ""), "utf8"))).toMatchObject({
      initial: { x: "0" },
    });
  });

  test("accepts ALIAS in distributed mode, which counts no steps", () => {
    expect(checkWith("ALIAS Shown INVARIANT Low", "--distributed")).toMatchObject({
      violated: "Low",
      actionsKnown: false,
    });
  });

  test("refuses the keywords that could change the verdict, if TLC would not check them", () => {
    const { errors } = checkWith(
      "ALIAS Shown POSTCONDITION Low _POSSIBLE Low _PERIODIC Low",
      ...(isCurrentTlc ? ["--distributed"] : []),
    );
    expect(errors.map(({ code }) => code)).toEqual(Array(3).fill(isCurrentTlc ? "CFG051" : "CFG032"));
  });
});
