import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../common/files.ts";
import { shrink } from "../shrink.ts";
import { check } from "./check.ts";

const directory = directoryForSuite();
for (const name of ["Lock.tla", "Lock.cfg", "good.ndjson", "broken.ndjson"])
  cpSync(packageFile("docs", "example", name), path.join(directory, name));

const file = (name: string): string => path.join(directory, name);
const options = { spec: file("Lock.tla"), cfg: file("Lock.cfg"), outDir: file("runs"), cache: false };

/** Runs a command and returns its progress lines. */
const progressOf = async (command: (context: Parameters<typeof check>[2]) => Promise<unknown>) => {
  const lines: string[] = [];
  await command({
    env: process.env,
    progress: (line) => lines.push(line),
    signal: new AbortController().signal,
  });
  return lines;
};

const mismatches = (lines: readonly string[]) => lines.filter((line) => line.includes("does not match"));

describe("progress", () => {
  test("counts each trace once, even if traces and histories are validated in separate passes", async () => {
    const operation = (seq: number, c: string) =>
      JSON.stringify({
        seq,
        action: seq === 1 ? "Acquire" : "Wait",
        args: { c },
        node: c,
        began: 1,
        ended: 9,
      });
    writeFileSync(
      file("history.ndjson"),
      ['{"format":"tla-trace","version":1,"spec":"Lock"}', operation(1, "c1"), operation(2, "c2"), ""].join(
        "\n",
      ),
    );
    const traces = ["good.ndjson", "history.ndjson", "broken.ndjson"].map(file);
    const lines = await progressOf((context) => check(traces, options, context));
    const counts = lines.filter((line) => line.startsWith("validated"));
    expect(counts.at(-1)).toBe("validated 3 of 3 traces");
    expect(counts.filter((line) => !line.includes("of 3 traces"))).toEqual([]);
    expect(mismatches(lines)).toEqual([expect.stringContaining("broken.ndjson:5 does not match")]);
  });

  test("does not announce the expected divergence of a negative trace", async () => {
    const [header = "", ...events] = readFileSync(file("broken.ndjson"), "utf8").split("\n");
    const negative = {
      ...(JSON.parse(header) as object),
      expect: { verdict: "diverges", seq: 4, line: 5, mistake: "wrong holder" },
    };
    writeFileSync(file("negative.ndjson"), [JSON.stringify(negative), ...events].join("\n"));
    const lines = await progressOf((context) => check([file("negative.ndjson")], options, context));
    expect(lines).toContain("validated 1 of 1 trace");
    expect(mismatches(lines)).toEqual([]);
  });

  test("does not report the candidates that shrink tries", async () => {
    const lines = await progressOf((context) =>
      shrink([file("broken.ndjson")], { ...options, out: file("small.ndjson") }, context),
    );
    expect(lines.some((line) => line.includes("reduced to"))).toBe(true);
    expect(lines.filter((line) => /does not match|^validated/.test(line))).toEqual([]);
  });
});
