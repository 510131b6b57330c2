import { jsonText } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import { initCommandFor } from "../../format/initCommand.ts";

export const describeMissingRow = (kind: string, file: string): Pick<Problem, "message" | "repair"> => ({
  message: `a record of the kind ${jsonText(kind)} matches no row of patterns`,
  repair: `Get the missing rows: ${initCommandFor(file)}`,
});

export const similarRowWarning = (pattern: string): Problem => ({
  code: "CFG122",
  message: `this line is skipped, although it has all the words of the pattern ${jsonText(pattern)}`,
  repair: "Add a row that matches such lines, with their action, or with null if they are not steps.",
});
