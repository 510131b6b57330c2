import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import type { Problem } from "../../../traces/problem.ts";
import { problemLines } from "../../common/text.ts";
import { callCommand } from "../fixtures/callCommand.ts";
import { COMMON_PROBLEMS, VALID_FILES, type CommonProblem } from "./fixtures/commonProblems.ts";

const MAX_LINE_LENGTH = 130;

const run = async (args: readonly string[], directory: string) => {
  const { status, stdout } = await callCommand([...args, "--json"], directory);
  const { errors = [], warnings = [] } = JSON.parse(stdout) as Partial<
    Record<"errors" | "warnings", Problem[]>
  >;
  return { status, problems: [...errors, ...warnings] };
};

const testProblem = async ({
  code,
  files,
  args = ["check", "t.ndjson"],
  env = {},
  ...row
}: CommonProblem) => {
  const directory = directoryForTest();
  writeFiles({ ...VALID_FILES, ...files }, directory);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const { problems } = await run(args, directory).finally(() => vi.unstubAllEnvs());
  const problem = problems.find((candidate) => candidate.code === code);
  expect(problem, JSON.stringify(problems)).toBeDefined();
  const { message = "", source, repair = "" } = problem ?? {};
  expect(source).toBe(row.source);
  expect(repair).toMatch(row.fix);
  for (const line of problemLines("error", { code, message, source, repair })) {
    expect(line).not.toMatch(/\n|secret/);
    expect(line.length).toBeLessThanOrEqual(MAX_LINE_LENGTH);
  }
  if (row.apply === undefined) return;
  const { edit, args: fixedArgs = args, status = 0 } = row.apply(row.fix.exec(repair)?.slice(1) ?? []);
  if (edit !== undefined) {
    const [name, from, to] = edit;
    const file = path.join(directory, name);
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace(from, () => to),
    );
  }
  const fixed = await run(fixedArgs, directory);
  expect(fixed.problems.filter((other) => other.code === code)).toEqual([]);
  expect(fixed.status).toBe(status);
};

const named = (rows: readonly CommonProblem[]) => rows.map((row) => [row.code, row.mistake, row] as const);

const TITLE = "%s, for %s, shows the user's text and one fix that works";

test.each(named(COMMON_PROBLEMS.filter(({ isSlow }) => !isSlow)))(TITLE, (_code, _mistake, row) =>
  testProblem(row),
);

test.for(named(COMMON_PROBLEMS.filter(({ isSlow }) => isSlow)))(TITLE, { tags: "nightly" }, ([, , row]) =>
  testProblem(row),
);
