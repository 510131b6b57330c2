import { readFileSync } from "node:fs";
import { Ajv2020 } from "ajv/dist/2020.js";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";

const schema = JSON.parse(readFileSync(packageFile("docs", "driver.schema.json"), "utf8")) as Readonly<
  Record<string, unknown>
>;

const isValidLine = new Ajv2020({ strict: false }).compile(schema);

test("the schema accepts every line of the example in docs/reference/driver-protocol.md", () => {
  const page = readFileSync(packageFile("docs/reference/driver-protocol.md"), "utf8");
  const lines = [...page.matchAll(/^(?:->|<-) (.*)$/gm)].map(([, line = ""]) => JSON.parse(line) as unknown);
  expect(lines.length).toBeGreaterThan(5);
  for (const line of lines) expect([line, isValidLine(line)]).toEqual([line, true]);
});

test("the schema rejects invalid lines", () => {
  for (const invalidLine of [
    {},
    { protocol: "tla-driver", version: 2 },
    { seq: 0, state: { x: 1 } },
    { seq: 1, state: {} },
    { seq: 1, refused: 5 },
    { seq: 1, steps: [{ action: "Put" }] },
    { seq: 1, start: { x: 1 }, load: { x: 1 }, steps: [] },
    { seq: 1, answer: true },
  ])
    expect([invalidLine, isValidLine(invalidLine)]).toEqual([invalidLine, false]);
});
