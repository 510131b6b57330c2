import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { mutants } from "../../impl/mutants/mutants.ts";
import { readTrace } from "../../traces/format/decode.ts";
import type { Trace } from "../../traces/format/trace.ts";
import { change, drop, link, setPoint } from "./edits.ts";
import { exampleFiles, type ExampleFile } from "./exampleFiles.ts";
import { recordSource, scenario } from "./source.ts";

const files = exampleFiles();
const invalid = files.filter((file) => file.path.startsWith("traces/invalid/"));
const valid = files.filter((file) => file.path.startsWith("traces/valid/"));

const decode = async ({ path: name }: ExampleFile): Promise<Trace> => {
  const trace = await readTrace(packageFile(...name.split("/")));
  if (!trace.ok) throw new Error(trace.problems.map(({ code, message }) => `${code} ${message}`).join("; "));
  return trace.value;
};

describe("the example traces", () => {
  test("are exactly the files that the script records", () => {
    const committedFiles = ["valid", "invalid"].flatMap((directory) =>
      readdirSync(packageFile("traces", directory)).map((name) => `traces/${directory}/${name}`),
    );
    expect(committedFiles.toSorted()).toEqual(files.map((file) => file.path).toSorted());
  });

  test.each(files)(
    "$path is not outdated (regenerate with npm run conformance:update)",
    ({ path: name, text }) => {
      expect(readFileSync(packageFile(...name.split("/")), "utf8")).toBe(text);
    },
  );

  test("include at least ten valid and ten invalid traces, all short and distinct", async () => {
    expect(valid.length).toBeGreaterThanOrEqual(10);
    expect(invalid.length).toBeGreaterThanOrEqual(10);
    for (const file of files) expect((await decode(file)).events.length, file.path).toBeLessThanOrEqual(60);
    const bodies = files.map(({ text }) => text.slice(text.indexOf("\n")));
    expect(new Set(bodies).size).toBe(files.length);
  });

  test("come from clusters of one, two, three, five and seven nodes", async () => {
    const traces = await Promise.all(valid.map(decode));
    const sizes = new Set(traces.map(({ header }) => header.nodes?.length));
    expect([...sizes].sort()).toEqual([1, 2, 3, 5, 7]);
  });

  test.each(invalid)("$path states where and why it must be rejected, and has three nodes", async (file) => {
    const { header, events } = await decode(file);
    const { line = 0, seq, mistake } = header.expect ?? {};
    expect(events.find((event) => event.line === line)?.event.seq).toBe(seq);
    expect(mistake).not.toBe("");
    expect(header.nodes).toEqual(["S1", "S2", "S3"]);
    expect(header.producer?.mutant ?? header.producer?.details?.["edited"]).toBeDefined();
  });

  test("cover every mutant that is detectable with reliable links", async () => {
    const coveredMutants = (await Promise.all(invalid.map(decode))).map(
      ({ header }) => header.producer?.mutant,
    );
    const uncoveredMutants = mutants.map(({ name }) => name).filter((name) => !coveredMutants.includes(name));
    // These are undetectable because no message is duplicated, no term has two leaders, and the spec has no
    // clock.
    expect(uncoveredMutants).toEqual(["counts-repeated-votes", "yields-to-equal-term", "forgets-to-stamp"]);
  });

  test.each(valid)("$path has no expect field", async (file) => {
    const { header } = await decode(file);
    expect(header.expect).toBeUndefined();
    expect(header.purpose).not.toBe(path.basename(file.path, ".ndjson"));
  });
});

describe("trace edits", () => {
  const events = recordSource({ scenario: scenario("two-nodes") }).events.map(({ event }) => event);

  test("use file line numbers, so the first event is on line 2", () => {
    expect(drop(2)(events)).toEqual(events.slice(1));
  });

  test("throw for a line or a function key that the trace does not have", () => {
    expect(() => change(1000, (event) => event)(events)).toThrow(RangeError);
    const [first] = events;
    if (first === undefined) throw new Error("no events");
    expect(() => setPoint(first, "currentTerm", ["S2", 1])).toThrow(RangeError);
    expect(() => setPoint(first, "messages", [link("S2", "S1"), []])).toThrow(RangeError);
  });
});
