import { spawnSync } from "node:child_process";
import { lstatSync, mkdtempSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { joinOperations } from "../../traces/histories/operations.ts";
import { decodeTrace } from "../../traces/format/decode.ts";
import { packageFile } from "../../harness/common/files.ts";
import { buildTestProgram, LANGUAGE_SETUPS } from "./fixtures/languageSetups.ts";
import * as fc from "fast-check";
import { integers64, loggedIntegers } from "../../traces/fixtures/integers.ts";
import { isNightly, quickSample } from "../../traces/fixtures/nightly.ts";

// Tests that the recorders of all languages handle files in the same way. The cases are in
// languages/recordings.json.

interface RecordingCase {
  readonly name: string;
  /** A shell command that prepares the directory. */
  readonly before?: string;
  /** Environment variables that apply to every run. */
  readonly limits?: Readonly<Record<string, string>>;
  /** The environment variables for each run of the test program. */
  readonly runs: readonly Readonly<Record<string, string>>[];
  /** The file size limit in KiB. Writes beyond the limit fail, as they do on a full disk. */
  readonly largestFile?: number;
  /** The expected files after the last run, each with a summary of its contents. */
  readonly files: Readonly<Record<string, string>>;
  /** The expected output of the last run. */
  readonly output?: string;
  /**
   * The expected operations in run.ndjson: the client that acquires the lock, and the rank of each timestamp.
   */
  readonly calls?: readonly string[];
}

const CASES = JSON.parse(
  readFileSync(packageFile("languages", "recordings.json"), "utf8"),
) as readonly RecordingCase[];

const root = directoryForSuite();

/** JavaScript and Python need no compiler and are tested in CI. The other languages are tested nightly. */
const TESTED_LANGUAGES = LANGUAGE_SETUPS.filter(
  ({ name }) => isNightly || ["javascript", "python"].includes(name),
);

describe.each(quickSample(TESTED_LANGUAGES))("the recorder for $name", (language) => {
  const program = buildTestProgram(language, "record", path.join(root, language.name));

  test.skipIf(program.isMissing).each(CASES)("$name", async (testCase) => {
    expect(program.problem).toBe("");
    const directory = mkdtempSync(path.join(root, "case-"));
    const { before = "true", limits = {}, runs, largestFile = "unlimited", files } = testCase;
    // Redirect stdout to a file, because one case also writes the trace to stdout.
    const command = `trap "" XFSZ; ulimit -f ${largestFile}; exec ${program.run} > output.txt`;
    spawnSync("bash", ["-c", before], { cwd: directory });
    for (const run of runs) {
      const env = { ...process.env, TLA_TRACE: "run.ndjson", STEPS: "1", SIZE: "1", ...limits, ...run };
      const { status, stderr } = spawnSync("bash", ["-c", command], {
        cwd: directory,
        env,
        encoding: "utf8",
      });
      expect(status, stderr).toBe(0);
    }
    const { "output.txt": output, ...actualFiles } = summarizeFiles(directory);
    expect(actualFiles).toEqual(files);
    if (testCase.calls !== undefined)
      expect(await readOperations(path.join(directory, "run.ndjson"))).toEqual(testCase.calls);
    expect(output).toBe(testCase.output ?? "before, after");
    const maxBytes = Number({ ...limits, ...runs.at(-1) }["MAX_BYTES"] ?? Infinity);
    for (const name of Object.keys(files))
      expect(lstatSync(path.join(directory, name)).size).toBeLessThanOrEqual(maxBytes);
  });

  test.skipIf(program.isMissing)("a response inherits from an invocation without an action", () => {
    expect(program.problem).toBe("");
    const file = path.join(mkdtempSync(path.join(root, "case-")), "run.ndjson");
    const env = { ...process.env, TLA_TRACE: file, STEPS: "0", SIZE: "1", INHERIT: "1" };
    spawnSync("bash", ["-c", program.run], { env });
    const lines = readFileSync(file, "utf8").trimEnd().split("\n").slice(1);
    const times = { began: expect.any(Number) as unknown, ended: expect.any(Number) as unknown };
    expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
      { seq: 1, action: "Read", args: { k: ["a"], v: 1 }, ...times },
      { seq: 2, action: "Read", args: { k: "b" }, ...times },
      { seq: 3, state: { holder: "c" }, ...times },
      { seq: 4, gap: expect.stringMatching(/^Read: /) as unknown },
      // Arguments without any action are written, so that the trace reader reports them.
      { seq: 5, args: { v: 3 }, ...times },
    ]);
    // JSON.parse would hide a duplicate key.
    expect(lines[0]?.match(/"v":/g)).toHaveLength(1);
  });

  test.skipIf(program.isMissing)("random 64-bit integers keep all their digits", async () => {
    expect(program.problem).toBe("");
    const numbers = (await fc.sample(integers64, { numRuns: 30 })).flat();
    const file = path.join(mkdtempSync(path.join(root, "case-")), "run.ndjson");
    const env = { ...process.env, TLA_TRACE: file, STEPS: "0", SIZE: "1", NUMBERS: numbers.join(" ") };
    spawnSync("bash", ["-c", program.run], { env });
    const trace = await decodeTrace(file, readFileSync(file, "utf8"));
    expect(trace.ok ? loggedIntegers(trace.value) : trace.problems).toEqual(numbers);
  });
});

