import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { packageFile } from "../../files.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { escapeCiCommands } from "../../text.ts";
import { check, type CheckOptions } from "./index.ts";
import { readHeader } from "../../../traces/files/fileStart.ts";

/** The environment variable that tells vitest's workers which directory to record traces in. */
export const TRACES = "TLA_CONFORMANCE_TRACES";

/** The suffix of a marker file that names a test whose events could not be recorded. */
export const UNRECORDED = ".unrecorded";

/** The part of vitest's plugin context that this plugin uses. */
interface VitestContext {
  readonly vitest: { readonly config: { readonly root: string; readonly reporters: unknown[] } };
}

/** The vitest plugin that {@link conformance} returns. */
export interface ConformancePlugin {
  readonly name: string;
  readonly config: () => object;
  readonly configureVitest: (context: VitestContext) => void;
}

/**
 * Creates a vitest plugin that validates the traces recorded by your tests. After the tests finish, all
 * traces are validated in a single TLC run. If a trace diverges, the test run fails and the report names the
 * test.
 */
export const conformance = (options: CheckOptions = {}): ConformancePlugin => {
  // The traces are kept until the next test run, because messages refer to their lines.
  const directory = path.resolve(options.outDir ?? "runs", "tests");
  process.env[TRACES] = directory;
  const setup = packageFile("dist", "vitestSetup.js");
  let isReporterAdded = false;
  return {
    name: "tla-conformance",
    config: () => ({ test: { setupFiles: [setup] } }),
    configureVitest: ({ vitest }) => {
      // Vitest calls this hook once per project, but only one reporter is needed.
      if (!isReporterAdded) vitest.config.reporters.push(createReporter(directory, options));
      isReporterAdded = true;
    },
  };
};

const createReporter = (directory: string, options: CheckOptions) => ({
  onTestRunStart: () => {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
  },
  onTestRunEnd: async () => {
    const files = readdirSync(directory);
    const markerFiles = files.filter((file) => file.endsWith(UNRECORDED));
    const unrecorded = markerFiles.map(
      (file) => `not checked  ${describeUnrecorded(path.join(directory, file))}`,
    );
    if (files.length === markerFiles.length) {
      printLines(["no test recorded a trace (see docs/instrumenting.md)", ...unrecorded]);
      return;
    }
    const report = await check(directory, options);
    const tests = new Map<string, string>();
    for (const { file, verdict } of report.traces)
      if (verdict !== "conforms") tests.set(file, await readTestName(file));
    const { formatCheckReport } = await import("../../report/checkText.ts");
    const lines = formatCheckReport(report, false).split("\n");
    printLines([...unrecorded, ...lines.map((line) => substituteTestNames(line, tests))]);
    if (!hasPassed(report)) process.exitCode = 1;
  },
});

const describeUnrecorded = (file: string): string =>
  `${path.relative(process.cwd(), readFileSync(file, "utf8"))} and the tests that ran concurrently with it: their events cannot be attributed to a single test`;

/**
 * Replaces the paths of traces with the names of their tests, unless the path is followed by a line number.
 */
const substituteTestNames = (line: string, tests: ReadonlyMap<string, string>): string =>
  [...tests].reduce(
    (text, [file, test]) =>
      text.replaceAll(file, (match, offset: number) =>
        /^:\d/.test(text.slice(offset + match.length)) ? match : test,
      ),
    line,
  );

const hasPassed = ({ verdict, errors }: CheckReport): boolean =>
  verdict === "conforms" && errors.length === 0;

/** Returns the name of the test that recorded a trace. The recorder stores it in the header. */
const readTestName = async (file: string): Promise<string> => {
  const purpose = (await readHeader(file))?.purpose;
  return purpose === undefined ? file : path.relative(process.cwd(), purpose);
};

const printLines = (lines: readonly string[]): void => {
  process.stdout.write(
    ["", " tla-conformance", ...lines.map((line) => ` ${escapeCiCommands(line)}`), "", ""].join("\n"),
  );
};
