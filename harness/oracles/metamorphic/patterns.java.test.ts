import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Result } from "../../../traces/problem.ts";
import { createTestSession, SPEC_CACHE, validateRunsToReport } from "../../check/fixtures/validate.ts";
import { applyConfig } from "../../cli/config/fixtures/settings.ts";
import { loadSpec, type LoadedSpec } from "../../spec/load/loadSpec.ts";
import { createRandom } from "../differential/fixtures/random.ts";
import { TEST_SEED } from "../differential/fixtures/seeds.ts";
import { generateSteps, STYLES, type Step, type Style } from "./fixtures/patterns/styles.ts";

const directory = directoryForSuite();
let desk: LoadedSpec;

const valueOf = <T>(result: Result<T>): T => {
  if (result.ok) return result.value;
  throw new Error(JSON.stringify(result.problems));
};

const writeRun = (steps: readonly Step[], { messagesOf, fileOf }: Style) => {
  const runDirectory = mkdtempSync(path.join(directory, "run-"));
  const logs = groupBy([...steps.entries()], ([, { guest }]) =>
    path.join(runDirectory, fileOf?.(guest) ?? "desk.log"),
  );
  for (const [file, entries] of logs)
    writeFileSync(file, `${entries.flatMap(([index, step]) => messagesOf(step, index)).join("\n")}\n`);
  const files = [...logs.keys()].sort();
  return { runDirectory, run: fileOf ? { files } : (files[0] ?? "") };
};

const STREAMED = { smallLogRecords: 0, countedRecords: 1 };

describe(
  "a run keeps its verdict, or is refused or in doubt, if patterns read it from a log",
  { tags: "nightly" },
  () => {
    beforeAll(async () => {
      const name = `${import.meta.dirname}/fixtures/patterns/Desk`;
      const files = { specFile: `${name}.tla`, cfgFile: `${name}.cfg`, needsAllDefinitions: true };
      desk = valueOf(await loadSpec({ ...files, ...createTestSession(directory), ...SPEC_CACHE }));
    });

    test.each(Object.entries(STYLES))("with %s", async (_, createStyle) => {
      for (let table = 0; table < 8; table += 1) {
        const random = createRandom(TEST_SEED, table);
        const style = createStyle(random);
        const { patterns, fileOf, doubt } = style;
        const spec = valueOf(applyConfig({ patterns, timeZone: "UTC", ...(fileOf && { skew: 0 }) }, desk));
        const runs = [false, true, false, true, false, true].map((isWrong) => ({
          isWrong,
          ...writeRun(generateSteps(random, isWrong), style),
        }));
        const session = { ...createTestSession(directory), ...(table % 2 === 1 && STREAMED) };
        const report = await validateRunsToReport(
          runs.map(({ run }) => run),
          spec,
          session,
        );
        const warning = report.errors[0] ?? report.warnings.find(({ code }) => /^CFG12[5-9]/.test(code));
        const outcomes = runs.map(
          ({ runDirectory }) =>
            warning?.code ?? report.traces.find(({ file }) => file.includes(runDirectory))?.verdict,
        );
        expect(outcomes, JSON.stringify(patterns)).toEqual(
          runs.map(({ isWrong }) => doubt ?? (isWrong ? "diverges" : "conforms")),
        );
      }
    });
  },
);
