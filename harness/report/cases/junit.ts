import { Builder } from "xml2js";
import { groupItems } from "../../common/collections.ts";
import { escapeLine, hangingLines } from "../../common/text.ts";
import { joinLines } from "../lines.ts";
import type { ReportInput } from "../reportInput.ts";
import type { Problem } from "../../../traces/problem.ts";
import { type Case, type Cases, makeNamesUnique } from "./case.ts";

export const write = ({ cases }: ReportInput): string => formatJunit(cases);

/**
 * Formats JUnit XML in the dialect that GitHub, GitLab and Jenkins read. An inconclusive verdict is reported as
 * an error, not as a pass.
 */
export const formatJunit = ({ cases, errors, durationMs }: Cases): string => {
  const groups = groupItems(cases, ({ suite }) => suite);
  const suites = groups.map((suiteCases) => ({
    $: attributes({ name: suiteCases[0].suite, ...countResults(suiteCases, 0) }),
    [PLACEHOLDER]: "",
  }));
  const time = (durationMs / 1000).toFixed(3);
  const testsuites = {
    $: attributes({ name: "tla-conformance", ...countResults(cases, errors.length), time }),
    testsuite: errors.length === 0 ? suites : [...suites, toErrorSuite(errors)],
  };
  const outline = new Builder({ xmldec: { version: "1.0", encoding: "UTF-8" } }).buildObject({ testsuites });
  const parts = `${outline}\n`.split(`    <${PLACEHOLDER}/>\n`);
  return parts.flatMap((part, index) => [part, ...formatTestCases(groups[index] ?? [])]).join("");
};

/** The element that stands for the cases of a suite. They are built in batches, because the builder needs much memory. */
const PLACEHOLDER = "cases";
const BATCH_CASES = 200;

function* formatTestCases(cases: readonly Case[]): Generator<string> {
  const builder = new Builder({ headless: true });
  for (let start = 0; start < cases.length; start += BATCH_CASES) {
    const testcase = cases.slice(start, start + BATCH_CASES).map(toTestCase);
    const xml = builder.buildObject({ testsuites: { testsuite: { testcase } } });
    yield xml.slice(xml.indexOf("    <testcase"), xml.lastIndexOf("  </testsuite>"));
  }
}

const countResults = (cases: readonly Case[], errors: number) => ({
  tests: errors + cases.length,
  failures: cases.filter(({ verdict }) => verdict === "diverges").length,
  errors: errors + cases.filter(({ verdict }) => verdict === "inconclusive").length,
});

/** An element as xml2js represents it: `$` holds the attributes, `_` the text, and other keys the children. */
type XmlElement = Readonly<Record<string, unknown>>;

const toTestCase = ({ suite, name, verdict, message, details, location }: Case): XmlElement => ({
  $: attributes({ name, classname: suite, file: location?.file }),
  ...(verdict !== "conforms" && {
    [verdict === "diverges" ? "failure" : "error"]: {
      $: attributes({ message, type: verdict }),
      _: toXmlCharacters(joinLines(details)),
    },
  }),
});

const toErrorSuite = (errors: readonly Problem[]): XmlElement => {
  const names = makeNamesUnique(errors.map(({ code, file = "" }) => `${code} ${file}`.trim()));
  return {
    $: attributes({ name: "errors", ...countResults([], errors.length) }),
    testcase: errors.map(({ code, message, file = "", line, repair: suggestedFix = "" }, index) => ({
      $: attributes({ name: names[index] ?? code, classname: "errors" }),
      error: {
        $: attributes({ message, type: code }),
        _: toXmlCharacters(
          joinLines(`${file}${line === undefined ? "" : `:${line}`}`, hangingLines(suggestedFix)),
        ),
      },
    })),
  };
};

const attributes = (values: Readonly<Record<string, string | number | undefined>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, toXmlCharacters(escapeLine(String(value)))]],
    ),
  );

/** Replaces what XML cannot represent, and xml2js would throw on, such as lone surrogates. */
const toXmlCharacters = (text: string): string =>
  text.replaceAll(/[^\t\n\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "\ufffd");
