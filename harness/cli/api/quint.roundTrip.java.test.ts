import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { CodeGenerator } from "../../quint/fixtures/generate.ts";
import { RunGenerator } from "../../quint/fixtures/generateRuns.ts";
import { check } from "./index.ts";

const CONFIG = `export default { spec: "link.qnt", fromLog: (record) => record, merge: false, values: { "serve.id": "id" } };`;

/** Validates logs of a generated spec, and returns those that get another result than they must. */
const findWrongResults = (generator: RunGenerator, count: number): Promise<readonly object[]> =>
  withTempDir(async (outDir) => {
    const write = (name: string, text: string): string => {
      writeFileSync(path.join(outDir, name), text);
      return path.join(outDir, name);
    };
    const spec = generator.spec();
    write("link.qnt", spec);
    const logs = Array.from({ length: count }, (_, index) => {
      const log = generator.log(index);
      const text = log.events.map((event) => `${JSON.stringify(event)}\n`).join("");
      return { ...log, text, file: write(`log${index}x.jsonl`, text) };
    });
    const config = write("conformance.config.mjs", CONFIG);
    const { traces, errors } = await check(
      logs.map(({ file }) => file),
      { config, outDir, jobs: 1 },
    );
    const results = new Map<string, string>([
      ...traces.map(({ file, verdict }) => [path.basename(file), verdict] as const),
      ...errors.map(({ file = "", code }) => [path.basename(file), code] as const),
    ]);
    return logs.flatMap(({ kind, expected, text, file }) => {
      const actual = results.get(path.basename(file)) ?? errors[0]?.message;
      return actual === expected ? [] : { kind, expected, actual, text, spec };
    });
  });

describe("generated logs of a Quint spec with instances and inferred types", () => {
  it("conform, unless they are damaged", { tags: "slow" }, async () => {
    const [wrong] = await findWrongResults(new RunGenerator(new CodeGenerator(), true), 14);
    expect(wrong).toBeUndefined();
  });

  it("do so for many specs", { tags: "nightly", timeout: 1_800_000 }, async () => {
    const random = new CodeGenerator();
    for (let index = 0; index < 25; index += 1)
      expect((await findWrongResults(new RunGenerator(random, index % 4 === 3), 420)).slice(0, 3)).toEqual(
        [],
      );
  });
});
