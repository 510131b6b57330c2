import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { isInside } from "../files.ts";
import { inputsOf, isInput } from "./watchedInputs.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "watched-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const at = (file: string): string => path.join(root, file);
for (const folder of ["app", "spec", "named"]) mkdirSync(at(folder));
writeFileSync(at("app/model"), "");
const config = at("app/conformance.config.json");
writeFileSync(
  config,
  JSON.stringify({
    ...{ spec: "../spec/Lock.tla", cfg: "../spec/Lock.cfg", traces: ["logs/*/node-*.txt"] },
    driver: { command: ["./model", "."] },
  }),
);

const seenBy = async (words: readonly string[], files: readonly string[]): Promise<readonly string[]> => {
  const inputs = await inputsOf({ config }, words);
  return files.filter((file) => inputs.some((input) => isInput(at(file), input)));
};

it("has the logs of the project and of the command line, also new ones, and the driver", async () => {
  const read = ["app/logs/new/node-1.txt", "named/deep/a.log", "app/model"];
  const others = ["app/logs/new/notes.md", "app/debug.log", "spec/tlc.log", "named/a.png"];
  expect(await seenBy(["check", at("named")], [...read, ...others])).toEqual(read);
});

it("has no logs for a replay, whose program may write them", async () => {
  expect(await seenBy(["replay"], ["app/logs/new/node-1.txt", "app/model"])).toEqual(["app/model"]);
});

it("has the folder of the spec, wherever that is", async () => {
  const inputs = await inputsOf({ config }, ["check"]);
  expect(inputs.some(({ place }) => isInside(place, at("spec/Other.tla")))).toBe(true);
});