const readOperations = async (file: string): Promise<readonly string[]> => {
  const trace = await decodeTrace(file, readFileSync(file, "utf8"));
  if (!trace.ok) throw new Error(JSON.stringify(trace.problems));
  const { events } = joinOperations(trace.value);
  // In a trace with operations, the recorder must also timestamp every ordinary event.
  expect(events.filter(({ hasInferredTime }) => hasInferredTime)).toEqual([]);
  const times = [...new Set(events.flatMap(({ event: { began, at, ended } }) => [began, at, ended]))]
    .filter((time) => time !== undefined)
    .toSorted((left, right) => left - right);
  const rankOf = (time: number | undefined): number => times.indexOf(time ?? 0) + 1;
  return events.map(({ event: { args = {}, before, began, at, ended } }) => {
    const subject =
      before === undefined ? JSON.stringify(args["c"]) : `sees ${JSON.stringify(before["holder"])}`;
    const end = ended === undefined ? "" : ` to ${rankOf(ended)}`;
    return `${subject} ${began === undefined ? `at ${rankOf(at)}` : `from ${rankOf(began)}${end}`}`;
  });
};

const summarizeFiles = (directory: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    readdirSync(directory, { recursive: true, encoding: "utf8" })
      .toSorted()
      .flatMap((name) => {
        const file = path.join(directory, name);
        const stats = lstatSync(file);
        if (stats.isDirectory()) return [];
        if (stats.isSymbolicLink()) return [[name, `link to ${readlinkSync(file)}`]];
        return [[name, stats.isFIFO() ? "pipe" : summarize(readFileSync(file, "utf8"))]];
      }),
  );

/** Summarizes a header and its events as, for example, `start 2: 3 steps`. Other text is unchanged. */
const summarize = (text: string): string =>
  text
    .replace(/\{"format".*"start":(\d+).*\n((?:\{"seq".*\n)*)/g, (_, start: string, lines: string) => {
      const events = lines.split("\n").slice(0, -1);
      const isInOrder = events.every((line, index) => line.startsWith(`{"seq":${index + 1},`));
      const endsWithGap = events.at(-1)?.includes('"gap":') === true;
      // The number of events before the gap depends on the length of the header.
      const steps = endsWithGap
        ? "some steps, and a gap"
        : `${events.length} step${events.length === 1 ? "" : "s"}`;
      return `start ${start}: ${isInOrder && (!endsWithGap || events.length > 5) ? steps : lines}\n`;
    })
    .trimEnd()
    .replaceAll("\n", ", ");
