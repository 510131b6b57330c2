// @module-tag nightly
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { DIFFERENCE_ROWS } from "../../impl/systems/published/differences.ts";
import { COMMAND_TIMEOUT_MS, runPageCommand } from "./fixtures/builtCommand.ts";
import { normalizeOutput, pageCommands } from "./fixtures/readmeCommands.ts";

// Runs the commands in docs/blazingmq/findings.md, and checks that they print every line that the page
// quotes.

const page = readFileSync(packageFile("docs", "blazingmq", "findings.md"), "utf8");

/** Extracts the report for one diverging trace from the output of `check` on a directory. */
const reportFor = (output: string, file: string): string => {
  const start = output.indexOf(`diverges     ${file}`);
  return start === -1 ? "" : (output.slice(start).split(/\n(?=\S)/u)[0] ?? "");
};

/** The output of each command on the page. The first group of tests fills this map. */
const outputs = new Map<string, string>();
const PUBLISHED = "npx tla-conformance check traces/deviations/published --project published";
const ELECTION = "npx tla-conformance check traces/deviations/election";

describe("docs/blazingmq/findings.md", () => {
  test.each(pageCommands(page))(
    "line $line: $command",
    ({ command, exitCode }) => {
      const { status, stdout, stderr } = runPageCommand(command);
      outputs.set(command, `${stdout}\n${stderr}`);
      expect(status, `${stdout}\n${stderr}`).toBe(exitCode);
    },
    COMMAND_TIMEOUT_MS + 10_000,
  );

  test("quotes what the commands print", () => {
    const printedLines = [...outputs.values()].flatMap(normalizeOutput);
    const quotedLines = [...page.matchAll(/^```text\n([\s\S]*?)^```$/gmu)].flatMap((match) =>
      normalizeOutput(match[1] ?? ""),
    );
    expect(quotedLines.length).toBeGreaterThan(5);
    expect(
      quotedLines.filter((line) => !printedLines.some((printedLine) => printedLine.includes(line))),
    ).toEqual([]);
  });
});

describe("the traces of the differences between the specs", () => {
  test.each(DIFFERENCE_ROWS)("$id: $description", ({ id, rejection }) => {
    for (const spec of ["published", "election"] as const) {
      const file = `traces/deviations/${spec}/${id}.ndjson`;
      const report = reportFor(outputs.get(spec === "published" ? PUBLISHED : ELECTION) ?? "", file);
      if (rejection?.by !== spec) {
        expect(report).toBe("");
        continue;
      }
      const args = Object.entries(rejection.args ?? {}).map(([name, value]) => `${name} = ${value}`);
      const { action, message, line, explanationTexts } = rejection;
      const shownArgs =
        message === undefined ? args.join(", ") : `m\\b.*${message.mdest}.*${message.msource}.*`;
      const step = action === undefined ? "a step to this state" : `${action}\\(${shownArgs}\\)`;
      expect(report).toMatch(
        new RegExp(`${file}:${line}: event ${line - 1}, ${step} is not allowed by the spec`, "u"),
      );
      for (const reason of explanationTexts) expect(report).toContain(reason);
      expect(report).toContain("as expected by the trace header");
    }
  });

  test("are all validated with a conclusive verdict", () => {
    const texts = [PUBLISHED, ELECTION].map((command) => outputs.get(command) ?? "");
    expect(texts.every((text) => text.includes(`${DIFFERENCE_ROWS.length} traces:`))).toBe(true);
    expect(texts.join("")).not.toMatch(/[1-9]\d* inconclusive/u);
  });
});
