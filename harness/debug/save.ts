import path from "node:path";
import { isCompleteValue } from "../../traces/format/itf.ts";
import { failure, success, type Result } from "../../traces/problem.ts";
import type { TraceEvent } from "../../traces/format/traceTypes.ts";
import type { EnabledAction, TraceReport } from "../check/checkReport.ts";
import { formatActionCall } from "../check/explain/corrections/correctionText.ts";
import { errorCode } from "../common/files.ts";
import { writeOutputs } from "../common/outputFiles.ts";
import { relativeImport } from "../replay/emit/writeSuite.ts";
import { parametersOf, type ActionArgument } from "../spec/actions/actionContext.ts";
import { leavesForDrivers } from "../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";

interface SaveRequest {
  /** `NAME.ndjson` for a trace, or `NAME.test.ts` for a test with its trace next to it. */
  readonly file: string;
  /** The encoded trace. */
  readonly text: string;
  readonly report: TraceReport;
  readonly options: TestOptions;
  /** The test path for `replay --path`, or null if the trace cannot be run against the implementation. */
  readonly path: string | null;
}

/**
 * Writes a trace, and also a test if the file name is a test's. Returns the new files. Fails with USE023
 * rather than overwrite a file.
 */
export const saveTrace = async (request: SaveRequest): Promise<Result<readonly string[]>> => {
  const { file, text, report } = request;
  const isTest = TEST_FILE.test(file);
  if (!isTest && !TRACE_FILE.test(file))
    return failure({
      code: "USE063",
      message: `${JSON.stringify(file)} is not a valid file name for a trace or a test`,
      repair: "Use NAME.ndjson for a trace, or NAME.test.ts for a test and its trace.",
    });
  const { verdict, reason = "TLC returned no result" } = report;
  if (isTest && verdict === "inconclusive")
    return failure({
      code: "USE063",
      message: `cannot save an inconclusive trace as a test: ${reason}`,
      repair: "Save it as a trace (NAME.ndjson) instead.",
    });
  const traceFile = file.replace(TEST_FILE, ".ndjson");
  const contents = new Map([[traceFile, text]]);
  if (isTest) contents.set(file, generateTest(request, traceFile));
  const kind = { name: "a saved file", repair: "Choose another name." };
  try {
    const conflict = await writeOutputs(
      [...contents].map(([name, content]) => ({ file: name, content, kind })),
    );
    return conflict === null ? success([...contents.keys()]) : failure(conflict);
  } catch (error) {
    const code = errorCode(error) ?? "unknown";
    return failure({ code: "USE002", message: `${file} cannot be written (${code})` });
  }
};

const TRACE_FILE = /[^/\\]\.ndjson$/;
const TEST_FILE = /(?<=[^/\\])\.test\.m?[jt]s$/;

/** The settings that a saved test needs to target the same system. */
export interface SystemSettings {
  readonly options: TestOptions;
  readonly hasDriver: boolean;
}

/** The options that the test passes to the exported functions `check` and `replay`. */
interface TestOptions {
  /** The options that are paths, relative to the working directory. */
  readonly files: Readonly<Record<string, string>>;
  readonly values: Readonly<Record<string, string | number | boolean | readonly string[]>>;
}

/**
 * Generates a vitest file that asserts the trace's verdict and, if possible, runs the same steps against the
 * implementation.
 */
const generateTest = ({ file, report, options, path: testPath }: SaveRequest, trace: string): string => {
  const { files, values } = options;
  const directory = path.dirname(file);
  const toPathExpression = (name: string): string =>
    `path.join(import.meta.dirname, ${JSON.stringify(relativeImport(directory, name))})`;
  const { verdict, matched, divergence } = report;
  const title =
    verdict === "conforms"
      ? "conforms to the spec"
      : `diverges at event ${divergence?.event ?? 0}: ${divergence?.summary ?? ""}`;
  return [
    'import path from "node:path";',
    `import { check${testPath === null ? "" : ", replay"} } from "tla-conformance";`,
    'import { expect, it } from "vitest";',
    "",
    "const options = {",
    ...Object.entries(files).map(([name, target]) => `  ${name}: ${toPathExpression(target)},`),
    ...Object.entries(values).map(([name, value]) => `  ${name}: ${JSON.stringify(value)},`),
    "};",
    "",
    `it(${JSON.stringify(`${path.basename(trace)} ${title}`)}, async () => {`,
    `  const { errors, traces } = await check(${toPathExpression(trace)}, options);`,
    "  expect(errors).toEqual([]);",
    `  expect(traces).toMatchObject([{ verdict: ${JSON.stringify(verdict)}, matched: ${matched} }]);`,
    "}, 120_000);",
    ...(testPath === null
      ? []
      : [
          "",
          'it("the implementation matches the spec on this test path", async () => {',
          `  const report = await replay({ ...options, path: ${JSON.stringify(testPath)} });`,
          '  expect(report).toMatchObject({ verdict: "conforms" });',
          "}, 120_000);",
        ]),
    "",
  ].join("\n");
};

/**
 * Formats steps as a test path for `replay --path`, followed by the unmatched event if there is one. Returns
 * null if some step is not identified by its action and arguments.
 */
export const formatTestPath = (
  steps: readonly EnabledAction[],
  unmatchedEvent: TraceEvent | undefined,
  spec: LoadedSpec,
): string | null => {
  const allSteps = unmatchedEvent === undefined ? steps : [...steps, toStep(unmatchedEvent, spec)];
  const labels = allSteps.filter((step) => step !== null).filter((step) => isEdgeLabel(step, spec));
  if (labels.length === 0 || labels.length < allSteps.length) return null;
  return labels.map((step) => formatActionCall(step, spec.modelValues)).join(" > ");
};

const toStep = ({ action, args = {} }: TraceEvent, spec: LoadedSpec): EnabledAction | null => {
  const parameters = action === undefined ? [] : parametersOf(action, spec);
  const loggedArgs = parameters.flatMap((name) => {
    const value = args[name];
    return value === undefined || !isCompleteValue(value) ? [] : [[name, value] as const];
  });
  return action === undefined || loggedArgs.length < parameters.length
    ? null
    : { action, args: Object.fromEntries(loggedArgs) };
};

/**
 * Returns whether a step can be an edge label of the state graph. Labels have no state-dependent arguments,
 * such as a message.
 */
const isEdgeLabel = ({ action, args: values }: EnabledAction, spec: LoadedSpec): boolean => {
  const steps = leavesForDrivers(spec).filter(({ name }) => name === action);
  const isGiven = ({ parameter, constant }: ActionArgument): boolean => constant && parameter in values;
  return steps.length > 0 && steps.every(({ args }) => args.every(isGiven));
};
