import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { model } from "../commands/model.ts";

test("`model` does not parse an unchanged spec again", { tags: "slow" }, async () => {
  const [spec, cfg] = ["Lock.tla", "Lock.cfg"].map((name) => packageFile("docs", "example", name));
  const options = { spec, cfg, outDir: directoryForTest() };
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  await model(options, context);
  const { exitCode, json } = await model(options, context);
  expect(exitCode).toBe(0);
  expect("runDir" in json && readdirSync(json.runDir)).toEqual(["Lock"]);
});
