import type { Problem } from "../../../traces/problem.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import type { SourceLine } from "../../common/failureSides.ts";
import { packageVersion } from "../../common/files.ts";
import { escapeLine, hangingLines, truncateText } from "../../common/text.ts";
import { formatEvent } from "../behaviour/behaviour.ts";
import type { ReportInput } from "../reportInput.ts";
import { createLineReader, type ReportSources } from "../behaviour/caseBehaviour.ts";
import { toRepositoryPath, toDisplayPath } from "./displayPath.ts";
import {
  type Case,
  selectDistinctFailures,
  makeNamesUnique,
  notationOfCase,
  type FileLocation,
} from "./case.ts";

/** A cause of failures, or an error. */
interface Finding {
  readonly ruleId: string;
  readonly level: "error" | "warning";
  readonly lines: readonly string[];
  readonly location: FileLocation;
  /** The lines of the code and of the spec. */
  readonly related?: readonly SourceLine[];
  /** The values that identify the finding across runs, so that it remains the same alert. */
  readonly identity: readonly string[];
  /** The events that lead to the failure. */
  readonly flow?: readonly (FileLocation & { readonly text: string })[];
}

/**
 * Writes SARIF 2.1.0 for GitHub code scanning and editors, including every property that GitHub requires.
 * Traces with the same cause become one result.
 */
export const write = async ({ cases, sources }: ReportInput): Promise<string> => {
  const findings: Finding[] = [];
  for (const testCase of selectDistinctFailures(cases.cases))
    findings.push(await toCaseFinding(testCase, sources));
  for (const problem of cases.errors) findings.push(toErrorFinding(problem));
  const locationOf = createLocator(sources.textOf);
  const fingerprints = makeNamesUnique(
    findings.map(({ identity }) => sha256(identity.join("\0")).slice(0, 16)),
  );
  const results = findings.map(({ ruleId, level, lines, location, related = [], flow = [] }, index) => {
    const steps = flow.map((step) => ({
      location: { ...locationOf(step), message: { text: escapeMessage(step.text) } },
    }));
    return {
      ruleId,
      level,
      message: { text: [...lines.map(escapeMessage), ...related.map(linkTo)].join("\n") },
      locations: [locationOf(location)],
      relatedLocations:
        related.length === 0
          ? undefined
          : related.map((line, id) => ({
              id: id + 1,
              ...locationOf(line),
              message: { text: escapeMessage(line.note) },
            })),
      codeFlows: flow.length === 0 ? undefined : [{ threadFlows: [{ locations: steps }] }],
      partialFingerprints: { primaryLocationLineHash: fingerprints[index] },
    };
  });
  const driver = { name: "tla-conformance", version: packageVersion(), rules: buildRules(findings) };
  // Paths in reports are relative to the working directory.
  const runs = [{ tool: { driver }, columnKind: "utf16CodeUnits", results }];
  const log = { $schema: "https://json.schemastore.org/sarif-2.1.0.json", version: "2.1.0", runs };
  return `${JSON.stringify(log, null, 2)}\n`;
};

/** Escapes a line of a message, in which a single brace belongs to a placeholder, and `[text](target)` is a link. */
const escapeMessage = (text: string): string =>
  escapeLine(text).replaceAll(/[{}]/g, "$&$&").replaceAll("](", "] (");

/** GitHub shows a related location only if the message links to its id. */
const linkTo = ({ file, line, note }: SourceLine, index: number): string => {
  const label = escapeMessage(`${toRepositoryPath(file)}:${line}`).replaceAll(/[[\]\\]/g, "\\$&");
  return `[${label}](${index + 1}) ${escapeMessage(note)}`;
};

const RULES: Readonly<Record<string, readonly [short: string, help: string]>> = {
  diverges: [
    "The implementation diverges from the spec",
    "The message identifies the diverging event and the steps that the spec allows instead. Either the implementation or the spec is wrong.",
  ],
  inconclusive: [
    "The check was inconclusive",
    "The message explains why, for example a time limit, a memory limit or a gap in the trace.",
  ],
};

const buildRules = (findings: readonly Finding[]) =>
  [...new Set(findings.map(({ ruleId }) => ruleId))].map((id) => {
    const [short, help] = RULES[id] ?? [
      `Invalid input (${id})`,
      "The message describes the problem and suggests a fix. All codes are listed in docs/reference/codes.md of tla-conformance.",
    ];
    return {
      id,
      shortDescription: { text: short },
      fullDescription: { text: `${short}. ${help}` },
      help: { text: help },
    };
  });

const toCaseFinding = async (testCase: Case, sources: ReportSources): Promise<Finding> => ({
  ruleId: testCase.verdict,
  level: testCase.verdict === "diverges" ? "error" : "warning",
  lines: [...hangingLines(`${testCase.suite}: ${testCase.message}`), ...testCase.details],
  // GitHub rejects a file that has a result without a location.
  location: testCase.location ?? { file: "." },
  related: [...(testCase.sides?.code ?? []), ...(testCase.sides?.spec ?? [])],
  identity: [testCase.verdict, testCase.suite, testCase.name],
  flow: await buildCodeFlow(testCase, sources),
});

const toErrorFinding = ({ code, message, file = ".", line, repair = "" }: Problem): Finding => ({
  ruleId: code,
  level: "error",
  lines: [message, repair].filter((text) => text !== "").flatMap(hangingLines),
  location: { file, line },
  identity: [code, toRepositoryPath(file), message],
});

/** Creates a function that returns the SARIF location of a line, from its column on. */
const createLocator = (textOf: ReportSources["textOf"]) => {
  const linesOf = createLineReader(textOf);
  return ({ file, line = 1, column = 1 }: FileLocation) => {
    const startLine = Math.max(1, line);
    const { length } = linesOf(file)[startLine - 1] ?? "";
    return {
      physicalLocation: {
        artifactLocation: { uri: toUri(toRepositoryPath(file)) },
        region: {
          startLine,
          startColumn: column,
          endLine: startLine,
          endColumn: Math.max(column, length + 1),
        },
      },
    };
  };
};

/** Converts a path to a URI. A relative path becomes a relative URI. */
export const toUri = (file: string): string => {
  const uri = file.split(/[\\/]/).map(encodeURIComponent).join("/");
  if (/^[a-z]:[\\/]/i.test(file)) return `file:///${uri.replace("%3A", ":")}`;
  if (file.startsWith("\\\\")) return `file:${uri}`;
  return file.startsWith("/") ? `file://${uri}` : uri;
};

/** The maximum number of events shown for a failure. */
const MAX_FLOW_STEPS = 100;

/** Returns the events of a failed trace, up to and including the unmatched event. */
const buildCodeFlow = async (
  { subject }: Case,
  { traceOf, modelValuesOf }: ReportSources,
): Promise<Finding["flow"]> => {
  if (subject?.kind !== "trace") return [];
  const { file: run, matched } = subject.trace;
  const { events = [] } = (await traceOf(run, subject.spec)) ?? {};
  const modelValues = modelValuesOf(subject.spec);
  const steps = events.slice(Math.max(0, matched + 1 - MAX_FLOW_STEPS), matched + 1);
  return steps.map(({ line, file = run, event }) => {
    const step = formatEvent(event, modelValues, "an unnamed step");
    const text = truncateText(notationOfCase(subject)?.printer.sentence(step) ?? step);
    return { file: toDisplayPath(file), line, text };
  });
};
