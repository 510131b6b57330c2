import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { isBridge, DIFFERENCE_ROWS, TOPICS } from "../../impl/systems/published/differences.ts";
import { readTrace } from "../../traces/format/decode.ts";
import { deviationFiles } from "./deviationFiles.ts";

const files = deviationFiles();

const traceOf = async (path: string) => {
  const trace = await readTrace(packageFile(...path.split("/")));
  if (!trace.ok) throw new Error(trace.problems.map(({ code, message }) => `${code} ${message}`).join("; "));
  return trace.value;
};

describe("the traces in traces/deviations", () => {
  test("are exactly the files that the script records", () => {
    const committedFiles = ["election", "published"].flatMap((directory) =>
      readdirSync(packageFile("traces", "deviations", directory)).map(
        (name) => `traces/deviations/${directory}/${name}`,
      ),
    );
    expect(committedFiles.toSorted()).toEqual(files.map(({ path }) => path).toSorted());
  });

  test.each(files)("$path is not outdated (regenerate with npm run conformance:update)", ({ path, text }) => {
    expect(readFileSync(packageFile(...path.split("/")), "utf8")).toBe(text);
  });

  test("cover every topic of the comparison and every scenario file, and have unique ids", () => {
    expect([...new Set(DIFFERENCE_ROWS.map(({ topic }) => topic))].toSorted()).toEqual(
      [...TOPICS].toSorted(),
    );
    const scenarios = readdirSync(packageFile("traces", "deviations", "scenarios"));
    const usedScenarios = new Set(DIFFERENCE_ROWS.map(({ scenario }) => `${scenario}.scenario`));
    expect([...usedScenarios].toSorted()).toEqual(scenarios.toSorted());
    expect(new Set(DIFFERENCE_ROWS.map(({ id }) => id)).size).toBe(DIFFERENCE_ROWS.length);
  });

  test.each(DIFFERENCE_ROWS)("$id ends with the rejected event", async ({ id, rejection, description }) => {
    for (const spec of ["election", "published"] as const) {
      const { header, events } = await traceOf(`traces/deviations/${spec}/${id}.ndjson`);
      expect(events.length).toBeLessThanOrEqual(30);
      expect(header.expect?.mistake).toBe(rejection?.by === spec ? description : undefined);
      if (rejection?.by !== spec) continue;
      expect(header.expect?.line).toBe(rejection.line);
      const last = events.at(-1);
      expect(last?.line).toBe(rejection.line);
      expect(last?.event.action).toBe(rejection.action);
      const { m, ...args } = last?.event.args ?? {};
      expect(args).toEqual(rejection.args ?? {});
      const message = (m ?? {}) as { "#at"?: [string, string][] };
      expect(message["#at"] ? Object.fromEntries(message["#at"]) : message).toMatchObject(
        rejection.message ?? {},
      );
    }
  });

  test("list only known bridges, without duplicates", () => {
    for (const { id, bridges } of DIFFERENCE_ROWS) {
      expect(bridges.filter((name) => !isBridge(name))).toEqual([]);
      expect(new Set(bridges).size, id).toBe(bridges.length);
    }
  });
});
