// The commands that read logs pass their result through here. The code that reads and decides only says what is not
// declared. Guessing a declaration happens afterwards, and can change no verdict.
import type { Problem } from "../../../traces/problem.ts";
import type { CommandResult } from "../session/options.ts";
import type { ProposalRequest } from "./request.ts";

/** The errors that a declaration settles. */
const UNDECLARED: ReadonlySet<string> = new Set(["CFG095", "CFG122", "CFG123", "CFG133", "CFG134", "CFG135"]);

/** If a command has refused its logs for a missing declaration, adds all that they need to its first such error. */
export const withProposals = async <Result extends CommandResult>(
  result: Result,
  request: ProposalRequest,
): Promise<Result> => {
  const errors: readonly Problem[] = result.json.errors ?? [];
  const missing = errors.filter(({ code }) => UNDECLARED.has(code));
  const [first] = missing;
  if (first === undefined || missing.some(({ declarations }) => declarations !== undefined)) return result;
  const { proposeFor } = await import("./proposeFor.ts");
  const { proposal, lines } = (await proposeFor(missing, request)) ?? {};
  if (proposal === undefined || lines === undefined) return result;
  const { declarations, choices } = proposal;
  return {
    ...result,
    json: {
      ...result.json,
      errors: errors.map((error) => (error === first ? { ...error, declarations, choices } : error)),
    },
    text: [result.text, "", ...lines].join("\n"),
  };
};
