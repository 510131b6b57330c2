// @module-tag nightly
import { execa } from "execa";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { INPUT_KINDS, writeInput } from "../commands/fixtures/inputKinds.ts";

const directory = directoryForSuite();

test("check-host accepts null and unknown keys, and refuses a value of the wrong type", async () => {
  const { input: file } = writeInput(
    directory,
    INPUT_KINDS["a trace"]([{ node: "a", action: "Add", args: { n: 1 } }]),
  );
  const valid = [
    {},
    { test: null, mayBeEmpty: null, traces: [{ file, flags: null, callSites: null }] },
    { test: "", mayBeEmpty: 1, traces: [{ file, flags: [], callSites: [] }] },
    { unknown: 1e30, traces: [{ file, unknown: {}, callSites: "none" }] },
  ];
  const invalid = [
    ...[undefined, 0, "1"].map((version) => ({ version })),
    ...[null, {}, [null], [{}], [{ file, flags: "--strict" }], [{ file, flags: [1] }]].map((traces) => ({
      traces,
    })),
    { test: 1 },
    { directory: undefined },
  ];
  const child = execa(process.execPath, [packageFile("dist", "cli.js"), "check-host"], { cwd: directory });
  const responses = child[Symbol.asyncIterator]();
  const send = async (fields: object): Promise<object> => {
    child.stdin.write(`${JSON.stringify({ version: 1, directory, traces: [{ file }], ...fields })}\n`);
    return { fields, ...(JSON.parse(String((await responses.next()).value)) as object) };
  };
  try {
    const text = expect.stringContaining("invalid request") as unknown;
    for (const fields of invalid) expect(await send(fields)).toMatchObject({ fields, passed: false, text });
    for (const fields of valid) expect(await send(fields)).toMatchObject({ fields, passed: true, events: 1 });
  } finally {
    child.stdin.end();
    await responses.next();
  }
});
