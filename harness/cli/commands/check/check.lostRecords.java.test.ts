// @module-tag nightly
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { compare } from "../../../../traces/ordering/times.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import {
  isLinearizable,
  OBJECT_NAMES,
  randomHistory,
  type Operation,
} from "../../../check/fixtures/histories.ts";
import { fixtureFile, withTempDir } from "../../../check/fixtures/validate.ts";
import { check } from "./check.ts";

/** A log record and the time at which it was written. */
type TimedRecord = readonly [at: number, record: object];

/** The formats in which an implementation may log an operation. */
const LOG_FORMATS: Readonly<Record<string, (operation: Operation, step: number) => readonly TimedRecord[]>> =
  {
    "one line per operation": (operation) => [[operation.ended ?? Infinity, operation]],
    "two lines per operation": ({ ended, ...invocation }, step) => [
      [invocation.began, { ...invocation, step }],
      ...(ended === undefined ? [] : [[ended, { ...invocation, step, ended }] as const]),
    ],
  };

const FILE_LAYOUTS: Readonly<Record<string, (operation: Operation) => string>> = {
  "one log": () => "all.log",
  "one log per client": ({ node }) => `${node.replaceAll("+", "")}.log`,
};

const SEEDS = Array.from({ length: 150 }, (_, seed) => seed);

const cases = Object.keys(LOG_FORMATS).flatMap((form) =>
  Object.keys(FILE_LAYOUTS).flatMap((files) => OBJECT_NAMES.map((object) => ({ form, files, object }))),
);

/**
 * Writes the logs of a history. If `lostIndex` is given, one record is replaced by a marker for a lost
 * record.
 */
const writeRun = (
  directory: string,
  history: readonly Operation[],
  layout: (typeof cases)[number],
  lostIndex?: number,
) => {
  const lines = history
    .flatMap((operation, step) =>
      (LOG_FORMATS[layout.form]?.(operation, step) ?? []).map(([at, record]) => ({
        at,
        record,
        call: operation,
      })),
    )
    .toSorted((left, right) => compare(left.at, right.at));
  const fileOf = ({ call: operation }: (typeof lines)[number]): string =>
    FILE_LAYOUTS[layout.files]?.(operation) ?? "";
  // Never lose the only record of a log, because a log without a readable record is rejected.
  const losable = lines.filter((line) =>
    lines.some((other) => other !== line && fileOf(other) === fileOf(line)),
  );
  mkdirSync(directory);
  for (const line of lines) {
    const isLost = lostIndex !== undefined && line === losable[lostIndex % losable.length];
    const text = JSON.stringify(isLost ? { lost: true } : line.record);
    writeFileSync(path.join(directory, fileOf(line)), `${text}\n`, { flag: "a" });
  }
};

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

describe("logs of operations", () => {
  test.for(cases)("get no wrong verdict, with or without a lost record: $object, $form, $files", (layout) =>
    withTempDir(async (directory) => {
      const allowedVerdicts = new Map<string, readonly string[]>();
      for (const seed of SEEDS) {
        const history = randomHistory(layout.object, seed, 12);
        const isCorrect = isLinearizable(layout.object, history);
        const [completeDir, lossyDir] = [
          path.join(directory, `complete-${seed}`),
          path.join(directory, `lossy-${seed}`),
        ];
        writeRun(completeDir, history, layout);
        writeRun(lossyDir, history, layout, 7 * seed + 3);
        allowedVerdicts.set(completeDir, [isCorrect ? "conforms" : "diverges"]);
        allowedVerdicts.set(lossyDir, isCorrect ? ["inconclusive"] : ["inconclusive", "diverges"]);
      }
      const config = path.join(directory, "conformance.config.mjs");
      const project = {
        spec: fixtureFile("Objects.tla"),
        cfg: fixtureFile("Objects.cfg"),
        skew: 0,
        lateEvents: false,
      };
      writeFileSync(config, `export default { ...${JSON.stringify(project)}, fromLog: (record) => record };`);
      const options = { config, merge: true, outDir: path.join(directory, "out") };
      const { traces, errors } = (await check([...allowedVerdicts.keys()], options, context))
        .json as CheckReport;
      expect([errors, traces.length]).toEqual([[], allowedVerdicts.size]);
      const wrongVerdicts = traces.filter(
        ({ file, verdict }) => allowedVerdicts.get(file)?.includes(verdict) !== true,
      );
      expect(wrongVerdicts.map(({ file, verdict }) => `${path.basename(file)} ${verdict}`)).toEqual([]);
      const hasLossyDivergence = traces.some(
        ({ file, verdict }) => file.includes("lossy-") && verdict === "diverges",
      );
      expect(hasLossyDivergence).toBe(layout.form === "two lines per operation");
    }),
  );
});
