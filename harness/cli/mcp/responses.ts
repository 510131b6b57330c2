import type { Problem } from "../../../traces/problem.ts";
import { selectDistinctFailures } from "../../report/cases/case.ts";
import { toCases } from "../../report/cases/cases.ts";
import { truncateText, problemLines } from "../../common/text.ts";
import { EXIT_CODES } from "../../common/verdict.ts";
import type { CommandResult } from "../session/options.ts";

/** The response of an MCP tool: a text, and a summary of it as structured data. */
export interface ToolResponse {
  readonly text: string;
  readonly data: Readonly<Record<string, unknown>>;
  /** Whether the request or its files are invalid, or the tool failed. A divergence is not an error. */
  readonly isError?: boolean;
}

/** Converts a command result to a response, with the location of each finding as structured data. */
export const resultToResponse = ({ json, text, exitCode }: CommandResult): ToolResponse => {
  const { cases, errors } = toCases(json);
  // One case of each cause comes first, so that a frequent cause does not hide the others.
  const nonconforming = [
    ...selectDistinctFailures(cases),
    ...cases.filter(({ duplicateOf }) => duplicateOf !== undefined),
  ];
  return {
    text,
    data: {
      verdict: json.verdict ?? null,
      judged: cases.length,
      findings: nonconforming.slice(0, MAX_FINDINGS).map(({ name, verdict, message, location }) => ({
        name,
        verdict,
        message: truncateText(message),
        ...location,
      })),
      ...(nonconforming.length > MAX_FINDINGS && { moreFindings: nonconforming.length - MAX_FINDINGS }),
      problems: errors.slice(0, MAX_FINDINGS),
    },
    isError: exitCode >= EXIT_CODES.usage,
  };
};

const MAX_FINDINGS = 10;

export const problemsToResponse = (problems: readonly Problem[]): ToolResponse => ({
  text: problems.flatMap((problem) => problemLines("error", problem)).join("\n"),
  data: { verdict: null, problems: problems.slice(0, MAX_FINDINGS) },
  isError: true,
});

/**
 * The maximum size of one page of a response. It is small because a response stays in the model's context.
 */
const MAX_PAGE_LENGTH = 8000;
const [MAX_REMAINDERS, MAX_REMAINDER_LENGTH] = [10, 2_000_000];

/** Creates a paginator that truncates long responses and retains the remainders of the most recent ones. */
export const createPaginator = () => {
  const remainders = new Map<number, string>();
  let count = 0;
  const firstPage = (text: string): { readonly text: string; readonly rest?: number } => {
    if (text.length <= MAX_PAGE_LENGTH) return { text };
    // Split at a line break if possible.
    const lineEnd = text.lastIndexOf("\n", MAX_PAGE_LENGTH);
    const splitIndex = lineEnd > MAX_PAGE_LENGTH / 2 ? lineEnd : MAX_PAGE_LENGTH;
    const remainder = text.slice(splitIndex, splitIndex + MAX_REMAINDER_LENGTH);
    count += 1;
    remainders.set(count, remainder);
    remainders.delete(count - MAX_REMAINDERS);
    return {
      text: `${text.slice(0, splitIndex)}\n... ${remainder.length} more characters: call the rest tool with { "number": ${count} }`,
      rest: count,
    };
  };
  return { firstPage, getRemainder: (number: number) => remainders.get(number) };
};
