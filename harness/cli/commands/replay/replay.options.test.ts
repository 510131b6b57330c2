import { describe, expect, it } from "vitest";
import { makeProject } from "../../config/fixtures/project.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import { validateReplayOptions, createRerunFormatter } from "./replay.ts";

const projectWithDriver = makeProject({ driver: "d.mjs", mutants: { "votes-twice": "votes twice" } });

const problemsOf = (...args: Parameters<typeof validateReplayOptions>): readonly string[] => {
  const result = validateReplayOptions(...args);
  return result.ok ? [] : result.problems.map(({ code, message }) => `${code} ${message}`);
};

describe("replay options", () => {
  it("require a driver", () => {
    expect(problemsOf(makeProject(), {})).toEqual(["USE012 replay needs a driver for your implementation"]);
    expect(problemsOf(makeProject(), { driver: "d.mjs" })).toEqual([]);
    expect(problemsOf(projectWithDriver, {})).toEqual([]);
  });

  it("are rejected if they are invalid or conflict, with all problems reported together", () => {
    expect(problemsOf(projectWithDriver, { mutant: "nobody" })).toEqual(["USE020 unknown mutant nobody"]);
    for (const line of [
      "--emit vitest --out x --mutant m",
      "--parallel --emit json",
      "--parallel --negative none",
      "--parallel --shard 1/2",
    ])
      expect(() => parseOptions(`npx tla-conformance replay ${line}`)).toThrow("cannot be used with option");
    expect(() => parseOptions("npx tla-conformance replay --emit jest")).toThrow(
      "Allowed choices are vitest",
    );
    expect(() => parseOptions("npx tla-conformance replay --max-states 0")).toThrow("an integer from 1");
    expect(problemsOf(projectWithDriver, { parallel: true, timeout: "soon" })).toEqual([
      expect.stringMatching(/^USE001/),
    ]);
    expect(problemsOf(projectWithDriver, { depth: 5, emit: "vitest" })).toEqual([
      expect.stringMatching(/^USE025/),
      expect.stringMatching(/^USE025/),
    ]);
  });

  it("are repeated, with shell quoting, in the command that reproduces a failure", () => {
    const formatRerun = createRerunFormatter({
      spec: "my spec.tla",
      cfg: "S.cfg",
      driver: "it's.mjs",
      seed: "7",
      negative: 0.5,
    });
    expect(formatRerun('Say(text = "it\'s $HOME") > Go')).toBe(
      `npx tla-conformance replay --spec 'my spec.tla' --cfg S.cfg --driver 'it'\\''s.mjs' --seed 7 --path 'Say(text = "it'\\''s $HOME") > Go'`,
    );
    expect(formatRerun(null)).toBe(
      `npx tla-conformance replay --spec 'my spec.tla' --cfg S.cfg --driver 'it'\\''s.mjs' --seed 7 --negative 0.5`,
    );
    expect(formatRerun("Go > ".repeat(50_000))).toBe(null);
    const formatLimitedRerun = createRerunFormatter({
      project: "election",
      maxStates: 9,
      library: ["lib", "b.jar"],
    });
    expect(formatLimitedRerun(null)).toBe(
      "npx tla-conformance replay --project election --library lib --library b.jar --max-states 9",
    );
    expect(formatLimitedRerun("Go")).toBe(
      "npx tla-conformance replay --project election --library lib --library b.jar --max-states 9 --path Go",
    );
  });
});
